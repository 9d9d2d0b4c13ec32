/** The steps in the life of a fault, as the nemesis reports them. */
@NullMarked
package io.schism.nemesis.spi.lifecycle;

import org.jspecify.annotations.NullMarked;
