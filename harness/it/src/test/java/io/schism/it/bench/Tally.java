package io.schism.it.bench;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import shaded.schism.org.HdrHistogram.ConcurrentHistogram;

/**
 * Accumulates the metrics of one load generator over several time slices. Any thread may count calls; a single thread
 * starts and ends the slices.
 */
final class Tally {
    private final ConcurrentHistogram latencies = new ConcurrentHistogram(3);
    private final LongAdder responded = new LongAdder();
    private final LongAdder errors = new LongAdder();
    private final List<Double> throughputs = new ArrayList<>();
    private long nanos;
    private long sliceNanos;
    private long cpuNanos;
    private long sliceStart;
    private long cpuStart;

    /** Starts a time slice. */
    void begin() {
        responded.reset();
        cpuStart = cpuTime();
        sliceStart = System.nanoTime();
    }

    /** Records a response and its latency in nanoseconds. */
    void responded(long latency) {
        latencies.recordValue(latency);
        responded.increment();
    }

    /** Records a failed call. */
    void failed() {
        errors.increment();
    }

    /** Stops the slice's timer. Calls may still be counted until {@link #end}. */
    void stop() {
        sliceNanos = System.nanoTime() - sliceStart;
        cpuNanos += cpuTime() - cpuStart;
        nanos += sliceNanos;
    }

    /** Records the slice's throughput once all its calls are counted. */
    void end() {
        throughputs.add(responded.sum() * 1e9 / sliceNanos);
    }

    /** Returns the completed calls per second of each slice. */
    List<Double> throughputs() {
        return List.copyOf(throughputs);
    }

    SystemBenchmark.Sample sample() {
        long count = latencies.getTotalCount();
        return new SystemBenchmark.Sample(
                count,
                errors.sum(),
                count * 1e9 / nanos,
                latencies.getValueAtPercentile(50) / 1e3,
                latencies.getValueAtPercentile(99) / 1e3,
                cpuNanos / 1e3 / Math.max(1, count));
    }

    /** Returns the CPU time of this JVM, which runs the load generator and the proxies but not the nodes. */
    private static long cpuTime() {
        return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getProcessCpuTime();
    }
}
