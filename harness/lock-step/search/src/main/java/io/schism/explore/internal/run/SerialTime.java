package io.schism.explore.internal.run;

import io.schism.lockstep.spi.engine.pool.EpisodePool;
import java.lang.management.ManagementFactory;
import java.time.Duration;

/**
 * Measures the work of a search that more jobs do not speed up: the CPU time of the thread that examines the episodes,
 * the trials that it plays one at a time, and garbage collection.
 */
final class SerialTime {
    private SerialTime() {}

    /** Returns the total so far. Call this on the examining thread. */
    static Duration of(EpisodePool pool) {
        long collectionMillis = ManagementFactory.getGarbageCollectorMXBeans().stream()
                .mapToLong(collector -> Math.max(0, collector.getCollectionTime()))
                .sum();
        return pool.awaitedTime()
                .plusNanos(ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime())
                .plusMillis(collectionMillis);
    }
}
