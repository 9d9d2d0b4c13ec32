/** The builds and versions of etcd, for modules that start its members themselves. */
@NullMarked
package io.schism.etcd.spi.server;

import org.jspecify.annotations.NullMarked;
