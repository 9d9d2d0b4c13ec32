package io.schism.checkers.store;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Budget;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.IncrementalChecker;
import io.schism.checkers.history.HistoryArchive;
import java.time.Duration;
import java.util.function.LongFunction;

/**
 * Checks a key-value store whose responses carry a revision, such as etcd's revision or a Raft log index. The checker
 * assembles one change log from the watch events of all members, replays it, and compares each response with the state
 * at its revision. No search is needed, because the log shows the outcome of every indeterminate request.
 *
 * <p>Invocations are {@link StoreRequest}s, and {@code ok} completions are {@link StoreResponse}s. The checks are:
 *
 * <ul>
 *   <li>The log: members agree, events are ordered, and versions are consecutive ({@code watches-diverged},
 *       {@code events-out-of-order}, {@code missing-event}, {@code missed-events}).
 *   <li>Watches that wait for a revision: events and progress reach it while the node serves reads
 *       ({@code no-progress}, {@code progress-stuck}, {@code progress-unanswered}, {@code watch-cancelled-wrongly}).
 *   <li>Watches of some keys: their events and prev_kv match the log ({@code wrong-event}).
 *   <li>Responses: each matches the state at its revision ({@code wrong-list} for a range read, otherwise
 *       {@code wrong-response} or {@code impossible-response}).
 *   <li>Writes: an acknowledged write appears completely at its revision ({@code lost-write}), and every change belongs
 *       to exactly one request ({@code revision-used-twice}, {@code unexpected-write}, {@code write-applied-twice},
 *       {@code failed-write-applied}, {@code torn-write}).
 *   <li>Real-time order: no response has a lower revision than any client had observed when the request was sent
 *       ({@code stale-read}, {@code write-out-of-order}). Serializable reads are exempt, and so are transactions
 *       that consist of them.
 *   <li>Compactions: exactly the revisions before the compaction revision are rejected ({@code wrong-response},
 *       {@code compacted-revision-served}, {@code watch-cancelled-wrongly}, {@code latest-revision-rejected}).
 *   <li>Leases: keys live exactly as long as their lease ({@code lease-expired-early}, {@code lease-never-expired},
 *       {@code key-survived-revocation}, {@code revoked-lease-accepted}, {@code renewed-after-revocation},
 *       {@code lease-granted-twice}, {@code live-lease-not-found}).
 *   <li>Locks: a lock is not granted while an older waiter's key exists ({@code lock-held-twice}), a release
 *       deletes the key ({@code lock-not-released}), and so does a timeout in the queue ({@code lock-key-left-behind}).
 * </ul>
 *
 * <p>Written values must be unique. After a gap in the log, responses are compared with each other ({@link GapCheck}),
 * and the verdict is invalid or unknown. The verdict is also at best unknown if a node did not deliver its events up to
 * the final revision.
 *
 * <p>The check is incremental. It retains the current state, a window of {@value #WINDOW_REVISIONS} revisions plus 30 s
 * with the requests of that period, and a long for each older lease, lock key and indeterminate put. If a response
 * needs anything older, the history is checked again from the archive with a larger window, and the verdict is unknown
 * if the budget does not allow that. A violation is certain about 2 s after watches have delivered its revision, or
 * when the writes in flight at that time have completed. An early or late expiration or a missing prev_kv is reported
 * after 35 s, when any fault that excuses it has been recorded. The responses after a gap are checked only at the end.
 * Immutable.
 */
public final class StoreChecker implements IncrementalChecker {
    /** The default grace period: a lease is overdue only after twice its TTL plus this duration. */
    public static final Duration LEASE_SLACK = Duration.ofSeconds(10);

    /**
     * The name of a flag in the details of a violation's evidence. The flag is true if the only defect of a watch
     * response is that the first events of a new watch lack prev_kv.
     */
    public static final String LEADING_EVENTS_LACK_PREVIOUS = "leadingEventsLackPrevious";

    /**
     * The number of past revisions that the checker keeps in memory, besides those of the last 30 s. Workloads should
     * not read or watch older revisions, because the history then has to be checked again with a larger window.
     */
    public static final int WINDOW_REVISIONS = 10_000;

    /**
     * The name of an optional field in the response of a watch poll that waits for a revision: the revision of the last
     * progress notification, if it is lower.
     */
    public static final String NOTIFIED = "notified";

    /**
     * The name of an optional field in the response of a watch poll: an event that arrived after the poll had covered
     * its revision. It is not among the poll's events, where it would hide that it was late.
     */
    public static final String LATE = "late";

    /**
     * The name of a field in the value of an {@code info} completion: a clause that says why the store's response
     * cannot belong to the request. That is a violation, and the request's effect is unknown.
     */
    public static final String MALFORMED = "misshapen";

    /** The name of an optional field beside {@link #MALFORMED}, and of the violation's detail: an id of the defect. */
    public static final String DEFECT = "defect";

    /**
     * The name of an optional field in the value of a watch poll that failed as compacted: the compaction revision that
     * the store reported.
     */
    public static final String COMPACT_REVISION = "compacted";

    /**
     * The name of an optional flag in the value of a revoke that failed as not found. It is true if the request went
     * straight to a member, so that no proxy can have repeated it.
     */
    public static final String DIRECT = "direct";

    /** How long progress notifications may stay below a revision that their node returns to reads. */
    public static final Duration PROGRESS_TIMEOUT = Duration.ofSeconds(2);

    /** How long a watch may stay silent below a revision that its node returns to reads. */
    public static final Duration EVENT_TIMEOUT = Duration.ofSeconds(10);

    static final String NAME = "replay";

    private final Retention window;
    private final Duration leaseSlack;
    private final LongFunction<String> times;

    public StoreChecker() {
        this(Retention.DEFAULT);
    }

    /**
     * Creates a checker with another grace period than {@link #LEASE_SLACK}, which allows for a store under full load.
     *
     * @throws IllegalArgumentException if the duration is negative
     */
    public StoreChecker(Duration leaseSlack) {
        this(Retention.DEFAULT, leaseSlack, Formats::at);
    }

    StoreChecker(Retention window) {
        this(window, LEASE_SLACK, Formats::at);
    }

    private StoreChecker(Retention window, Duration leaseSlack, LongFunction<String> times) {
        if (leaseSlack.isNegative()) {
            throw new IllegalArgumentException("leaseSlack (" + leaseSlack + ") must not be negative");
        }
        this.window = window;
        this.leaseSlack = leaseSlack;
        this.times = times;
    }

    /**
     * Returns a copy for a history whose clock is not real time.
     *
     * @param phrase turns the time of an operation into the words that date it in a message, with a leading space; by
     *     default {@code " at 4.124 s"}
     */
    public StoreChecker withTimes(LongFunction<String> phrase) {
        return new StoreChecker(window, leaseSlack, phrase);
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public IncrementalCheck start(Budget budget, HistoryArchive archive) {
        return new StoreCheck(window, leaseSlack, times, budget, archive);
    }
}
