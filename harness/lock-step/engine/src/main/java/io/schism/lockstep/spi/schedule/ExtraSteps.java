package io.schism.lockstep.spi.schedule;

import io.schism.checkers.UsageException;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The groups of steps that a search can take besides deliveries, timeouts, requests and restarts. */
public enum ExtraSteps {
    /** Stopped nodes, cut links, broken connections and dropped messages. */
    OUTAGES,
    /** Crashes and I/O errors at file operations, and power failures that tear writes or undo directory changes. */
    CRASH_POINTS,
    /** Parked Java threads. */
    PREEMPTION;

    /** Returns the name on the command line, such as {@code crash-points}. */
    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /**
     * Parses {@code none}, or names that are separated by commas.
     *
     * @throws UsageException if a name is unknown
     */
    public static Set<ExtraSteps> parse(String list) {
        Set<ExtraSteps> parsed = EnumSet.noneOf(ExtraSteps.class);
        for (String name : list.equals("none") ? new String[0] : list.split(",", -1)) {
            parsed.add(Stream.of(values())
                    .filter(extra -> extra.id().equals(name))
                    .findFirst()
                    .orElseThrow(() -> new UsageException("--extra-steps (" + list + ") must be none, or some of "
                            + Stream.of(values()).map(ExtraSteps::id).collect(Collectors.joining(",")))));
        }
        return parsed;
    }
}
