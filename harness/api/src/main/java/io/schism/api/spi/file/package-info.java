/** Schism's own directories outside a run. */
@NullMarked
package io.schism.api.spi.file;

import org.jspecify.annotations.NullMarked;
