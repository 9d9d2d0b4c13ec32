package io.schism.nemesis;

import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Signals that a fault could not be injected or healed. The message says what failed and how to fix it. */
public class FaultException extends RuntimeException {
    public FaultException(String message) {
        super(message);
    }

    public FaultException(String message, Throwable cause) {
        super(message, cause);
    }

    /**
     * Runs a rollback after a failure. If the rollback also fails, that is added to {@code failure} as a suppressed
     * exception, which {@link #rolledBack} detects; the caller then throws {@code failure}. The interrupt flag, which
     * may have caused the failure, is cleared during the rollback and restored afterwards.
     */
    public static void rollBack(RuntimeException failure, Runnable rollback) {
        attempt(failure, rollback, null);
    }

    /**
     * Like {@link #rollBack}, for a rollback that another fault can obstruct, for example by taking the quorum. If it
     * fails, the nemesis retries it as it would retry healing, and records the fault as unverified.
     *
     * @param rollback must be idempotent, and safe to call later from another thread
     */
    public static void rollBackWithRetry(RuntimeException failure, Runnable rollback) {
        attempt(failure, rollback, rollback);
    }

    private static void attempt(RuntimeException failure, Runnable rollback, @Nullable Runnable retry) {
        boolean interrupted = Thread.interrupted();
        try {
            rollback.run();
        } catch (RuntimeException rollbackFailure) {
            failure.addSuppressed(new RollbackException(rollbackFailure, retry));
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /**
     * Returns false if a {@linkplain #rollBack rollback} failed after this failure or after one that it wraps or
     * suppresses. The injection may then still have an effect.
     */
    public static boolean rolledBack(Throwable failure) {
        return failedRollbacks(failure).isEmpty();
    }

    /**
     * Returns an action that retries every rollback that failed after this failure, outermost first. Empty if none
     * failed, or if one of them {@linkplain #rollBackWithRetry cannot be retried}.
     */
    public static Optional<Runnable> pendingRollback(Throwable failure) {
        List<RollbackException> failed = failedRollbacks(failure);
        if (failed.isEmpty() || failed.stream().anyMatch(rollback -> rollback.retry == null)) {
            return Optional.empty();
        }
        return Optional.of(() -> failed.forEach(
                rollback -> Objects.requireNonNull(rollback.retry).run()));
    }

    private static List<RollbackException> failedRollbacks(Throwable failure) {
        List<RollbackException> failed = new ArrayList<>();
        collect(failure, Collections.newSetFromMap(new IdentityHashMap<>()), failed);
        // An inner rollback, such as removing a member, may need the nodes that an outer one restarts.
        Collections.reverse(failed);
        return failed;
    }

    private static void collect(Throwable failure, Set<Throwable> visited, List<RollbackException> failed) {
        if (!visited.add(failure)) {
            return;
        }
        if (failure instanceof RollbackException rollback) {
            failed.add(rollback);
        } else {
            Stream.concat(Stream.ofNullable(failure.getCause()), Stream.of(failure.getSuppressed()))
                    .forEach(related -> collect(related, visited, failed));
        }
    }

    private static final class RollbackException extends FaultException {
        private final transient @Nullable Runnable retry;

        RollbackException(RuntimeException cause, @Nullable Runnable retry) {
            super("the rollback failed: " + cause.getMessage(), cause);
            this.retry = retry;
        }
    }
}
