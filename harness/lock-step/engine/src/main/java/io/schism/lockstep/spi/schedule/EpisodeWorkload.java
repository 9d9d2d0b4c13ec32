package io.schism.lockstep.spi.schedule;

import io.schism.checkers.UsageException;
import java.util.Locale;
import java.util.stream.Stream;

/** What the clients of an episode send. */
public enum EpisodeWorkload {
    /** Appends to one list, and reads of it. */
    APPEND,
    /** Transactions, watches and leases. */
    STORE,
    /** The commands and queries of a user's state machine. */
    APPLICATION;

    /**
     * Returns the workload with an {@link #id}.
     *
     * @throws UsageException if lock-step has none
     */
    public static EpisodeWorkload named(String id) {
        return Stream.of(values())
                .filter(workload -> workload.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new UsageException(
                        "--workload " + id + " does not run in lock-step; use store or append, or schism test"));
    }

    /** Returns the name in schedules and on the command line, such as {@code append}. */
    public String id() {
        return name().toLowerCase(Locale.ROOT);
    }
}
