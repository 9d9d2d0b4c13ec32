package io.schism.nemesis.process;

import io.schism.nemesis.Fault;
import io.schism.nemesis.Healing;
import io.schism.nemesis.Impact;
import io.schism.nemesis.Plurals;
import io.schism.nemesis.Proof;
import io.schism.nemesis.Recurring;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.family.Recovery;
import io.schism.nemesis.schedule.Parameter;
import io.schism.nemesis.schedule.Profile;
import io.schism.nemesis.target.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Restarts the nodes one at a time, in random order, waiting for each to become healthy.
 *
 * <h2>Phases</h2>
 * Each node is restarted and awaited, followed by a gap. The restart stops early when the hold time ends.
 *
 * <h2>Failure modes</h2>
 * If a node is not healthy within 10 s, the restart continues with the next. A node that fails to start ends it.
 */
record RollingRestart(List<Node> order, Duration gap, Controls controls) implements Fault {
    private static final Duration SERVES_AGAIN = Duration.ofSeconds(10);

    private static final Parameter<Duration> GAP = Parameter.duration("gap", "500ms", "the wait between nodes");

    static FaultVariant variant() {
        return FaultVariant.of("Restarts one node at a time, waiting for each to become healthy.")
                .provedBy("the process IDs before and after")
                .from(Profile.NIGHTLY)
                .parameters(GAP)
                .named("rolling", (planned, nodes, controls, random) -> {
                    List<Node> order = new ArrayList<>(nodes);
                    Collections.shuffle(order, random);
                    return new RollingRestart(order, planned.get(GAP), controls);
                });
    }

    @Override
    public String name() {
        return "rolling restart "
                + String.join("-", order.stream().map(Node::name).toList());
    }

    @Override
    public Impact impact() {
        return Impact.on(order);
    }

    @Override
    public Healing inject() {
        Map<Node, String> restarted = new ConcurrentHashMap<>();
        Recurring roll = Recurring.start(name(), gap, round -> {
            Node node = order.get(round);
            Optional<Long> before = controls.processes().pid(node);
            controls.processes().restart(node);
            Optional<Long> now = controls.processes().pid(node);
            if (!now.equals(before)) {
                restarted.put(node, "pid " + now.map(String::valueOf).orElse("none"));
            }
            Recovery.awaitWhileItRuns(controls, node, SERVES_AGAIN);
            return round + 1 < order.size();
        });
        return Healing.of(() -> proof(restarted, roll), () -> {
            roll.close();
            order.forEach(controls.processes()::restore);
        });
    }

    private Proof proof(Map<Node, String> restarted, Recurring roll) {
        Map<String, Object> measures = new LinkedHashMap<>();
        restarted.forEach((node, pid) -> measures.put(node.name(), pid));
        return new Proof(
                !restarted.isEmpty() && roll.failure().isEmpty(),
                restarted.size() + " of " + Plurals.count(order.size(), "node") + " restarted with a new pid"
                        + roll.failureInWords(),
                measures);
    }
}
