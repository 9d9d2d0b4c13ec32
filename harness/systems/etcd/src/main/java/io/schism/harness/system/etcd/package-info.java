/**
 * Support for testing etcd. {@link io.schism.harness.system.etcd.EtcdProvider} is the entry point. Clients call members
 * through jetcd's gRPC stubs, without retries.
 */
@NullMarked
package io.schism.harness.system.etcd;

import org.jspecify.annotations.NullMarked;
