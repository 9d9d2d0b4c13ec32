package io.schism.nemesis.internal.operator;

import io.schism.checkers.history.Effect;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Fault;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.FaultSkippedException;
import io.schism.nemesis.Impact;
import io.schism.nemesis.IndeterminateException;
import io.schism.nemesis.Verification;
import io.schism.nemesis.control.AdminControl;
import io.schism.nemesis.control.AdminControl.Action;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl.State;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.family.SharedProcesses;
import io.schism.nemesis.plan.Intensity;
import io.schism.nemesis.plan.Target;
import io.schism.nemesis.spi.PartialInjectionException;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Runs a maintenance operation, such as a compaction or a snapshot, on running nodes.
 *
 * <h2>Phases</h2>
 * The action runs on one node at a time, and each result is recorded. There is nothing to heal.
 *
 * <h2>Failure modes</h2>
 * Nodes stopped by other faults are ignored, and the first error ends the fault. It is skipped only if the action
 * definitely ran nowhere, because the checkers excuse some anomalies during a fault. If no node confirmed the action,
 * the fault is injected but unverified. A defragmentation that times out blocks its node for an unknown time, and is a
 * partial injection.
 */
record Maintenance(Action action, List<Node> nodes, AdminControl admin, SharedProcesses processes) implements Fault {
    static FaultFamily family() {
        return new FaultFamily(
                "maintenance",
                "Runs maintenance operations on running nodes.",
                List.of(
                        variant(
                                Action.COMPACT,
                                "Deletes old revisions (compaction).",
                                "a read before the compacted revision is rejected"),
                        variant(
                                Action.DEFRAGMENT,
                                "Defragments the database file; the node does not respond until it is done.",
                                "the size of the file before and after"),
                        variant(
                                Action.SNAPSHOT,
                                "Takes a snapshot.",
                                "the snapshot's size and revision, or its log index and that of the previous snapshot"),
                        variant(
                                Action.ROLL_LOG,
                                "Fills the current log segment with entries that change no data.",
                                "the number of bytes committed"),
                        variant(
                                Action.RECONFIGURE,
                                "Requests a membership change that leaves the members as they are.",
                                "the node's response")));
    }

    private static FaultVariant variant(Action action, String summary, String evidence) {
        FaultVariant.Builder builder = FaultVariant.of(summary);
        if (action == Action.ROLL_LOG) {
            builder.minIntensity(Intensity.HIGH).onlyOnDemand("it writes a whole log segment on every node");
        } else if (action == Action.RECONFIGURE) {
            builder.onlyOnDemand("it tests little unless it overlaps another membership change");
        }
        return builder.causes(action == Action.COMPACT ? Effect.COMPACTS : Effect.MAINTAINS)
                .verifiedBy(evidence)
                .instantaneous()
                .needs(Control.ADMINISTRATION, admin -> admin.unsupportedReason(action))
                .targets(Target.values())
                .named(
                        action.id(),
                        (planned, nodes, controls, random) -> new Maintenance(
                                action, nodes, controls.get(Control.ADMINISTRATION), controls.processes()));
    }

    @Override
    public String name() {
        return action.id() + " " + Node.names(nodes);
    }

    @Override
    public Impact impact() {
        return Impact.on(nodes);
    }

    @Override
    public boolean takesEffectLate() {
        return false;
    }

    @Override
    public ActiveFault inject() {
        Map<String, String> results = new LinkedHashMap<>();
        boolean confirmed = false;
        for (Node node : nodes) {
            if (processes.state(node) != State.RUNNING) {
                continue;
            }
            try {
                results.put(node.name(), admin.perform(action, node));
                confirmed = true;
            } catch (IndeterminateException e) {
                if (action == Action.DEFRAGMENT && e.timedOut()) {
                    throw new PartialInjectionException(new FaultException(
                            e.getMessage() + "; it may serve no requests until it is done, so use a smaller --preload",
                            e));
                }
                results.put(node.name(), "outcome unknown: " + e.getMessage());
                break;
            } catch (FaultException e) {
                if (!confirmed) {
                    throw new FaultSkippedException(e);
                }
                results.put(node.name(), String.valueOf(e.getMessage()));
                break;
            }
        }
        if (results.isEmpty()) {
            throw new FaultSkippedException("no target was running (" + Node.names(nodes) + ")");
        }
        String message = results.entrySet().stream()
                .map(result -> result.getKey() + ": " + result.getValue())
                .collect(Collectors.joining("; "));
        Verification verification = new Verification(confirmed, message, Collections.unmodifiableMap(results));
        return ActiveFault.of(() -> verification, () -> {});
    }
}
