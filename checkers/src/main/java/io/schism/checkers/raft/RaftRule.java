package io.schism.checkers.raft;

import java.util.List;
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

    /** Returns the name in results and traces, such as {@code ack-synced}. */
    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the rule and its source as one sentence. */
    public String describe() {
        return statement + " (Raft " + source + ").";
    }

    /**
     * A known way in which a release, or one of its settings, breaks a rule. Violations of the rule in other
     * circumstances are still reported as new. A violation of another rule belongs to the deviation only if the trace
     * shows that it follows from one, as a second leader follows from a second vote.
     *
     * @param name the name of the known bug or of its report
     * @param excused whether its violations leave the verdict alone; see {@link #suspected}
     */
    public record Deviation(String name, RaftRule rule, Circumstance circumstance, boolean excused) {
        /** Creates a deviation that is excused. */
        public Deviation(String name, RaftRule rule, Circumstance circumstance) {
            this(name, rule, circumstance, true);
        }

        /**
         * Returns this deviation for a build that is not known to have it, such as a patched release. Its violations
         * are named after it, but fail the run unless a baseline accepts them.
         */
        public Deviation suspected() {
            return new Deviation(name, rule, circumstance, false);
        }

        /** Returns one deviation for each of the rules. */
        public static List<Deviation> of(String name, Circumstance circumstance, RaftRule... rules) {
            return Stream.of(rules)
                    .map(rule -> new Deviation(name, rule, circumstance))
                    .toList();
        }
    }

    /** What distinguishes a violation from others of the same rule. */
    public enum Circumstance {
        /** Matches every violation. */
        ANY,
        /** The unsynced data was written before the member's restart. */
        RECOVERED,
        /**
         * The unsynced entry replaces one that the member had written; or the member acts on an earlier configuration,
         * and got its latest one in an append that replaced entries.
         */
        TRUNCATED,
        /**
         * The member restarted from a snapshot, has appended nothing after it, and acts as if its log still had the
         * replaced entries that followed the snapshot's index.
         */
        RESURRECTED,
        /**
         * The member acts on an earlier configuration, and got an append or a snapshot from before its latest one after
         * that one; or it acts on an overwritten configuration of the former leader that sent its last snapshot.
         */
        LATE_MESSAGE,
        /**
         * The entry reached the member during its own campaign, and was acknowledged only after its vote or after a
         * conflicting entry of a later term.
         */
        CAMPAIGNING,
        /** The member installed a snapshot over a longer, conflicting log, or over the conflicting change that it acts on. */
        OVERLAPPING_SNAPSHOT,
        /** The member sent the term in a rejection, or in a heartbeat response while its vote for itself awaited a sync. */
        CANDIDATE_RESPONSE,
        /** The read index, or the membership change, is the leader's first entry of its term. */
        NEW_LEADER,
        /** A quorum had reported the read index as committed, so it may have confirmed an earlier read. */
        CONFIRMED_EARLIER,
        /** While the request was pending, the leader received a retry of a request that it had already answered. */
        RETRIED,
        /** The read index misses a commit of a later term. */
        STALE_LEADER,
        /** The member lost power after it sent the term or vote that it forgot. */
        POWER_LOSS;

        /** Returns the name in traces, such as {@code power-loss}. */
        public String id() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }
}
