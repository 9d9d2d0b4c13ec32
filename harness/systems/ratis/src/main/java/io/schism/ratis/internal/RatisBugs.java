package io.schism.ratis.internal;

import io.schism.api.bugs.Ceiling;
import io.schism.api.bugs.KnownBug;
import io.schism.api.bugs.KnownBug.Requirement;
import io.schism.api.bugs.KnownBugs;
import io.schism.api.bugs.KnownBugs.Canary;
import io.schism.api.bugs.Signature;
import io.schism.api.bugs.Symptom;
import io.schism.checkers.raft.RaftRule;
import io.schism.checkers.raft.RaftRule.Circumstance;
import io.schism.results.Cause;
import io.schism.results.spec.TestSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * The known bugs of Apache Ratis. Rates and times were measured on two shared cores and
 * will differ elsewhere; {@code ./schism replay builtin:NAME --repeat N} measures them again. The source of each ceiling
 * is in {@code docs/measurements/known-bugs.md}.
 */
final class RatisBugs {
    /** Partitions a node that serves local reads, which causes stale reads within seconds, even on a busy machine. */
    static final Canary CANARY = new Canary(
            "ratis with read=stale",
            "register",
            TestSpec.parse(
                    "--system ratis --nodes 3 --set read=stale --faults partition@one --fault-interval 3s --time-limit 12s"));

    private static final String SLOW_SYNC =
            "--workload set --concurrency 1 --plan builtin:power-failure-while-syncing --time-limit 6s";
    private static final String LEASE_FAULTS = "--faults pause@leader,partition@leader,clock:bump,clock:strobe"
            + " --targets leader --fault-interval 2s --time-limit 15s";
    private static final String LEADER_DROP_INBOUND = "one-way, then full partition of the leader";
    private static final String DELAYED_RESPONSES = "--system ratis --nodes 3 --rate 300 --concurrency 20n"
            + " --time-limit 23s --plan builtin:drop-inbound-then-partition-leader";
    private static final String RAFT_CLIENT = "--system ratis --nodes 3 --set client=ratis";

    static final List<KnownBug> ALL = List.of(
            entry("ratis-default-reads", "Apache Ratis 3.3.0, default reads", LEADER_DROP_INBOUND)
                    .documented()
                    .breaks("linearizable reads", "A stale leader serves stale reads from its local state")
                    .recognizedBy(Signature.of(Symptom.causedBy(Cause.Rule.STALE_LEADER), Map.of("read", "default"))
                            .seenIn("3.3.0"))
                    .reproduction(DELAYED_RESPONSES + " --set read=default")
                    .control(DELAYED_RESPONSES + " --set read=logged")
                    .reproduced(2, 2, 39),
            entry(UnconfirmedRead.BUG, "Apache Ratis 3.3.0, linearizable reads", LEADER_DROP_INBOUND)
                    .breaks("linearizable reads", """
                            Reads at the same commit index share one round of heartbeats (ReadIndexHeartbeats), and \
                            the commit index of a partitioned leader does not advance. Delayed responses to earlier \
                            heartbeats therefore confirm a new read, although another leader already accepts writes. \
                            Once an index has been confirmed, later reads at that index skip the heartbeats (since \
                            RATIS-1643). The control run appends a log entry before each read""")
                    .recognizedBy(
                            // A leader whose lease has expired falls back to the same heartbeats.
                            Signature.of(new UnconfirmedRead(), Map.of("read", "linearizable or lease"))
                                    .deviates(Circumstance.CONFIRMED_EARLIER, RaftRule.READ_INDEX_CONFIRMED)
                                    .deviates(Circumstance.STALE_LEADER, RaftRule.READ_INDEX_CURRENT)
                                    .seenIn("3.2.1", "3.3.0")
                                    .upTo(Ceiling.rate(66, 97).lasting(Duration.ofMillis(6_300))))
                    .reproduction(DELAYED_RESPONSES)
                    .control(DELAYED_RESPONSES + " --set read=logged")
                    .reproduced(4, 5, 35),
            entry("ratis-unsafe-flush", "Apache Ratis 3.3.0, unsafe flush", "power failure of all nodes")
                    .documented()
                    .breaks("durability", """
                            Writes are acknowledged before their fsync, so a power failure in between loses them. The \
                            window is short, so the fault plan widens it by slowing down fsync""")
                    .recognizedBy(Signature.of(Symptom.causedBy(Cause.Rule.POWER_LOSS), Map.of("flush", "unsafe"))
                            .deviates(Circumstance.ANY, RaftRule.ACK_SYNCED, RaftRule.LEADER_SYNCED)
                            .seenIn("3.3.0"))
                    .reproduction("--system ratis --nodes 3 --set flush=unsafe " + SLOW_SYNC)
                    .control("--system ratis --nodes 3 " + SLOW_SYNC)
                    .reproduced(9, 12, 14),
            entry("ratis-retry-applied-twice", "Apache Ratis 3.3.0, RaftClient", "lost responses, restart of all nodes")
                    .breaks("at-most-once writes", """
                            A server fills its retry cache as it applies the log, and a snapshot does not contain the \
                            cache. A leader that has restarted from a snapshot therefore takes the retry of a \
                            committed write for a new one. The control run takes no snapshot before the restart""")
                    .recognizedBy(Signature.of(RetriedWrites.APPLIED_TWICE, Map.of("client", "ratis"))
                            .seenIn("3.3.0"))
                    .reproduction(RAFT_CLIENT + " --time-limit 13s --plan builtin:restart-from-snapshots")
                    .control(RAFT_CLIENT + " --time-limit 13s --plan builtin:restart-from-logs")
                    .reproduced(2, 2, 35),
            entry("ratis-reordered-writes", "Apache Ratis 3.3.0, RaftClient", "crash of the leader")
                    .breaks("order of asynchronous writes", """
                            A new leader answers a client's first retry from its retry cache, so the client resends \
                            all pending writes. The leader rejects some because it is not ready, becomes ready, and \
                            accepts the rest; the rejected ones are retried behind them. The run can also show \
                            ratis-retry-applied-twice. The control run has no faults""")
                    .recognizedBy(Signature.of(RetriedWrites.REORDERED, Map.of("client", "ratis"))
                            .seenIn("3.3.0"))
                    .reproduction(RAFT_CLIENT + " --time-limit 45s")
                    .control(RAFT_CLIENT + " --time-limit 45s --faults none")
                    .reproduced(1, 1, 47),
            entry("ratis-lease-reads", "Apache Ratis 3.3.0, leader lease", "pause, partition, clock skew")
                    .breaks("linearizable lease reads", """
                            No run has violated this guarantee so far. Ratis measures the lease on the monotonic \
                            clock, starting when it sent the heartbeats that a majority acknowledged, so neither a \
                            pause nor a wall-clock jump extends it. It also gives up the lease before it transfers \
                            leadership. One gap remains: a follower that still receives heartbeats votes for a \
                            candidate with a higher term (VoteContext skips that check), but only if the candidate's \
                            log is up to date""")
                    .reproduction("--system ratis --set read=lease " + LEASE_FAULTS)
                    .control("--system ratis --set read=logged " + LEASE_FAULTS)
                    .suspected(4));

