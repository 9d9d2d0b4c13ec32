/** Schism's own etcd client, which makes one attempt per call at one member. Start at {@code EtcdStore}. */
@NullMarked
package io.schism.etcd.internal.client;

import org.jspecify.annotations.NullMarked;
