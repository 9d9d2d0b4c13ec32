package io.schism.checkers;

import com.fasterxml.jackson.annotation.JsonProperty;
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
 * Why a history is invalid, small enough to be read by a person. Immutable.
 *
 * @param title the anomaly in the field's name for it: {@code nonlinearizable}, {@code G-single}, {@code lost-update}, …
 * @param contradiction one sentence
 * @param explanation the whole argument in plain text, several lines where needed
 * @param operations the smallest history that still shows it, in recorded order
 * @param details further facts of the checker (key, last state that could be explained, …), values as JSON has them: null, Boolean, Number,
 *     String, List, Map
 * @param drawing a stand-alone SVG image, or null where the operations are best drawn as a timeline
 */
public record Evidence(
        String title,
        @JsonProperty("message") String contradiction,
        String explanation,
        List<Operation> operations,
        Map<String, @Nullable Object> details,
        @JsonSetter(nulls = Nulls.SET) @Nullable String drawing) {
    public Evidence {
        Objects.requireNonNull(title, "title");
        Objects.requireNonNull(contradiction, "contradiction");
        Objects.requireNonNull(explanation, "explanation");
        operations = List.copyOf(operations);
        details = Collections.unmodifiableMap(new LinkedHashMap<>(details));
    }

    /**
     * When the contradiction was complete, in nanoseconds of the history's clock: the end of the operation that the checker names as {@code failing}, or
     * else of the last one. Empty where operations have no times.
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
