package io.schism.results.spi.cluster;

import io.schism.base.spi.text.Texts;
import io.schism.results.RoleChange.Role;
import io.schism.results.spi.run.RecordedCall.Ending;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.run.Traffic.Message;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.fasterxml.jackson.annotation.JsonFormat;
import shaded.schism.com.fasterxml.jackson.annotation.JsonInclude;
import shaded.schism.com.fasterxml.jackson.annotation.JsonUnwrapped;

/**
 * The cluster timeline that {@code cluster.js} draws, with one row per node. It does not depend on a recorded run, so
 * simulations and tutorial lessons use it too. Times are in nanoseconds since the start. Immutable.
 *
 * @param end the end of the timeline
 * @param nodes the nodes, from top to bottom
 * @param partitions the partitions
 * @param calls the client calls, in invocation order
 * @param messages the messages between nodes, in send order
 */
public record Diagram(
        long end, List<Node> nodes, List<Partition> partitions, List<Call> calls, List<Message> messages) {
    /**
     * The maximum number of calls drawn individually. If there are more, only calls near notable times, such as the
     * violation or an election, are drawn; the others are only counted.
     */
    private static final int MAX_CALLS = 8_000;

    private static final int INTERVALS = 600;
    private static final int MAX_BODY_LENGTH = 160;
    private static final long WINDOW_RADIUS_NANOS = 300_000_000;

    public Diagram {
        nodes = List.copyOf(nodes);
        partitions = List.copyOf(partitions);
        calls = List.copyOf(calls);
        messages = List.copyOf(messages);
    }

    /**
     * Returns the diagram of a run up to {@code end}, in nanoseconds since its start, as the pages' scripts draw it.
     */
    public static Data of(RunRecord run, long end) {
        return RunDiagram.of(run, end).json();
    }

    /**
     * Returns the sentences under the diagram of a run: what is known about its first violation, apart from a cause.
     */
    public static List<String> facts(RunRecord run, long end) {
        return RunDiagram.of(run, end).facts();
    }

    /**
     * A node and what happened to it.
     *
     * @param gaps the periods in which it was down
     * @param faults the faults that neither took it down nor partitioned it
     */
    public record Node(String name, List<Span> roles, List<Gap> gaps, List<Gap> faults) {
        public Node {
            roles = List.copyOf(roles);
            gaps = List.copyOf(gaps);
            faults = List.copyOf(faults);
        }
    }

    /**
     * A period in which a node had one role in one term.
     *
     * @param since the earliest possible start; before {@code from} if the exact time is unknown
     * @param from the time from which the node is known to have had the role
     * @param to the end of the period
     */
    @JsonFormat(shape = JsonFormat.Shape.ARRAY)
    public record Span(long since, long from, long to, Role role, long term) {}

    /** A labelled period in which a node was down or under another fault. */
    @JsonFormat(shape = JsonFormat.Shape.ARRAY)
    public record Gap(long from, long to, String label) {}

    /**
     * A partition: a period in which the given links are blocked.
     *
     * @param nodes the partitioned nodes
     */
    public record Partition(long from, long to, String label, List<String> nodes, List<List<String>> links) {
        public Partition {
            nodes = List.copyOf(nodes);
            links = List.copyOf(links);
        }
    }

    /**
     * A client call.
     *
     * @param node the node that the client called
     * @param to the response time, or -1 if there was no response
     * @param part the call's role in the violation
     */
    public record Call(String node, long from, long to, Ending ending, String label, Part part) {}

    /** The role of a call in the violation. */
    public enum Part {
        NONE,
        /** The call is part of the counterexample. */
        EVIDENCE,
        /** The call returned the offending response. */
        OFFENDING
    }

    /**
     * The data for {@code cluster.js}.
     *
     * @param detailedRanges the periods in which every call is drawn
     * @param view the period to show first, or null for all
     */
    public record Data(
            long end,
            List<Node> nodes,
            List<Partition> partitions,
            List<String> outcomes,
            List<long[]> detailedRanges,
            List<List<Object>> calls,
            List<List<Object>> messages,
            @JsonUnwrapped Load load,
            @Nullable List<Long> view) {
        /** Returns a copy for a run of which the diagram has only some calls, or shows only a part. */
        public Data with(List<long[]> newRanges, Load newLoad, @Nullable List<Long> newView) {
            return new Data(end, nodes, partitions, outcomes, newRanges, calls, messages, newLoad, newView);
        }
    }

    /**
     * The served, unavailable and indeterminate calls of each node, per interval.
     *
     * @param firstInterval the interval at which the counts start, or null if they cover the whole run
     */
    public record Load(
            long interval,
            List<List<List<Integer>>> counts,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long firstInterval) {}

    /**
     * Returns the data for {@code cluster.js}.
     *
     * @param notable the times around which every call should be drawn, most important first
     */
    public Data json(List<Long> notable) {
        List<long[]> detailedRanges = detailedRanges(notable);
        long interval = end / INTERVALS + 1;
        Load load = new Load(
                interval, nodes.stream().map(node -> counts(node, interval)).toList(), null);
        return new Data(
                end,
                nodes,
                partitions,
                Arrays.stream(Ending.values()).map(Ending::id).toList(),
                detailedRanges,
                calls.stream()
                        .filter(call -> call.part != Part.NONE
                                || detailedRanges.stream().anyMatch(window -> inside(call, window)))
                        .map(this::json)
                        .toList(),
                messages.stream().map(this::json).toList(),
                load,
                null);
    }

    /**
     * Returns the time ranges in which every call is drawn: the whole run if it has at most {@link #MAX_CALLS} calls,
     * otherwise windows around as many notable times as fit that limit.
     */
    private List<long[]> detailedRanges(List<Long> notable) {
        if (drawsAllCalls()) {
            return List.of(new long[] {0, end});
        }
        List<long[]> detailedRanges = new ArrayList<>();
        Set<Call> drawn = new HashSet<>();
        for (long moment : notable) {
            long[] window = {Math.max(0, moment - WINDOW_RADIUS_NANOS), Math.min(end, moment + WINDOW_RADIUS_NANOS)};
            List<Call> more = calls.stream()
                    .filter(call -> inside(call, window) && !drawn.contains(call))
                    .toList();
            if (drawn.size() + more.size() <= MAX_CALLS) {
                drawn.addAll(more);
                detailedRanges.add(window);
            }
        }
        return union(detailedRanges);
    }

    public boolean drawsAllCalls() {
        return calls.size() <= MAX_CALLS;
    }

    private static List<long[]> union(List<long[]> windows) {
        List<long[]> union = new ArrayList<>();
        windows.stream().sorted(Comparator.comparingLong(window -> window[0])).forEach(window -> {
            long[] last = union.isEmpty() ? null : union.getLast();
            if (last != null && window[0] <= last[1]) {
                last[1] = Math.max(last[1], window[1]);
            } else {
                union.add(window.clone());
            }
        });
        return union;
    }

    private static boolean inside(Call call, long[] window) {
        return call.from <= window[1] && Math.max(call.from, call.to) >= window[0];
    }

    /** Counts a node's served, unavailable and indeterminate calls per interval, by completion time. */
    private List<List<Integer>> counts(Node node, long interval) {
        int intervals = (int) (end / interval) + 1;
        int[] served = new int[intervals];
        int[] unavailable = new int[intervals];
        int[] indeterminate = new int[intervals];
        for (Call call : calls) {
            int at = (int) (Math.min(end, Math.max(call.from, call.to)) / interval);
            if (call.node.equals(node.name)) {
                (call.ending.served() ? served : call.ending == Ending.UNAVAILABLE ? unavailable : indeterminate)[at]++;
            }
        }
        return Stream.of(served, unavailable, indeterminate)
                .map(counts -> Arrays.stream(counts).boxed().toList())
                .toList();
    }

    private int rowOf(String node) {
        for (int i = 0; i < nodes.size(); i++) {
            if (nodes.get(i).name.equals(node)) {
                return i;
            }
        }
        return -1;
    }

    /** Encodes a call compactly, with times in microseconds, because a page may hold thousands. */
    private List<Object> json(Call call) {
        return List.of(
                rowOf(call.node),
                call.from / 1000,
                call.to < 0 ? -1 : call.to / 1000,
                call.ending.ordinal(),
                call.label,
                call.part.ordinal());
    }

    private List<Object> json(Message message) {
        return List.of(
                rowOf(message.from()),
                rowOf(message.to()),
                message.sent() / 1000,
                message.arrived() < 0 ? -1 : message.arrived() / 1000,
                message.lost(),
                Texts.truncate(message.body(), MAX_BODY_LENGTH));
    }
}
