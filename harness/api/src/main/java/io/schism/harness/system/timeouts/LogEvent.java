package io.schism.harness.system.timeouts;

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
    record Stall(Duration length, Kind kind) implements LogEvent {
        /** What the node reported. */
        public enum Kind {
            /** A slow fsync of the write-ahead log. */
            FSYNC,
            /** A pause of the whole process, such as a garbage collection. */
            PAUSE,
            /** A late heartbeat of unknown cause, which only a leader can report. */
            LATE_HEARTBEAT
        }
    }

    /**
     * The leader of a term.
     *
     * @param member the ID of the member that logged the line, if it identifies itself like {@code leader}
     * @param previous the leader that this one replaced, if the line names it
     * @param bootstrap whether this is the term of a new cluster's first election
     */
    record Leader(
            String group,
            long term,
            String leader,
            Optional<String> member,
            Optional<String> previous,
            boolean bootstrap)
            implements LogEvent {}

    /** The start of the node. */
    record Start(String group) implements LogEvent {}

    /** The beginning of a leadership transfer. */
    record Transfer(String group) implements LogEvent {}

    /** The name that the operator gave this member. */
    record Name(String name) implements LogEvent {}

    /** The configured {@linkplain Timeouts#heartbeat heartbeat interval}. */
    record Heartbeat(Duration interval) implements LogEvent {}

    /** The configured {@linkplain Timeouts#election election timeout}. */
    record ElectionTimeout(Duration timeout) implements LogEvent {}

    /** A line that announces a stall or an election, but cannot be parsed. */
    record Malformed() implements LogEvent {}
}
