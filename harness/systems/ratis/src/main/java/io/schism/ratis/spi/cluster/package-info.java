/** The settings and the build of a Ratis cluster, for modules that start its nodes in their own way. */
@NullMarked
package io.schism.ratis.spi.cluster;

import org.jspecify.annotations.NullMarked;
