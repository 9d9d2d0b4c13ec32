package io.schism.nemesis.internal.disk;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.history.Effect;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Fault;
import io.schism.nemesis.Hazard;
import io.schism.nemesis.Impact;
import io.schism.nemesis.Verification;
import io.schism.nemesis.control.AdminControl.Action;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.DiskControl.ActiveDiskImpairment;
import io.schism.nemesis.control.DiskImpairment;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.internal.verification.Readings;
import io.schism.nemesis.internal.verification.Readings.Reading;
import io.schism.nemesis.plan.Intensity;
import io.schism.nemesis.plan.Parameter;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.plan.Target;
import io.schism.nemesis.spi.family.PerNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/**
 * Makes the disk of a running node full, slow, hung, throttled or read-only.
 *
 * <h2>Phases</h2>
 * The disk is impaired for the hold time. Healing restores it and restarts the node if it crashed.
 *
 * <h2>Failure modes</h2>
 * The fault cannot be verified if the node writes nothing while it is active.
 *
 * @param stops whether the impairment takes the node out of service
 */
record FailingDisk(DiskImpairment impairment, boolean stops, List<Node> nodes, Controls controls) implements Fault {
    private static final Parameter<Boolean> LOG_ONLY = Parameter.onOff(
            "logOnly", false, "whether only the write-ahead log is affected, if the system declares its files");
    private static final Parameter<Duration> DELAY = Parameter.duration(
                    "delay", "500ms", "the delay added to every fsync")
            .restrict("more than 0", delay -> !delay.isZero());
    private static final Parameter<Duration> DB_DELAY = Parameter.duration(
                    "delay", "300ms", "the delay added to every fsync of the database file")
            .restrict("more than 0", delay -> !delay.isZero());
    private static final Parameter<Integer> WRITES =
            Parameter.count("writesPerSecond", "10", "the maximum number of writes per second");

    static FaultFamily family() {
        return new FaultFamily(
                "disk",
                "Makes the disk of a running node fail.",
                List.of(
                        variant(
                                "Fails writes because the disk is full.",
                                Intensity.MEDIUM,
                                true,
                                planned -> new DiskImpairment.Full()),
                        variant(
                                "Delays every fsync.",
                                Intensity.LOW,
                                false,
                                planned -> new DiskImpairment.SlowSync(planned.get(DELAY), planned.get(LOG_ONLY)),
                                DELAY,
                                LOG_ONLY),
                        slowDbSync(),
                        variant(
                                "Blocks reads and writes until the fault is healed.",
                                Intensity.MEDIUM,
                                true,
                                planned -> new DiskImpairment.Hung()),
                        variant(
                                "Allows only a few writes per second.",
                                Intensity.MEDIUM,
                                false,
                                planned -> new DiskImpairment.Throttled(planned.get(WRITES)),
                                WRITES),
                        variant("Fails every write.", Intensity.MEDIUM, true, planned -> new DiskImpairment.ReadOnly()),
                        FailedOperation.variant()),
                FaultFamily.Prerequisite.DISKS);
    }

    /**
     * Returns the variant that delays fsync of the database file only. It requires a database file separate from the
     * log, which a system is assumed to have if it supports defragmentation.
     */
    private static FaultVariant slowDbSync() {
        return variant(
                "Delays every fsync of the database file, but not of the log, so the node applies committed entries late.",
                Intensity.MEDIUM,
                false,
                planned -> new DiskImpairment.SlowDbSync(planned.get(DB_DELAY)),
                Optional.of(Action.DEFRAGMENT),
                DB_DELAY);
    }

    private static FaultVariant variant(
            String summary,
            Intensity intensity,
            boolean stops,
            Function<PlannedFault, DiskImpairment> impairment,
            Parameter<?>... parameters) {
        return variant(summary, intensity, stops, impairment, Optional.empty(), parameters);
    }

    private static FaultVariant variant(
            String summary,
            Intensity intensity,
            boolean stops,
            Function<PlannedFault, DiskImpairment> impairment,
            Optional<Action> requiredAction,
            Parameter<?>... parameters) {
        DiskImpairment defaults = impairment.apply(PlannedFault.DEFAULTS);
        boolean fails = stops && !(defaults instanceof DiskImpairment.Hung);
        FaultVariant.Builder builder = FaultVariant.of(summary);
        requiredAction.ifPresent(
                action -> builder.needs(Control.ADMINISTRATION, admin -> admin.unsupportedReason(action)));
        return builder.causes(fails ? Effect.FAILS_IO : Effect.STALLS_DISK)
                .verifiedBy("the number of disk operations that failed or were delayed")
                .minIntensity(intensity)
                .needs(Control.DISKS, disks -> disks.unsupportedReason(defaults))
                .parameters(parameters)
                .targets(Target.values())
                .named(
                        defaults.kind(),
                        (planned, nodes, controls, random) ->
                                new FailingDisk(impairment.apply(planned), stops, nodes, controls));
    }

    @Override
    public String name() {
        return impairment.kind() + " disk of " + Node.names(nodes);
    }

    @Override
    public Impact impact() {
        return stops ? Impact.down(nodes) : Impact.on(nodes);
    }

    @Override
    public Optional<Hazard> hazard() {
        if (impairment instanceof DiskImpairment.Hung) {
            return Optional.of(Hazard.IO_STALL);
        }
        return stops ? Optional.of(Hazard.IO_ERROR) : Optional.empty();
    }

    @Override
    public ActiveFault inject() {
        PerNode<ActiveDiskImpairment> impairments =
                PerNode.of(nodes, node -> controls.get(Control.DISKS).impair(node, impairment));
        // Once verified, the fault stays verified: a later measurement may see no effect because a node has just
        // restarted and has not used its disk yet.
        AtomicReference<Verification> best = new AtomicReference<>();
        return ActiveFault.of(
                () -> best.accumulateAndGet(
                        Readings.ofRunning(
                                nodes,
                                controls.processes(),
                                node -> read(node, impairments.on(node).affected())),
                        (before, now) -> before != null && before.verified() && !now.verified() ? before : now),
                () -> {
                    impairments.close();
                    nodes.forEach(controls.processes()::restore);
                });
    }

    private static Reading read(Node node, long affected) {
        return new Reading(
                affected > 0, Formats.count(affected, "disk operation") + " failed or delayed on " + node, affected);
    }
}