    /** The bugs that disable a server. They are recognized, but their reproductions are withheld. */
    static final List<KnownBugs.Recognizable> STUCK_SERVERS = List.of(
            new KnownBugs.Recognizable(
                    "ratis-composed-appends",
                    Signature.inProtocol(Map.of("append", "composed"))
                            .deviates(Circumstance.TRUNCATED, RaftRule.ACK_SYNCED)
                            .seenIn("3.3.0"),
                    "leave out --set append=composed"),
            new KnownBugs.Recognizable(
                    "ratis-unsynced-snapshot",
                    Signature.of(StuckServer.LOST_SNAPSHOT, Map.of()).seenIn("3.3.0"),
                    "give the group an empty member in place of that server"),
            new KnownBugs.Recognizable(
                    "ratis-stuck-after-snapshot",
                    Signature.of(StuckServer.AFTER_SNAPSHOT, Map.of("snapshot-install", "plain"))
                            .seenIn("3.3.0"),
                    "give raft.server.log.purge.upto.snapshot.index its default value, false"),
            new KnownBugs.Recognizable(
                    "ratis-closed-after-snapshot",
                    Signature.of(StuckServer.CLOSED_AFTER_SNAPSHOT, Map.of()).seenIn("3.3.0"),
                    "give raft.server.log.purge.upto.snapshot.index its default value, false"),
            new KnownBugs.Recognizable(
                    "ratis-idle-leader",
                    Signature.of(StuckServer.IDLE_LEADER, Map.of()).seenIn("3.3.0"),
                    "give the group another leader"),
            new KnownBugs.Recognizable(
                    "ratis-ignored-listener",
                    Signature.of(StuckServer.IGNORED_LISTENER, Map.of()).seenIn("3.3.0"),
                    "give the group another leader"),
            new KnownBugs.Recognizable(
                    "ratis-failed-takeover",
                    Signature.of(StuckServer.FAILED_TAKEOVER, Map.of()).seenIn("3.3.0"),
                    "keep the membership unchanged"),
            new KnownBugs.Recognizable(
                    "ratis-refused-votes",
                    Signature.of(StuckServer.REFUSED_VOTES, Map.of()).seenIn("3.3.0"),
                    "keep the membership unchanged"),
            new KnownBugs.Recognizable(
                    "ratis-stuck-first-leader",
                    Signature.of(StuckServer.FIRST_LEADER, Map.of()).seenIn("3.3.0"),
                    "give the group an empty member in place of that server"));

