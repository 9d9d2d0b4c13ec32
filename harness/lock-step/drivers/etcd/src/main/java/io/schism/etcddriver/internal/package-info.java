/**
 * Runs unmodified etcd members in lock-step. {@link io.schism.etcddriver.internal.EtcdLockStep} is the entry point, and
 * {@link io.schism.etcddriver.internal.EtcdDriver} stands in for the peers and clients of each member.
 */
@NullMarked
package io.schism.etcddriver.internal;

import org.jspecify.annotations.NullMarked;
