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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Stops nodes with SIGKILL or SIGTERM and restarts them with their existing data.
 *
 * <h2>Phases</h2>
 * The signal is sent, followed by SIGKILL if SIGTERM is ignored. The node is kept dead for the hold time, and restarted
 * once no other fault holds it dead.
 *
 * <h2>Failure modes</h2>
 * A process that does not exit or does not restart is reported. The verification fails if the node restarts on its own.
 * After SIGTERM, a leader may transfer leadership before it exits, which avoids an outage.
 */
record KillProcess(boolean graceful, List<Node> nodes, SharedProcesses processes) implements Fault {
    static FaultFamily killing() {
        return new FaultFamily(
                "kill",
                "Kills the target with SIGKILL and restarts it with its existing data.",
                variants(false, "Kills %s with SIGKILL."));
    }

    static FaultFamily terminating() {
        return new FaultFamily(
                "terminate",
                "Shuts the target down gracefully with SIGTERM and restarts it with its existing data.",
                variants(true, "Stops %s with SIGTERM."));
    }

    private static List<FaultVariant> variants(boolean graceful, String summary) {
        return FaultVariant.of(summary)
                .causes(Effect.KILLS)
                .verifiedBy("the exit of the old process")
                .forEachTarget(
                        (planned, nodes, controls, random) -> new KillProcess(graceful, nodes, controls.processes()));
    }

    @Override
    public String name() {
        return (graceful ? "terminate " : "kill ") + Node.names(nodes);
    }

    @Override
    public Impact impact() {
        return Impact.down(nodes);
    }

    @Override
    public ActiveFault inject() {
        Map<Node, Long> alive = new LinkedHashMap<>();
        nodes.forEach(node -> processes.pid(node).ifPresent(pid -> alive.put(node, pid)));
        // Verify only nodes that were alive: a node that was already dead may be started briefly by another fault that
        // is replacing it.
        List<Node> nodesToVerify = alive.isEmpty() ? nodes : List.copyOf(alive.keySet());
        PerNode<Hold> holds = PerNode.of(nodes, graceful ? processes::terminate : processes::kill);
        return ActiveFault.of(() -> Readings.of(nodesToVerify, node -> read(node, alive.get(node))), holds::close);
    }

    private Reading read(Node node, @Nullable Long pid) {
        String process = pid == null ? node + ", which was already dead," : "pid " + pid + " of " + node;
        return processes.state(node) == State.DEAD
                ? new Reading(true, process + " is gone", "dead")
                : new Reading(false, process + " is still running or was restarted", "alive");
    }
}
