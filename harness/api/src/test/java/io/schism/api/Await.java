package io.schism.api;

import io.schism.base.spi.thread.Deadline;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Polls for a condition in tests. */
public final class Await {
    /** Default timeout, generous enough for an overloaded machine. */
    private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(3);

    private Await() {}

    /** Waits until the condition holds. Fails the test after three minutes. */
    public static void until(String description, BooleanSupplier condition) {
        until(description, DEFAULT_TIMEOUT, () -> condition.getAsBoolean() ? Optional.of(true) : Optional.empty());
    }

    /** Polls until the supplier returns a value, and returns that value. Fails the test on timeout. */
    public static <T> T until(String description, Duration timeout, Supplier<Optional<T>> poll) {
        return Deadline.after(timeout)
                .poll(poll, Optional::isPresent, Duration.ofMillis(10))
                .orElseThrow(() -> new AssertionError((Thread.currentThread().isInterrupted()
                                ? "interrupted while"
                                : "timed out after " + timeout.toSeconds() + " s")
                        + " waiting until " + description));
    }
}
