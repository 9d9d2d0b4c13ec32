package io.schism.nemesis.internal.process;

import io.schism.checkers.history.Effect;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Fault;
import io.schism.nemesis.Impact;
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
import java.util.Locale;

/**
 * Pauses nodes with SIGSTOP. They keep their connections and memory, and a paused leader still considers itself leader.
 *
 * <h2>Phases</h2>
 * The node gets SIGSTOP, and after the hold time SIGCONT, once no other fault holds it paused or dead.
 *
 * <h2>Failure modes</h2>
 * If another fault kills the node, the verification reports it as dead. If that kill is healed first, the node starts
 * and is paused again immediately.
 */
record PauseProcess(List<Node> nodes, SharedProcesses processes) implements Fault {
    static FaultFamily family() {
        return new FaultFamily(
                "pause",
                "Pauses the target with SIGSTOP. It keeps its connections and memory, and a leader still considers itself leader.",
                FaultVariant.of("Pauses %s with SIGSTOP.")
                        .causes(Effect.SUSPENDS)
                        .verifiedBy("the state of the process, read from the operating system")
                        .forEachTarget(
                                (planned, nodes, controls, random) -> new PauseProcess(nodes, controls.processes())));
    }

    @Override
    public String name() {
        return "pause " + Node.names(nodes);
    }

    @Override
    public Impact impact() {
        return Impact.down(nodes);
    }

    @Override
    public ActiveFault inject() {
        PerNode<Hold> holds = PerNode.of(nodes, processes::pause);
        return ActiveFault.of(
                () -> Readings.of(nodes, node -> processes.settled(node, () -> read(node))), holds::close);
    }

    private Reading read(Node node) {
        State state = processes.state(node);
        if (processes.frozen(node)) {
            return new Reading(true, node + " is frozen by another fault", "frozen");
        }
        return new Reading(state != State.RUNNING, node + " is " + id(state), id(state));
    }

    private static String id(State state) {
        return state.name().toLowerCase(Locale.ROOT);
    }
}
