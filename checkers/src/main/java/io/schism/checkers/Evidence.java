package io.schism.checkers;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.schism.checkers.history.Operation;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A counterexample: one violation, reduced to a size that a person can read. Immutable.
 *
 * @param title the id of the anomaly, such as {@code nonlinearizable}, {@code G-single} or {@code lost-update}
 * @param message a one-sentence description of the violation
 * @param explanation the full explanation in plain text, which may span several lines
 * @param operations a minimal sub-history that shows the violation, in recorded order
 * @param details checker-specific facts, such as the key or the last legal state, as JSON values (null, Boolean,
 *     Number, String, List, Map)
 * @param drawing a standalone SVG image, or null to draw the operations as a timeline
 */
public record Evidence(
        String title,
        String message,
        String explanation,
        List<Operation> operations,
        Map<String, @Nullable Object> details,
        @JsonSetter(nulls = Nulls.SET) @Nullable String drawing) {
    public Evidence {
        Objects.requireNonNull(title, "title");
        Objects.requireNonNull(message, "message");
        Objects.requireNonNull(explanation, "explanation");
        operations = List.copyOf(operations);
        details = Collections.unmodifiableMap(new LinkedHashMap<>(details));
    }

    /**
     * Returns the time at which the violation became observable, in nanoseconds on the history's clock. This is the
     * time of the operation whose index is stored under {@code failing} in {@link #details}, or otherwise of the last
     * client operation in this evidence. Empty if the operations have no timestamps.
     */
    public OptionalLong completedAt() {
        Object failing = details.get("failing");
        return operations.stream()
                .filter(operation ->
                        operation.ofClient() && (!(failing instanceof Long index) || operation.index() == index))
                .mapToLong(Operation::time)
                .filter(time -> time >= 0)
                .max();
    }
}
