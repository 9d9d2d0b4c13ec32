package io.schism.tune.internal;

import io.schism.api.system.timeouts.Timeouts;
import io.schism.base.InputException;
import io.schism.base.spi.input.Durations;
import io.schism.base.spi.input.InputValue;
import io.schism.base.spi.json.Json;
import io.schism.base.spi.text.TextFiles;
import io.schism.checkers.UsageException;
import io.schism.simulation.ClusterModel;
import io.schism.simulation.Delay;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import shaded.schism.tools.jackson.databind.JsonNode;

/**
 * The zone of each node, and the round-trip times between zones. Immutable.
 *
 * @param zones the zone of each node, starting with {@code n1}
 * @param roundTrips the round trip for each set of one or two zones
 */
public record Topology(List<String> zones, Map<Set<String>, Duration> roundTrips) {
    private static final Pattern PAIR = Pattern.compile("([\\w.-]+):([\\w.-]+)=(.+)");

    /** Validates that every pair of zones has a round trip, and throws {@link UsageException} otherwise. */
    public Topology {
        zones = List.copyOf(zones);
        roundTrips = Map.copyOf(roundTrips);
        for (Set<String> pair : roundTrips.keySet()) {
            if (!zones.containsAll(pair)) {
                throw new UsageException("a round trip is given for " + String.join(":", new TreeSet<>(pair))
                        + ", but the nodes are in " + String.join(", ", new TreeSet<>(zones)));
            }
        }
        for (String one : zones) {
            for (String other : zones) {
                if (!one.equals(other) && !roundTrips.containsKey(pair(one, other))) {
                    throw new UsageException("the round trip between zones " + one + " and " + other
                            + " is missing; add one, such as " + one + ":" + other + "=20ms");
                }
            }
        }
    }

    /** Returns a single zone. */
    public static Topology uniform(int nodes, Duration roundTrip) {
        return new Topology(Collections.nCopies(nodes, "a"), nodes == 0 ? Map.of() : Map.of(Set.of("a"), roundTrip));
    }

    /**
     * Parses the values of {@code --rtt} and {@code --zones}. The first plain duration is the round trip within a zone,
     * the second that between any two zones, and {@code A:B=TIME} that between two named zones. A duration on its own
     * applies to every link.
     *
     * @param zones the zone of each node. If empty, nodes are spread over the named zones in turn or, given only two
     *     durations, the largest minority is in a second zone.
     * @param nodes the cluster size, if {@code zones} is empty
     * @throws UsageException if a value is malformed or missing
     */
    public static Topology parse(List<String> roundTrips, List<String> zones, int nodes) {
        List<Duration> plain = new ArrayList<>();
        Map<Set<String>, Duration> times = new HashMap<>();
        Set<String> named = new LinkedHashSet<>();
        for (String item : roundTrips) {
            Matcher pair = PAIR.matcher(item.strip());
            if (pair.matches()) {
                times.put(pair(pair.group(1), pair.group(2)), duration(pair.group(3)));
                named.addAll(List.of(pair.group(1), pair.group(2)));
            } else {
                plain.add(duration(item));
            }
        }
        if (plain.size() > 2) {
            throw new UsageException("--rtt takes one round trip within zones and one between them; name"
                    + " the zones of any others, as in 1ms,a:b=12ms,a:c=70ms,b:c=60ms");
        }
        List<String> order = List.copyOf(named);
        List<String> placement = !zones.isEmpty()
                ? zones
                : IntStream.range(0, Math.max(0, nodes))
                        .mapToObj(node -> !order.isEmpty()
                                ? order.get(node % order.size())
                                : plain.size() == 2 && node > nodes / 2 ? "b" : "a")
                        .toList();
        for (String one : placement) {
            for (String other : placement) {
                int index = one.equals(other) || (plain.size() == 1 && named.isEmpty()) ? 0 : 1;
                if (index < plain.size()) {
                    times.putIfAbsent(pair(one, other), plain.get(index));
                }
            }
        }
        return new Topology(placement, times);
    }

