package io.schism.explore.internal.compare;

import io.schism.base.spi.json.Json;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.log.NodeActivity;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import shaded.schism.tools.jackson.databind.JsonNode;

/**
 * What the clients of one build have received. It leaves out the requests within the setup and within steps that adapt
 * to the cluster, whose number and targets depend on timing. Immutable.
 */
final class Responses {
    /** The part of a response that says how the request ended. */
    static final String STATUS = "(status)";

    /** The part of a stream that is its length. */
    static final String ITEMS = "(items)";

    private final Map<Request, List<Item>> items = new LinkedHashMap<>();
    private final Map<Integer, Set<Request>> served = new HashMap<>();

    /** A request, by its step in the schedule. */
    record Request(int step, String method) {}

    private record Item(int step, String status, String json) {}

    /**
     * All that a request has received up to some step.
     *
     * @param status empty while it is open
     * @param values its response, or the items of its stream, as JSON
     */
    record Received(String status, List<String> values) {
        /** Returns the parts that differ: {@link #STATUS}, or else {@link #ITEMS}, or else paths of fields. */
        Set<String> partsDifferingFrom(Received other) {
            if (!status.equals(other.status)) {
                return Set.of(STATUS);
            } else if (values.size() != other.values.size()) {
                return Set.of(ITEMS);
            }
            Set<String> paths = new LinkedHashSet<>();
            for (int i = 0; i < values.size(); i++) {
                if (!values.get(i).equals(other.values.get(i))) {
                    addDiffering("", parse(values.get(i)), parse(other.values.get(i)), paths);
                }
            }
            return paths;
        }

        private static JsonNode parse(String json) {
            return Json.read(json, JsonNode.class).orElseThrow();
        }

        /** A path has no indexes, so that it is the same wherever in a list the difference is. */
        private static void addDiffering(String path, JsonNode one, JsonNode other, Set<String> paths) {
            if (one.isObject() && other.isObject()) {
                Set<String> names = new LinkedHashSet<>();
                names.addAll(one.propertyNames());
                names.addAll(other.propertyNames());
                for (String name : names) {
                    addDiffering(path.isEmpty() ? name : path + "." + name, one.path(name), other.path(name), paths);
                }
            } else if (one.isArray() && other.isArray() && one.size() == other.size()) {
                for (int i = 0; i < one.size(); i++) {
                    addDiffering(path, one.get(i), other.get(i), paths);
                }
            } else if (!one.equals(other)) {
                paths.add(path);
            }
        }
    }

    /**
     * Collects the responses of an episode.
     *
     * @param numbering maps the numbers of its steps to those in the schedule
     */
    Responses(Episode episode, IntUnaryOperator numbering) {
        for (NodeActivity response : episode.observations()) {
            if (response.aspect() != NodeActivity.Aspect.RESPONSE) {
                continue;
            }
            Map<String, String> fields = response.fields();
            int asked = episode.stepOfEvent(Long.parseLong(fields.getOrDefault(NodeActivity.ASKED, "0")));
            if (asked > 0
                    && asked <= episode.lines().size()
                    && !episode.lines().get(asked - 1).step().kind().adapts()) {
                items.computeIfAbsent(
                                new Request(numbering.applyAsInt(asked), response.subject()),
                                first -> new ArrayList<>())
                        .add(new Item(
                                numbering.applyAsInt(episode.stepOfEvent(response.time())),
                                fields.getOrDefault(NodeActivity.STATUS, ""),
                                fields.getOrDefault(NodeActivity.VALUE, "{}")));
            }
        }
        items.forEach((request, received) -> received.forEach(item ->
                served.computeIfAbsent(item.step, _ -> new LinkedHashSet<>()).add(request)));
    }

    /** Returns the requests that have received something in a step. */
    List<Request> servedIn(int step) {
        return List.copyOf(served.getOrDefault(step, Set.of()));
    }

    /** Returns the requests that have received their status in a step. */
    List<Request> endedIn(int step) {
        return servedIn(step).stream()
                .filter(request -> !of(request, step).status.isEmpty())
                .toList();
    }

    /** Returns whether any request for a method has ended with a status. */
    boolean has(String method, String status) {
        return items.keySet().stream()
                .anyMatch(request -> request.method.equals(method)
                        && of(request, Integer.MAX_VALUE).status.startsWith(status));
    }

    Received of(Request request, int lastStep) {
        List<Item> soFar = items.getOrDefault(request, List.of()).stream()
                .filter(item -> item.step <= lastStep)
                .toList();
        return new Received(
                soFar.stream().map(Item::status).distinct().collect(Collectors.joining()),
                soFar.stream().map(Item::json).toList());
    }
}
