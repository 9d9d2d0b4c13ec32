package io.schism.harness;

import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Polls for a condition in tests. */
public final class Await {
    /** Default timeout, generous enough for an overloaded machine. */
    private static final Duration DEADLINE = Duration.ofMinutes(3);

    private Await() {}

    /** Waits until the condition holds. Fails the test after three minutes. */
    public static void until(String what, BooleanSupplier condition) {
        until(what, DEADLINE, () -> condition.getAsBoolean() ? Optional.of(true) : Optional.empty());
    }

    /** Polls until the supplier returns a value, and returns that value. Fails the test on timeout. */
    public static <T> T until(String what, Duration within, Supplier<Optional<T>> question) {
        long end = System.nanoTime() + within.toNanos();
        while (true) {
            Optional<T> answer = question.get();
            if (answer.isPresent()) {
                return answer.get();
            }
            if (System.nanoTime() > end) {
                throw new AssertionError("timed out after " + within.toSeconds() + " s waiting until " + what);
            }
            try {
                Thread.sleep(10);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new AssertionError("interrupted while waiting until " + what, e);
            }
        }
    }
}
