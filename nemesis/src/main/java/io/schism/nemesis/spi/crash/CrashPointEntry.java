package io.schism.nemesis.spi.crash;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One line of {@code crash-points.jsonl}: a crash point was discovered, or tried.
 *
 * @param attempt null for a discovery
 */
public record CrashPointEntry(CrashPoint point, @Nullable Attempt attempt) {
    /** The name of the file in a run directory. */
    public static final String FILE = "crash-points.jsonl";

    public CrashPointEntry {
        Objects.requireNonNull(point, "point");
    }

    /**
     * One attempt to crash a node at the point.
     *
     * @param fault the ID of the fault in {@code faults.jsonl}
     */
    public record Attempt(CrashMode mode, String node, int fault, CrashOutcome outcome) {
        public Attempt {
            Objects.requireNonNull(mode, "mode");
            Objects.requireNonNull(outcome, "outcome");
        }
    }

    /** What became of the node. Whether its state is correct is for the checkers to say. */
    public enum CrashOutcome {
        /** The node did not take the step in time, or the fault was not verified. */
        MISSED,
        /** The node failed there, and then served requests again. */
        RECOVERED,
        /** The node failed there, and served no requests until the faults ended. */
        NOT_RECOVERED
    }
}
