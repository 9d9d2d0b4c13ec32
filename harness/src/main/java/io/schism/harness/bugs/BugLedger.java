package io.schism.harness.bugs;

import static io.schism.harness.bugs.KnownBug.row;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The catalog of known bugs, each reproduced by one command. Rates and times were measured on two shared cores and will
 * differ elsewhere; {@code ./schism bugs NAME --repeat N} measures them again.
 */
public final class BugLedger {
    private static final String ETCD = "--system etcd --nodes 3 ";
    private static final String LEADER_FAULTS =
            "--faults partition@leader,pause@leader --fault-interval 3s --time-limit 20s";
    private static final String PAUSED_FOLLOWERS =
            "--faults pause@follower --intensity low --fault-interval 4s --time-limit 15s";
    private static final String KILLS = "--faults restart@one --fault-interval 1s --call-timeout 5s --time-limit 14s";
    private static final String POWER = "--workload set --plan builtin:power-failure --time-limit 16s";
    private static final String SLOW_SYNC =
            "--workload set --concurrency 1 --plan builtin:power-failure-while-syncing --time-limit 6s";
    private static final String LEASE_FAULTS = "--faults pause@leader,partition@leader,clock:bump,clock:strobe"
            + " --targets leader --fault-interval 2s --time-limit 15s";
    private static final String JETCD = "--system etcd --set client=jetcd-0.8.2";
    private static final String LOST_ANSWER = """
            When the connection breaks after the transaction was executed but before its response arrives, the \
            client runs it again and returns the second response""";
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
    private static final String CUT_LEADER = ETCD + "--binary 3.7 --workload lease --faults partition@leader"
            + " --fault-interval 8s --time-limit 40s" + WITHOUT_FAST_RENEWAL;

    private static final String PAUSED = ETCD + "--binary 3.7 --workload lease --fault-interval 5s --time-limit 40s"
            + WITHOUT_FAST_RENEWAL + " --faults pause@";

    private static final String LATE_STATE =
            ETCD + "--binary 3.7 --workload lease --call-timeout 3s" + " --plan builtin:slow-db-fsync --time-limit 34s";

    private static final String LEADER_DROP_INBOUND = "one-way, then full partition of the leader";
    private static final String HELD_ANSWERS = "--system ratis --nodes 3 --rate 300 --concurrency 20n"
            + " --time-limit 23s --plan builtin:drop-inbound-then-partition-leader";

    private static final String SLOW_LOG = "--system ratis --nodes 5 --set read=logged --set heartbeat=200ms"
            + " --set election-timeout=1500ms --rate 6 --concurrency 8n --time-limit 45s"
            + " --plan builtin:slow-fsync-then-partition-leader";

    private static final String JRAFT =
            "--system jraft-store --set election-ms=5000 --rate 100 --time-limit 18s --plan builtin:";

    /** The directories of the examples that provide systems, by system name. */
    static final Map<String, String> EXAMPLES = Map.of("jraft-store", "docs/examples/sofajraft");

