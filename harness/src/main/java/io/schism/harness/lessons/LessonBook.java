package io.schism.harness.lessons;

import io.schism.harness.lessons.Experiment.OnServers;
import io.schism.harness.lessons.Experiment.Outcome;
import io.schism.harness.lessons.Experiment.Sign;
import io.schism.harness.lessons.Experiment.Simulated;
import io.schism.harness.lessons.Experiment.Written;
import io.schism.harness.lessons.Lesson.Prediction;
import io.schism.harness.lessons.Lesson.Remedy;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** The catalog of lessons. Their texts are in the resources of this package. */
public final class LessonBook {
    private static final String SERVERS = "--system ratis --nodes 3 ";

    /**
     * Each client of the stale leader keeps writing to it at least once a second. Ratis 3.3.0 does not step down as
     * long as the election timeout is longer than that interval.
     */
    private static final String CUT_LEADER = "--workload versioned-register --rate 100 --concurrency 4n"
            + " --plan builtin:partition-leader --time-limit 11s --set election-timeout=2s --set read=";

    private static final String PAUSED_LEADER = SERVERS + "--workload register --rate 50 --concurrency 2n"
            + " --plan builtin:pause-leader-briefly --time-limit 5s --set read=logged";
    /** Uses three clients, so that one in three pauses while holding the lock. With more, it would be one in six. */
    private static final String LOCK = SERVERS + "--faults none --concurrency 1n --time-limit 10s --workload ";

    /** The partition is longer than the client timeout, but too short for a new leader to be elected. */
    private static final String LOST_ANSWERS = SERVERS + "--workload append --rate 200 --concurrency 4n"
            + " --plan builtin:partition-leader-briefly --time-limit 5s --set read=logged"
            + " --set heartbeat=900ms --set election-timeout=2s";

    private static final String TIMED_LOCK = SERVERS + "--faults none --concurrency 1n --time-limit 8s --workload ";

    /** Uses one client, because rejected adds would occupy the log entries that the power failure loses. */
    private static final String POWER_FAILURE = "--workload set --concurrency 1"
            + " --plan builtin:power-failure-while-syncing --time-limit 6s --set flush=";

    /** The partitioned node falls so far behind that it must catch up from a snapshot. */
    private static final String LONG_CUT = SERVERS + "--plan builtin:long-partition --time-limit 10s"
            + " --set read=logged --set snapshot-threshold=20 --workload ";

    private static final String ANY_NODE = SERVERS + "--workload versioned-register --rate 300 --concurrency 4n ";

    private static final String BACKUP = SERVERS + "--workload set --time-limit 7s --plan builtin:";

    private static final String BANK = SERVERS + "--faults none --time-limit 3s --workload ";

