package io.schism.nemesis.schedule;

import java.time.Duration;
import java.util.Arrays;
import java.util.stream.Collectors;

/** How rough a run is: which faults it draws by itself, how closely they follow each other and how long they last. */
public enum Profile {
    /** One fault at a time, a majority is left, with time to recover. */
    CALM(10, 2, 5, false, true),
    /** Faults overlap and also hit the leader. The default. */
    NIGHTLY(5, 2, 6, true, false),
    /** Everything, all nodes at once included. */
    STORM(2, 1, 6, true, false);

    private final Duration interval;
    private final Duration shortestHold;
    private final Duration longestHold;
    private final boolean overlaps;
    private final boolean keepsQuorum;

    Profile(int interval, int shortestHold, int longestHold, boolean overlaps, boolean keepsQuorum) {
        this.interval = Duration.ofSeconds(interval);
        this.shortestHold = Duration.ofSeconds(shortestHold);
        this.longestHold = Duration.ofSeconds(longestHold);
        this.overlaps = overlaps;
        this.keepsQuorum = keepsQuorum;
    }

    /** The mean time from the beginning of one fault to the beginning of the next. */
    public Duration interval() {
        return interval;
    }

    /** The shortest time a fault is held. */
    public Duration shortestHold() {
        return shortestHold;
    }

    /** The longest time a fault is held. */
    public Duration longestHold() {
        return longestHold;
    }

    /** Whether a fault may begin while another is in force. */
    public boolean overlaps() {
        return overlaps;
    }

    /** Whether a majority is always left alone. */
    public boolean keepsQuorum() {
        return keepsQuorum;
    }

    /** Whether it draws what the given profile draws. */
    public boolean takes(Profile needed) {
        return needed.compareTo(this) <= 0;
    }

    /** Returns the value of {@code --intensity}: {@code low}, {@code medium} or {@code high}. */
    public String word() {
        return switch (this) {
            case CALM -> "low";
            case NIGHTLY -> "medium";
            case STORM -> "high";
        };
    }

    /**
     * Reads what {@link #word()} writes.
     *
     * @throws IllegalArgumentException in one line that lists the known ones
     */
    public static Profile parse(String word) {
        return Arrays.stream(values())
                .filter(profile -> profile.word().equals(Aliases.resolve(Aliases.Kind.INTENSITY, word)))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("intensity (" + word + ") is not known; take one of "
                        + Arrays.stream(values()).map(Profile::word).collect(Collectors.joining(", "))));
    }
}