    private static final List<KnownBug> ALL = List.of(
            row("etcd-serializable-reads", "etcd 3.4.23, serializable reads", "partition, pause")
                    .onlyEtcd("3.4.23")
                    .breaks("linearizable reads", "A partitioned member serves stale reads from its local state")
                    .reported("https://jepsen.io/analyses/etcd-3.4.3")
                    .recognizedBy(Signature.of(Symptom.LOCAL_READ, "etcd", Map.of("read", "serializable")))
                    .guilty(ETCD + "--set read=serializable " + LEADER_FAULTS)
                    .healthy(ETCD + LEADER_FAULTS)
                    .convicted(3, 3, 30),
            row("ratis-default-reads", "Apache Ratis 3.3.0, default reads", LEADER_DROP_INBOUND)
                    .breaks("linearizable reads", "A stale leader serves stale reads from its local state")
                    .recognizedBy(Signature.of(Symptom.STALE_LEADER_READ, "ratis", Map.of("read", "default"))
                            .seenIn("3.3.0"))
                    .guilty(HELD_ANSWERS + " --set read=default")
                    .healthy(HELD_ANSWERS + " --set read=logged")
                    .convicted(2, 2, 39),
            row("ratis-linearizable-reads", "Apache Ratis 3.3.0, linearizable reads", LEADER_DROP_INBOUND)
                    .breaks("linearizable reads", """
                            A read waits for heartbeats together with earlier reads at the same commit index \
                            (ReadIndexHeartbeats), and that index does not move while the leader is cut off. So late \
                            responses to earlier heartbeats release the read, although another leader accepts writes by \
                            then. Once an index was acknowledged, later reads at it ask nobody (since RATIS-1643). The \
                            control run writes a log entry before each read""")
                    .recognizedBy(Signature.of(Symptom.STALE_LEADER_READ, "ratis", Map.of("read", "linearizable"))
                            .seenIn("3.3.0"))
                    .guilty(HELD_ANSWERS)
                    .healthy(HELD_ANSWERS + " --set read=logged")
                    .convicted(4, 5, 35),
            row("etcd-lock-unfenced", "etcd 3.4.23, locks held by a lease", "pause")
                    .onlyEtcd("3.4.23")
                    .breaks("mutual exclusion", """
                            A client goes on as the holder after its lease has expired. Clients of this workload pause \
                            on their own, so no fault of the cluster is needed. Checking the lock before each write does \
                            not help (workload lock-checked)""")
                    .reported("etcd-io/etcd#11457")
                    .recognizedBy(Signature.of(Symptom.EXPIRED_LOCK, "etcd", Map.of("workload", "lock")))
                    .guilty(ETCD + "--workload lock " + PAUSED_FOLLOWERS)
                    .healthy(ETCD + "--workload lock-fenced " + PAUSED_FOLLOWERS)
                    .convicted(5, 5, 34),
            row("naive-bank", "Any application that reads, computes, then writes", "none")
                    .breaks("a constant total", "Two concurrent transfers overwrite each other (check-then-act)")
                    .guilty(ETCD + "--workload bank-naive --faults none --time-limit 5s")
                    .healthy(ETCD + "--workload bank --faults none --time-limit 5s")
                    .convicted(50, 50, 6),
            row("jetcd-append", "jetcd 0.8.2 with its default retries, etcd 3.4.23", "kill -9")
                    .onlyEtcd("3.4.23")
                    .breaks("strict serializability", LOST_ANSWER + ". Transactions then read aborted writes")
                    .reported(JETCD_REPORTS)
                    .guilty(JETCD + " --workload append " + KILLS)
                    .healthy(JETCD + "-without-retries --workload append " + KILLS)
                    .convicted(3, 5, 26),
            row("jetcd-wr", "jetcd 0.8.2 with its default retries, etcd 3.4.23", "kill -9")
                    .onlyEtcd("3.4.23")
                    .breaks(
                            "strict serializability",
                            LOST_ANSWER
                                    + ". Updates get lost, and information flows in circles. Most runs miss it: the node must"
                                    + " die within the few milliseconds between the transaction and its response")
                    .reported(JETCD_REPORTS)
                    .guilty(JETCD + " --workload wr " + KILLS)
                    .healthy(JETCD + "-without-retries --workload wr " + KILLS)
                    .convicted(2, 5, 24),
            row("etcd-watch-back-in-time", "etcd 3.4.23, snapshot every 100 entries", "partition of 24 s")
                    .onlyEtcd("3.4.23")
                    .breaks("a watch never goes back", """
                            A member that returns and receives a snapshot sends its watchers old events again. Fixed in \
                            3.4.25 and 3.5.8""")
                    .reported("etcd-io/etcd#15271")
                    .guilty(CATCH_UP)
                    .healthy(CATCH_UP + " --binary 3.5.8+")
                    .convicted(3, 3, 39),
            row("etcd-stale-linearizable-reads", "etcd 3.4.23 and 3.5.16", "delay to the leader, then partition")
                    .onlyEtcd("3.4.23", "3.5.16")
                    .breaks("linearizable reads", """
                            Members repeat a ReadIndex request with its old number, so late responses to the first request \
                            release reads that began after the leader was deposed. Fixed in 3.4.42, 3.5.28 and 3.6.9""")
                    .reported("etcd-io/etcd#20418")
                    .recognizedBy(Signature.of(Symptom.LATE_READ_INDEX, "etcd", Map.of("read", "linearizable"))
                            .fixedIn("3.4.42", "3.5.28", "3.6.9"))
                    .guilty(LATE_LEADER)
                    .healthy(LATE_LEADER + " --binary 3.5.28+")
                    .convicted(3, 5, 41),
            row("etcd-progress", "etcd 3.4.23, progress of watches", "none")
                    .onlyEtcd("3.4.23")
                    .breaks("a progress notification follows all earlier events", """
                            The response to a progress request overtakes events that are still on their \
                            way. Fixed in 3.4.25 and 3.5.8""")
                    .reported("etcd-io/etcd#15220")
                    .guilty(STORE + " --set known-bugs=15220")
                    .healthy(STORE + " --set known-bugs=15220 --binary 3.5.8+")
                    .convicted(12, 13, 12),
            row("etcd-compacted-deletion", "etcd 3.4.23, compaction at a deletion", "none")
                    .onlyEtcd("3.4.23")
                    .breaks("a watch from the compacted revision misses nothing", """
                            A compaction also forgets a deletion at its own revision, so a watch that begins there does not \
                            deliver it. Fixed in 3.4.34 and 3.5.16""")
                    .reported("etcd-io/etcd#18089")
                    .guilty(STORE + " --set known-bugs=18089")
                    .healthy(STORE + " --set known-bugs=18089 --binary 3.5.16+")
                    .convicted(3, 3, 12),
            row("etcd-old-reads", "etcd 3.4 to 3.6, old reads in transactions", "none")
                    .breaks("replica consistency", """
                            A transaction writes, and reads a revision that was compacted. The member that was asked refuses \
                            it. The others have dropped the read, whose answer nobody wants from them, and do the writes. \
                            From then on the replicas diverge. The control run compacts too, but reads no old revisions in \
                            transactions. Fixed in 3.7.0""")
                    .reported("etcd-io/etcd#18667")
                    .guilty(STORE + " --set known-bugs=18089,18667 --binary 3.5.16+")
                    .healthy(STORE + " --set known-bugs=18089 --binary 3.5.16+")
                    .convicted(3, 3, 12),
            row("etcd-keys-without-leases", "etcd 3.7.4, ranges of keys alone", "none")
                    .breaks("a range says which lease a key goes with", """
                            Since 3.7.0 a range that asks for keys without their values is answered from the index, which does not know the leases. Not fixed in 3.7.4""")
                    .reported("etcd-io/etcd#22209")
                    .guilty(STORE + " --set known-bugs=22209 --binary 3.7")
                    .healthy(STORE + " --set known-bugs=22209 --binary 3.6")
                    .convicted(2, 3, 20),
            row("etcd-future-watch", "etcd 3.5.16, snapshot every 100 entries", "partition of 24 s")
                    .breaks("a watch begins where it was asked to", """
                            A watch waits for a revision that is still to come. When its member returns and receives a snapshot, \
                            the watch delivers the events before that revision too. Fixed in 3.4.38, 3.5.22 and 3.6.2""")
                    .reported("etcd-io/etcd#20221")
                    .guilty(FUTURE_WATCH + " --binary 3.5.16")
                    .healthy(FUTURE_WATCH + " --binary 3.5.22+")
                    .convicted(3, 5, 31),
            row("etcd-renewed-leases", "etcd 3.4.23, leases", "slow fsync of the leader")
                    .onlyEtcd("3.4.23")
                    .breaks("a lease lives as long as it is renewed", """
                            A leader that waits for its disk does not notice that another one was elected. Leases that are \
                            renewed at its successor run out on its own clock, and it has them revoked. Fixed in 3.4.31 and \
                            3.5.13""")
                    .reported("etcd-io/etcd#15247", "etcd-io/etcd#12528")
                    .recognizedBy(Signature.of(Symptom.STALLED_LEADER_REVOKES, "etcd", Map.of())
                            .fixedIn("3.4.31", "3.5.13"))
                    .guilty(SLOW_LEADER)
                    .healthy(SLOW_LEADER + " --binary 3.5.13+")
                    .convicted(5, 5, 32),
            row("etcd-leases-after-partition", "etcd 3.5 to 3.7, leases", "partition of the leader")
                    .breaks("a lease lives as long as it is renewed", """
                            A partitioned leader begins to revoke leases that are renewed at its successor, 16 at a time. When \
                            the partition is over, it is a follower, and the rest of the revocations goes out through the new leader. \
                            The control run has a shorter election timeout, so the old leader steps down before leases run out""")
                    .recognizedBy(Signature.of(Symptom.PARTITIONED_LEADER_REVOKES, "etcd", Map.of())
                            .seenIn("3.5", "3.6", "3.7"))
                    .guilty(CUT_LEADER)
                    .healthy(CUT_LEADER + " --set heartbeat=50ms --set election-timeout=250ms")
                    .convicted(9, 10, 43),
            row("etcd-leases-after-pause", "etcd 3.5 to 3.7, leases", "pause of the leader")
                    .breaks("a lease lives as long as it is renewed", """
                            A leader that wakes up after a pause believes that leases have run out, although they were renewed at its \
                            successor, and has them revoked. The control run pauses followers""")
                    .recognizedBy(Signature.of(Symptom.PAUSED_LEADER_REVOKES, "etcd", Map.of())
                            .seenIn("3.5", "3.6", "3.7"))
                    .guilty(PAUSED + "leader")
                    .healthy(PAUSED + "follower")
                    .convicted(5, 5, 44),
            row(
                            "etcd-renewed-after-revocation",
                            "etcd 3.7, FastLeaseKeepAlive (its default)",
                            "slow data file of the leader")
                    .breaks("a revoked lease is gone", """
                            A leader that applies changes late renews a lease although its revocation was acknowledged. So a lock can \
                            have two owners. The control run turns the feature gate off""")
                    .guilty(LATE_STATE)
                    .healthy(LATE_STATE + WITHOUT_FAST_RENEWAL)
                    .convicted(6, 10, 42),
            row("etcd-unsafe-no-fsync", "etcd 3.4.23, --unsafe-no-fsync", "power failure of all nodes")
                    .onlyEtcd("3.4.23")
                    .breaks("durability", "Acknowledged writes that were never synced are lost when the power fails")
                    .recognizedBy(Signature.of(Symptom.UNSYNCED_WRITE, "etcd", Map.of("unsafe-no-fsync", "on")))
                    .guilty(ETCD + "--set unsafe-no-fsync=on " + POWER)
                    .healthy(ETCD + POWER)
                    .convicted(2, 2, 27),
            row("ratis-unsafe-flush", "Apache Ratis 3.3.0, unsafe flush", "power failure of all nodes")
                    .breaks("durability", """
                            Writes are acknowledged before they are synced, and the power fails in between. Ratis syncs \
                            soon after, so the plan makes syncs slow first""")
                    .recognizedBy(Signature.of(Symptom.UNSYNCED_WRITE, "ratis", Map.of("flush", "unsafe"))
                            .seenIn("3.3.0"))
                    .guilty("--system ratis --nodes 3 --set flush=unsafe " + SLOW_SYNC)
                    .healthy("--system ratis --nodes 3 " + SLOW_SYNC)
                    .convicted(9, 12, 14),
            row("ratis-composed-appends", "Apache Ratis 3.3.0, composed appends (its default)", "slow fsync, partition")
                    .breaks("replica consistency", """
                            A follower recognizes the entries that it is still writing by index alone \
                            (NavigableIndices.alreadyExists). When a new leader sends another entry for the same index, \
                            the follower takes it for a repetition: it acknowledges the entry, never writes it, and \
                            commits the old one in its place""")
                    .guilty(SLOW_LOG + " --set append=composed")
                    .healthy(SLOW_LOG)
                    .convicted(3, 3, 87),
            row("jraft-reads-while-replacing", "SOFAJRaft 1.4.1, its default reads", "partition, replaced member")
                    .breaks("linearizable reads", """
                            While a member is replaced in one step, a leader asks only the new members whether it still \
                            leads. Two of the old ones can have elected another. The control run replaces nobody""")
                    .guilty(JRAFT + "replace-during-partition")
                    .healthy(JRAFT + "partition-new-leader")
                    .convicted(4, 5, 26),
            row("jraft-lease-reads", "SOFAJRaft 1.4.1, lease reads", "partition, quick restart")
                    .breaks("linearizable reads from a lease", """
                            A follower that has just restarted knows no leader and votes at once. So another leader is \
                            elected while the lease of the old one still holds""")
                    .guilty(JRAFT + "quick-restart --set read=lease")
                    .healthy(JRAFT + "quick-restart")
                    .convicted(2, 5, 27),
            row("ratis-lease-reads", "Apache Ratis 3.3.0, leader lease", "pause, partition, wall clock")
                    .breaks("linearizable reads from a lease", """
                            Not broken in any run so far. Ratis counts the lease on the monotonic clock, from the time \
                            when it sent the heartbeats that a majority answered, so neither a pause nor a wrong wall \
                            clock extends it. It also ends the lease before it hands over leadership. One gap is left: a \
                            follower that hears its leader still votes for a candidate with a higher term (VoteContext \
                            skips that check), but only if that candidate has its whole log""")
                    .guilty("--system ratis --set read=lease " + LEASE_FAULTS)
                    .healthy("--system ratis --set read=logged " + LEASE_FAULTS)
                    .hunted(4));

