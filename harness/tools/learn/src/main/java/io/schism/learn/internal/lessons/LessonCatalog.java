package io.schism.learn.internal.lessons;

import io.schism.learn.internal.lessons.Experiment.ClusterRun;
import io.schism.learn.internal.lessons.Experiment.HandWritten;
import io.schism.learn.internal.lessons.Experiment.Outcome;
import io.schism.learn.internal.lessons.Experiment.RequiredEvent;
import io.schism.learn.internal.lessons.Lesson.Prediction;
import io.schism.learn.internal.lessons.Lesson.Remedy;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The catalog of {@code schism learn} lessons. Their questions and explanations are in the resources of this package.
 */
public final class LessonCatalog {
    private static final String SERVERS = "--system ratis --nodes 3 ";

    /**
     * Arguments for a run that partitions the leader, whose clients keep writing to it at least once a second. A Ratis
     * 3.3.0 leader does not step down while such writes arrive more often than the election timeout.
     */
    private static final String PARTITIONED_LEADER = "--workload versioned-register --rate 100 --concurrency 4n"
            + " --plan builtin:partition-leader --time-limit 11s --set election-timeout=2s --set read=";

    private static final String PAUSED_LEADER = SERVERS + "--workload register --rate 50 --concurrency 2n"
            + " --plan builtin:pause-leader-briefly --time-limit 5s --set read=logged";
    /**
     * Arguments for a run of a lock workload with three clients, one of which pauses while holding the lock. With more
     * clients, only one in six would pause.
     */
    private static final String LOCK = SERVERS + "--faults none --concurrency 1n --time-limit 10s --workload ";

    /**
     * Arguments for a run in which responses are lost: the leader is partitioned for longer than the client timeout,
     * but too briefly for a new leader to be elected.
     */
    private static final String LOST_RESPONSES = SERVERS + "--workload append --rate 200 --concurrency 4n"
            + " --plan builtin:partition-leader-briefly --time-limit 5s --set read=logged"
            + " --set heartbeat=900ms --set election-timeout=2s";

    private static final String TIMED_LOCK = SERVERS + "--faults none --concurrency 1n --time-limit 8s --workload ";

    /**
     * Arguments for a run with a power failure. It uses one client, because with more, the lost Raft log entries would
     * hold rejected adds instead of acknowledged ones.
     */
    private static final String POWER_FAILURE = "--workload set --concurrency 1"
            + " --plan builtin:power-failure-while-syncing --time-limit 6s --set flush=";

    /** Arguments for a run in which a partitioned node falls so far behind that it must catch up from a snapshot. */
    private static final String LONG_PARTITION = SERVERS + "--plan builtin:long-partition --time-limit 10s"
            + " --set read=logged --set snapshot-threshold=20 --workload ";

    private static final String ANY_NODE = SERVERS + "--workload versioned-register --rate 300 --concurrency 4n ";

    private static final String BACKUP = SERVERS + "--workload set --time-limit 7s --plan builtin:";

    private static final String BANK = SERVERS + "--faults none --time-limit 3s --workload ";

    private static final ClusterRun TWO_AND_THREE =
            scripted(5, "cut 12 345, leads 345, try 12, serve", Outcome.NEW_LEADER);

    private static final ClusterRun THREE_OF_FIVE_LOST = scripted(5, "crash 345, wait, try 12", Outcome.UNAVAILABLE);

    /** The leader crashes when one follower has its entry, and the other follower runs for leader first. */
    private static final ClusterRun CRASH_AFTER_COMMITTING = scripted(
            3,
            "only, block 1 3, write 1 A, stores 2 A, commits 1 A, crash 1, only 3, loses 3, only 2, leads 2,"
                    + " stores 3 A, find A",
            Outcome.KEPT);

    /** The leader crashes before any follower has its entry, and returns after an election. */
    private static final ClusterRun CRASH_BEFORE_SENDING = scripted(
            3,
            "only, block 1 23, write 1 A, crash 1, only 2, leads 2, appends 2 B, stores 3 B, start 1, stores 1 B,"
                    + " find A",
            Outcome.OVERWRITTEN);

