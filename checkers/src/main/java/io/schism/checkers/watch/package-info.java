/** Checks the guarantees of etcd's watch API; see {@link io.schism.checkers.watch.Watch}. */
@NullMarked
package io.schism.checkers.watch;

import org.jspecify.annotations.NullMarked;
