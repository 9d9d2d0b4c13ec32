package io.schism.core.internal.options;

import io.schism.checkers.spi.Formats;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options of a run that matter most when it is long. Immutable.
 *
 * @param failFast whether to stop at the first violation
 * @param keepDataOnViolation whether a run that stops at a violation keeps the nodes' data
 * @param diskBudget the bytes that the history may take on disk
 * @param preload the bytes of data to write before the workload starts; 0 for none
 * @param trackHeap whether to measure the live heap of the harness once per minute
 */
public record SoakOptions(
        boolean failFast, boolean keepDataOnViolation, long diskBudget, long preload, boolean trackHeap) {
    private static final long MIN_DISK_BUDGET = 1_000_000;

    public SoakOptions {
        if (diskBudget < MIN_DISK_BUDGET) {
            throw new IllegalArgumentException(
                    "--disk-budget (" + Formats.exactBytes(diskBudget) + ") must be at least 1MB");
        }
    }

    /** The options with their defaults and help texts. Picocli fills them in. Not thread-safe. */
    public static final class Builder {
        @Option(
                names = "--fail-fast",
                negatable = true,
                description = "Stop at the first violation and keep the nodes' data (default: only with --repeat).")
        private @Nullable Boolean failFast;

        @Option(
                names = "--disk-budget",
                paramLabel = "SIZE",
                description = "Disk space for the history; beyond it, the oldest checked segments are deleted "
                        + "(default: 10GB).")
        private String diskBudget = "10GB";

        @Option(
                names = "--preload",
                paramLabel = "SIZE",
                description = "Write this much data, such as 1GB, before the workload starts. Checkers do not see it.")
        private String preload = "0";

        @Option(
                names = "--track-heap",
                description = "Chart the live heap of the harness. Forces a garbage collection once per minute.")
        private boolean trackHeap;

        public Builder() {}

        /** Turns {@code --fail-fast} on, unless it was set explicitly. */
        public Builder failFastByDefault() {
            failFast = !Boolean.FALSE.equals(failFast);
            return this;
        }

        public SoakOptions build(boolean keepDataOnViolation) {
            return new SoakOptions(
                    Boolean.TRUE.equals(failFast),
                    keepDataOnViolation,
                    Formats.parseBytes("--disk-budget", diskBudget),
                    Formats.parseBytes("--preload", preload),
                    trackHeap);
        }
    }
}
