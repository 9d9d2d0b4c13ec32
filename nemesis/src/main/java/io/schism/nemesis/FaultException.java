package io.schism.nemesis;

/** Signals that a fault could not be injected or healed. The message says what failed and how to fix it. */
public class FaultException extends RuntimeException {
    public FaultException(String message) {
        super(message);
    }

    public FaultException(String message, Throwable cause) {
        super(message, cause);
    }

    /**
     * Runs a rollback after a failure. If the rollback also fails, its exception is added to {@code failure} as
     * suppressed; the caller then throws {@code failure}. The interrupt flag, which may have caused the failure, is
     * cleared during the rollback and restored afterwards.
     */
    public static void rollBack(RuntimeException failure, Runnable rollback) {
        boolean interrupted = Thread.interrupted();
        try {
            rollback.run();
        } catch (RuntimeException rollbackFailure) {
            failure.addSuppressed(rollbackFailure);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
