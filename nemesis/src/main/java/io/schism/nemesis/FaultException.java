package io.schism.nemesis;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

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
        boolean interrupted = Thread.interrupted();
        try {
            rollback.run();
        } catch (RuntimeException rollbackFailure) {
            failure.addSuppressed(new RollbackException(rollbackFailure, rollback));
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
        return rolledBack(failure, Collections.newSetFromMap(new IdentityHashMap<>()));
    }

    /** Returns the {@linkplain #rollBack rollback} that failed after this very failure, for a caller that can retry it. */
    public Optional<Runnable> failedRollback() {
        return Stream.of(getSuppressed())
                .filter(RollbackException.class::isInstance)
                .map(failure -> ((RollbackException) failure).rollback)
                .findFirst();
    }

    private static boolean rolledBack(Throwable failure, Set<Throwable> visited) {
        return !visited.add(failure)
                || (!(failure instanceof RollbackException)
                        && Stream.concat(Stream.ofNullable(failure.getCause()), Stream.of(failure.getSuppressed()))
                                .allMatch(related -> rolledBack(related, visited)));
    }

    private static final class RollbackException extends FaultException {
        private final transient Runnable rollback;

        RollbackException(RuntimeException cause, Runnable rollback) {
            super("the rollback failed: " + cause.getMessage(), cause);
            this.rollback = rollback;
        }
    }
}
