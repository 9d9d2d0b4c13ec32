package io.schism.checkers.spi.raft;

import java.util.Locale;
import java.util.stream.Stream;

/**
 * A safety rule of Raft that can be checked from outside. Sources are Ongaro and Ousterhout, <i>In Search of an
 * Understandable Consensus Algorithm</i> (extended paper, 2014), and Ongaro, <i>Consensus: Bridging Theory and
 * Practice</i> (dissertation, 2014).
 */
public enum RaftRule {
    ONE_VOTE_PER_TERM("A member supports one candidate per term, even across restarts", "paper §5.2"),
    ELECTION_RESTRICTION("A member supports no candidate whose log is behind its own", "paper §5.4.1"),
    ELECTED_BY_QUORUM("A leader has received the votes of a quorum", "paper §5.2"),
    ONE_LEADER_PER_TERM("No two members lead the same term", "paper §5.2"),
    LEADER_COMPLETENESS("A leader holds every entry that was committed in an earlier term", "paper §5.4.3"),
    LEADER_APPEND_ONLY("A leader's log is the one it campaigned with, followed by entries of its term", "paper §5.3"),
    LOG_MATCHING("Entries with the same term and index have the same payload", "paper §5.3"),
    STORED_LOG_MATCHES("A member stores an entry only after the one that precedes it at its leader", "paper §5.3"),
    COMMIT_BY_QUORUM("A leader commits an entry only after a quorum has acknowledged it", "paper §5.3"),
    COMMIT_IN_OWN_TERM("A leader commits entries of earlier terms only with one of its own", "paper §5.4.2"),
    HEARTBEAT_COMMIT_MATCHED("A heartbeat commits only what the follower has acknowledged", "paper figure 2"),
    MEMBER_COMMIT_JUSTIFIED("A member commits only indexes that a leader could commit", "paper figure 2"),
    MEMBER_COMMIT_MATCHES("A member commits the same entry as the leader", "paper §5.4.3"),
    ONE_CHANGE_AT_A_TIME("A membership change waits until the previous one is committed", "dissertation §4.1"),
    JOINT_CONSENSUS("A leader leaves a joint configuration only after it is committed", "paper §6"),
    CHANGE_FROM_LATEST("A joint change starts from the leader's latest configuration", "paper §6"),
    QUORUMS_INTERSECT("The quorums before and after a membership change intersect", "dissertation §4.1"),
    CANDIDATE_ASKS_VOTERS("A candidate asks only the voters of its latest configuration", "dissertation §4.1"),
    CONFIGURATION_MATCHES("Members at the same applied index use the same configuration", "dissertation §4.1"),
    ACK_WAS_DELIVERED("A member acknowledges only entries that it received or that are committed", "paper figure 2"),
    ACK_KEPT("A member keeps the entries that it acknowledged to the current leader", "paper figure 2"),
    NO_ACK_TO_STALE_LEADER("A member accepts no entries in a term that it has left", "paper §5.1"),
    TERM_SYNCED("A member syncs a term before it sends it", "dissertation §3.8"),
    VOTE_SYNCED("A member syncs a vote before it sends it", "dissertation §3.8"),
    ACK_SYNCED("A member syncs an entry before it acknowledges it", "dissertation §3.8"),
    LEADER_SYNCED("A leader counts itself toward a quorum only after its own sync", "dissertation §10.2.1"),
    TERM_SURVIVES_RESTART("A member does not restart in an earlier term", "dissertation §3.8"),
    VOTE_SURVIVES_RESTART("A member restarts with the vote that it sent", "dissertation §3.8"),
    ACK_SURVIVES_RESTART("A member restarts with the entries that it acknowledged", "dissertation §3.8"),
    READ_INDEX_CURRENT("A read index covers all that was committed before the request", "dissertation §6.4"),
    READ_INDEX_CONFIRMED("A leader hears from a quorum before it returns a read index", "dissertation §6.4"),
    READ_INDEX_IN_OWN_TERM("A leader commits an entry of its term before it returns a read index", "dissertation §6.4");

    private final String statement;
    private final String source;

    RaftRule(String statement, String source) {
        this.statement = statement;
        this.source = source;
    }

    /** Returns the rule with an {@link #id}, or throws an {@link IllegalArgumentException}. */
    static RaftRule parse(String id) {
        return Stream.of(values())
                .filter(rule -> rule.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown rule " + id));
    }

    /** Returns the name in results and traces, such as {@code ack-synced}. */
    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the rule and its source as one sentence. */
    public String describe() {
        return statement + " (Raft " + source + ").";
    }
}
