package io.schism.checkers;

import java.time.Duration;
import java.util.Objects;

/**
 * Resource limits for one check. A checker that exhausts its budget returns {@link Verdict#UNKNOWN}. Immutable.
 *
 * @param time the wall-clock time limit, measured from the call to {@link Checker#check}
 * @param bytes the heap limit in bytes, which the checker compares with its own estimate
 * @param threads the maximum number of threads, including the calling thread
 * @param evidence how many violations of each anomaly to keep as evidence; further violations are only counted
 */
public record Budget(Duration time, long bytes, int threads, int evidence) {
    /** The default number of violations of each kind that are kept as evidence. */
    private static final int DEFAULT_EVIDENCE = 8;

    public Budget {
        Objects.requireNonNull(time, "time");
        if (time.isNegative() || time.isZero()) {
            throw new IllegalArgumentException("time (" + time + ") must be positive");
        }
        if (bytes <= 0) {
            throw new IllegalArgumentException("bytes (" + bytes + ") must be positive");
        }
        if (threads <= 0) {
            throw new IllegalArgumentException("threads (" + threads + ") must be positive");
        }
        if (evidence <= 0) {
            throw new IllegalArgumentException("evidence (" + evidence + ") must be positive");
        }
    }

    /** Returns the default budget: 60 s, two thirds of the maximum heap, and one thread per processor. */
    public static Budget ofDefaults() {
        Runtime runtime = Runtime.getRuntime();
        return new Budget(
                Duration.ofSeconds(60), runtime.maxMemory() / 3 * 2, runtime.availableProcessors(), DEFAULT_EVIDENCE);
    }

    /** Returns a copy with the given time limit. */
    public Budget withTime(Duration newTime) {
        return new Budget(newTime, bytes, threads, evidence);
    }

    /** Returns a copy with the given heap limit, in bytes. */
    public Budget withBytes(long newBytes) {
        return new Budget(time, newBytes, threads, evidence);
    }

    /** Returns a copy with the given number of threads. */
    public Budget withThreads(int newThreads) {
        return new Budget(time, bytes, newThreads, evidence);
    }

    /** Returns a copy that keeps the given number of violations of each anomaly as evidence. */
    public Budget withEvidence(int violations) {
        return new Budget(time, bytes, threads, violations);
    }
}
