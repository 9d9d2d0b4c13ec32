package io.schism.core.internal.supervisor;

import io.schism.api.environment.Environment;
import io.schism.api.environment.NodeUsage;
import io.schism.api.spi.event.EventStream;
import io.schism.api.spi.event.RunEvent.ResourcesSampled;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.nemesis.control.Node;
import io.schism.results.spi.run.Resources;
import io.schism.results.spi.run.Resources.Sample;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Samples the resource usage of the nodes. The interval grows with the run, so that eight
 * hours yield about a thousand samples per node.
 */
public final class ResourceWatch implements AutoCloseable {
    private static final long MIN_INTERVAL = TimeUnit.SECONDS.toNanos(2);
    private static final long HEAP_INTERVAL = TimeUnit.MINUTES.toNanos(1);

    /** The ratio of the elapsed time to the interval. */
    private static final int RESOLUTION = 200;

    private static final long CLOSE_MILLIS = 5_000;

    private final Environment environment;
    private final EventStream events;
    private final boolean trackHeap;
    private final CountDownLatch stopSignal = new CountDownLatch(1);
    private final Thread sampler = DaemonThread.of("schism-resources", this::sample);

    private ResourceWatch(Environment environment, EventStream events, boolean trackHeap) {
        this.environment = environment;
        this.events = events;
        this.trackHeap = trackHeap;
    }

    /**
     * Starts sampling.
     *
     * @param trackHeap whether to measure the live heap too, which forces a full collection once per minute
     */
    public static ResourceWatch start(Environment environment, EventStream events, boolean trackHeap) {
        ResourceWatch watch = new ResourceWatch(environment, events, trackHeap);
        watch.sampler.start();
        return watch;
    }

    private void sample() {
        long nextNodes = 0;
        long nextHeap = trackHeap ? HEAP_INTERVAL : Long.MAX_VALUE;
        try {
            do {
                long now = events.nanos();
                if (now >= nextNodes) {
                    environment.nodes().forEach(this::sampleNode);
                    nextNodes = now + Math.max(MIN_INTERVAL, now / RESOLUTION);
                }
                if (now >= nextHeap) {
                    record(new Sample(now, Resources.HARNESS, null, null, null, liveHeap()));
                    nextHeap = (now / HEAP_INTERVAL + 1) * HEAP_INTERVAL;
                }
            } while (!stopSignal.await(Math.min(nextNodes, nextHeap) - events.nanos(), TimeUnit.NANOSECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void sampleNode(Node node) {
        NodeUsage usage = environment.usage(node);
        if (!usage.equals(NodeUsage.UNKNOWN)) {
            record(new Sample(
                    events.nanos(), node.name(), usage.memoryBytes(), usage.openFiles(), usage.dataBytes(), null));
        }
    }

    private void record(Sample sample) {
        events.publish(new ResourcesSampled(sample.time(), sample));
    }

    private static long liveHeap() {
        System.gc();
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP)
                .map(MemoryPoolMXBean::getCollectionUsage)
                .filter(Objects::nonNull)
                .mapToLong(MemoryUsage::getUsed)
                .sum();
    }

    @Override
    public void close() {
        stopSignal.countDown();
        try {
            sampler.join(CLOSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
