/**
 * Adapter for the unmodified jetcd 0.8.2 release. The harness loads {@link io.schism.jetcd.JetcdStores} in an isolated
 * class loader that shares only {@code io.schism.workloads.client} and the request and response types that it uses.
 */
@NullMarked
package io.schism.jetcd;

import org.jspecify.annotations.NullMarked;
