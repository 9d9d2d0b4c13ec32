package io.schism.etcd.internal.bugs;

import static io.schism.api.bugs.KnownBug.entry;

import io.schism.api.bugs.Ceiling;
import io.schism.api.bugs.KnownBug;
import io.schism.api.bugs.KnownBug.Requirement;
import io.schism.api.bugs.KnownBugs.Recognizable;
import io.schism.api.bugs.Signature;
import io.schism.api.bugs.Symptom;
import io.schism.checkers.raft.RaftRule;
import io.schism.checkers.raft.RaftRule.Circumstance;
import io.schism.results.Cause;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * The known bugs of etcd and of its clients. Rates and times were measured on two shared cores and
 * will differ elsewhere; {@code ./schism replay builtin:NAME --repeat N} measures them again. The source of each ceiling
 * is in {@code docs/measurements/known-bugs.md}.
 */
public final class EtcdBugs {
    private static final String ETCD = "--system etcd --nodes 3 ";
    private static final String LEADER_FAULTS =
            "--faults partition@leader,pause@leader --fault-interval 3s --time-limit 20s";
    private static final String PAUSED_FOLLOWERS =
            "--faults pause@follower --intensity low --fault-interval 4s --time-limit 15s";
    private static final String STRICT = ETCD + "--binary 3.7 --rate 20 --time-limit 12s --protocol strict";
    private static final String KILLS = "--faults restart@one --fault-interval 1s --call-timeout 5s --time-limit 14s";
    private static final String POWER = "--workload set --plan builtin:power-failure --time-limit 16s";
    private static final String JETCD = "--system etcd --set client=jetcd-0.8.2";
    private static final String LOST_RESPONSE = """
            If the connection breaks after a transaction commits but before its response arrives, the client retries \
            the transaction and returns only the second response""";
    private static final String[] JETCD_REPORTS = {
        "https://jepsen.io/analyses/jetcd-0.8.2", "etcd-io/etcd#14890", "etcd-io/jetcd#1445"
    };
    private static final String CATCH_UP =
            ETCD + "--workload store --plan builtin:snapshot-catch-up --time-limit 32s --set snapshot-threshold=100";
    private static final String LATE_LEADER = ETCD + "--rate 400 --concurrency 30n"
            + " --call-timeout 8s --time-limit 24s --plan builtin:delay-then-drop-outbound";
    private static final String STORE = ETCD + "--workload store --faults none --time-limit 8s";
    private static final String FUTURE_WATCH = CATCH_UP + " --set known-bugs=20221";
    private static final String SLOW_LEADER =
            ETCD + "--workload store --plan builtin:slow-leader --time-limit 25s --set known-bugs=15247";
    private static final String WITHOUT_FAST_RENEWAL = " --set flag=--feature-gates=FastLeaseKeepAlive=false";
    private static final String PARTITIONED_LEADER = ETCD + "--binary 3.7 --workload lease --faults partition@leader"
            + " --fault-interval 8s --time-limit 40s" + WITHOUT_FAST_RENEWAL;
    private static final String PAUSED = ETCD + "--binary 3.7 --workload lease --fault-interval 5s --time-limit 40s"
            + WITHOUT_FAST_RENEWAL + " --faults pause@";
    private static final String LATE_STATE =
            ETCD + "--binary 3.7 --workload lease --call-timeout 3s" + " --plan builtin:slow-db-fsync --time-limit 34s";
    private static final String LAGGING =
            ETCD + "--binary 3.7 --set snapshot-threshold=20 --set catch-up-entries=20 --rate 300 --time-limit 15s";

    /** A former leader revokes a whole round of leases at once, whichever bug lets it. */
    private static final Ceiling FORMER_LEADER = Ceiling.rate(240, 10_005);

