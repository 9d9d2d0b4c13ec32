package io.schism.docker.internal;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.environment.InternalFailure;
import io.schism.api.environment.Launcher;
import io.schism.api.environment.NodeConfig;
import io.schism.api.environment.NodeUsage;
import io.schism.api.environment.Provisioning;
import io.schism.api.system.DataLayout;
import io.schism.docker.internal.sidecar.Sidecar;
import io.schism.linux.spi.disk.NodeDisks;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.DiskControl;
import io.schism.nemesis.control.Node;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Runs each node in a container that Schism creates. The node's sidecar owns the network namespace, so its address and
 * firewall rules survive kills and restarts, as does its data.
 */
public final class DockerEnvironment extends ContainerEnvironment {
    private final Optional<NodeDisks> disks;
    private final ContainerProvisioning containers;

    private DockerEnvironment(
            DockerEngine engine, DockerOptions options, Optional<NodeDisks> disks, HostProcesses host) {
        super(
                engine,
                new Setup(
                        options.run(),
                        IntStream.rangeClosed(1, options.nodes())
                                .mapToObj(number -> new Node("n" + number))
                                .toList(),
                        options.sidecarImage(),
                        options.logs(),
                        options.monotonicUnsupportedReason(),
                        false),
                host);
        this.disks = disks;
        this.containers = new ContainerProvisioning(
                this, options, new ContainerFactory(client, options, disks), sidecars, this::saveLog);
        forEachInParallel(nodes(), this::addSidecar);
    }

    void addSidecar(Node node) {
        Sidecar sidecar = helpers.sidecar(node, () -> onSidecarExit(node));
        sidecars.put(node, sidecar);
        ports.route(node, sidecar.address());
    }

    /**
     * Creates the network and the sidecars of a run, without starting the nodes.
     *
     * @throws EnvironmentException if the setup fails; anything already created is removed
     */
    public static DockerEnvironment create(DockerEngine engine, DockerOptions options) {
        return create(engine, options, Optional.empty(), HostProcesses.ofThisMachine());
    }

    /**
     * Creates an environment that gives each node a disk. Closing the environment closes the disks.
     *
     * @throws EnvironmentException if the setup fails; anything already created is removed
     */
    public static DockerEnvironment create(DockerEngine engine, DockerOptions options, NodeDisks disks) {
        try {
            return create(engine, options, Optional.of(disks), HostProcesses.ofThisMachine());
        } catch (EnvironmentException e) {
            disks.close();
            throw e;
        }
    }

    /**
     * Creates an environment that accesses container processes through {@code host}. Tests use this to simulate a
     * remote engine, whose processes are not visible on this machine.
     */
    static DockerEnvironment create(
            DockerEngine engine, DockerOptions options, Optional<NodeDisks> disks, HostProcesses host) {

        engine.requireImage(options.image());
        engine.requireImage(options.sidecarImage());
        return createOrCleanUp(engine, options.run(), () -> new DockerEnvironment(engine, options, disks, host));
    }

    @Override
    public List<NodeConfig> nodeConfigs() {
        return nodes().stream().map(this::nodeConfig).toList();
    }

    NodeConfig nodeConfig(Node node) {
        return new NodeConfig(
                node,
                "0.0.0.0",
                DockerOptions.PEER_PORT,
                DockerOptions.CLIENT_PORT,
                sidecar(node).address(),
                ContainerFactory.DATA,
                "/tmp",
                OptionalInt.empty(),
                List.of());
    }

    @Override
    public void prepare(Set<Control<?>> controls) {
        super.prepare(controls);
        forEachInParallel(nodes(), this::prepareSidecar);
    }

    @Override
    public void start(Launcher launcher) {
        disks.ifPresent(all -> all.files(DataLayout.of(launcher)));
        containers.launcher(launcher);
        forEachInParallel(nodes(), node -> {
            containers.recreateIfNeeded(node);
            onFirstStart(node);
        });
    }

    @Override
    public void restart(Node node) {
        if (!containers.recreateIfNeeded(node)) {
            client.startContainerCmd(sidecar(node).container()).exec();
        }
        processes.watch(node);
        onRestart(node);
    }

    @Override
    public InetSocketAddress clientAddress(Node node) {
        return ports.address(node, DockerOptions.CLIENT_PORT);
    }

    @Override
    public NodeUsage usage(Node node) {
        // Reading a fault-injecting disk would hang during a disk fault.
        return processes.usage(node, disks.isPresent() ? Optional.empty() : Optional.of(ContainerFactory.DATA));
    }

    @Override
    public Optional<InternalFailure> internalFailure() {
        return disks.flatMap(NodeDisks::internalFailure);
    }

    @Override
    public Optional<DiskControl> disks() {
        return disks.map(all -> all);
    }

    @Override
    public Optional<Provisioning> provisioning() {
        return Optional.of(containers);
    }

    @Override
    public void close() {
        containers.shutdown();
        try {
            super.close();
        } finally {
            disks.ifPresent(NodeDisks::discard);
        }
    }
}
