package io.schism.results.internal.timeline;

import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.results.internal.text.OperationText;
import io.schism.results.spi.run.RecordedCall;
import io.schism.results.spi.run.RunInfo;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.fasterxml.jackson.annotation.JsonInclude;

/**
 * The data for {@code timeline.js}: one lane per client, and one bar per call from invocation to completion. The page
 * can scale bars by time, or by event order, which keeps very short calls visible. Immutable.
 */
public record Timeline(
        List<String> lanes, boolean timed, List<Bar> bars, List<Shading> faults, Orders orders, int offending) {
    /**
     * One call. If it never completed, {@code to} and {@code stop} are -1.
     *
     * @param from the rank of the invocation among the events of the timeline
     * @param start the time of the invocation
     * @param marked whether the call is part of the evidence
     */
    public record Bar(
            int lane,
            int from,
            int to,
            long start,
            long stop,
            String outcome,
            String label,
            String where,
            String operations,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String error,

            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean marked) {}

    /** The period of a fault. */
    public record Shading(String name, long start, long stop) {}

    /** {@link Linearizations} in terms of bars. */
    public record Orders(int failing, List<String> states, List<List<Effect>> paths) {}

    /** A linearized call and the resulting state. */
    public record Effect(int bar, String state) {}

    /**
     * Creates the timeline of these calls.
     *
     * @param marked the indices of the operations to highlight
     * @param names the names that the explanation uses for calls, keyed by invocation index
     * @param orders the partial linearizations that the checker reported
     * @param windows the faults; those that overlap the calls are shaded
     * @param info the run's parameters, or null for a history that is checked without a run
     * @param offending the invocation index of the call to draw as the violation, or -1
     */
    public static Timeline of(
            List<RecordedCall> calls,
            Set<Long> marked,
            Map<Long, String> names,
            Linearizations orders,
            List<FaultPeriod> windows,
            @Nullable RunInfo info,
            long offending) {
        boolean severalKeys = calls.stream()
                        .map(call -> String.valueOf(call.invocation().key()))
                        .distinct()
                        .count()
                > 1;
        Lanes lanes = new Lanes(calls, info);
        Map<Long, Integer> ranks = ranks(calls);
        Map<Long, Integer> barOf = new HashMap<>();
        List<Bar> bars = new ArrayList<>();
        for (RecordedCall call : calls) {
            Operation invocation = call.invocation();
            Operation completion = call.completion();
            String node = info == null ? "" : info.nodeOf(invocation.process());
            String name = names.get(invocation.index());
            barOf.put(invocation.index(), bars.size());
            bars.add(new Bar(
                    lanes.of(call),
                    ranks.getOrDefault(invocation.index(), 0),
                    completion == null ? -1 : ranks.getOrDefault(completion.index(), -1),
                    invocation.time(),
                    completion == null ? -1 : completion.time(),
                    call.ending().id(),
                    (name == null ? "" : name + ": ") + (severalKeys ? call.describe() : call.describeWithoutKey()),
                    "process " + invocation.process() + (node.isEmpty() ? "" : " on " + node),
                    invocation.index() + (completion == null ? "" : ", " + completion.index()),
                    completion == null || completion.error() == null ? null : OperationText.value(completion.error()),
                    marked.contains(invocation.index())
                            || (completion != null && marked.contains(completion.index()))));
        }
        boolean timed = calls.stream().allMatch(call -> call.start() >= 0);
        List<Shading> faults = timed ? shading(calls, windows) : List.of();
        return new Timeline(lanes.names(), timed, bars, faults, orders.json(barOf), barOf.getOrDefault(offending, -1));
    }

    /** Returns the number of lanes that these calls take. */
    public static int lanes(List<RecordedCall> calls, RunInfo info) {
        return new Lanes(calls, info).names().size();
    }

    /** Returns the position of each invocation and completion in history order, starting at 0, by its index. */
    private static Map<Long, Integer> ranks(List<RecordedCall> calls) {
        Map<Long, Integer> ranks = new HashMap<>();
        RecordedCall.indices(calls).stream().sorted().forEach(index -> ranks.put(index, ranks.size()));
        return ranks;
    }

    private static List<Shading> shading(List<RecordedCall> calls, List<FaultPeriod> windows) {
        long first = calls.stream().mapToLong(RecordedCall::start).min().orElse(Long.MAX_VALUE);
        long last = calls.stream().mapToLong(RecordedCall::end).max().orElse(-1);
        return windows.stream()
                .filter(fault -> fault.overlaps(first, last))
                .map(fault -> new Shading(fault.name(), fault.start(), fault.endOr(-1)))
                .toList();
    }
}
