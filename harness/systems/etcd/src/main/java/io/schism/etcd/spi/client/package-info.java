/** Schism's own etcd client, which makes one attempt per call at one member. Start at {@code EtcdStore}. */
@NullMarked
package io.schism.etcd.spi.client;

import org.jspecify.annotations.NullMarked;
