/**
 * Throughput benchmarks. {@link io.schism.harness.bench.SystemBenchmark} measures a system with and without the
 * harness; {@link io.schism.harness.bench.EngineBenchmark} measures the engine alone.
 */
@NullMarked
package io.schism.harness.bench;

import org.jspecify.annotations.NullMarked;
