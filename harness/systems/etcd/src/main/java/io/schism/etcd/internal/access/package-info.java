/** Gives the instances of an application access to a cluster that has TLS or users. */
@NullMarked
package io.schism.etcd.internal.access;

import org.jspecify.annotations.NullMarked;
