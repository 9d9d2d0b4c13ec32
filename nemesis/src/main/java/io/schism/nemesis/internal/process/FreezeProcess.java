package io.schism.nemesis.internal.process;

import io.schism.checkers.history.Effect;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Fault;
import io.schism.nemesis.Impact;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.FreezeControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl.State;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.family.SharedProcesses;
import io.schism.nemesis.family.SharedProcesses.Hold;
import io.schism.nemesis.internal.verification.Readings;
import io.schism.nemesis.internal.verification.Readings.Reading;
import io.schism.nemesis.spi.family.PerNode;
import java.util.List;

/**
 * Freezes nodes with the cgroup freezer, which resembles a stalled virtual machine. Unlike a paused process, a frozen
 * one does not even handle signals.
 *
 * <h2>Phases</h2>
 * The node is frozen for the hold time, and thawed once no other fault holds it frozen.
 *
 * <h2>Failure modes</h2>
 * If another fault kills the node, it is thawed so that it can exit, and frozen again after it restarts.
 */
record FreezeProcess(List<Node> nodes, SharedProcesses processes) implements Fault {
    static FaultFamily family() {
        return new FaultFamily(
                "freeze",
                "Freezes the target with the cgroup freezer, like a stalled virtual machine.",
                FaultVariant.of("Freezes %s with the cgroup freezer.")
                        .causes(Effect.SUSPENDS)
                        .verifiedBy("the freezer state, read from the kernel")
                        .needs(Control.FREEZER, FreezeControl::unsupportedReason)
                        .forEachTarget(
                                (planned, nodes, controls, random) -> new FreezeProcess(nodes, controls.processes())));
    }

    @Override
    public String name() {
        return "freeze " + Node.names(nodes);
    }

    @Override
    public Impact impact() {
        return Impact.down(nodes);
    }

    @Override
    public ActiveFault inject() {
        PerNode<Hold> holds = PerNode.of(nodes, processes::freeze);
        return ActiveFault.of(
                () -> Readings.of(nodes, node -> processes.settled(node, () -> read(node))), holds::close);
    }

    private Reading read(Node node) {
        if (processes.frozen(node)) {
            return new Reading(true, node + " is frozen", "frozen");
        }
        return processes.state(node) == State.DEAD
                ? new Reading(true, node + " was killed by another fault", "dead")
                : new Reading(false, node + " is not frozen", "running");
    }
}
