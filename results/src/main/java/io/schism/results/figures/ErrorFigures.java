package io.schism.results.figures;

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
 * The errors of one kind that clients met, by node. Immutable.
 *
 * @param kind what went wrong: {@code timeout}, {@code the value was another}
 * @param ending what became of the calls
 * @param total how many there are
 * @param byNode how many of them each node has, in the order of the nodes; empty when it is not known who talked to whom
 */
public record ErrorFigures(String kind, RecordedCall.Ending ending, long total, List<Long> byNode) {
    public ErrorFigures {
        byNode = List.copyOf(byNode);
    }

    /** One entry for each kind, the most frequent first. */
    public static List<ErrorFigures> of(List<RecordedCall> calls, RunInfo info) {
        Map<String, List<RecordedCall>> kinds = new LinkedHashMap<>();
        for (RecordedCall call : calls) {
            if (call.ending() != RecordedCall.Ending.OK) {
                kinds.computeIfAbsent(call.ending() + kind(call), none -> new ArrayList<>())
                        .add(call);
            }
        }
        return kinds.values().stream()
                .map(same -> of(same.get(0), same, info))
                .sorted(Comparator.comparingLong(ErrorFigures::total).reversed())
                .toList();
    }

    /** Groups errors that differ only in their numbers. An unexpected error keeps its text. */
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

    private static ErrorFigures of(RecordedCall first, List<RecordedCall> same, RunInfo info) {
        List<String> nodes = !info.knowsNodes() ? List.of() : info.nodes();
        return new ErrorFigures(
                kind(first),
                first.ending(),
                same.size(),
                nodes.stream()
                        .map(node -> same.stream()
                                .filter(call ->
                                        info.nodeOf(call.invocation().process()).equals(node))
                                .count())
                        .toList());
    }
}
