package io.schism.core.internal.event;

import io.schism.api.spi.event.EventChecker;
import io.schism.api.spi.event.RunEvent;
import io.schism.checkers.CheckResult;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Turns the failure of an {@link EventChecker} into an unknown result, without losing a violation that it has found.
 */
final class GuardedChecker<E extends RunEvent> {
    private final EventChecker<? super E> checker;
    private final String name;
    private volatile Optional<CheckResult> violation = Optional.empty();
    private volatile @Nullable String failure;
    private volatile @Nullable CheckResult result;

    GuardedChecker(EventChecker<? super E> checker) {
        this.checker = checker;
        this.name = checker.name();
    }

    void accept(E event) {
        guard(() -> checker.accept(event));
    }

    void poll() {
        guard(this::readViolation);
    }

    void finish() {
        guard(() -> result = Objects.requireNonNull(checker.finish(), "finish() returned null"));
    }

    private void readViolation() {
        violation = Objects.requireNonNull(checker.violation(), "violation() returned null");
    }

    private void guard(Runnable call) {
        if (failure == null) {
            EventBus.attempt(call, thrown -> {
                failure = "the checker failed: " + thrown;
                if (violation.isEmpty()) {
                    EventBus.attempt(this::readViolation, again -> {});
                }
            });
        }
    }

    /** Returns the result so far, unless all is well. */
    Optional<CheckResult> alarm() {
        return failure == null ? violation : Optional.of(result());
    }

    CheckResult result() {
        String reason = Objects.requireNonNullElse(failure, "the checker did not finish");
        return Objects.requireNonNullElseGet(
                result,
                () -> violation.orElse(CheckResult.unknown(name, reason)).withUnchecked(List.of(reason)));
    }
}
