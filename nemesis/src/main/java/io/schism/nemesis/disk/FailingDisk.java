package io.schism.nemesis.disk;

import io.schism.nemesis.Fault;
import io.schism.nemesis.Healing;
import io.schism.nemesis.Impact;
import io.schism.nemesis.Proof;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.family.PerNode;
import io.schism.nemesis.family.Readings;
import io.schism.nemesis.family.Readings.Reading;
import io.schism.nemesis.schedule.Parameter;
import io.schism.nemesis.schedule.PlannedFault;
import io.schism.nemesis.schedule.Profile;
import io.schism.nemesis.schedule.Target;
import io.schism.nemesis.target.AdminControl.Action;
import io.schism.nemesis.target.Control;
import io.schism.nemesis.target.DiskControl.Impaired;
import io.schism.nemesis.target.DiskImpairment;
import io.schism.nemesis.target.Node;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/**
 * A disk that is full, slow, hung, throttled or read-only under a running node.
 *
 * <h2>Phases</h2>
 * The disk begins to fail; held; it works again, and a node that died of it is started again.
 *
 * <h2>Failure modes</h2>
 * A node that wrote nothing meanwhile shows no effect, so there is no proof.
 *
 * @param stops whether a node with such a disk does nothing that counts
 */
record FailingDisk(DiskImpairment impairment, boolean stops, List<Node> nodes, Controls controls) implements Fault {
    private static final Parameter<Duration> DELAY = Parameter.duration(
                    "delay", "500ms", "how much longer every fsync takes")
            .in("more than 0", delay -> !delay.isZero());
    private static final Parameter<Duration> STATE_DELAY = Parameter.duration(
                    "delay", "300ms", "how much longer every fsync of the data file takes")
            .in("more than 0", delay -> !delay.isZero());
    private static final Parameter<Integer> WRITES = Parameter.count("writesPerSecond", "10", "how many writes pass");

    static FaultFamily family() {
        return new FaultFamily(
                "disk",
                "Makes the disk of a running node fail.",
                List.of(
                        variant("No space is left.", Profile.NIGHTLY, true, planned -> new DiskImpairment.Full()),
                        variant(
                                "Every fsync takes longer.",
                                Profile.CALM,
                                false,
                                planned -> new DiskImpairment.SlowSync(planned.get(DELAY)),
                                DELAY),
                        slowState(),
                        variant(
                                "Reads and writes hang until it is over.",
                                Profile.NIGHTLY,
                                true,
                                planned -> new DiskImpairment.Hung()),
                        variant(
                                "Only a few writes pass each second.",
                                Profile.NIGHTLY,
                                false,
                                planned -> new DiskImpairment.Throttled(planned.get(WRITES)),
                                WRITES),
                        variant(
                                "Every write fails.",
                                Profile.NIGHTLY,
                                true,
                                planned -> new DiskImpairment.ReadOnly())));
    }

    /** Only for systems with a data file that they write apart from the log, which are those that can defragment it. */
    private static FaultVariant slowState() {
        return variant(
                "Every fsync of the data file takes longer, not of the log; the node applies late what was agreed.",
                Profile.NIGHTLY,
                false,
                planned -> new DiskImpairment.SlowState(planned.get(STATE_DELAY)),
                Optional.of(Action.DEFRAGMENT),
                STATE_DELAY);
    }

    private static FaultVariant variant(
            String summary,
            Profile profile,
            boolean stops,
            Function<PlannedFault, DiskImpairment> impairment,
            Parameter<?>... parameters) {
        return variant(summary, profile, stops, impairment, Optional.empty(), parameters);
    }

    private static FaultVariant variant(
            String summary,
            Profile profile,
            boolean stops,
            Function<PlannedFault, DiskImpairment> impairment,
            Optional<Action> able,
            Parameter<?>... parameters) {
        DiskImpairment usual = impairment.apply(PlannedFault.USUAL);
        FaultVariant.Builder described = FaultVariant.of(summary);
        able.ifPresent(action -> described.needs(Control.ADMINISTRATION, admin -> admin.refusal(action)));
        return described
                .provedBy("how many operations failed or were held up")
                .from(profile)
                .needs(Control.DISKS, disks -> disks.refusal(usual))
                .parameters(parameters)
                .targets(Target.values())
                .named(
                        usual.kind(),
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
    public Healing inject() {
        PerNode<Impaired> failing =
                PerNode.of(nodes, node -> controls.get(Control.DISKS).impair(node, impairment));
        // A node that was dead and has just started has not used its disk yet. That takes nothing from what was proved.
        AtomicReference<Proof> best = new AtomicReference<>();
        return Healing.of(
                () -> best.accumulateAndGet(
                        Readings.ofRunning(
                                nodes,
                                controls.processes(),
                                node -> read(node, failing.on(node).affected())),
                        (before, now) -> before != null && before.happened() && !now.happened() ? before : now),
                () -> {
                    failing.close();
                    nodes.forEach(controls.processes()::restore);
                });
    }

    private static Reading read(Node node, long affected) {
        return new Reading(affected > 0, affected + " disk operations of " + node + " failed or held up", affected);
    }
}