    public static final List<KnownBug> ALL = List.of(
            entry("etcd-serializable-reads", "etcd 3.4.23, serializable reads", "partition, pause")
                    .documented()
                    .requires(onPath("3.4.23"))
                    .breaks("linearizable reads", "A partitioned member serves stale reads from its local state")
                    .reported("https://jepsen.io/analyses/etcd-3.4.3")
                    .recognizedBy(Signature.of(EtcdSymptom.LOCAL_READ, Map.of("read", "serializable")))
                    .reproduction(ETCD + "--set read=serializable " + LEADER_FAULTS)
                    .control(ETCD + LEADER_FAULTS)
                    .reproduced(3, 3, 30),
            entry("etcd-lock-unfenced", "etcd 3.4.23, lease-based locks", "pause")
                    .documented()
                    .requires(onPath("3.4.23"))
                    .breaks("mutual exclusion", """
                            A client keeps acting as the lock holder after its lease has expired. The clients of this \
                            workload pause by themselves, so no cluster fault is required. Checking the lock before \
                            each write does not help (workload lock-checked)""")
                    .reported("etcd-io/etcd#11457")
                    .recognizedBy(Signature.of(EtcdSymptom.EXPIRED_LOCK, Map.of("workload", "lock")))
                    .reproduction(ETCD + "--workload lock " + PAUSED_FOLLOWERS)
                    .control(ETCD + "--workload lock-fenced " + PAUSED_FOLLOWERS)
                    .reproduced(5, 5, 34),
            entry("naive-bank", "Any application that reads, computes, then writes", "none")
                    .documented()
                    .breaks(
                            "the total balance is constant",
                            "Two concurrent transfers overwrite each other (check-then-act)")
                    .reproduction(ETCD + "--workload bank-naive --faults none --time-limit 5s")
                    .control(ETCD + "--workload bank --faults none --time-limit 5s")
                    .reproduced(50, 50, 6),
            entry("jetcd-append", "jetcd 0.8.2 with default retries, etcd 3.4.23", "kill -9")
                    .requires(onPath("3.4.23"))
                    .breaks(
                            "strict serializability",
                            LOST_RESPONSE
                                    + ". Other transactions then observe writes that were reported as failed (aborted read, G1a)")
                    .reported(JETCD_REPORTS)
                    .reproduction(JETCD + " --workload append " + KILLS)
                    .control(JETCD + "-without-retries --workload append " + KILLS)
                    .reproduced(3, 5, 26),
            entry("jetcd-wr", "jetcd 0.8.2 with default retries, etcd 3.4.23", "kill -9")
                    .requires(onPath("3.4.23"))
                    .breaks("strict serializability", LOST_RESPONSE + """
                            . This causes lost updates and circular information flow (G1c). Most runs miss the bug, \
                            because the node must crash in the few milliseconds between the commit and the response""")
                    .reported(JETCD_REPORTS)
                    .reproduction(JETCD + " --workload wr " + KILLS)
                    .control(JETCD + "-without-retries --workload wr " + KILLS)
                    .reproduced(2, 5, 24),
            entry("etcd-watch-back-in-time", "etcd 3.4.23, snapshot every 100 entries", "partition of 24 s")
                    .requires(onPath("3.4.23"))
                    .breaks("watch events are ordered by revision", """
                            A member that rejoins the cluster and receives a snapshot delivers old events to its \
                            watchers again. Fixed in 3.4.25 and 3.5.8""")
                    .reported("etcd-io/etcd#15271")
                    .reproduction(CATCH_UP)
                    .control(CATCH_UP + " --binary 3.5.8+")
                    .reproduced(3, 3, 39),
            entry("etcd-stale-linearizable-reads", "etcd 3.4.23 and 3.5.16", "delay to the leader, then partition")
                    .requires(onPath("3.4.23", "3.5.16"))
                    .breaks("linearizable reads", """
                            A member retries a ReadIndex request with the same request ID, so a delayed response to \
                            the first attempt confirms reads that started after a new leader was elected. Fixed in \
                            3.4.42, 3.5.28 and 3.6.9""")
                    .reported("etcd-io/etcd#20418")
                    .recognizedBy(Signature.of(EtcdSymptom.LATE_READ_INDEX, Map.of("read", "linearizable"))
                            .deviates(Circumstance.RETRIED, RaftRule.READ_INDEX_CONFIRMED, RaftRule.READ_INDEX_CURRENT)
                            .reportedInLockStep()
                            .fixedIn("3.4.42", "3.5.28", "3.6.9")
                            .upTo(Ceiling.rate(13, 4_420)))
                    .reproduction(LATE_LEADER)
                    .control(LATE_LEADER + " --binary 3.5.28+")
                    .reproduced(3, 5, 41),
            entry("etcd-progress", "etcd 3.4.23, watch progress notifications", "none")
                    .requires(onPath("3.4.23"))
                    .breaks("a progress notification follows all earlier events", """
                            The response to a progress request overtakes events that have not been delivered yet. \
                            Fixed in 3.4.25 and 3.5.8""")
                    .reported("etcd-io/etcd#15220")
                    .reproduction(STORE + " --set known-bugs=15220")
                    .control(STORE + " --set known-bugs=15220 --binary 3.5.8+")
                    .reproduced(12, 13, 12),
            entry("etcd-compacted-deletion", "etcd 3.4.23, compaction at a tombstone", "none")
                    .requires(onPath("3.4.23"))
                    .breaks("a watch from the compacted revision delivers every event", """
                            Compaction also removes a tombstone at the compacted revision, so a watch that starts at \
                            that revision misses the DELETE event. Fixed in 3.4.34 and 3.5.16""")
                    .reported("etcd-io/etcd#18089")
                    .reproduction(STORE + " --set known-bugs=18089")
                    .control(STORE + " --set known-bugs=18089 --binary 3.5.16+")
                    .reproduced(3, 3, 12),
            entry("etcd-old-reads", "etcd 3.4 to 3.6, compacted reads in transactions", "none")
                    .breaks("replica consistency", """
                            A transaction contains both writes and a read at a compacted revision. The member that \
                            received the request rejects it. The other members skip the read, because they send no \
                            response, and apply the writes, so the replicas diverge. The control run also compacts, \
                            but its transactions read no past revisions. Fixed in 3.7.0""")
                    .reported("etcd-io/etcd#18667")
                    .reproduction(STORE + " --set known-bugs=18089,18667 --binary 3.5.16+")
                    .control(STORE + " --set known-bugs=18089 --binary 3.5.16+")
                    .reproduced(3, 3, 12),
            entry("etcd-keys-without-leases", "etcd 3.7.4, keys_only ranges", "none")
                    .breaks("a range response includes the lease of each key", """
                            Since 3.7.0, a keys_only range is served from the in-memory index, which does not store \
                            lease IDs. Not fixed in 3.7.4""")
                    .reported("etcd-io/etcd#22209")
                    .reproduction(STORE + " --set known-bugs=22209 --binary 3.7")
                    .control(STORE + " --set known-bugs=22209 --binary 3.6")
                    .reproduced(2, 3, 20),
            entry("etcd-future-watch", "etcd 3.5.16, snapshot every 100 entries", "partition of 24 s")
                    .breaks("a watch delivers no events before its start_revision", """
                            A watch starts at a future revision. When its member rejoins the cluster and receives a \
                            snapshot, the watch also delivers events from before that revision. Fixed in 3.4.38, \
                            3.5.22 and 3.6.2""")
                    .reported("etcd-io/etcd#20221")
                    .reproduction(FUTURE_WATCH + " --binary 3.5.16")
                    .control(FUTURE_WATCH + " --binary 3.5.22+")
                    .reproduced(3, 5, 31),
            entry("etcd-renewed-leases", "etcd 3.4.23, leases", "slow fsync on the leader")
                    .requires(onPath("3.4.23"))
                    .breaks("a lease does not expire while it is kept alive", """
                            A leader that is blocked on fsync does not notice that a new leader was elected. \
                            Keep-alives now go to the new leader, so the leases expire on the old leader, which \
                            revokes them. Fixed in 3.4.31 and 3.5.13""")
                    .reported("etcd-io/etcd#15247", "etcd-io/etcd#12528")
                    .recognizedBy(Signature.of(LeaseSymptom.STALLED_LEADER_REVOKES, Map.of())
                            .fixedIn("3.4.31", "3.5.13")
                            .upTo(FORMER_LEADER))
                    .reproduction(SLOW_LEADER)
                    .control(SLOW_LEADER + " --binary 3.5.13+")
                    .reproduced(5, 5, 32),
            entry("etcd-leases-after-partition", "etcd 3.5 to 3.7, leases", "partition of the leader")
                    .breaks("a lease does not expire while it is kept alive", """
                            A partitioned leader starts revoking leases, 16 at a time, although the new leader keeps \
                            them alive. After the partition heals, the old leader is a follower and forwards the \
                            remaining revocations to the new leader. The control run uses a shorter election timeout, \
                            so the old leader steps down before any lease expires""")
                    .recognizedBy(Signature.of(LeaseSymptom.PARTITIONED_LEADER_REVOKES, Map.of())
                            .seenIn("3.5", "3.6", "3.7")
                            .upTo(FORMER_LEADER))
                    .reproduction(PARTITIONED_LEADER)
                    .control(PARTITIONED_LEADER + " --set heartbeat=50ms --set election-timeout=250ms")
                    .reproduced(9, 10, 43),
            entry("etcd-leases-after-pause", "etcd 3.5 to 3.7, leases", "pause of the leader")
                    .breaks("a lease does not expire while it is kept alive", """
                            A leader that resumes after a pause considers its leases expired and revokes them, \
                            although the new leader kept them alive. If its first 16 revocations time out, the rest \
                            follow 7 s later. The control run pauses followers instead""")
                    .recognizedBy(Signature.of(LeaseSymptom.PAUSED_LEADER_REVOKES, Map.of())
                            .seenIn("3.5", "3.6", "3.7")
                            .upTo(FORMER_LEADER.lasting(Duration.ofSeconds(9))))
                    .reproduction(PAUSED + "leader")
                    .control(PAUSED + "follower")
                    .reproduced(5, 5, 44),
            entry(
                            "etcd-renewed-after-revocation",
                            "etcd 3.7, FastLeaseKeepAlive (default)",
                            "slow db fsync on the leader")
                    .breaks("a revoked lease cannot be renewed", """
                            A leader that is slow to apply entries accepts a keep-alive for a lease whose revocation \
                            was already acknowledged, so a lock can have two holders. The control run disables the \
                            feature gate""")
                    .recognizedBy(Signature.of(LeaseSymptom.RENEWED_AFTER_REVOCATION, Map.of())
                            .seenIn("3.7")
                            .upTo(Ceiling.rate(3, 6_490)))
                    .reproduction(LATE_STATE)
                    .control(LATE_STATE + WITHOUT_FAST_RENEWAL)
                    .reproduced(6, 10, 42),
            entry("etcd-unsynced-recovery", "etcd 3.7.5, WAL recovery", "kill between a write and its fsync")
                    .breaks("durable Raft state", """
                            A restarted member reads its last WAL records from the page cache, and relies on them \
                            without syncing them. It can thus send a term, a vote or an acknowledgement that a power \
                            failure would undo. The control run kills the member just after the fsync""")
                    .recognizedBy(Signature.inProtocol(Map.of())
                            .deviates(
                                    Circumstance.RECOVERED,
                                    RaftRule.TERM_SYNCED,
                                    RaftRule.VOTE_SYNCED,
                                    RaftRule.ACK_SYNCED)
                            .seenIn("3.4", "3.5", "3.6", "3.7")
                            .upTo(Ceiling.rate(15, 1_337)))
                    .reproduction(STRICT + " --plan builtin:restart-while-syncing")
                    .control(STRICT + " --plan builtin:restart-after-syncing")
                    .reproduced(2, 2, 27),
            entry("etcd-skipped-snapshot", "etcd 3.5 to 3.7, snapshot installation", "power failure of a follower")
                    .breaks("replica consistency", """
                            A member renames a received snapshot over its database without syncing the directory, and \
                            stores the new consistent index in the old file. If a power failure undoes the rename, the \
                            member takes its old data to be current. The control run kills the member instead""")
                    .recognizedBy(Signature.of(new SkippedSnapshot(), Map.of()).seenIn("3.5", "3.6", "3.7"))
                    .reproduction(LAGGING + " --plan builtin:power-failure-after-snapshot")
                    .control(LAGGING + " --plan builtin:kill-after-snapshot")
                    .reproduced(1, 2, 22),
            entry("etcd-unsafe-no-fsync", "etcd 3.4.23, --unsafe-no-fsync", "power failure of all nodes")
                    .documented()
                    .requires(onPath("3.4.23"))
                    .breaks("durability", "Writes are acknowledged without fsync, so a power failure loses them")
                    .recognizedBy(Signature.of(Symptom.causedBy(Cause.Rule.POWER_LOSS), Map.of("unsafe-no-fsync", "on"))
                            .deviates(
                                    Circumstance.ANY,
                                    RaftRule.TERM_SYNCED,
                                    RaftRule.VOTE_SYNCED,
                                    RaftRule.ACK_SYNCED,
                                    RaftRule.LEADER_SYNCED))
                    .reproduction(ETCD + "--set unsafe-no-fsync=on " + POWER)
                    .control(ETCD + POWER)
                    .reproduced(2, 2, 27));

