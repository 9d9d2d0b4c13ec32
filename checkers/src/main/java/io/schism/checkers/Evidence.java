package io.schism.checkers;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.Records;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A counterexample: one violation, reduced to a size that a person can read. Immutable.
 *
 * @param anomaly the id of the anomaly, such as {@code nonlinearizable}, {@code G-single} or {@code lost-update}
 * @param message a one-sentence description of the violation
 * @param explanation the full explanation in plain text, which may span several lines
 * @param operations a minimal sub-history that shows the violation, in recorded order
 * @param details checker-specific facts, such as the key or the last legal state, as JSON values (null, Boolean,
 *     Number, String, List, Map)
 * @param drawing a standalone SVG image, or null to draw the operations as a timeline
 */
public record Evidence(
        @JsonProperty("title") String anomaly,
        String message,
        String explanation,
        List<Operation> operations,
        Map<String, @Nullable Object> details,
        @JsonSetter(nulls = Nulls.SET) @Nullable String drawing) {
    public Evidence {
        Objects.requireNonNull(anomaly, "anomaly");
        Objects.requireNonNull(message, "message");
        Objects.requireNonNull(explanation, "explanation");
        operations = List.copyOf(operations);
        details = Collections.unmodifiableMap(new LinkedHashMap<>(details));
    }

    /** Creates evidence whose details are the components of a record, as in {@link CheckResult#withDetails(Record)}. */
    public Evidence(
            String anomaly,
            String message,
            String explanation,
            List<Operation> operations,
            Record details,
            @Nullable String drawing) {
        this(anomaly, message, explanation, operations, Records.toJson(details), drawing);
    }

    /**
     * What a violation is about. These details mean the same for every checker.
     *
     * @param failing the index of the completion at which the violation became observable
     * @param element the element of a set or queue
     * @param lease the ID of a lease
     */
    public record Subject(
            Optional<Long> failing,
            Optional<Object> key,
            Optional<Object> element,
            Optional<Long> revision,
            Optional<List<Long>> revisions,
            Optional<Long> lease) {}

    /** Returns what the violation is about, as far as the checker names it. */
    public Subject subject() {
        return details(Subject.class).orElseThrow();
    }

    /** Reads the details as a record, as in {@link CheckResult#details(Class)}. */
    public <R extends Record> Optional<R> details(Class<R> type) {
        return Records.fromJson(details, type);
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
