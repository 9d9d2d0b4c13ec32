package io.schism.api.system.timeouts;

import java.time.Duration;
import java.util.Optional;

/** Something that a line of a node's log says about its health, its elections or its timeouts. */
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
    record Leader(long term, String leader, Optional<String> previous, boolean bootstrap) implements LogEvent {}

    /**
     * A term that the node has reached, whether or not it has a leader.
     *
     * @param lostLeader the leader that the node has just lost, if any
     */
    record Term(long term, Optional<String> lostLeader) implements LogEvent {}

    /**
     * The start of the node.
     *
     * @param step tells the lines of one start apart, in the order in which they are logged
     */
    record Start(int step) implements LogEvent {}

    /** The beginning of a graceful shutdown. */
    record Stop() implements LogEvent {}

    /** The leader steps down because it does not hear from a quorum. */
    record QuorumLost() implements LogEvent {}

    /** The member with this ID has closed or refused a connection. */
    record PeerClosed(String peer) implements LogEvent {}

    /**
     * A sign of trouble or of a change, which the diagnosis counts and quotes. Unlike the other events, it does not
     * prove that this system wrote the line.
     *
     * @param peer the ID of the other member that it is about; empty if there is none
     * @param detail the error that the line states, if any; for an {@linkplain Kind#isUnexplained unexplained} kind,
     *     its whole message
     * @param length how long it lasted; zero if the line does not say
     */
    record Symptom(Symptom.Kind kind, String peer, String detail, Duration length) implements LogEvent {
        /** What the node reported. The kinds before {@link #FATAL_ERROR} can be the cause of one. */
        public enum Kind {
            /** The database exceeds its quota. */
            QUOTA,
            /** The disk is full, read-only or failing. */
            DISK_ERROR,
            /** Stored data is damaged, or differs between members. */
            CORRUPTION,
            /** A TLS certificate was rejected. */
            CERTIFICATE,
            /** Memory or file descriptors run out. */
            RESOURCES,
            /** Members disagree about the cluster, its protocol or its version. */
            MISMATCH,
            /** The process ends with an error, or was killed. */
            FATAL_ERROR,
            /** Messages to or from the peer are lost. */
            PEER_LOST,
            /** The peer did not acknowledge log entries in time. */
            PEER_SLOW,
            /** The node heard nothing from its leader. */
            SILENCE,
            /** The peer's clock differs from the node's by more than the system accepts. */
            CLOCK_SKEW,
            /** The peer was added to the cluster, or promoted to a voter. */
            PEER_ADDED,
            /** The peer was removed from the cluster. */
            PEER_REMOVED,
            /** A defragmentation, which blocks requests, has ended. */
            MAINTENANCE,
            /** Applying or committing a request took longer than the system expects. */
            SLOW_REQUEST,
            /** A request timed out, or was rejected because of the cluster's state. */
            FAILED_REQUEST,
            /** A warning that says nothing about the cluster's health. */
            HARMLESS,
            /** A warning that is expected around a restart, an election or another problem, but not otherwise. */
            AFTERMATH,
            /** A warning or an error of the product that embeds the system, which need not concern the cluster. */
            APPLICATION,
            UNKNOWN_WARNING,
            UNKNOWN_ERROR;

            /** Returns whether the kind leaves open what went wrong. */
            public boolean isUnexplained() {
                return this == AFTERMATH || this == APPLICATION || this == UNKNOWN_WARNING || this == UNKNOWN_ERROR;
            }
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
     * @param group the Raft group that the line is about; empty if it is about the whole server
     */
    record Routine(boolean verbose, String group) implements LogEvent {}

    /** The beginning of a leadership transfer. */
    record Transfer() implements LogEvent {}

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