    /**
     * An etcd race that omits prev_kv from a new watch's first events. It is too rare for {@code schism replay} to
     * reproduce, but occurs in long runs.
     */
    public static final Recognizable MISSING_PREV_KV = new Recognizable(
            "etcd-first-event-lacks-previous-value",
            Signature.of(EtcdSymptom.FIRST_EVENTS_LACK_PREV_KV, Map.of()).seenIn("3.5", "3.6", "3.7"),
            "read the previous value with a get when an event has no prev_kv");

    /** A race between a keep-alive and the expiry of its lease, which is also too rare to reproduce. */
    public static final Recognizable RENEWED_WHILE_EXPIRING = new Recognizable(
            "etcd-renewed-while-running-out",
            Signature.of(LeaseSymptom.RENEWED_WHILE_EXPIRING, Map.of())
                    .seenIn("3.5", "3.6", "3.7")
                    .upTo(Ceiling.rate(1, 6_490)),
            "give leases a TTL that outlasts a stall of the disk, and renew them early");

    /** etcd#22442. It takes lock-step to reproduce, for which {@code docs/found} has a schedule. */
    public static final Recognizable RESURRECTED_ENTRIES = new Recognizable(
            "etcd-resurrected-entries",
            Signature.inProtocol(Map.of())
                    .deviates(
                            Circumstance.RESURRECTED,
                            RaftRule.ACK_SURVIVES_RESTART,
                            RaftRule.ELECTION_RESTRICTION,
                            RaftRule.LEADER_COMPLETENESS)
                    .seenIn("3.4", "3.5", "3.6", "3.7"),
            "write a key just before a planned restart, so that a snapshot is unlikely to end the log");

