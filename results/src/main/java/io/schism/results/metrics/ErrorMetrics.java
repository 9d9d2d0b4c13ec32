package io.schism.results.metrics;

import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.Operation;
import io.schism.checkers.stats.UnexpectedErrors;
import io.schism.results.RunInfo;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The count of one kind of client error, per node. Immutable.
 *
 * @param kind the error, such as {@code timeout}
 * @param ending the outcome of the affected calls
 * @param total the number of errors
 * @param byNode the count per node, in node order; empty if calls cannot be attributed to nodes
 */
public record ErrorMetrics(String kind, RecordedCall.Ending ending, long total, List<Long> byNode) {
    public ErrorMetrics {
        byNode = List.copyOf(byNode);
    }

    /** Returns one entry per kind of error, most frequent first. */
    public static List<ErrorMetrics> of(List<RecordedCall> calls, RunInfo info) {
        Map<String, List<RecordedCall>> kinds = new LinkedHashMap<>();
        for (RecordedCall call : calls) {
            if (call.ending() != RecordedCall.Ending.OK) {
                kinds.computeIfAbsent(call.ending() + kind(call), none -> new ArrayList<>())
                        .add(call);
            }
        }
        return kinds.values().stream()
                .map(group -> of(group.get(0), group, info))
                .sorted(Comparator.comparingLong(ErrorMetrics::total).reversed())
                .toList();
    }

    /**
     * Returns the key by which a call's error is grouped: the error kind if it is an expected unavailability error, and
     * otherwise the message without its numbers.
     */
    private static String kind(RecordedCall call) {
        Operation completion = call.completion();
        if (completion == null) {
            return "never completed";
        }
        ErrorKind kind = completion.errorKind();
        if (kind == null) {
            return "";
        }
        return kind.unserved() && !completion.unexpected()
                ? kind.id()
                : UnexpectedErrors.withoutNumbers(UnexpectedErrors.message(completion));
    }

    private static ErrorMetrics of(RecordedCall first, List<RecordedCall> group, RunInfo info) {
        List<String> nodes = !info.hasPinnedClients() ? List.of() : info.nodes();
        return new ErrorMetrics(
                kind(first),
                first.ending(),
                group.size(),
                nodes.stream()
                        .map(node -> group.stream()
                                .filter(call ->
                                        info.nodeOf(call.invocation().process()).equals(node))
                                .count())
                        .toList());
    }
}
