package io.schism.harness.bench;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.ConcurrentHistogram;

/** Accumulates one driver's metrics. Any thread may count calls; a single thread controls the slices. */
final class Tally {
    private final ConcurrentHistogram latencies = new ConcurrentHistogram(3);
    private final LongAdder answered = new LongAdder();
    private final LongAdder errors = new LongAdder();
    private final List<Double> throughputs = new ArrayList<>();
    private long nanos;
    private long took;
    private long processorNanos;
    private long sliceBegan;
    private long processorBegan;

    /** Starts a slice. */
    void begin() {
        answered.reset();
        processorBegan = processorTime();
        sliceBegan = System.nanoTime();
    }

    /** Records a response and its latency in nanoseconds. */
    void answered(long latency) {
        latencies.recordValue(latency);
        answered.increment();
    }

    /** Records a failed call. */
    void failed() {
        errors.increment();
    }

    /** Stops the slice's timer. Calls may still be counted until {@link #end}. */
    void stop() {
        took = System.nanoTime() - sliceBegan;
        processorNanos += processorTime() - processorBegan;
        nanos += took;
    }

    /** Records the slice's throughput once all its calls are counted. */
    void end() {
        throughputs.add(answered.sum() * 1e9 / took);
    }

    /** Returns the completed calls per second of each slice. */
    List<Double> throughputs() {
        return List.copyOf(throughputs);
    }

    SystemBenchmark.Sample sample() {
        long all = latencies.getTotalCount();
        return new SystemBenchmark.Sample(
                all,
                errors.sum(),
                all * 1e9 / nanos,
                latencies.getValueAtPercentile(50) / 1e3,
                latencies.getValueAtPercentile(99) / 1e3,
                processorNanos / 1e3 / Math.max(1, all));
    }

    /** Returns the CPU time of this JVM, which runs the driver and the proxies but not the nodes. */
    private static long processorTime() {
        return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getProcessCpuTime();
    }
}
