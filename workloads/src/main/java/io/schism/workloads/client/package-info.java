/**
 * The interfaces through which workloads use a system. {@link io.schism.workloads.client.SessionFactory} opens a
 * {@link io.schism.workloads.client.Session} that is pinned to one node and exposes capabilities such as
 * {@link io.schism.workloads.client.KeyValue}. They report every error as a
 * {@link io.schism.workloads.client.StoreException}.
 */
@NullMarked
package io.schism.workloads.client;

import org.jspecify.annotations.NullMarked;
