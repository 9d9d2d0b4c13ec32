/** Parsing that the decoders share. */
@NullMarked
package io.schism.wire.internal;

import org.jspecify.annotations.NullMarked;
