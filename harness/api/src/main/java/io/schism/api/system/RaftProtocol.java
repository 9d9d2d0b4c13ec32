package io.schism.api.system;

import io.schism.api.environment.Environment;
import io.schism.checkers.raft.RaftEvent.Configured;
import java.util.List;

/**
 * A {@link Database} that is known to use a Raft library whose messages Schism decodes. The {@linkplain RaftRule rules
 * of Raft} are checked on any such system; this interface adds what the traffic does not show. Every method is
 * optional.
 */
public interface RaftProtocol {
    /** Returns whether the settings turn fsync off. A power failure then releases a member from what it has sent. */
    default boolean raftSkipsSyncs() {
        return false;
    }

    /**
     * Asks the nodes which configuration they use, and leaves out those that do not respond. Called every second, on a
     * thread of its own. None by default.
     *
     * @param time the time of the returned events
     */
    default List<Configured> raftConfigurations(Environment environment, long time) {
        return List.of();
    }
}
