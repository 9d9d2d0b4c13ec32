package io.schism.api.spi.event;

import io.schism.checkers.CheckResult;
import java.util.Optional;

/**
 * Checks events as they happen; see {@link EventStream#addChecker}. Need not be thread-safe.
 *
 * @param <E> the events that it checks
 */
public interface EventChecker<E extends RunEvent> {
    /** Returns the name of its result in {@code verdict.json}. */
    String name();

    /** Checks the next event. */
    void accept(E event);

    /**
     * Returns an invalid result if there is a violation so far. Polled for the progress line and {@code --fail-fast}.
     */
    default Optional<CheckResult> violation() {
        return Optional.empty();
    }

    /**
     * Returns the result. Called once, after the last event. If the harness failed during the run, a violation counts
     * only if its {@linkplain CheckResult#firstViolationTime time} is earlier.
     */
    CheckResult finish();
}
