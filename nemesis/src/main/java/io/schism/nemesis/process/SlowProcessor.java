package io.schism.nemesis.process;

import io.schism.nemesis.Fault;
import io.schism.nemesis.Healing;
import io.schism.nemesis.Impact;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.family.PerNode;
import io.schism.nemesis.family.Readings;
import io.schism.nemesis.family.Readings.Reading;
import io.schism.nemesis.family.SharedProcesses;
import io.schism.nemesis.schedule.Parameter;
import io.schism.nemesis.target.Control;
import io.schism.nemesis.target.CpuControl;
import io.schism.nemesis.target.CpuControl.Limited;
import io.schism.nemesis.target.Node;
import java.util.List;
import java.util.Locale;

/**
 * Gives nodes a small share of a core: everything they do is late and nothing fails.
 *
 * <h2>Phases</h2>
 * Limited; held; the limit is lifted.
 *
 * <h2>Failure modes</h2>
 * An idle node is never held back: no proof.
 */
record SlowProcessor(List<Node> nodes, double cores, CpuControl cpu, SharedProcesses processes) implements Fault {
    private static final Parameter<Double> CORES = Parameter.number(
                    "cores", "0.05", "how much of a processor core it gets")
            .in("more than 0", cores -> cores > 0);

    static FaultFamily family() {
        return new FaultFamily(
                "cpu-throttle",
                "Gives its target a small share of a core: everything becomes slow, nothing fails.",
                FaultVariant.of("Gives %s a small share of a core.")
                        .provedBy("how often the kernel held it back")
                        .needs(Control.PROCESSOR, CpuControl::refusal)
                        .parameters(CORES)
                        .forEachTarget((planned, nodes, controls, random) -> new SlowProcessor(
                                nodes, planned.get(CORES), controls.get(Control.PROCESSOR), controls.processes())));
    }

    @Override
    public String name() {
        return String.format(Locale.ROOT, "slow %s to %.2f cores", Node.names(nodes), cores);
    }

    @Override
    public Impact impact() {
        return Impact.on(nodes);
    }

    @Override
    public Healing inject() {
        PerNode<Limited> limits = PerNode.of(nodes, node -> cpu.limit(node, cores));
        return Healing.of(
                () -> Readings.ofRunning(
                        nodes, processes, node -> read(node, limits.on(node).throttled())),
                limits::close);
    }

    private static Reading read(Node node, long throttled) {
        return new Reading(throttled > 0, node + " was held back " + throttled + " times", throttled);
    }
}
