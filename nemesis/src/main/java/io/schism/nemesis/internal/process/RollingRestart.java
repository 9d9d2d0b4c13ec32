package io.schism.nemesis.internal.process;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.history.Effect;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Fault;
import io.schism.nemesis.Impact;
import io.schism.nemesis.Verification;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.plan.Intensity;
import io.schism.nemesis.plan.Parameter;
import io.schism.nemesis.spi.family.Recovery;
import io.schism.nemesis.spi.thread.RecurringTask;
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
 * Each node is restarted and awaited, followed by a pause. The rollout stops early when the hold time ends.
 *
 * <h2>Failure modes</h2>
 * If a node is not healthy within 10 s, the next node is restarted anyway. A failed start ends the rollout.
 */
record RollingRestart(List<Node> order, Duration gap, Controls controls) implements Fault {
    private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(10);

    private static final Parameter<Duration> GAP = Parameter.duration("gap", "500ms", "the wait between nodes");

    static FaultVariant variant() {
        return FaultVariant.of("Restarts one node at a time, waiting for each to become healthy.")
                .causes(Effect.RESTARTS)
                .verifiedBy("the process IDs before and after")
                .minIntensity(Intensity.MEDIUM)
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
    public ActiveFault inject() {
        Map<Node, String> restarted = new ConcurrentHashMap<>();
        RecurringTask rollout = RecurringTask.start(name(), gap, round -> {
            Node node = order.get(round);
            Optional<Long> before = controls.processes().pid(node);
            controls.processes().restart(node);
            Optional<Long> now = controls.processes().pid(node);
            if (!now.equals(before)) {
                restarted.put(node, "pid " + now.map(String::valueOf).orElse("none"));
            }
            Recovery.awaitUnlessStopped(controls, node, RECOVERY_TIMEOUT);
            return round + 1 < order.size();
        });
        return ActiveFault.of(() -> verify(restarted, rollout), () -> {
            rollout.close();
            order.forEach(controls.processes()::restore);
        });
    }

    private Verification verify(Map<Node, String> restarted, RecurringTask rollout) {
        Map<String, String> pids = new LinkedHashMap<>();
        restarted.forEach((node, pid) -> pids.put(node.name(), pid));
        return new Verification(
                !restarted.isEmpty() && rollout.failure().isEmpty(),
                restarted.size() + " of " + Formats.count(order.size(), "node") + " restarted with a new pid"
                        + rollout.failureSuffix(),
                Collections.unmodifiableMap(pids));
    }
}
