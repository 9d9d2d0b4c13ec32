package io.schism.docker.internal;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.environment.Launcher;
import io.schism.api.environment.NodeConfig;
import io.schism.api.environment.NodeUsage;
import io.schism.api.environment.Provisioning;
import io.schism.nemesis.control.Control;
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

    private final ContainerProvisioning containers;

    private DockerEnvironment(
            DockerEngine engine, DockerOptions options, Instrumentation.Wanted wanted, HostProcesses host) {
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
                        /* foreign= */ false,
                        /* reachable= */ true,
                        wanted),
                host);

        this.containers = new ContainerProvisioning(
                this, options, new ContainerFactory(client, options, instrumentation.disks()), sidecars, this::saveLog);
        forEachInParallel(nodes(), this::connect);
        redirectPeers();
    }

    void addSidecar(Node node) {
        startSidecar(node);
        connect(node);
    }

    /** Gives a node that has its sidecar a disk, and its routes. */
    private void connect(Node node) {
        instrumentation.disks().ifPresent(all -> all.volume(node));
        proxy.ifPresent(peers -> addToProxy(node, DockerOptions.CLIENT_PORT));
        route(node);
    }

    /**
     * Creates the network and the sidecars of a run, without starting the nodes.
     *
     * @throws EnvironmentException if the setup fails; anything already created is removed
     */
    public static DockerEnvironment create(DockerEngine engine, DockerOptions options) {
        return create(engine, options, Instrumentation.Wanted.NOTHING, HostProcesses.ofThisMachine());
    }

    /**
     * Creates an environment that accesses container processes through {@code host}. Tests use this to simulate a
     * remote engine, whose processes are not visible on this machine.
     */
    static DockerEnvironment create(
            DockerEngine engine, DockerOptions options, Instrumentation.Wanted wanted, HostProcesses host) {
        engine.requireImage(options.image());
        engine.requireImage(options.sidecarImage());
        return createOrCleanUp(engine, options.run(), () -> new DockerEnvironment(engine, options, wanted, host));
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
        containers.launcher(launcher);
        forEachInParallel(nodes(), node -> {
            changed(node, NodeChange.STARTING);
            containers.recreateIfNeeded(node);
            onFirstStart(node);
        });
    }

    @Override
    public void restart(Node node) {
        changed(node, NodeChange.STARTING);
        if (!containers.recreateIfNeeded(node)) {
            client.startContainerCmd(sidecar(node).container()).exec();
        }
        route(node);
        watch(node);
        onRestart(node);
    }

    /** The nodes know each other by address, so a new container keeps the sidecar. */
    @Override
    ContainerReplacement.Owner replacer() {
        return containers;
    }

    @Override
    public void stopped(Node node) {
        proxy.ifPresent(peers -> peers.relay().reachable(node, false));
    }

    @Override
    boolean erase(Node node) {
        return instrumentation.disks().map(disks -> disks.erase(node)).orElseGet(() -> containers.erase(node));
    }

    @Override
    public InetSocketAddress clientAddress(Node node) {
        return forwarded(node, DockerOptions.CLIENT_PORT);
    }

    @Override
    public NodeUsage usage(Node node) {
        // Reading a fault-injecting disk would hang during a disk fault.
        return processes.usage(
                node, instrumentation.disks().isPresent() ? Optional.empty() : Optional.of(ContainerFactory.DATA));
    }

    @Override
    public Optional<Provisioning> provisioning() {
        return Optional.of(containers);
    }

    @Override
    public void close() {
        containers.shutdown();
        super.close();
    }
}
