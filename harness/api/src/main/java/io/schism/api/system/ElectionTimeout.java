package io.schism.api.system;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * A {@link Database}, or a cluster that starts itself, that states how long its failure detector waits. A shorter fault
 * causes no election.
 */
@FunctionalInterface
public interface ElectionTimeout {
    /** Returns the configured time that a follower waits for its leader before it starts an election. */
    Duration electionTimeout();

    /**
     * Returns the {@code --set} values that give the nodes another election timeout, so that {@code schism tune} can
     * measure it. Include those that must change with it, such as the heartbeat interval. A value may be rounded, since
     * {@link #electionTimeout} reports the result. Empty by default.
     *
     * <pre>{@code
     * return Map.of("election-ms", "" + timeout.toMillis(), "heartbeat-ms", "" + timeout.toMillis() / 10);
     * }</pre>
     */
    default Map<String, String> timeoutSettings(Duration timeout) {
        return Map.of();
    }

    /** Returns the database's election timeout, or empty if it states none. */
    static Optional<Duration> of(Database database) {
        return database instanceof ElectionTimeout stated ? Optional.of(stated.electionTimeout()) : Optional.empty();
    }
}
