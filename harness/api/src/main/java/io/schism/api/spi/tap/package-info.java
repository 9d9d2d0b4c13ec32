/** Observes the bytes that nodes send and store. */
@NullMarked
package io.schism.api.spi.tap;

import org.jspecify.annotations.NullMarked;
