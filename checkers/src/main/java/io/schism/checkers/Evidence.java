package io.schism.checkers;

import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.DetailMap;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A counterexample: one violation, reduced to a size that a person can read. Immutable.
 *
 * @param anomaly the kind of violation, which also names the violated guarantee
 * @param message a one-sentence description of the violation
 * @param explanation the full explanation in plain text, which may span several lines
 * @param operations a small sub-history that shows the violation, in recorded order
 * @param details checker-specific facts, such as the key or the last legal state, as JSON values (null, Boolean,
 *     Number, String, List, Map)
 * @param drawing a standalone SVG image, or null to draw the operations as a timeline
 * @param nodes the nodes involved, the one that showed the violation first. If none are given, they are those of the
 *     operations, as far as the history records them.
 * @param timeNanos the {@link #time} of a violation that no operation dates, or else null
 */
public record Evidence(
        Anomaly anomaly,
        String message,
        String explanation,
        List<Operation> operations,
        Map<String, @Nullable Object> details,
        @Nullable String drawing,
        List<String> nodes,
        @Nullable Long timeNanos) {
    public Evidence {
        Objects.requireNonNull(anomaly, "anomaly");
        Objects.requireNonNull(message, "message");
        Objects.requireNonNull(explanation, "explanation");
        operations = List.copyOf(operations);
        details = DetailMap.from(details);
        nodes = (nodes.isEmpty() ? nodesOf(operations, details.get("failing")) : nodes.stream())
                .distinct()
                .toList();
    }

    /** Creates evidence whose nodes and time are those of its operations. */
    public Evidence(
            Anomaly anomaly,
            String message,
            String explanation,
            List<Operation> operations,
            Map<String, @Nullable Object> details,
            @Nullable String drawing) {
        this(anomaly, message, explanation, operations, details, drawing, List.of(), null);
    }

    /** Creates evidence whose details are the components of a record, as in {@link CheckResult#withDetails(Record)}. */
    public Evidence(
            Anomaly anomaly,
            String message,
            String explanation,
            List<Operation> operations,
            Record details,
            @Nullable String drawing) {
        this(anomaly, message, explanation, operations, DetailMap.of(details), drawing);
    }

    private static Stream<String> nodesOf(List<Operation> operations, @Nullable Object failing) {
        return operations.stream()
                .filter(Operation::ofClient)
                .sorted(Comparator.comparing(
                                (Operation operation) -> failing instanceof Long index && operation.index() == index)
                        .thenComparingLong(Operation::index)
                        .reversed())
                .flatMap(operation -> Stream.ofNullable(operation.node()));
    }

    /** Returns a copy with other {@link #nodes}. */
    public Evidence withNodes(List<String> involved) {
        return new Evidence(anomaly, message, explanation, operations, details, drawing, involved, timeNanos);
    }

    /** Returns a copy with a {@link #time} in nanoseconds, for a violation that no operation dates. */
    public Evidence withTime(long nanos) {
        return new Evidence(anomaly, message, explanation, operations, details, drawing, nodes, nanos);
    }

    /**
     * Returns when the violation happened, in nanoseconds on the history's clock: the time that the checker gave, or
     * else {@link #completedAt}. Empty if it is unknown, as it is for a wrong state that polling found later.
     */
    public OptionalLong time() {
        return timeNanos == null ? completedAt() : OptionalLong.of(timeNanos);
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

    /** A detail that names a violation more precisely than its anomaly does. */
    public record Label(String anomalyLabel) {}

    /** Returns the name of the violation for a heading: its {@link Label}, or else that of its anomaly. */
    public String label() {
        return details(Label.class).map(Label::anomalyLabel).orElseGet(anomaly::label);
    }

    /** Returns what the violation is about, as far as the checker names it. */
    public Subject subject() {
        return details(Subject.class).orElseThrow();
    }

    /** Returns the details as a record, as in {@link CheckResult#details(Class)}. */
    public <R extends Record> Optional<R> details(Class<R> type) {
        return DetailMap.from(details).as(type);
    }

    /**
     * Returns the time at which a client observed the violation, in nanoseconds on the history's clock. This is the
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
