package io.schism.nemesis.plan;

import io.schism.checkers.UsageException;
import java.time.Duration;
import java.util.Arrays;
import java.util.stream.Collectors;

/** The fault intensity of a run: which faults are included by default, how often they occur and how long they last. */
public enum Intensity {
    /** One fault at a time, keeping the quorum and leaving time to recover. */
    LOW(10, 2, 5, false, true),
    /** Faults overlap and also target the leader. The default. */
    MEDIUM(5, 2, 6, true, false),
    /** All faults, including those that target every node at once. */
    HIGH(2, 1, 6, true, false);

    private final Duration interval;
    private final Duration shortestHold;
    private final Duration longestHold;
    private final boolean overlaps;
    private final boolean keepsQuorum;

    Intensity(int interval, int shortestHold, int longestHold, boolean overlaps, boolean keepsQuorum) {
        this.interval = Duration.ofSeconds(interval);
        this.shortestHold = Duration.ofSeconds(shortestHold);
        this.longestHold = Duration.ofSeconds(longestHold);
        this.overlaps = overlaps;
        this.keepsQuorum = keepsQuorum;
    }

    /** Returns the mean time between the starts of consecutive faults. */
    public Duration interval() {
        return interval;
    }

    /** Returns the minimum hold time of a fault. */
    public Duration shortestHold() {
        return shortestHold;
    }

    /** Returns the maximum hold time of a fault. */
    public Duration longestHold() {
        return longestHold;
    }

    /** Returns whether a fault may start while another is active. */
    public boolean overlaps() {
        return overlaps;
    }

    /** Returns whether faults must keep the quorum intact. */
    public boolean keepsQuorum() {
        return keepsQuorum;
    }

    /** Returns whether this intensity is at least {@code needed}, and so includes the faults of that intensity. */
    public boolean includes(Intensity needed) {
        return needed.compareTo(this) <= 0;
    }

    /** Returns the value of {@code --intensity}: {@code low}, {@code medium} or {@code high}. */
    public String id() {
        return switch (this) {
            case LOW -> "low";
            case MEDIUM -> "medium";
            case HIGH -> "high";
        };
    }

    /**
     * Parses a value returned by {@link #id()}.
     *
     * @throws UsageException if the value is unknown; the message lists the valid ones
     */
    public static Intensity parse(String id) {
        return Arrays.stream(values())
                .filter(intensity -> intensity.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new UsageException("intensity (" + id + ") is not known; use one of "
                        + Arrays.stream(values()).map(Intensity::id).collect(Collectors.joining(", "))));
    }
}
