package io.schism.nemesis.internal.network;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.history.Effect;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Fault;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.Hazard;
import io.schism.nemesis.Impact;
import io.schism.nemesis.Polling;
import io.schism.nemesis.Verification;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.NameControl;
import io.schism.nemesis.control.NameControl.HiddenNames;
import io.schism.nemesis.control.NameControl.Lookup;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl.State;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.internal.verification.Readings;
import io.schism.nemesis.internal.verification.Readings.Reading;
import io.schism.nemesis.plan.Intensity;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.plan.Target;
import io.schism.nemesis.spi.family.PerNode;
import io.schism.nemesis.spi.family.Recovery;
import io.schism.nemesis.spi.thread.Uninterrupted;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Makes the names of nodes fail to resolve, as when a pod has left its service. Open connections stay.
 *
 * <h2>Phases</h2>
 * The names are hidden. A running node rarely looks a name up, so most variants then restart one, and the hold time
 * begins once it has tried a name or is ready. Healing starts it again if it has exited, as a restart policy would.
 *
 * <h2>Failure modes</h2>
 * The fault tests nothing, and does not count, if no node looks up one of the names.
 *
 * @param id the fault's id in its plan
 * @param hidden the nodes whose names fail
 * @param restarted the nodes that start during the outage
 */
record NameOutage(int id, List<Node> hidden, List<Node> restarted, Controls controls) implements Fault {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(300);

    static FaultFamily family() {
        return new FaultFamily(
                "dns",
                "Makes the target's names fail to resolve. Open connections stay.",
                List.of(
                        variant("Restarts the target meanwhile.")
                                .causes(Effect.HIDES_NAMES, Effect.RESTARTS)
                                .named(
                                        "restart",
                                        (planned, nodes, controls, random) ->
                                                new NameOutage(planned.id(), nodes, nodes, controls)),
                        variant("Restarts another node meanwhile.")
                                .causes(Effect.HIDES_NAMES, Effect.RESTARTS)
                                .named(
                                        "restart-peer",
                                        (planned, nodes, controls, random) -> new NameOutage(
                                                planned.id(), nodes, peer(planned, nodes, controls), controls)),
                        variant("Restarts no node.")
                                .causes(Effect.HIDES_NAMES)
                                .minIntensity(Intensity.HIGH)
                                .named(
                                        "no-restart",
                                        (planned, nodes, controls, random) ->
                                                new NameOutage(planned.id(), nodes, List.of(), controls))));
    }

    private static FaultVariant.Builder variant(String summary) {
        return FaultVariant.of(summary)
                .verifiedBy("a peer's lookup, and the nodes' failed lookups")
                .needs(Control.NAMES, NameControl::unsupportedReason)
                .minNodes(2)
                .targets(Target.values());
    }

    /** Draws from the seed itself, so that a replay that names the targets restarts the same peer. */
    private static List<Node> peer(PlannedFault planned, List<Node> hidden, Controls controls) {
        List<Node> others =
                controls.nodes().stream().filter(node -> !hidden.contains(node)).toList();
        List<Node> candidates = others.isEmpty() ? hidden : others;
        return List.of(candidates.get(Math.floorMod(new Random(planned.seed()).nextInt(), candidates.size())));
    }

    @Override
    public String name() {
        return "dns " + Node.names(hidden) + (restarted.isEmpty() ? "" : ", restart " + Node.names(restarted));
    }

    /** Checkers take every target of a fault that restarts nodes for restarted. */
    @Override
    public Impact impact() {
        return restarted.isEmpty() ? Impact.on(hidden) : Impact.down(restarted);
    }

    /** Peers look for a node that is down more than for any other. */
    @Override
    public boolean maskable() {
        return !restarted.isEmpty();
    }

    @Override
    public Duration extraTimeout() {
        return Recovery.restartTimeout(controls.cluster().timeScale());
    }

    @Override
    public ActiveFault inject() {
        // Not only the targets are exposed, because another fault may start any node.
        controls.hazards().begin(id, Hazard.UNRESOLVED_NAME, controls.nodes());
        HiddenNames names = controls.get(Control.NAMES).hide(hidden);
        Runnable heal = () -> {
            names.close();
            restarted.forEach(controls.processes()::restartIfExited);
        };
        try {
            PerNode<?> kills = PerNode.of(restarted, controls.processes()::kill);
            mayExit(kills::close);
            var _ = Polling.until(Boolean::booleanValue, () -> haveStarted(names), POLL_INTERVAL, extraTimeout());
        } catch (RuntimeException e) {
            FaultException.rollBack(e, () -> Uninterrupted.run(heal));
            throw e;
        }
        return ActiveFault.of(() -> verify(names), heal);
    }

    /** Starts nodes. One that exits at once is no failure of the fault: the run records it. Healing starts it again, and reports a start that still fails. */
    private void mayExit(Runnable start) {
        try {
            start.run();
        } catch (FaultException e) {
            if (restarted.stream().noneMatch(node -> controls.processes().state(node) == State.DEAD)) {
                throw e;
            }
        }
    }

    private boolean haveStarted(HiddenNames names) {
        Map<Node, Long> failed = restarted.isEmpty() ? Map.of() : names.failedLookups();
        return restarted.stream()
                .allMatch(node -> failed.getOrDefault(node, 0L) > 0
                        || controls.processes().stopped(node)
                        || controls.cluster().healthy(node).orElse(true));
    }

    private Verification verify(HiddenNames names) {
        Verification probe = Readings.of(hidden, node -> read(node, names.lookUp(node)));
        if (!probe.verified()) {
            return probe;
        }
        Map<String, Object> failed = new TreeMap<>();
        names.failedLookups().forEach((node, count) -> {
            if (count > 0) {
                failed.put(node.name(), count);
            }
        });
        if (failed.isEmpty()) {
            String idle = "no node looked up a name of " + Node.names(hidden)
                    + ", so no name was tested; if they use names, raise --time-limit";
            return new Verification(false, true, idle, Map.of());
        }
        String counts = failed.entrySet().stream()
                .map(entry -> Formats.count((Long) entry.getValue(), "lookup") + " of " + entry.getKey())
                .collect(Collectors.joining(", "));
        return new Verification(true, probe.message() + "; " + counts + " failed", failed);
    }

    private static Reading read(Node node, Lookup lookup) {
        if (!lookup.others().isEmpty()) {
            return new Reading(
                    false,
                    lookup.from() + " is not told that " + lookup.others().getFirst() + " is missing",
                    0);
        }
        int missing = lookup.missing().size();
        return missing == 0
                ? new Reading(false, node + " has no name of its own that a peer can resolve", 0)
                : new Reading(
                        true, lookup.from() + " finds no " + lookup.missing().getFirst(), missing);
    }
}
