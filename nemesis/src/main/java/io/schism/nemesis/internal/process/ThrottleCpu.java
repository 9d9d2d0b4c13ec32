package io.schism.nemesis.internal.process;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.history.Effect;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Fault;
import io.schism.nemesis.Impact;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.CpuControl;
import io.schism.nemesis.control.CpuControl.CpuLimit;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.family.SharedProcesses;
import io.schism.nemesis.internal.verification.Readings;
import io.schism.nemesis.internal.verification.Readings.Reading;
import io.schism.nemesis.plan.Parameter;
import io.schism.nemesis.spi.family.PerNode;
import java.util.List;
import java.util.Locale;

/**
 * Throttles nodes to a fraction of a CPU core, which slows them down without making anything fail.
 *
 * <h2>Phases</h2>
 * The CPU limit applies for the hold time.
 *
 * <h2>Failure modes</h2>
 * The fault cannot be verified on an idle node, because it is never throttled.
 */
record ThrottleCpu(List<Node> nodes, double cores, CpuControl cpu, SharedProcesses processes) implements Fault {
    private static final Parameter<Double> CORES =
            Parameter.number("cores", "0.05", "the CPU limit, in cores").restrict("more than 0", cores -> cores > 0);

    static FaultFamily family() {
        return new FaultFamily(
                "cpu-throttle",
                "Throttles the target to a fraction of a CPU core, which slows it down without causing errors.",
                FaultVariant.of("Throttles %s to a fraction of a CPU core.")
                        .causes(Effect.STARVES)
                        .verifiedBy("the number of times the kernel throttled the node")
                        .needs(Control.CPU, CpuControl::unsupportedReason)
                        .parameters(CORES)
                        .forEachTarget((planned, nodes, controls, random) -> new ThrottleCpu(
                                nodes, planned.get(CORES), controls.get(Control.CPU), controls.processes())));
    }

    @Override
    public String name() {
        return String.format(Locale.ROOT, "throttle %s to %.2f cores", Node.names(nodes), cores);
    }

    @Override
    public Impact impact() {
        return Impact.on(nodes);
    }

    @Override
    public ActiveFault inject() {
        PerNode<CpuLimit> limits = PerNode.of(nodes, node -> cpu.limit(node, cores));
        return ActiveFault.of(
                () -> Readings.ofRunning(
                        nodes, processes, node -> read(node, limits.on(node).throttled())),
                limits::close);
    }

    private static Reading read(Node node, long throttled) {
        return new Reading(throttled > 0, node + " was throttled " + Formats.count(throttled, "time"), throttled);
    }
}
