package io.schism.results.internal.timeline;

import io.schism.checkers.history.Operation;
import io.schism.results.spi.run.RecordedCall;
import io.schism.results.spi.run.RunInfo;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Assigns processes to timeline lanes. An indeterminate operation ends its process; the replacement process uses the
 * same node and continues in the same lane. Immutable.
 */
final class Lanes {
    private static final int MAX_UNPACKED_LANES = 12;
    private static final int MAX_LISTED_PROCESSES = 2;

    private final @Nullable RunInfo info;
    private final Map<Integer, Integer> laneOf;
    private final Map<Integer, Set<Integer>> processes = new TreeMap<>();

    /**
     * Assigns one lane to each process and its replacements. In a history with many processes that is checked on its
     * own, without a run, processes that do not overlap in time share a lane.
     *
     * @param info the run's parameters, or null for a history without a run
     */
    Lanes(List<RecordedCall> calls, @Nullable RunInfo info) {
        this.info = info;
        Map<Integer, Integer> lanes = new TreeMap<>();
        calls.forEach(call -> lanes.put(client(call), 0));
        int next = 0;
        for (Map.Entry<Integer, Integer> lane : lanes.entrySet()) {
            lane.setValue(next++);
        }
        this.laneOf = info == null && lanes.size() > MAX_UNPACKED_LANES ? packed(calls) : lanes;
        calls.forEach(call -> processes
                .computeIfAbsent(of(call), none -> new TreeSet<>())
                .add(call.invocation().process()));
    }

    int of(RecordedCall call) {
        return laneOf.getOrDefault(client(call), 0);
    }

    /** Returns the lane labels, such as {@code n2: process 7, 43}. */
    List<String> names() {
        return processes.values().stream().map(this::name).toList();
    }

    private String name(Set<Integer> laneProcesses) {
        int first = laneProcesses.iterator().next();
        String node = info == null ? "" : info.nodeOf(first);
        return (node.isEmpty() ? "" : node + ": ") + "process "
                + laneProcesses.stream()
                        .limit(MAX_LISTED_PROCESSES)
                        .map(String::valueOf)
                        .collect(Collectors.joining(", "))
                + (laneProcesses.size() > MAX_LISTED_PROCESSES ? ", …" : "");
    }

    private int client(RecordedCall call) {
        int process = call.invocation().process();
        return info == null || info.concurrency() == 0 ? process : process % info.concurrency();
    }

    /**
     * Assigns each process the first lane that is free when it starts. A long history has hundreds of processes, but
     * only as many concurrent ones as it has clients.
     */
    private static Map<Integer, Integer> packed(List<RecordedCall> calls) {
        Map<Integer, long[]> spans = new LinkedHashMap<>();
        for (RecordedCall call : calls) {
            Operation completion = call.completion();
            long begin = call.invocation().index();
            long end = completion == null ? Long.MAX_VALUE : completion.index();
            long[] span = spans.computeIfAbsent(call.invocation().process(), process -> new long[] {begin, end});
            span[1] = Math.max(span[1], end);
        }
        Map<Integer, Integer> lanes = new LinkedHashMap<>();
        List<Long> freeAfter = new ArrayList<>();
        spans.forEach((process, span) -> {
            int lane = 0;
            while (lane < freeAfter.size() && freeAfter.get(lane) >= span[0]) {
                lane++;
            }
            if (lane == freeAfter.size()) {
                freeAfter.add(0L);
            }
            freeAfter.set(lane, span[1]);
            lanes.put(process, lane);
        });
        return lanes;
    }
}