    /** Figure 8 of the Raft paper, up to the point at which n1 is about to return with an entry of an earlier term. */
    private static final String FIGURE_8 = "only, block 1 345, write 1 A, stores 2 A, crash 1, block 5 1234, only 5,"
            + " leads 5, appends 5 B, crash 5, only 1, ";

    private static final ClusterRun OLD_ENTRY_ON_MAJORITY = scripted(
            5,
            FIGURE_8 + "block 1 245, start 1, leads 1, appends 1 C, stores 3 C, stores 123 A, crash 1, block 5,"
                    + " only 5, start 5, leads 5, stores 234 B, find A",
            Outcome.OVERWRITTEN);

    private static final ClusterRun NEW_ENTRY_ON_MAJORITY = scripted(
            5,
            FIGURE_8 + "block 1 45, start 1, leads 1, appends 1 C, stores 23 C, commits 1 A, crash 1, block 5,"
                    + " only 5, start 5, loses 5, only 2, leads 2, stores 45 A, find A",
            Outcome.KEPT);

    /** Leaves each of five nodes only the links to its two neighbors. */
    private static final String RING = "cut 1 34, cut 2 45, cut 3 5, wait, serve";

    private static final List<Lesson> ALL = List.of(
            new Lesson(
                    1,
                    25,
                    List.of(
                            written("before", 'b', Outcome.INVALID, "0 write 1 0-10", "1 read 0 20-30"),
                            written("during", 'a', Outcome.VALID, "0 write 1 0-30", "1 read 0 10-20"),
                            written(
                                    "twice",
                                    'b',
                                    Outcome.INVALID,
                                    "0 write 1 0-60",
                                    "1 read 1 10-20",
                                    "2 read 0 30-40"),
                            new Prediction(
                                    "real",
                                    'b',
                                    new ClusterRun(
                                            SERVERS + PARTITIONED_LEADER + "default",
                                            RequiredEvent.NEW_LEADER,
                                            Outcome.INVALID)))),
            new Lesson(
                    2,
                    110,
                    List.of(
                            new Prediction("five", 'b', TWO_AND_THREE),
                            new Prediction("four", 'c', scripted(4, "cut 12 34, wait, try 1234", Outcome.UNAVAILABLE)),
                            new Remedy(
                                    "more",
                                    'b',
                                    List.of(
                                            scripted(6, "cut 123 456, wait, try 14", Outcome.UNAVAILABLE),
                                            TWO_AND_THREE)))),
            lesson(
                    3,
                    45,
                    'b',
                    new ClusterRun(SERVERS + PARTITIONED_LEADER + "default", RequiredEvent.NEW_LEADER, Outcome.INVALID),
                    new ClusterRun(
                            "--system ratis --nodes 5 " + PARTITIONED_LEADER + "default",
                            RequiredEvent.NEW_LEADER,
                            Outcome.INVALID),
                    new ClusterRun(SERVERS + PARTITIONED_LEADER + "logged", RequiredEvent.NEW_LEADER, Outcome.VALID)),
            lesson(
                    4,
                    90,
                    'c',
                    flappingLink("--set pre-vote=off", Outcome.MANY_LEADERS),
                    flappingLink("--set pre-vote=off --set election-timeout=4s", Outcome.MANY_LEADERS),
                    flappingLink("--set pre-vote=on", Outcome.SAME_LEADER)),
            new Lesson(
                    5,
                    90,
                    List.of(
                            new Prediction("predict", 'a', scripted(5, RING, Outcome.SAME_LEADER)),
                            new Prediction(
                                    "crash",
                                    'c',
                                    scripted(5, RING + ", crash 1, wait, try 2345", Outcome.UNAVAILABLE)))),
            lesson(
                    6,
                    40,
                    'b',
                    pausedLeader("--set heartbeat=50ms --set election-timeout=500ms", true),
                    pausedLeader("--set heartbeat=20ms --set election-timeout=500ms", true),
                    pausedLeader("--set heartbeat=1s --set election-timeout=4s", false)),
            lesson(
                    7,
                    55,
                    'b',
                    new ClusterRun(LOCK + "lock", RequiredEvent.FAULTS, Outcome.INVALID),
                    new ClusterRun(LOCK + "lock-checked", RequiredEvent.FAULTS, Outcome.INVALID),
                    new ClusterRun(LOCK + "lock-fenced", RequiredEvent.CONFLICT, Outcome.VALID)),
            lesson(
                    8,
                    55,
                    'b',
                    new ClusterRun(LOCK + "lock-fenced-by-clock", RequiredEvent.FAULTS, Outcome.INVALID),
                    new ClusterRun(LOCK + "lock-fenced-by-next", RequiredEvent.FAULTS, Outcome.INVALID),
                    new ClusterRun(LOCK + "lock-fenced", RequiredEvent.CONFLICT, Outcome.VALID)),
            lesson(
                    9,
                    50,
                    'b',
                    new ClusterRun(TIMED_LOCK + "lock-timed", RequiredEvent.FAULTS, Outcome.INVALID),
                    new ClusterRun(TIMED_LOCK + "lock-timed", RequiredEvent.FAULTS, Outcome.INVALID),
                    new ClusterRun(TIMED_LOCK + "lock-timed-early", RequiredEvent.FAULTS, Outcome.VALID)),
            lesson(
                    10,
                    40,
                    'b',
                    lostResponses("500ms", "retrying", Outcome.INVALID),
                    lostResponses("1s", "retrying", Outcome.INVALID),
                    lostResponses("500ms", "pinned", Outcome.VALID)),
            lesson(
                    11,
                    50,
                    'c',
                    powerFailure(3, "unsafe", Outcome.INVALID),
                    powerFailure(5, "unsafe", Outcome.INVALID),
                    powerFailure(3, "safe", Outcome.VALID)),
            lesson(
                    12,
                    50,
                    'c',
                    new ClusterRun(LONG_PARTITION + "cache-naive", RequiredEvent.COMPACTION, Outcome.INVALID),
                    new ClusterRun(LONG_PARTITION + "cache-naive", RequiredEvent.COMPACTION, Outcome.INVALID),
                    new ClusterRun(LONG_PARTITION + "cache", RequiredEvent.COMPACTION, Outcome.VALID)),
            new Lesson(
                    13,
                    50,
                    List.of(
                            new Prediction("predict", 'b', anyNode("stale", Outcome.INVALID)),
                            new Remedy(
                                    "fix",
                                    'b',
                                    List.of(
                                            anyNode("stale --set heartbeat=20ms", Outcome.INVALID),
                                            anyNode("linearizable", Outcome.VALID))),
                            new Prediction(
                                    "lease",
                                    'b',
                                    new ClusterRun(
                                            ANY_NODE + "--plan builtin:pause-leader-briefly --time-limit 5s"
                                                    + " --set election-timeout=500ms --set read=lease",
                                            RequiredEvent.NEW_LEADER,
                                            Outcome.VALID)))),
            lesson(
                    14,
                    35,
                    'b',
                    new ClusterRun(BANK + "bank-naive", RequiredEvent.FAULTS, Outcome.INVALID),
                    new ClusterRun(BANK + "bank-naive --set read=logged", RequiredEvent.FAULTS, Outcome.INVALID),
                    new ClusterRun(BANK + "bank", RequiredEvent.CONFLICT, Outcome.VALID)),
            lesson(
                    15,
                    50,
                    'b',
                    new ClusterRun(BACKUP + "restored-backup", RequiredEvent.FAULTS, Outcome.INVALID),
                    new ClusterRun(BACKUP + "restored-young-backup", RequiredEvent.FAULTS, Outcome.INVALID),
                    new ClusterRun(BACKUP + "replaced-node", RequiredEvent.FAULTS, Outcome.VALID)),
            new Lesson(
                    16,
                    70,
                    List.of(
                            new Prediction("predict", 'b', THREE_OF_FIVE_LOST),
                            new Remedy(
                                    "fix",
                                    'c',
                                    List.of(
                                            THREE_OF_FIVE_LOST,
                                            THREE_OF_FIVE_LOST,
                                            scripted(3, "serve", Outcome.SAME_LEADER))))),
            new Lesson(
                    17,
                    90,
                    List.of(
                            new Prediction("survive", 'b', CRASH_AFTER_COMMITTING),
                            new Prediction("predict", 'b', CRASH_BEFORE_SENDING),
                            new Remedy("fix", 'b', List.of(CRASH_BEFORE_SENDING, CRASH_AFTER_COMMITTING)))),
            lesson(18, 130, 'b', OLD_ENTRY_ON_MAJORITY, OLD_ENTRY_ON_MAJORITY, NEW_ENTRY_ON_MAJORITY));