    /** Nodes n3, n4 and n5 are permanently unreachable. */
    private static final Simulated THREE_OF_FIVE_LOST = new Simulated(
            5,
            true,
            Duration.ofSeconds(1),
            List.of(
                    "1>3", "1>4", "1>5", "2>3", "2>4", "2>5", "3>1", "3>2", "3>4", "3>5", "4>1", "4>2", "4>3", "4>5",
                    "5>1", "5>2", "5>3", "5>4"),
            Outcome.UNAVAILABLE);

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
                                    new OnServers(
                                            SERVERS + CUT_LEADER + "default", Sign.NEW_LEADER, Outcome.INVALID)))),
            new Lesson(
                    2,
                    0,
                    List.of(
                            new Prediction("five", 'b', Simulated.split("12", "345", Outcome.NEW_LEADER)),
                            new Prediction("four", 'c', Simulated.split("12", "34", Outcome.UNAVAILABLE)),
                            new Remedy(
                                    "more",
                                    'b',
                                    List.of(
                                            Simulated.split("123", "456", Outcome.UNAVAILABLE),
                                            Simulated.split("12", "345", Outcome.NEW_LEADER))))),
            lesson(
                    3,
                    45,
                    'b',
                    new OnServers(SERVERS + CUT_LEADER + "default", Sign.NEW_LEADER, Outcome.INVALID),
                    new OnServers(
                            "--system ratis --nodes 5 " + CUT_LEADER + "default", Sign.NEW_LEADER, Outcome.INVALID),
                    new OnServers(SERVERS + CUT_LEADER + "logged", Sign.NEW_LEADER, Outcome.VALID)),
            lesson(
                    4,
                    0,
                    'c',
                    deafFollower(false, 1, Outcome.MANY_LEADERS),
                    deafFollower(false, 2, Outcome.MANY_LEADERS),
                    deafFollower(true, 1, Outcome.SAME_LEADER)),
            lesson(
                    5,
                    0,
                    'c',
                    ring(false, 1, Outcome.MANY_LEADERS),
                    ring(false, 2, Outcome.MANY_LEADERS),
                    ring(true, 1, Outcome.SAME_LEADER)),
            lesson(
                    6,
                    40,
                    'b',
                    pausedLeader("--set heartbeat=50ms --set election-timeout=500ms", true),
                    pausedLeader("--set heartbeat=20ms --set election-timeout=500ms", true),
                    pausedLeader("--set heartbeat=1s --set election-timeout=4s", false),
                    new Simulated(
                            3, true, Duration.ofMinutes(10), List.of("1>2", "2>1", "1>3", "3>1"), Outcome.UNAVAILABLE)),
            lesson(
                    7,
                    55,
                    'b',
                    new OnServers(LOCK + "lock", Sign.FAULTS, Outcome.INVALID),
                    new OnServers(LOCK + "lock-checked", Sign.FAULTS, Outcome.INVALID),
                    new OnServers(LOCK + "lock-fenced", Sign.REFUSAL, Outcome.VALID)),
            lesson(
                    8,
                    55,
                    'b',
                    new OnServers(LOCK + "lock-fenced-by-clock", Sign.FAULTS, Outcome.INVALID),
                    new OnServers(LOCK + "lock-fenced-by-next", Sign.FAULTS, Outcome.INVALID),
                    new OnServers(LOCK + "lock-fenced", Sign.REFUSAL, Outcome.VALID)),
            lesson(
                    9,
                    50,
                    'b',
                    new OnServers(TIMED_LOCK + "lock-timed", Sign.FAULTS, Outcome.INVALID),
                    new OnServers(TIMED_LOCK + "lock-timed", Sign.FAULTS, Outcome.INVALID),
                    new OnServers(TIMED_LOCK + "lock-timed-early", Sign.FAULTS, Outcome.VALID)),
            lesson(
                    10,
                    40,
                    'b',
                    lostAnswers("500ms", "retrying", Outcome.INVALID),
                    lostAnswers("1s", "retrying", Outcome.INVALID),
                    lostAnswers("500ms", "pinned", Outcome.VALID)),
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
                    new OnServers(LONG_CUT + "cache-naive", Sign.GAP, Outcome.INVALID),
                    new OnServers(LONG_CUT + "cache-naive", Sign.GAP, Outcome.INVALID),
                    new OnServers(LONG_CUT + "cache", Sign.GAP, Outcome.VALID)),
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
                                    new OnServers(
                                            ANY_NODE + "--plan builtin:pause-leader-briefly --time-limit 5s"
                                                    + " --set election-timeout=500ms --set read=lease",
                                            Sign.NEW_LEADER,
                                            Outcome.VALID)))),
            lesson(
                    14,
                    35,
                    'b',
                    new OnServers(BANK + "bank-naive", Sign.FAULTS, Outcome.INVALID),
                    new OnServers(BANK + "bank-naive --set read=logged", Sign.FAULTS, Outcome.INVALID),
                    new OnServers(BANK + "bank", Sign.REFUSAL, Outcome.VALID)),
            lesson(
                    15,
                    50,
                    'b',
                    new OnServers(BACKUP + "restored-backup", Sign.FAULTS, Outcome.INVALID),
                    new OnServers(BACKUP + "restored-young-backup", Sign.FAULTS, Outcome.INVALID),
                    new OnServers(BACKUP + "replaced-node", Sign.FAULTS, Outcome.VALID)),
            new Lesson(
                    16,
                    0,
                    List.of(
                            new Prediction("predict", 'b', THREE_OF_FIVE_LOST),
                            new Remedy(
                                    "fix",
                                    'c',
                                    List.of(
                                            THREE_OF_FIVE_LOST,
                                            THREE_OF_FIVE_LOST,
                                            new Simulated(
                                                    3,
                                                    true,
                                                    Duration.ofSeconds(1),
                                                    List.of(),
                                                    Outcome.SAME_LEADER))))));

    private LessonBook() {}

    /** Creates a lesson with one prediction and one remedy scene, in which the second remedy is correct. */
    private static Lesson lesson(int number, int seconds, char answer, Experiment shown, Experiment... remedies) {
        return new Lesson(
                number,
                seconds,
                List.of(new Prediction("predict", answer, shown), new Remedy("fix", 'b', List.of(remedies))));
    }

    private static Prediction written(String name, char right, Outcome expected, String... requests) {
        return new Prediction(name, right, new Written(List.of(requests), expected));
    }

    /** Simulates a one-way partition: n3 can send but not receive. */
    private static Simulated deafFollower(boolean preVote, int electionTimeout, Outcome expected) {
        return new Simulated(3, preVote, Duration.ofSeconds(electionTimeout), List.of("1>3", "2>3"), expected);
    }

    /** Simulates a ring of five nodes, each of which reaches only its two neighbors. */
    private static Simulated ring(boolean preVote, int electionTimeout, Outcome expected) {
        List<String> cut = List.of("1>3", "3>1", "1>4", "4>1", "2>4", "4>2", "2>5", "5>2", "3>5", "5>3");
        return new Simulated(5, preVote, Duration.ofSeconds(electionTimeout), cut, expected);
    }

    private static OnServers pausedLeader(String settings, boolean deposed) {
        return new OnServers(
                PAUSED_LEADER + " " + settings,
                deposed ? Sign.NEW_LEADER : Sign.FAULTS,
                deposed ? Outcome.NEW_LEADER : Outcome.SAME_LEADER);
    }

    private static OnServers lostAnswers(String patience, String client, Outcome expected) {
        return new OnServers(
                LOST_ANSWERS + " --call-timeout " + patience + " --set client=" + client, Sign.SILENCE, expected);
    }

    private static OnServers powerFailure(int nodes, String flush, Outcome expected) {
        return new OnServers("--system ratis --nodes " + nodes + " " + POWER_FAILURE + flush, Sign.FAULTS, expected);
    }

    private static OnServers anyNode(String read, Outcome expected) {
        return new OnServers(ANY_NODE + "--faults none --time-limit 6s --set read=" + read, Sign.FAULTS, expected);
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
    public static Lesson numbered(int number) {
        return ALL.stream()
                .filter(lesson -> lesson.number() == number)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no lesson " + number + "; choose one of "
                        + ALL.stream()
                                .map(lesson -> Integer.toString(lesson.number()))
                                .collect(Collectors.joining(", "))));
    }
}
