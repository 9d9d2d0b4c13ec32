package io.schism.workloads.internal.lock;

import io.schism.checkers.Checker;
import io.schism.checkers.catalog.CheckerCatalog;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.Operation;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.Locks;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.Transactions;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generators;
import io.schism.workloads.generate.Task;
import io.schism.workloads.internal.lock.LockClient.Guard;
import java.time.Duration;
import java.util.List;

/** Uses a time-limited lock among processes whose clocks run at different speeds. No process pauses. */
public final class TimedLockWorkload implements SessionWorkload {
    /** One in this many processes has a clock that runs at double speed. */
    private static final int ONE_FAST_IN = 3;

    /** A hold time below half the lock's TTL. A double-speed clock counts the full TTL in half the real time. */
    private static final Duration SAFE_HOLD_TIME =
            ExpiringLock.TTL.multipliedBy(2).dividedBy(5);

    private static final Duration STEP_INTERVAL = Duration.ofMillis(100);
    private static final Duration AFTER_RELEASE = Duration.ofMillis(300);

    private final Duration holdTime;

    private TimedLockWorkload(Duration holdTime) {
        this.holdTime = holdTime;
    }

    /** Returns the variant in which holders use the resource for the lock's full TTL. */
    public static TimedLockWorkload tooLong() {
        return new TimedLockWorkload(ExpiringLock.TTL);
    }

    /** Returns the variant in which holders stop early enough to tolerate clocks that run up to twice as fast. */
    public static TimedLockWorkload early() {
        return new TimedLockWorkload(SAFE_HOLD_TIME);
    }

    @Override
    public String name() {
        return holdTime.equals(SAFE_HOLD_TIME) ? "lock-timed-early" : "lock-timed";
    }

    @Override
    public Description description() {
        String guarantee = "the resource never accepts an older token after a newer one";
        String details =
                "A client takes over the lock once another client has held it for 2 s. One clock in three runs at double speed. ";
        return holdTime.equals(SAFE_HOLD_TIME)
                ? new Description(
                        "use a resource for less than half of the lock's TTL",
                        guarantee,
                        details + "Holders stop after 0.8 s, before any clock can have counted 2 s",
                        "locks that are granted to two processes, and tokens that decrease",
                        "bugs in the store's own leases",
                        "the store's own lock API, range reads, historical reads, leases, watches")
                : Description.ofLesson(
                        "use a resource until the lock expires, while their clocks run at different speeds",
                        guarantee,
                        details + "As a result, a holder keeps using the resource for 1 s after losing the lock");
    }

    @Override
    public List<Class<?>> requiredCapabilities() {
        return List.of(Locks.class, Transactions.class);
    }

    @Override
    public Client client(Session session) {
        return new TimedClient(
                new LockClient(ExpiringLock.clockBased(session), session.require(Transactions.class), Guard.NONE),
                holdTime.toNanos());
    }

    /** Each process repeatedly acquires the lock, uses the resource until its time is up, and releases the lock. */
    @Override
    public Generator generator(WorkloadOptions options) {
        return Generators.eachProcess(Generators.cycle(
                Integer.MAX_VALUE,
                Generators.sequence(
                        Generators.untilOk(steps(LockWorkload.ACQUIRE)),
                        Generators.until(completed -> completed.type() != Operation.Type.OK, steps(LockWorkload.USE)),
                        Generators.once(Task.of(LockWorkload.RELEASE, null)),
                        Generators.sleep(AFTER_RELEASE))));
    }

    private static Generator steps(String f) {
        return Generators.delay(STEP_INTERVAL, Generators.always(Task.of(f, null)));
    }

    @Override
    public List<Checker> checkers(CheckerOptions options) {
        return List.of(CheckerCatalog.incremental("fencing"));
    }

    /** A lock client that checks its own clock before each use of the resource. */
    private static final class TimedClient implements Client {
        private final LockClient client;
        private final long holdTime;
        private long acquiredAt;

        TimedClient(LockClient client, long holdTime) {
            this.client = client;
            this.holdTime = holdTime;
        }

        @Override
        public Outcome invoke(Operation invocation) {
            boolean fast = invocation.process() % ONE_FAST_IN == 0;
            Operation localInvocation = invocation.withTime(fast ? 2 * invocation.time() : invocation.time());
            if (localInvocation.f().equals(LockWorkload.ACQUIRE)) {
                acquiredAt = localInvocation.time();
            }
            return localInvocation.f().equals(LockWorkload.USE) && localInvocation.time() - acquiredAt >= holdTime
                    ? Outcome.skipped("hold time elapsed")
                    : client.invoke(localInvocation);
        }

        @Override
        public boolean readOnly(Operation invocation) {
            return client.readOnly(invocation);
        }
    }
}
