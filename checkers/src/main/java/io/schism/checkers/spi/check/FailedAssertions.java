package io.schism.checkers.spi.check;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.Operation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reports the assertions that failed in a client, which are violations whatever the workload. Not thread-safe. */
final class FailedAssertions {
    private static final String NAME = "client-assertions";

    private @Nullable Operation first;
    private long count;

    void accept(Operation operation) {
        if (operation.declaredErrorKind() == ErrorKind.ASSERTION_FAILED && count++ == 0) {
            first = operation;
        }
    }

    /** Returns an invalid result, or empty if no assertion failed. Most clients have none, so there is no valid one. */
    Optional<CheckResult> result() {
        return Optional.ofNullable(first).map(failed -> {
            String message = "Failed assertion: " + failed.f() + " " + failed.origin() + " threw "
                    + String.valueOf(failed.error()).strip().replaceAll("\\s+", " ") + Formats.at(failed.time());
            Evidence evidence = new Evidence(
                    Anomaly.of("failed-assertion"),
                    message,
                    message,
                    List.of(failed),
                    Map.of("failing", failed.index()),
                    null);
            String reason =
                    count == 1 ? message : message + " (" + Formats.count(count, "failed assertion") + " in all)";
            return CheckResult.invalid(NAME, reason, Map.of("count", count), List.of(evidence));
        });
    }
}
