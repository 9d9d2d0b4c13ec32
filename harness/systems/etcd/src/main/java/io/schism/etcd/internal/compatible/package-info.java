/** Servers other than etcd that implement its API, such as kine. */
@NullMarked
package io.schism.etcd.internal.compatible;

import org.jspecify.annotations.NullMarked;
