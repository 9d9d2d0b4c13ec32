package io.schism.nemesis.internal.process;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.history.Effect;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Fault;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.FaultSkippedException;
import io.schism.nemesis.Hazard;
import io.schism.nemesis.Impact;
import io.schism.nemesis.Polling;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.MemoryControl;
import io.schism.nemesis.control.MemoryControl.MemoryLimit;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl.State;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.family.SharedProcesses;
import io.schism.nemesis.family.SharedProcesses.Hold;
import io.schism.nemesis.internal.verification.Readings;
import io.schism.nemesis.internal.verification.Readings.Reading;
import io.schism.nemesis.spi.family.PerNode;
import io.schism.nemesis.spi.thread.Uninterrupted;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Lowers the memory limit of nodes until the OOM killer kills them.
 *
 * <h2>Phases</h2>
 * The limit is lowered, and the node is OOM-killed and kept dead for the hold time. Healing removes the limit and
 * starts the node.
 *
 * <h2>Failure modes</h2>
 * The kernel kills a node only when it allocates memory. If that does not happen within 10 s, the limit is removed and
 * the injection fails. The fault is skipped if another fault has stopped the node.
 */
record ExhaustMemory(List<Node> nodes, MemoryControl memory, SharedProcesses processes) implements Fault {
    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration COUNTER_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    static FaultFamily family() {
        return new FaultFamily(
                "memory",
                "Lowers the target's memory limit until it is OOM-killed, then restarts it.",
                FaultVariant.of("Triggers an OOM kill of %s.")
                        .causes(Effect.KILLS, Effect.STARVES)
                        .verifiedBy("the kernel's OOM kill count")
                        .needs(Control.MEMORY, MemoryControl::unsupportedReason)
                        .forEachTarget((planned, nodes, controls, random) ->
                                new ExhaustMemory(nodes, controls.get(Control.MEMORY), controls.processes())));
    }

    @Override
    public String name() {
        return "memory of " + Node.names(nodes);
    }

    @Override
    public Impact impact() {
        return Impact.down(nodes);
    }

    @Override
    public Optional<Hazard> hazard() {
        return Optional.of(Hazard.MEMORY_LIMIT);
    }

    @Override
    public ActiveFault inject() {
        for (Node node : nodes) {
            if (processes.stopped(node)) {
                throw alreadyStopped(node);
            }
        }
        try {
            return awaitOomKills(PerNode.of(nodes, memory::limitBelowUsage));
        } catch (RuntimeException e) {
            // The injection failed on one node, but others may already have been OOM-killed, so restart them.
            FaultException.rollBack(e, () -> Uninterrupted.run(() -> nodes.forEach(processes::restore)));
            throw e;
        }
    }

    private ActiveFault awaitOomKills(PerNode<MemoryLimit> limit) {
        PerNode<Hold> holds;
        try {
            nodes.forEach(node -> awaitDeath(node, limit.on(node)));
            holds = PerNode.of(nodes, processes::kill);
        } catch (RuntimeException e) {
            FaultException.rollBack(e, () -> Uninterrupted.run(limit::close));
            throw e;
        }
        return ActiveFault.of(
                () -> Readings.of(nodes, node -> read(node, limit.on(node).kills())), () -> {
                    limit.close();
                    holds.close();
                });
    }

    private Reading read(Node node, long kills) {
        return new Reading(
                kills > 0 && processes.state(node) == State.DEAD,
                node + " was OOM-killed " + Formats.count(kills, "time"),
                kills);
    }

    private void awaitDeath(Node node, MemoryLimit limit) {
        // An overlapping fault may start the node again between two polls.
        if (!within(KILL_TIMEOUT, node, () -> processes.state(node) == State.DEAD || limit.kills() > 0)) {
            throw processes.stopped(node)
                    ? alreadyStopped(node)
                    : new FaultException(node + " was not OOM-killed within " + KILL_TIMEOUT.toSeconds()
                            + " s; it did not allocate memory");
        }
        // The OOM kill counter may lag behind the process exit.
        if (!within(COUNTER_TIMEOUT, node, () -> limit.kills() > 0)) {
            throw alreadyStopped(node);
        }
    }

    private static FaultSkippedException alreadyStopped(Node node) {
        return new FaultSkippedException(node + " cannot be OOM-killed because something else killed or stopped it");
    }

    private static boolean within(Duration time, Node node, Supplier<Boolean> condition) {
        boolean met = Polling.until(Boolean::booleanValue, condition, POLL_INTERVAL, time);
        if (!met && Thread.currentThread().isInterrupted()) {
            throw new FaultException("interrupted while waiting for " + node + " to be killed");
        }
        return met;
    }
}
