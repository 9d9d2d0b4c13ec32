package io.schism.workloads.internal.lock;

import io.schism.checkers.Checker;
import io.schism.checkers.catalog.CheckerCatalog;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.Operation;
import io.schism.workloads.FinalPhase;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.Locks;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.Transactions;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generators;
import io.schism.workloads.generate.Task;
import io.schism.workloads.internal.lock.LockClient.Guard;
import io.schism.workloads.spi.check.ConditionalChecker;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Protects a resource with a lock that expires. Only the current holder should use the resource. */
public final class LockWorkload implements SessionWorkload {
    static final String ACQUIRE = "acquire";
    static final String CHECK = "check";
    static final String USE = "use";
    static final String RELEASE = "release";

    /** The sleep time of a paused holder; longer than the lock's TTL. */
    private static final Duration HOLDER_PAUSE = ExpiringLock.TTL.plusMillis(1_500);

    private static final int ONE_SLEEPER_IN = 6;

    /** The minimum interval between a process's attempts to acquire the lock. Polling a held lock tests nothing. */
    private static final Duration ACQUIRE_INTERVAL = Duration.ofMillis(200);

    /**
     * The delay after a release, for processes that never pause. Without it, the processes on the fastest node would
     * pass the lock among themselves and starve the pausing ones.
     */
    private static final Duration AFTER_RELEASE = Duration.ofMillis(500);

    /** The time limit of the final phase, which is longer than the last holder can keep the lock. */
    private static final Duration FINAL_PHASE_LIMIT = ExpiringLock.TTL.multipliedBy(4);

    private static final String DETAILS =
            "The lock expires after 2 s. Some clients pause for longer than that while they hold it. ";
    private static final String GUARANTEE = "the resource never accepts an older token after a newer one";

    private final Guard guard;

    private LockWorkload(Guard guard) {
        this.guard = guard;
    }

    /** Returns the variant in which the holder assumes that it still holds the lock. */
    public static LockWorkload unguarded() {
        return new LockWorkload(Guard.NONE);
    }

    /** Returns the variant in which the holder checks the lock before it uses the resource. */
    public static LockWorkload checked() {
        return new LockWorkload(Guard.CHECKED);
    }

    /** Returns the variant in which the resource rejects a token after seeing a higher one. */
    public static LockWorkload fenced() {
        return new LockWorkload(Guard.FENCED);
    }

    /** Returns a variant of {@link #fenced} that uses the holder's clock time instead of the token. */
    public static LockWorkload fencedByClock() {
        return new LockWorkload(Guard.FENCED_BY_CLOCK);
    }

    /**
     * Returns a variant of {@link #fenced} in which the holder sends the resource's highest number plus one instead of
     * its token.
     */
    public static LockWorkload fencedByNext() {
        return new LockWorkload(Guard.FENCED_BY_NEXT);
    }

    @Override
    public String name() {
        return switch (guard) {
            case NONE -> "lock";
            case CHECKED -> "lock-checked";
            case FENCED -> "lock-fenced";
            case FENCED_BY_CLOCK -> "lock-fenced-by-clock";
            case FENCED_BY_NEXT -> "lock-fenced-by-next";
        };
    }

    @Override
    public Description description() {
        return switch (guard) {
            case NONE ->
                Description.ofLesson(
                        "use a resource under an expiring lock, without checking that they still hold it",
                        GUARANTEE,
                        DETAILS + "Nothing guards the resource, so two processes use it at the same time");
            case CHECKED ->
                Description.ofLesson(
                        "check that they still hold a lock, then use the resource",
                        GUARANTEE,
                        DETAILS + "The holder can pause between checking the lock and using the resource");
            case FENCED ->
                new Description(
                        "use a resource that checks fencing tokens, under an expiring lock",
                        GUARANTEE,
                        DETAILS
                                + "The resource rejects a token once it has seen a higher one. This must hold under every fault",
                        "tokens that are issued twice or decrease, and writes that are accepted with a stale token",
                        "two clients that both believe they hold the lock, which is allowed",
                        "the store's own lock API, range reads, historical reads, watches");
            case FENCED_BY_CLOCK ->
                Description.ofLesson(
                        "use a resource that rejects old timestamps, while their clocks are skewed",
                        GUARANTEE,
                        DETAILS
                                + "The resource rejects a timestamp older than the latest it has seen. One clock in three is 10 s ahead, so its timestamps are accepted even after the lock has expired");
            case FENCED_BY_NEXT ->
                Description.ofLesson(
                        "use a resource that rejects low numbers, but pick the next number themselves",
                        GUARANTEE,
                        DETAILS
                                + "The resource rejects a number below the highest it has seen. Each client picks that number plus one, so it is never rejected");
        };
    }

    @Override
    public List<Class<?>> requiredCapabilities() {
        return List.of(Locks.class, Transactions.class);
    }

    @Override
    public Client client(Session session) {
        return new LockClient(ExpiringLock.of(session), session.require(Transactions.class), guard);
    }

    /**
     * Each process repeatedly acquires the lock, uses the resource, and releases the lock. One process in six always
     * pauses before using the resource (after the check, if any). If every process paused occasionally, two pauses
     * could follow each other, and the first holder would wake before the resource had seen a newer token.
     */
    @Override
    public Generator generator(WorkloadOptions options) {
        return Generators.reserve(
                Math.max(1, options.concurrency() / ONE_SLEEPER_IN), forever(round(true)), forever(round(false)));
    }

    /**
     * Runs until a process has acquired the lock and used the resource once more. If the store was rolled back, the
     * token of that acquisition reveals it.
     */
    @Override
    public FinalPhase finalPhase(WorkloadOptions options) {
        return FinalPhase.of(Generators.timeLimit(
                FINAL_PHASE_LIMIT,
                Generators.until(
                        completed -> completed.type() == Operation.Type.OK
                                && completed.f().equals(USE),
                        forever(round(false)))));
    }

    private static Generator forever(Generator round) {
        return Generators.eachProcess(Generators.cycle(Integer.MAX_VALUE, round));
    }

    private Generator round(boolean sleeps) {
        return Generators.sequence(
                Generators.untilOk(Generators.delay(ACQUIRE_INTERVAL, Generators.always(Task.of(ACQUIRE, null)))),
                guard == Guard.CHECKED ? once(CHECK) : Generators.nothing(),
                sleeps ? Generators.sleep(HOLDER_PAUSE) : Generators.nothing(),
                once(USE),
                once(USE),
                once(RELEASE),
                sleeps ? Generators.nothing() : Generators.sleep(AFTER_RELEASE));
    }

    private static Generator once(String f) {
        return Generators.once(Task.of(f, null));
    }

    /**
     * Checks fencing tokens. The unguarded variant relies on mutual exclusion, so for that variant mutual exclusion is
     * checked too, and the token check is skipped if an imported history has no tokens.
     */
    @Override
    public List<Checker> checkers(CheckerOptions options) {
        return guard == Guard.NONE
                ? List.of(
                        new ConditionalChecker.Incremental(
                                LockWorkload::hasToken, CheckerCatalog.incremental("fencing")),
                        CheckerCatalog.incremental("lock"))
                : List.of(CheckerCatalog.incremental("fencing"));
    }

    private static boolean hasToken(Operation operation) {
        return operation.type() == Operation.Type.OK
                && operation.f().equals(ACQUIRE)
                && (operation.value() instanceof Long || operation.value() instanceof Map);
    }
}
