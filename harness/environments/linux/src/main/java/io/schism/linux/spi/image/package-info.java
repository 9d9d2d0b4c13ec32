/** Builds root file systems from local programs. */
@NullMarked
package io.schism.linux.spi.image;

import org.jspecify.annotations.NullMarked;