    /** A race that is too rare for {@code schism bugs} to reproduce, but that long runs meet. */
    private static final Recognizable MISSING_PREV_KV = new Recognizable(
            "etcd-first-event-lacks-previous-value",
            Signature.of(Symptom.FIRST_EVENTS_LACK_PREV_KV, "etcd", Map.of()).seenIn("3.5", "3.6", "3.7"),
            "read the previous value with a get when an event lacks it");

    /** A bug that a failed run can be labeled with. */
    record Recognizable(String id, Signature signature, String workaround) {}

    private BugLedger() {}

    static List<Recognizable> recognizable() {
        List<Recognizable> bugs = new ArrayList<>();
        for (KnownBug bug : ALL) {
            Signature signature = bug.signature();
            if (signature != null) {
                bugs.add(new Recognizable(bug.name(), signature, bug.mend()));
            }
        }
        bugs.add(MISSING_PREV_KV);
        return bugs;
    }

    /**
     * Returns the name of a bug that a campaign can accept.
     *
     * @throws IllegalArgumentException if there is no such bug; the message lists the names
     */
    public static String requireKnown(String name) {
        return name.equals(MISSING_PREV_KV.id()) ? name : named(name).name();
    }

    /** Returns all bugs in listing order. */
    public static List<KnownBug> all() {
        return ALL;
    }

    /**
     * Returns the bug with this name.
     *
     * @throws IllegalArgumentException if there is no such bug; the message lists the names
     */
    public static KnownBug named(String name) {
        return ALL.stream()
                .filter(bug -> bug.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no bug " + name + "; choose one of "
                        + ALL.stream().map(KnownBug::name).collect(Collectors.joining(", "))));
    }
}
