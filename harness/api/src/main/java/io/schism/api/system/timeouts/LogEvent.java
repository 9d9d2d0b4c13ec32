package io.schism.api.system.timeouts;

import java.time.Duration;
import java.util.Optional;

/**
 * Something that a line of a node's log says about stalls, elections or timeouts. A {@code group} distinguishes the
 * Raft groups of one server, and is empty if there is only one.
 */
public sealed interface LogEvent {
    /**
     * A stall that has just ended.
     *
     * @param length how long the node did not run or send heartbeats
     */
    record Stall(Duration length, Stall.Kind kind) implements LogEvent {
        /** What the node reported. */
        public enum Kind {
            /** A slow fsync of the write-ahead log. */
            FSYNC,
            /** A pause of the whole process, such as a garbage collection. */
            PAUSE,
            /** A late heartbeat of unknown cause, which only a leader can report. */
            LATE_HEARTBEAT,
            /** Not reported but inferred: a leader noticed its successor late, and had not missed its quorum. */
            SILENCE
        }
    }

    /**
     * The leader of a term.
     *
     * @param previous the leader that this one replaced, if the line names it
     * @param bootstrap whether this is the term of a new cluster's first election
     */
    record Leader(String group, long term, String leader, Optional<String> previous, boolean bootstrap)
            implements LogEvent {}

    /**
     * A term that the node has reached, whether or not it has a leader.
     *
     * @param lostLeader the leader that the node has just lost, if any
     */
    record Term(String group, long term, Optional<String> lostLeader) implements LogEvent {}

    /**
     * The start of the node.
     *
     * @param step tells the lines of one start apart, in the order in which they are logged
     */
    record Start(String group, int step) implements LogEvent {}

    /** The beginning of a graceful shutdown. */
    record Stop() implements LogEvent {}

    /** The leader steps down because it does not hear from a quorum. */
    record QuorumLost() implements LogEvent {}

    /** The member with this ID has closed or refused a connection. */
    record PeerClosed(String peer) implements LogEvent {}

    /**
     * A sign of trouble or of a change, which the diagnosis counts and quotes.
     *
     * @param peer the ID of the other member that it is about; empty if there is none
     */
    record Symptom(Symptom.Kind kind, String peer) implements LogEvent {
        /** What the node reported. */
        public enum Kind {
            /** Messages to or from the peer are lost. */
            PEER_LOST,
            /** The peer's clock differs from the node's by more than the system accepts. */
            CLOCK_SKEW,
            /** The peer was added to the cluster, or promoted to a voter. */
            PEER_ADDED,
            /** The peer was removed from the cluster. */
            PEER_REMOVED,
            /** Applying or committing a request took longer than the system expects. */
            SLOW_REQUEST,
            /** The process ends with an error, or was killed. */
            FATAL_ERROR
        }
    }

    /**
     * The node asks for votes.
     *
     * @param preVote whether it asks for pre-votes, and so keeps its term
     */
    record Campaign(boolean preVote) implements LogEvent {}

    /** The leader steps down because the member with this ID responded with a higher term. */
    record HigherTerm(String peer, long term) implements LogEvent {}

    /** The ID of the node's cluster. */
    record ClusterId(String id) implements LogEvent {}

    /** The number of voting members. */
    record Voters(int count) implements LogEvent {}

    /** Whether the node is configured to use pre-vote. */
    record PreVote(boolean enabled) implements LogEvent {}

    /**
     * Any line of this system. It shows that the log covers its time.
     *
     * @param verbose whether it has the level at which elections are logged
     */
    record Routine(boolean verbose) implements LogEvent {}

    /** The beginning of a leadership transfer. */
    record Transfer(String group) implements LogEvent {}

    /**
     * The member that wrote the line; at least one part is present. Precedes the other events of the line.
     *
     * @param id its ID, spelled like {@link Leader#leader}
     * @param name the name that the operator gave it
     */
    record Identity(Optional<String> id, Optional<String> name) implements LogEvent {}

    /** The configured {@linkplain Timeouts#heartbeat heartbeat interval}. */
    record Heartbeat(Duration interval) implements LogEvent {}

    /** The configured {@linkplain Timeouts#election election timeout}. */
    record ElectionTimeout(Duration timeout) implements LogEvent {}

    /** A line that announces a stall or an election, but cannot be parsed. */
    record Malformed() implements LogEvent {}
}
