package io.schism.nemesis.internal.disk;

import io.schism.checkers.history.Effect;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Fault;
import io.schism.nemesis.Hazard;
import io.schism.nemesis.Impact;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.DiskControl;
import io.schism.nemesis.control.DiskControl.FileListener.Decision;
import io.schism.nemesis.control.DiskControl.FileOperation;
import io.schism.nemesis.control.DiskControl.FileOperation.Kind;
import io.schism.nemesis.control.DiskControl.FileOperation.Phase;
import io.schism.nemesis.control.DiskControl.Interest;
import io.schism.nemesis.control.DiskControl.Subscription;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.internal.verification.Readings;
import io.schism.nemesis.internal.verification.Readings.Reading;
import io.schism.nemesis.plan.Intensity;
import io.schism.nemesis.plan.Parameter;
import io.schism.nemesis.plan.Target;
import io.schism.nemesis.spi.event.PathPattern;
import io.schism.nemesis.spi.family.PerNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Fails a single file operation with {@code EIO}. A node may retry the operation or stop, but must not carry on as if
 * it had succeeded (Rebello et al., "Can Applications Recover from fsync Failures?", USENIX ATC 2020).
 *
 * <h2>Phases</h2>
 * The first matching operation fails, which may be one that a trigger holds. Healing restarts the node if it stopped.
 *
 * <h2>Failure modes</h2>
 * The fault cannot be verified if no operation matches while it is active.
 */
record FailedOperation(Kind kind, Phase phase, String path, List<Node> nodes, Controls controls) implements Fault {
    private static final Parameter<Kind> OPERATION =
            Parameter.choice("operation", "sync", "the operation that fails", List.copyOf(Kind.changes()), Kind::id);
    private static final Parameter<Phase> PHASE = Parameter.choice(
            "phase",
            "before",
            "whether it fails before or after it has taken effect",
            List.of(Phase.values()),
            Phase::id);
    private static final Parameter<String> PATH =
            Parameter.text("path", "*", "the path in the data directory; `*` matches any text, and `#` a number");

    static FaultVariant variant() {
        return FaultVariant.of("Fails one file operation with an I/O error.")
                .causes(Effect.FAILS_IO)
                .verifiedBy("the operation that failed")
                .minIntensity(Intensity.HIGH)
                .onlyOnDemand("--faults crash-point injects it at every file operation")
                .needs(Control.DISKS, DiskControl::lossUnsupportedReason)
                .parameters(OPERATION, PHASE, PATH)
                .targets(Target.values())
                .named(
                        "io-error",
                        (planned, nodes, controls, random) -> new FailedOperation(
                                planned.get(OPERATION), planned.get(PHASE), planned.get(PATH), nodes, controls));
    }

    @Override
    public String name() {
        return "I/O error on " + Node.names(nodes);
    }

    @Override
    public Impact impact() {
        return Impact.down(nodes);
    }

    @Override
    public Optional<Hazard> hazard() {
        return Optional.of(Hazard.IO_ERROR);
    }

    @Override
    public ActiveFault inject() {
        Predicate<String> files = PathPattern.matcher(path);
        Interest interest = new Interest(Set.of(kind), Set.of(phase));
        Map<Node, FileOperation> failed = new ConcurrentHashMap<>();
        PerNode<Subscription> listeners = PerNode.of(
                nodes,
                node -> controls.get(Control.DISKS)
                        .listen(
                                node,
                                interest,
                                operation -> files.test(operation.path()) && failed.putIfAbsent(node, operation) == null
                                        ? Decision.FAIL
                                        : Decision.PROCEED));
        return ActiveFault.of(() -> Readings.of(nodes, node -> read(node, failed.containsKey(node))), () -> {
            listeners.close();
            nodes.forEach(controls.processes()::restore);
        });
    }

    private Reading read(Node node, boolean failed) {
        return new Reading(
                failed, (failed ? "one " : "no ") + kind.id() + " of " + path + " failed on " + node, failed ? 1L : 0L);
    }
}