    private LessonCatalog() {}

    /**
     * Creates a lesson with two questions: predict the outcome of the demonstration, then choose among the remedies.
     * The second remedy is the correct one.
     */
    private static Lesson lesson(
            int number, int seconds, char answer, Experiment demonstration, Experiment... remedies) {
        return new Lesson(
                number,
                seconds,
                List.of(new Prediction("predict", answer, demonstration), new Remedy("fix", 'b', List.of(remedies))));
    }

    private static Prediction written(String name, char correctChoice, Outcome expected, String... requests) {
        return new Prediction(name, correctChoice, new HandWritten(List.of(requests), expected));
    }

    private static ClusterRun scripted(int nodes, String script, Outcome expected) {
        return scripted(nodes, "--set pre-vote=on", script, expected);
    }

    private static ClusterRun scripted(int nodes, String settings, String script, Outcome expected) {
        String arguments = "--system ratis --workload register --nodes " + nodes
                + " --set read=logged --set heartbeat=500ms --set election-timeout="
                + LessonScript.ELECTION_TIMEOUT.toSeconds() + "s " + settings;
        return new ClusterRun(arguments, RequiredEvent.FAULTS, expected, List.of(script.split(", ")));
    }

    /** Isolates n3 twice, each time for longer than its election timeout. */
    private static ClusterRun flappingLink(String settings, Outcome expected) {
        String flap = "cut 3 12, wait, reconnect, agree";
        return scripted(3, settings, flap + ", " + flap + ", serve", expected);
    }

