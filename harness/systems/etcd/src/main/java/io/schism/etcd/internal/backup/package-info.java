/** Starts a cluster from a copy of a backup of the user. */
@NullMarked
package io.schism.etcd.internal.backup;

import org.jspecify.annotations.NullMarked;
