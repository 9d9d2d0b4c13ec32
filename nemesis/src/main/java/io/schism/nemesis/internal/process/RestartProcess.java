package io.schism.nemesis.internal.process;

import io.schism.checkers.history.Effect;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Fault;
import io.schism.nemesis.Impact;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.family.SharedProcesses;
import io.schism.nemesis.family.SharedProcesses.Hold;
import io.schism.nemesis.internal.verification.Readings;
import io.schism.nemesis.internal.verification.Readings.Reading;
import io.schism.nemesis.spi.family.PerNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Kills all target nodes and then restarts them immediately.
 *
 * <h2>Phases</h2>
 * Every target gets SIGKILL before the first is restarted. There is no hold time.
 *
 * <h2>Failure modes</h2>
 * A node that another fault holds dead stays dead, which the verification reports. A paused node is paused again after
 * its restart.
 */
record RestartProcess(List<Node> nodes, SharedProcesses processes) implements Fault {
    static FaultFamily family() {
        List<FaultVariant> variants = new ArrayList<>(FaultVariant.of("Restarts %s right after a SIGKILL.")
                .causes(Effect.RESTARTS)
                .verifiedBy("the process IDs before and after")
                .instantaneous()
                .forEachTarget((planned, nodes, controls, random) -> new RestartProcess(nodes, controls.processes())));
        variants.add(RollingRestart.variant());
        return new FaultFamily(
                "restart", "Kills and immediately restarts the target, or restarts all nodes one at a time.", variants);
    }

    @Override
    public String name() {
        return "restart " + Node.names(nodes);
    }

    @Override
    public Impact impact() {
        return Impact.down(nodes);
    }

    @Override
    public ActiveFault inject() {
        Map<Node, Optional<Long>> before = new HashMap<>();
        nodes.forEach(node -> before.put(node, processes.pid(node)));
        PerNode<Hold> holds = PerNode.of(nodes, processes::kill);
        holds.close();
        // Healing retries any node that failed to start.
        return ActiveFault.of(
                () -> Readings.of(nodes, node -> read(node, before)), () -> nodes.forEach(processes::restore));
    }

    private Reading read(Node node, Map<Node, Optional<Long>> before) {
        Optional<Long> old = before.getOrDefault(node, Optional.empty());
        Optional<Long> now = processes.pid(node);
        if (now.isEmpty()) {
            return processes.heldDead(node)
                    ? new Reading(true, node + " is held dead by another fault", "dead")
                    : new Reading(false, node + " did not restart", "dead");
        }
        return new Reading(
                !now.equals(old),
                node + " was pid " + old.map(String::valueOf).orElse("none") + " and is now pid " + now.get(),
                now.get());
    }
}
