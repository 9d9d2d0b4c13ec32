package io.schism.explore.internal.search;

import java.util.Locale;

/** The groups of steps that a search can take besides deliveries, timeouts, requests and restarts. */
public enum ExtraSteps {
    /** Stopped nodes, cut links and dropped messages. */
    OUTAGES,
    /** Crashes at file operations, and power failures that tear writes or undo renames. */
    CRASH_POINTS,
    /** Parked Java threads. */
    PREEMPTION;

    /** Returns the name on the command line, such as {@code crash-points}. */
    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