    /** What the protocol check finds. It fails a run of the release only if it does harm, or with {@code --protocol strict}. */
    static final List<KnownBugs.Recognizable> PROTOCOL = List.of(
            deviation(
                    "ratis-unwritten-acks",
                    Signature.inProtocol(Map.of("append", "direct"))
                            .deviates(Circumstance.TRUNCATED, RaftRule.ACK_SYNCED)
                            .upTo(Ceiling.rate(1, 34))),
            deviation(
                    "ratis-early-read-index",
                    Signature.inProtocol(Map.of())
                            .deviates(
                                    Circumstance.NEW_LEADER, RaftRule.READ_INDEX_CURRENT, RaftRule.READ_INDEX_CONFIRMED)
                            .upTo(Ceiling.rate(2, 30))),
            deviation(
                    "ratis-unsynced-term",
                    Signature.inProtocol(Map.of())
                            .deviates(
                                    Circumstance.CANDIDATE_RESPONSE,
                                    RaftRule.TERM_SYNCED,
                                    RaftRule.TERM_SURVIVES_RESTART)
                            .upTo(Ceiling.rate(3, 758))),
            deviation(
                    "ratis-ignored-configuration",
                    Signature.inProtocol(Map.of())
                            .deviates(
                                    Circumstance.TRUNCATED,
                                    RaftRule.CONFIGURATION_MATCHES,
                                    RaftRule.CANDIDATE_ASKS_VOTERS,
                                    RaftRule.ELECTED_BY_QUORUM,
                                    RaftRule.CHANGE_FROM_LATEST)
                            .reportedInLockStep()),
            deviation(
                    "ratis-reverted-configuration",
                    Signature.inProtocol(Map.of())
                            .deviates(
                                    Circumstance.LATE_MESSAGE,
                                    RaftRule.CONFIGURATION_MATCHES,
                                    RaftRule.CANDIDATE_ASKS_VOTERS,
                                    RaftRule.ELECTED_BY_QUORUM,
                                    RaftRule.CHANGE_FROM_LATEST)
                            .reportedInLockStep()),
            deviation(
                    "ratis-append-after-vote",
                    Signature.of(StuckServer.CLOSED_ON_OLD_ENTRY, Map.of())
                            .deviates(
                                    Circumstance.CAMPAIGNING,
                                    RaftRule.ELECTION_RESTRICTION,
                                    RaftRule.NO_ACK_TO_STALE_LEADER)
                            .reportedInLockStep()),
            deviation(
                    "ratis-stale-entries-after-snapshot",
                    Signature.inProtocol(Map.of())
                            .deviates(
                                    Circumstance.OVERLAPPING_SNAPSHOT,
                                    RaftRule.LEADER_APPEND_ONLY,
                                    RaftRule.ELECTION_RESTRICTION,
                                    RaftRule.CONFIGURATION_MATCHES,
                                    RaftRule.CANDIDATE_ASKS_VOTERS,
                                    RaftRule.ELECTED_BY_QUORUM,
                                    RaftRule.CHANGE_FROM_LATEST)
                            .reportedInLockStep()),
            deviation(
                    "ratis-skipped-joint-consensus",
                    Signature.inProtocol(Map.of())
                            .deviates(Circumstance.NEW_LEADER, RaftRule.JOINT_CONSENSUS)
                            .reportedInLockStep()),
            // Ratis renames raft-meta into place, but does not sync the directory.
            new KnownBugs.Recognizable(
                    "ratis-forgotten-vote",
                    Signature.of(new ForgottenVote(), Map.of())
                            .deviates(
                                    Circumstance.POWER_LOSS,
                                    RaftRule.VOTE_SURVIVES_RESTART,
                                    RaftRule.TERM_SURVIVES_RESTART,
                                    RaftRule.ONE_VOTE_PER_TERM,
                                    RaftRule.ONE_LEADER_PER_TERM)
                            .seenIn("3.3.0"),
                    "leave out --faults power"),
            new KnownBugs.Recognizable(
                    "ratis-leader-lease",
                    Signature.inProtocol(Map.of("read", "lease"))
                            .deviates(Circumstance.ANY, RaftRule.READ_INDEX_CONFIRMED),
                    "run with --set read=linearizable",
                    true));

    private RatisBugs() {}

    private static KnownBugs.Recognizable deviation(String name, Signature signature) {
        return new KnownBugs.Recognizable(name, signature.seenIn("3.3.0"), "leave out --protocol strict");
    }

    private static KnownBug.Builder entry(String name, String software, String fault) {
        return KnownBug.entry(name, software, fault)
                .requires(Requirement.described("Apache Ratis, bundled with Schism"));
    }
}