    /** A nil pointer dereference. It has no reproduction, because triggers of server crashes are not published. */
    public static final Recognizable PANIC = new Recognizable(
            "etcd-panic",
            Signature.of(CrashSymptom.ETCD_NIL_POINTER, Map.of())
                    .seenIn("3.5", "3.6", "3.7")
                    .upTo(Ceiling.rate(1, 16_302)),
            "give each member a supervisor that restarts it");

    /** The bugs that targeted runs expose from their second minute on. {@code findings} has a script for each. */
    public static final List<Recognizable> OF_LONG_RUNS = List.of(
            new Recognizable(
                    "etcd-rejected-update-applied",
                    Signature.of(OperatorSymptom.REJECTED_UPDATE, Map.of())
                            .seenIn("3.7")
                            .upTo(Ceiling.rate(1, 11_562)),
                    "after a rejected member update, send one with the member's current peer URLs"),
            new Recognizable(
                    "etcd-learner-limits-diverge",
                    Signature.of(OperatorSymptom.LEARNER_LIMITS, Map.of())
                            .seenIn("3.6", "3.7")
                            .upTo(Ceiling.rate(1, 11_562)),
                    "add no learner while --max-learners differs between members"),
            new Recognizable(
                    "etcd-false-corruption-alarm",
                    Signature.of(OperatorSymptom.EMPTY_STORE_ALARM, Map.of())
                            .seenIn("3.4", "3.5", "3.6", "3.7")
                            .upTo(Ceiling.rate(1, 16_154)),
                    "keep one key that is never deleted"),
            new Recognizable(
                    "etcd-lease-ends-early-in-retune",
                    Signature.of(OperatorSymptom.RAISED_TTL, Map.of())
                            .seenIn("3.4", "3.5", "3.6", "3.7")
                            .upTo(Ceiling.rate(52, 233_644)),
                    "ask for a TTL of at least 1.5 times the longest election timeout"),
            new Recognizable(
                    "etcd-sorted-stream",
                    Signature.of(RangeSymptom.SORTED_STREAM, Map.of())
                            .seenIn("3.7")
                            .upTo(Ceiling.rate(8, 233_644)),
                    "set no sort_target in a RangeStream"),
            new Recognizable(
                    "etcd-unpinned-stream",
                    Signature.of(RangeSymptom.UNPINNED_STREAM, Map.of()).seenIn("3.7"),
                    "ask for the latest revision with 0"),
            new Recognizable(
                    "etcd-negative-revision-in-txn",
                    Signature.of(RangeSymptom.NEGATIVE_REVISION_IN_TRANSACTION, Map.of())
                            .seenIn("3.4", "3.5", "3.6", "3.7")
                            .upTo(Ceiling.rate(173, 230_852)),
                    "ask for the latest revision with 0"));

    private EtcdBugs() {}

    private static Requirement onPath(String... versions) {
        return Requirement.defaultBinary("schism fetch etcd " + versions[0] + " installs it", versions);
    }
}
