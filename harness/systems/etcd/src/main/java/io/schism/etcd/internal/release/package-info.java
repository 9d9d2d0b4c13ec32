/** Finds, downloads and builds releases of etcd and kine. */
@NullMarked
package io.schism.etcd.internal.release;

import org.jspecify.annotations.NullMarked;
