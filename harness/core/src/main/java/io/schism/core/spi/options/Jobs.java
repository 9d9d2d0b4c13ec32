package io.schism.core.spi.options;

import com.sun.management.OperatingSystemMXBean;
import io.schism.checkers.UsageException;
import io.schism.core.internal.supervisor.MachineLoad;
import java.lang.management.ManagementFactory;
import java.util.Optional;

/**
 * The value of {@code --jobs}: how many clusters a command may run at once. Immutable.
 *
 * @param lockStep the number of episodes, on the tested build and the reference together
 * @param realTime the number of real-time runs, if the machine keeps up with them
 */
public record Jobs(int lockStep, int realTime) {
    /** The {@link #pressure} above which a missed timeout says nothing about the system. */
    public static final double MAX_PRESSURE = MachineLoad.MAX_PRESSURE;

    private static final int MAX = 256;
    private static final long HEAP_PER_EPISODE = 192L << 20;
    private static final long MEMORY_PER_EPISODE = 768L << 20;
    private static final long MEMORY_PER_RUN = 3L << 30;
    private static final int CORES_PER_RUN = 2;

    /**
     * Returns the number that the user has asked for, or else what fits this process. The JVM's view of cores and
     * memory reflects CPU affinity and the limits of a container.
     *
     * @throws UsageException if the number is out of range
     */
    public static Jobs of(Optional<Integer> requested) {
        if (requested.isEmpty()) {
            Runtime runtime = Runtime.getRuntime();
            long memory = ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
                    ? system.getTotalMemorySize()
                    : runtime.maxMemory();
            return fitting(runtime.availableProcessors(), memory, runtime.maxMemory());
        }
        int jobs = requested.get();
        if (jobs < 1 || jobs > MAX) {
            throw new UsageException(
                    "--jobs (" + jobs + ") must be from 1 to " + MAX + "; omit it to follow the cores and the memory");
        }
        return new Jobs(jobs, jobs);
    }

    /** Returns the default for a machine. Sizes are in bytes. */
    static Jobs fitting(int cores, long memory, long heap) {
        return new Jobs(
                least(cores, Math.min(memory / MEMORY_PER_EPISODE, heap / HEAP_PER_EPISODE)),
                least(cores / CORES_PER_RUN, memory / MEMORY_PER_RUN));
    }

    private static int least(int byCores, long byMemory) {
        return (int) Math.max(1, Math.min(Math.min(byCores, MAX), byMemory));
    }

    /** Returns the share of the last 10 s in which some task on this machine waited for CPU, memory or I/O. */
    public static double pressure() {
        return MachineLoad.pressure();
    }
}
