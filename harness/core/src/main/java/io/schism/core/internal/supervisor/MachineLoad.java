package io.schism.core.internal.supervisor;

import com.sun.management.OperatingSystemMXBean;
import io.schism.base.spi.text.Formats;
import io.schism.nemesis.Polling;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Tells whether this machine was too busy for a timeout to say anything about the system. Thread-safe.
 *
 * @see <a href="https://docs.kernel.org/accounting/psi.html">Pressure stall information</a>
 */
public final class MachineLoad {
    /** The mean pressure above which the nodes may have been starved. */
    public static final double MAX_PRESSURE = 0.6;

    /** The gap between samples that shows that the harness, and so its proxy, was not running. */
    private static final Duration MAX_GAP = Duration.ofSeconds(5);

    private static final double NEGLIGIBLE = 0.05;
    private static final Duration SAMPLE_TIME = Duration.ofMillis(200);
    private static final int MAX_SAMPLES = 3_600;
    private static final Pattern SOME = Pattern.compile("some avg10=([\\d.]+)");

    /** The pressure of the machine, and of the container if the harness runs in one with a CPU quota. */
    private static final List<String> FILES =
            List.of("/proc/pressure/cpu", "/proc/pressure/memory", "/proc/pressure/io", "/sys/fs/cgroup/cpu.pressure");

    private final NavigableMap<Long, Double> samples = new TreeMap<>();

    /**
     * Returns the share of the last 10 s in which some task waited for CPU, memory or I/O. Where the kernel does not
     * report that, returns the load average per core, and 1 if that is unknown too.
     */
    public static double pressure() {
        return FILES.stream().flatMap(MachineLoad::read).max(Double::compare).orElseGet(() -> {
            double load = ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
            return load < 0 ? 1.0 : Math.min(1, load / Runtime.getRuntime().availableProcessors());
        });
    }

    /**
     * Returns the pressure that a run which starts now will meet. {@link #pressure} still reflects a build or a run
     * that has just ended, so this is at most the share of the processors that other processes use now. Blocks for 200
     * ms unless the pressure is negligible.
     */
    public static double pressureOfOthers() {
        double recent = pressure();
        if (recent < NEGLIGIBLE
                || !(ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system)) {
            return recent;
        }
        // Each getter returns the load since its previous call, so these two calls start the sample.
        system.getCpuLoad();
        system.getProcessCpuLoad();
        Polling.sleep(SAMPLE_TIME);
        return pressureOfOthers(recent, system.getCpuLoad(), system.getProcessCpuLoad());
    }

    /**
     * Caps the recent pressure by the current load of other processes.
     *
     * @param total the share of the processors in use, or a negative number if that is unknown
     * @param own the share that this process uses, or a negative number if that is unknown
     */
    static double pressureOfOthers(double recent, double total, double own) {
        // Measure the others against the CPU time that this process leaves them, because its start-up crowds them out.
        return total < 0 || own < 0 || own >= 1 ? recent : Math.min(recent, Math.max(0, total - own) / (1 - own));
    }

    private static Stream<Double> read(String file) {
        try {
            return SOME.matcher(Files.readString(Path.of(file)))
                    .results()
                    .map(match -> Double.parseDouble(match.group(1)) / 100);
        } catch (IOException unsupported) {
            return Stream.empty();
        }
    }

    /** Records the pressure at a time in nanoseconds. Call this about once per second. */
    synchronized void record(long time, double pressure) {
        samples.put(time, pressure);
        if (samples.size() > MAX_SAMPLES) {
            samples.pollFirstEntry();
        }
    }

    /**
     * Returns a clause with the measurement if the harness was suspended or the machine overloaded between two times.
     */
    Optional<String> starvation(long from, long to) {
        return suspension(from, to).or(() -> overload(from, to));
    }

    /** Returns a clause with the measurement if the harness did not run for a while between two times. */
    synchronized Optional<String> suspension(long from, long to) {
        long previous = from;
        long gap = 0;
        for (long time : window(from, to).keySet()) {
            gap = Math.max(gap, time - previous);
            previous = time;
        }
        gap = Math.max(gap, to - previous);
        return gap > MAX_GAP.toNanos()
                ? Optional.of("the harness itself did not run for " + Formats.duration(gap))
                : Optional.empty();
    }

    /** Returns a clause with the measurement if the machine was overloaded between two times. */
    synchronized Optional<String> overload(long from, long to) {
        double mean = window(from, to).values().stream()
                .mapToDouble(Double::doubleValue)
                .average()
                .orElse(0);
        return mean > MAX_PRESSURE
                ? Optional.of("the machine was overloaded (tasks waited for CPU, memory or I/O "
                        + Math.round(100 * mean) + "% of the time)")
                : Optional.empty();
    }

    private Map<Long, Double> window(long from, long to) {
        return samples.subMap(Objects.requireNonNullElse(samples.floorKey(from), from), true, to, true);
    }
}