    /**
     * Reads a YAML file with the keys {@code zones} (a list with the zone of each node) and {@code rtt} (a map from
     * zone to zone to duration; either direction is enough).
     *
     * @throws UsageException if the file cannot be read or is malformed
     */
    public static Topology read(Path file) {
        String text = TextFiles.read(file);
        JsonNode root;
        try {
            root = Json.plainMapper().valueToTree(InputValue.parse(text).toJson());
        } catch (InputException e) {
            throw new UsageException("--topology (" + file + "): " + e.getMessage(), e);
        }
        if (!root.path("zones").isArray() || !root.path("rtt").isObject() || root.size() != 2) {
            throw new UsageException("--topology (" + file
                    + ") must have exactly the keys zones and rtt, as in {zones: [a, a, b], rtt: {a: {b: 70ms}}}");
        }
        List<String> zones = new ArrayList<>();
        root.path("zones").forEach(zone -> zones.add(zone.asString("")));
        Map<Set<String>, Duration> times = new HashMap<>();
        for (Map.Entry<String, JsonNode> from : root.path("rtt").properties()) {
            for (Map.Entry<String, JsonNode> to : from.getValue().properties()) {
                times.merge(
                        pair(from.getKey(), to.getKey()), duration(to.getValue().asString("")), Grid::max);
            }
        }
        return new Topology(zones, times);
    }

    /** Returns the cluster size. */
    public int nodes() {
        return zones.size();
    }

    /** Returns the round trip between two nodes, numbered from 0. Within a zone it is zero unless given. */
    public Duration roundTrip(int from, int to) {
        return roundTrips.getOrDefault(pair(zones.get(from), zones.get(to)), Duration.ZERO);
    }

    /** Returns the longest round trip. */
    public Duration longestRoundTrip() {
        return roundTrips.values().stream().reduce(Duration.ZERO, Grid::max);
    }

    /** Returns the round trip in which a leader on this node reaches a quorum, a lower bound of its write latency. */
    public Duration quorumRoundTrip(int leader) {
        return IntStream.range(0, nodes())
                .filter(node -> node != leader)
                .mapToObj(node -> roundTrip(leader, node))
                .sorted()
                .toList()
                .get(nodes() / 2 - 1);
    }

    /** Returns the nodes of each zone, numbered from 0. */
    public Map<String, List<Integer>> nodesByZone() {
        return IntStream.range(0, nodes())
                .boxed()
                .collect(Collectors.groupingBy(zones::get, LinkedHashMap::new, Collectors.toList()));
    }

    /** Returns whether all nodes are in one zone. */
    public boolean isUniform() {
        return nodesByZone().size() == 1;
    }

    /**
     * Applies this topology to a model.
     *
     * @param oneWay returns the latency of a link with the given round trip
     */
    public ClusterModel applyTo(ClusterModel model, Function<Duration, Delay> oneWay) {
        int size = nodes();
        List<Delay> links = IntStream.range(0, size * size)
                .mapToObj(link -> oneWay.apply(roundTrip(link / size, link % size)))
                .toList();
        ClusterModel placed = model.withNetwork((from, to) -> links.get(from * size + to));
        return isUniform()
                ? placed
                : placed.withLeaders(IntStream.range(0, nodes()).boxed().toList());
    }

    /** Describes the topology, such as {@code round trip 1 ms} or {@code zones a, a, b with round trips a:b 70 ms}. */
    @Override
    public String toString() {
        if (isUniform()) {
            return "round trip " + Timeouts.format(longestRoundTrip());
        }
        return "zones " + String.join(", ", zones) + " with round trips "
                + roundTrips.entrySet().stream()
                        .filter(entry -> entry.getKey().size() == 2)
                        .map(entry -> String.join(":", new TreeSet<>(entry.getKey())) + " "
                                + Timeouts.format(entry.getValue()))
                        .sorted()
                        .collect(Collectors.joining(", "));
    }

    private static Set<String> pair(String one, String other) {
        return Set.copyOf(List.of(one, other));
    }

    private static Duration duration(String text) {
        // A bare number would be seconds, and is more likely half of a decimal comma.
        return Durations.parse(text.strip())
                .filter(time ->
                        !time.isNegative() && (time.isZero() || !text.strip().matches("[\\d.]+")))
                .orElseThrow(() -> new UsageException(
                        "round trip (" + text + ") is not a duration; write it as " + Durations.EXAMPLES));
    }
}
