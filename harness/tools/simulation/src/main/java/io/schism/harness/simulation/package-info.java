/**
 * Simulates leader elections in virtual time for textbook Raft, etcd and Apache Ratis, with configurable network and
 * disk latencies. {@link io.schism.harness.simulation.ClusterModel} describes the cluster,
 * {@link io.schism.harness.simulation.Outages} computes failover times, and
 * {@link io.schism.harness.simulation.Simulation} runs one cluster step by step. Depends only on the JDK.
 */
@NullMarked
package io.schism.harness.simulation;

import org.jspecify.annotations.NullMarked;
