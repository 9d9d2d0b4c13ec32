package io.schism.local.internal;

import io.schism.api.environment.DoctorCheck;
import io.schism.api.environment.Environment;
import io.schism.api.environment.provider.EnvironmentRequest;
import io.schism.api.spi.admin.ImpairmentProbe;
import io.schism.api.spi.environment.EnvironmentProvider;
import io.schism.api.spi.environment.Placement;
import io.schism.api.spi.system.UserData;
import io.schism.api.spi.tap.Tappable;
import io.schism.api.system.DataLayout;
import io.schism.api.system.NodeRequirements;
import io.schism.base.spi.file.TemporaryDirectory;
import io.schism.linux.spi.clock.VdsoClocks;
import io.schism.linux.spi.disk.FuseMounts;
import io.schism.linux.spi.disk.NodeDisks;
import io.schism.results.spi.store.OwnedRun;
import io.schism.results.spi.store.RunLock;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/** Provides {@code --env local}; see {@link LocalEnvironment}. */
public final class LocalProvider implements EnvironmentProvider, ImpairmentProbe, Tappable.Relay.Lender {
    @Override
    public String name() {
        return "local";
    }

    @Override
    public Placement placement() {
        return Placement.PROCESSES;
    }

    @Override
    public Environment create(EnvironmentRequest request) {
        NodeRequirements requirements = NodeRequirements.of(request.database());
        LocalLayout layout = LocalLayout.of(request.nodes(), request.directory())
                .withPeerPorts(requirements.tcpPeerPorts())
                .withUdpPeers(requirements.peersUseUdp());
        if (UserData.isIn(request.database())) {
            layout = layout.withPrivateData(String.valueOf(request.directory().getFileName()));
        }
        Path home = Objects.requireNonNull(layout.dataDirectory().getParent());
        Optional<NodeDisks> disks = request.disks()
                ? Optional.of(NodeDisks.create(layout.nodes(), home, layout.nodesDirectory()))
                : Optional.empty();
        // Knowing the kinds of data files now rejects a fault that would corrupt another kind before the run.
        disks.ifPresent(all -> all.files(DataLayout.of(request.database())));
        return LocalEnvironment.create(
                request.keepData() ? layout.keepingData() : layout,
                requirements.monotonicClockUnsupportedReason(),
                disks);
    }

    @Override
    public List<DoctorCheck> check(List<String> hosts) {
        List<DoctorCheck> checks = new ArrayList<>();
        checks.add(new DoctorCheck(name(), true, "nodes can run as local processes"));
        checks.add(DoctorCheck.of("clocks", VdsoClocks.probe(), "clock faults are supported"));
        checks.add(DoctorCheck.of("disks", NodeDisks.probe(), "disk faults and power loss are supported"));
        return checks;
    }

    @Override
    public Tappable.Relay relay() {
        return new LentProxy();
    }

    @Override
    public boolean canDropPackets() {
        return LocalEnvironment.packetLossUnsupportedReason().isEmpty();
    }

    @Override
    public boolean canDelaySyncs() {
        return NodeDisks.probe().isEmpty();
    }

    /** Unmounts the disks that killed runs have left on this machine. */
    @Override
    public Optional<String> clean(Optional<String> run, List<String> hosts, Consumer<String> progress) {
        for (Path mount : NodeDisks.mounts()) {
            // Mount points end in RUN/disks/NODE. Ignore case, because container names are lowercase.
            int names = mount.getNameCount();
            if (names > 2
                    && run.map(mount.getName(names - 3).toString()::equalsIgnoreCase)
                            .orElse(true)
                    && isAbandoned(mount, run.isPresent())) {
                progress.accept(
                        NodeDisks.detach(mount)
                                ? "unmounted " + mount
                                : mount + " is still mounted; umount -l " + mount);
            }
        }
        return Optional.empty();
    }

    /**
     * The type of a mount proves that it is Schism's. If nothing beside it tells whose it is, as when the user has
     * deleted the run, it goes only once its server has ended.
     */
    static boolean isAbandoned(Path mount, boolean named) {
        Path run = mount.resolve("../..").normalize();
        if (OwnedRun.ownerOf(run).isPresent() || OwnedRun.of(run).isPresent()) {
            return RunLock.stateOf(run).isGone(named);
        }
        return TemporaryDirectory.around(run)
                .map(directory -> directory.owner().isGone(named))
                .orElseGet(() -> FuseMounts.isDisconnected(mount));
    }
}
