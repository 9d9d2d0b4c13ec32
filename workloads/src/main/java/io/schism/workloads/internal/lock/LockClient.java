package io.schism.workloads.internal.lock;

import io.schism.checkers.history.Operation;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.KeyValue.Versioned;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.Transactions;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongUnaryOperator;

/** Acquires the lock, uses the resource with the fencing token, and releases the lock. The resource is a key. */
final class LockClient implements Client {
    private static final String RESOURCE = "resource";

    /** One in this many processes has a clock that is ahead. */
    private static final int ONE_AHEAD_IN = 3;

    /** How far ahead the skewed clocks are. This is much longer than any lock holder's pause. */
    private static final Duration CLOCK_OFFSET = Duration.ofSeconds(10);

    /** The mechanism that stops a process from using the resource after losing the lock. */
    enum Guard {
        NONE,
        /** The client checks that it still holds the lock before it uses the resource. */
        CHECKED,
        /**
         * Each write carries the lock's fencing token, and the resource rejects tokens below the highest it has seen.
         */
        FENCED,
        /** Like {@link #FENCED}, but the token is replaced by the holder's clock time when it acquired the lock. */
        FENCED_BY_CLOCK,
        /** Like {@link #FENCED}, but the token is replaced by the highest number the resource has seen, plus one. */
        FENCED_BY_NEXT
    }

    private final ExpiringLock lock;
    private final Transactions transactions;
    private final Guard guard;
    private OptionalLong token = OptionalLong.empty();
    private long acquiredAt;

    /** Creates a client that does not hold the lock. */
    LockClient(ExpiringLock lock, Transactions transactions, Guard guard) {
        this.lock = lock;
        this.transactions = transactions;
        this.guard = guard;
    }

    @Override
    public Outcome invoke(Operation invocation) {
        return switch (invocation.f()) {
            case LockWorkload.ACQUIRE -> {
                acquiredAt = clock(invocation);
                token = lock.tryAcquire("p" + invocation.process(), invocation.time());
                yield token.isPresent()
                        ? Outcome.ok(token.getAsLong())
                        : Outcome.fail("lock is held by another process");
            }
            case LockWorkload.CHECK -> check();
            case LockWorkload.USE -> {
                if (token.isEmpty()) {
                    yield Outcome.skipped("does not hold the lock");
                }
                long fencingToken = token.getAsLong();
                yield use(fencingToken)
                        ? Outcome.ok(Map.of("token", fencingToken))
                        : Outcome.conflict("token " + fencingToken + " was rejected");
            }
            case LockWorkload.RELEASE -> {
                if (token.isEmpty()) {
                    yield Outcome.skipped("does not hold the lock");
                }
                long releasedToken = token.getAsLong();
                token = OptionalLong.empty();
                yield lock.release(releasedToken) ? Outcome.ok(null) : Outcome.fail("lock was already lost");
            }
            default -> throw Client.unknownOperation(invocation);
        };
    }

    /**
     * Checks whether this process still holds the lock. If not, discards the fencing token, so that the process does
     * not use the resource.
     */
    private Outcome check() {
        boolean held = token.isPresent() && lock.holds(token.getAsLong());
        token = held ? token : OptionalLong.empty();
        return Outcome.ok(held);
    }

    private static long clock(Operation invocation) {
        boolean ahead = invocation.process() % ONE_AHEAD_IN == 0;
        return invocation.time() + (ahead ? CLOCK_OFFSET.toNanos() : 0);
    }

    private boolean use(long fencingToken) {
        return switch (guard) {
            case NONE, CHECKED ->
                transactions
                        .run(Txn.of(new Put(RESOURCE, String.valueOf(fencingToken))))
                        .succeeded();
            case FENCED -> useFenced(highest -> fencingToken);
            case FENCED_BY_CLOCK -> useFenced(highest -> acquiredAt);
            case FENCED_BY_NEXT -> useFenced(highest -> highest + 1);
        };
    }

    /**
     * Writes a fencing token, or its substitute, to the resource, which stores the highest number it has accepted and
     * rejects lower ones (M. Kleppmann, <i>How to do distributed locking</i>, 2016).
     */
    private boolean useFenced(LongUnaryOperator numbers) {
        Optional<Versioned> last = StoreException.beforeWrite(() -> transactions.get(RESOURCE));
        long highest = last.map(value -> Long.parseLong(value.value())).orElse(0L);
        long number = numbers.applyAsLong(highest);
        return number >= highest && transactions.replace(RESOURCE, last, String.valueOf(number));
    }

    @Override
    public boolean readOnly(Operation invocation) {
        return invocation.f().equals(LockWorkload.CHECK);
    }
}
