/** Limits the resources of a node. */
@NullMarked
package io.schism.linux.spi.limits;

import org.jspecify.annotations.NullMarked;
