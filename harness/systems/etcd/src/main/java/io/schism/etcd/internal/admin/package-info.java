/** Inspects and administers members: membership changes, maintenance, snapshots and upgrades. */
@NullMarked
package io.schism.etcd.internal.admin;

import org.jspecify.annotations.NullMarked;
