package io.schism.core.spi.engine;

/**
 * The operation counts of a run so far, excluding bookkeeping such as watch polls. Immutable.
 *
 * @param nanos the time of this snapshot, in nanoseconds since the start of the run
 * @param ok operations that took effect
 * @param fail operations that definitely did not take effect
 * @param info operations of unknown outcome
 * @param open operations that were invoked and not completed
 */
public record OperationCounts(long nanos, long ok, long fail, long info, long open) {
    /** Returns the number of completed operations, whatever their outcome. */
    public long completed() {
        return ok + fail + info;
    }

    /** Returns the completed operations per second since an earlier snapshot, or 0 if no time has passed. */
    public double rateSince(OperationCounts earlier) {
        long elapsedNanos = nanos - earlier.nanos;
        return elapsedNanos <= 0 ? 0 : (completed() - earlier.completed()) * 1e9 / elapsedNanos;
    }
}
