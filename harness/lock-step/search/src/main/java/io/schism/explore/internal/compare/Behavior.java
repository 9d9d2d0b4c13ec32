package io.schism.explore.internal.compare;

import io.schism.checkers.raft.RaftEvent;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.log.NodeActivity;
import io.schism.lockstep.spi.engine.log.NodeActivity.Aspect;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the nodes of one build did in each step of a schedule. The order and the repetitions of outputs within a step
 * are left out, and so are intermediate states, because threads of a native server may race for them. Immutable.
 */
final class Behavior {
    private final Map<Integer, List<NodeActivity>> steps = new HashMap<>();

    /** One value in the state of a node, such as the {@code commit} that {@code n1 has}. */
    record Variable(String owner, String name) {}

    /**
     * Collects the observations of an episode.
     *
     * @param numbering maps the numbers of its steps to those in the schedule
     */
    Behavior(Episode episode, IntUnaryOperator numbering) {
        Stream.concat(episode.observations().stream(), onDisks(episode.trace()).stream())
                .forEach(observation -> steps.computeIfAbsent(
                                numbering.applyAsInt(episode.stepOfEvent(observation.time())),
                                first -> new ArrayList<>())
                        .add(observation));
    }

    /** Returns what the nodes have written to their logs, and whether it is durable. */
    private static List<NodeActivity> onDisks(List<RaftEvent> trace) {
        List<NodeActivity> states = new ArrayList<>();
        Map<String, Set<Long>> unsynced = new HashMap<>();
        for (RaftEvent event : trace) {
            if (event instanceof RaftEvent.Written written) {
                states.add(stored(event, written.member(), contentOf(written)));
                // A commit index need not be synced, and whether it shares a write with entries is a matter of timing.
                if (!written.entries().isEmpty()) {
                    unsynced.computeIfAbsent(written.member(), first -> new HashSet<>())
                            .add(written.file());
                    states.add(stored(event, written.member(), Map.of("entries", "unsynced")));
                }
            } else if (event instanceof RaftEvent.Synced synced) {
                Set<Long> files = unsynced.get(synced.member());
                if (files != null && files.remove(synced.file()) && files.isEmpty()) {
                    states.add(stored(event, synced.member(), Map.of("entries", "synced")));
                }
            } else if (event instanceof RaftEvent.Started started) {
                unsynced.remove(started.member());
            }
        }
        return states;
    }

    private static NodeActivity stored(RaftEvent event, String member, Map<String, String> fields) {
        return new NodeActivity(event.time(), Aspect.STATE, member + " stores", fields);
    }

    private static Map<String, String> contentOf(RaftEvent.Written written) {
        Map<String, String> fields = new LinkedHashMap<>();
        RaftEvent.HardState state = written.state();
        if (state != null) {
            fields.put("term", Long.toString(state.term()));
            fields.put("vote", state.vote().isEmpty() ? "none" : state.vote());
        }
        written.entries().forEach(entry -> fields.put("last-index", Long.toString(entry.index())));
        return fields;
    }

    /** Returns the observations of a step by their descriptions, in the order in which they first occurred. */
    Map<String, NodeActivity> in(int step, Aspect aspect) {
        Map<String, NodeActivity> distinct = new LinkedHashMap<>();
        all(step, aspect).forEach(observation -> distinct.putIfAbsent(observation.describe(), observation));
        return distinct;
    }

    /** Returns the outputs of a step, followed by those of its many file operations that another build lacks. */
    Map<String, NodeActivity> outputsIn(int step, Behavior other) {
        Map<String, NodeActivity> outputs = in(step, Aspect.OUTPUT);
        outputs.putAll(in(step, Aspect.FILE));
        outputs.keySet().removeAll(other.in(step, Aspect.FILE).keySet());
        return outputs;
    }

    /** Updates the state before a step to that after it, and returns the variables that the step has set. */
    Set<Variable> advance(int step, Map<Variable, String> state) {
        Set<Variable> set = new LinkedHashSet<>();
        all(step, Aspect.STATE)
                .forEach(observation -> observation.fields().forEach((name, value) -> {
                    Variable variable = new Variable(observation.subject(), name);
                    if (!value.equals(state.put(variable, value))) {
                        set.add(variable);
                    }
                }));
        return set;
    }

    /** Returns the messages of a step for each link and type, with their order and repetitions. */
    Map<String, List<Map<String, String>>> messagesIn(int step) {
        return all(step, Aspect.OUTPUT)
                .filter(output -> output.subject().contains(" sends "))
                .collect(Collectors.groupingBy(
                        NodeActivity::subject, Collectors.mapping(NodeActivity::fields, Collectors.toList())));
    }

    /** Returns whether another build has the same observations of an aspect in a step. */
    boolean agrees(Behavior other, int step, Aspect aspect) {
        return in(step, aspect).keySet().equals(other.in(step, aspect).keySet());
    }

    private Stream<NodeActivity> all(int step, Aspect aspect) {
        return steps.getOrDefault(step, List.of()).stream().filter(observation -> observation.aspect() == aspect);
    }
}