    private static ClusterRun pausedLeader(String settings, boolean expectsNewLeader) {
        return new ClusterRun(
                PAUSED_LEADER + " " + settings,
                expectsNewLeader ? RequiredEvent.NEW_LEADER : RequiredEvent.FAULTS,
                expectsNewLeader ? Outcome.NEW_LEADER : Outcome.SAME_LEADER);
    }

    private static ClusterRun lostResponses(String callTimeout, String client, Outcome expected) {
        return new ClusterRun(
                LOST_RESPONSES + " --call-timeout " + callTimeout + " --set client=" + client,
                RequiredEvent.TIMEOUT,
                expected);
    }

    private static ClusterRun powerFailure(int nodes, String flush, Outcome expected) {
        return new ClusterRun(
                "--system ratis --nodes " + nodes + " " + POWER_FAILURE + flush, RequiredEvent.FAULTS, expected);
    }

    private static ClusterRun anyNode(String read, Outcome expected) {
        return new ClusterRun(
                ANY_NODE + "--faults none --time-limit 6s --set read=" + read, RequiredEvent.FAULTS, expected);
    }

    /** Returns all lessons, ordered by number. */
    public static List<Lesson> all() {
        return ALL;
    }

    /**
     * Returns the lesson with the given number.
     *
     * @throws IllegalArgumentException if there is no such lesson; the message lists the valid numbers
     */
    public static Lesson byNumber(int number) {
        return ALL.stream()
                .filter(lesson -> lesson.number() == number)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no lesson " + number + "; choose one of "
                        + ALL.stream()
                                .map(lesson -> Integer.toString(lesson.number()))
                                .collect(Collectors.joining(", "))));
    }
}
