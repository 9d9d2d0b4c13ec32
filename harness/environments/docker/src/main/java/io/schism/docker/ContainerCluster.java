package io.schism.docker;

import com.github.dockerjava.api.model.AccessMode;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.ExposedPort;
import com.github.dockerjava.api.model.Ports.Binding;
import io.schism.api.cluster.Cluster;
import io.schism.api.cluster.ClusterClient;
import io.schism.api.environment.Environment;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.environment.provider.EnvironmentRequest;
import io.schism.api.environment.provider.OwnEnvironment;
import io.schism.api.spi.storage.Mounts;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.TestDefaults;
import io.schism.docker.internal.AttachedEnvironment;
import io.schism.docker.internal.DockerCleanup;
import io.schism.docker.internal.DockerEngine;
import io.schism.docker.internal.MappedPorts;
import io.schism.docker.internal.NodeDefinition;
import io.schism.docker.internal.PreparedContainers;
import io.schism.docker.internal.Ryuk;
import io.schism.docker.internal.TestcontainersLibrary;
import io.schism.docker.internal.UserContainers;
import io.schism.docker.internal.owned.OwnedResources;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.ServiceLoader;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.lifecycle.Startables;

/**
 * A cluster of Testcontainers containers, with partitions, packet faults, clock skew, kills, pauses and resource
 * limits. The images need no changes. The first container is {@code n1}. To run a workload, use the client
 * {@linkplain #of of a built-in system}, or override {@link #client} and use {@link #address} to locate nodes.
 *
 * <p>Containers that are not running are started and later removed. Only those can have {@linkplain #withDataDirectory
 * disk faults} and a check of the Raft protocol, for which they give up their mapped ports. Running ones are left
 * running.
 */
public class ContainerCluster implements Cluster, OwnEnvironment {
    private final Map<Node, GenericContainer<?>> containers = new LinkedHashMap<>();
    private final int nodeCount;
    private volatile List<GenericContainer<?>> startedHere = List.of();
    private final PreparedContainers prepared = new PreparedContainers(containers);
    private volatile Optional<String> dataDirectory = Optional.empty();
    private volatile boolean running;
    private volatile Optional<AttachedEnvironment> environment = Optional.empty();

    /** Creates a cluster with one node for each container. */
    public ContainerCluster(List<? extends GenericContainer<?>> nodes) {
        this(nodes, Map.of());
    }

    /** Creates a cluster with further containers by name, such as a database, which the service faults target. */
    public ContainerCluster(
            List<? extends GenericContainer<?>> nodes, Map<String, ? extends GenericContainer<?>> services) {
        TestcontainersLibrary.require();
        nodeCount = nodes.size();
        for (GenericContainer<?> node : nodes) {
            containers.put(new Node("n" + (containers.size() + 1)), node);
        }
        for (var service : new TreeMap<>(services).entrySet()) {
            containers.put(UserContainers.serviceName(service.getKey()), service.getValue());
        }
    }

    /**
     * Returns a cluster of a system that Schism knows, which supplies the client, the workloads and the leader. The
     * system's module, such as {@code io.schism:schism-etcd}, must be on the class path. For jetcd's {@code
     * EtcdClusterExtension}:
     *
     * <pre>{@code
     * final Cluster cluster = ContainerCluster.of("etcd", ETCD.cluster().containers());
     * }</pre>
     *
     * @param system a value of {@code --system}; its nodes must serve clients on their usual port. If they have TLS or
     *     users, see {@link io.schism.core.ClusterTest#credentials}.
     */
    public static ContainerCluster of(String system, List<? extends GenericContainer<?>> nodes) {
        return new OfKnownSystem(system, nodes);
    }

    /**
     * Names the directory in which each node stores its data, which enables disk faults and power failures. Not needed
     * if {@linkplain #of the system} can tell it from the containers' command.
     *
     * @param path the path inside the containers
     * @return this cluster
     */
    public ContainerCluster withDataDirectory(String path) {
        dataDirectory = Optional.of(path);
        return this;
    }

    /**
     * Returns a client for workloads. A test that only injects faults on request needs none.
     *
     * @throws IllegalStateException unless a subclass overrides this method
     */
    @Override
    public ClusterClient client() {
        throw new IllegalStateException("the cluster has no client; override client(), or use ContainerCluster.of");
    }

    /** Returns the port on which a node serves clients, or empty if only its client knows. */
    OptionalInt clientPort() {
        return OptionalInt.empty();
    }

    /** Returns why the container engine of Testcontainers is unusable, or empty if it is usable. */
    @Override
    public Optional<String> unsupportedReason() {
        return DockerEngine.failureOf(DockerEngine::ofTestcontainers);
    }

    @Override
    public int nodes() {
        return nodeCount;
    }

    /**
     * Starts the containers that are not running.
     *
     * @throws EnvironmentException if a container has a writable mount outside the temporary directory, or uses the
     *     host's network
     */
    @Override
    public void start() throws Exception {
        containers.forEach(ContainerCluster::requireIsolation);
        // No container may start on an engine that was not meant.
        Ryuk.requireImage(DockerEngine.ofTestcontainers().client());
        startedHere = containers.values().stream()
                .filter(container -> container.getContainerId() == null)
                .toList();
        // The label lets schism clean find them if this process is killed.
        startedHere.forEach(container -> container.withLabels(DockerCleanup.labels("testcontainers")));
        Startables.deepStart(startedHere).get();
        running = true;
    }

    private static void requireIsolation(Node node, GenericContainer<?> container) {
        if ("host".equals(container.getNetworkMode())) {
            throw new EnvironmentException(
                    node + " uses the host's network, so its faults would hit other programs; use withNetwork");
        }
        for (Bind bind : container.getBinds()) {
            if (bind.getAccessMode() != AccessMode.ro && !isTemporary(Path.of(bind.getPath()))) {
                throw new EnvironmentException(
                        node + " mounts " + bind.getPath()
                                + " writable, and the test could damage its files; use BindMode.READ_ONLY or withCopyToContainer");
            }
        }
    }

    private static boolean isTemporary(Path path) {
        try {
            Path temporary = Path.of(System.getProperty("java.io.tmpdir")).toRealPath();
            return path.toRealPath().startsWith(temporary) && !path.toRealPath().equals(temporary);
        } catch (IOException missing) {
            return false;
        }
    }

    @Override
    public void stop() {
        running = false;
        startedHere.forEach(OwnedResources::stop);
    }

    /**
     * Returns the {@code host:port} at which clients reach a port of a node. Unlike a mapped port, it stays the same
     * for the whole run, and faults on client links apply to it. Outside a run, returns the current mapped port.
     */
    public String address(String node, int port) {
        return environment
                .flatMap(attached -> attached.address(new Node(node), port))
                .map(address -> address.getHostString() + ":" + address.getPort())
                .orElseGet(() -> mappedAddress(node, port));
    }

    private String mappedAddress(String node, int port) {
        Binding[] bindings = container(node)
                .getCurrentContainerInfo()
                .getNetworkSettings()
                .getPorts()
                .getBindings()
                .get(ExposedPort.tcp(port));
        if (bindings == null || bindings.length == 0) {
            throw new IllegalStateException(
                    node + " has no mapping for port " + port + "; check that it is running and exposes the port");
        }
        return container(node).getHost() + ":" + bindings[0].getHostPortSpec();
    }

    /**
     * Checks that the container is running and not frozen. Override this method to probe software that starts slowly.
     */
    @Override
    public boolean ready(String node) throws Exception {
        var state = container(node).getCurrentContainerInfo().getState();
        return Boolean.TRUE.equals(state.getRunning()) && !Boolean.TRUE.equals(state.getPaused());
    }

    @Override
    public final Environment createEnvironment(EnvironmentRequest request) {
        AttachedEnvironment attached =
                AttachedEnvironment.create(DockerEngine.ofTestcontainers(), request, new RunContainers());
        environment = Optional.of(attached);
        return attached;
    }

    private GenericContainer<?> container(String node) {
        return Objects.requireNonNull(containers.get(new Node(node)), node);
    }

    private static final class OfKnownSystem extends ContainerCluster implements OwnEnvironment.OfSystem {
        private final String system;
        private final GenericContainer<?> first;

        OfKnownSystem(String system, List<? extends GenericContainer<?>> nodes) {
            super(nodes);
            this.system = system;
            this.first = nodes.get(0);
        }

        @Override
        public String system() {
            return system;
        }

        @Override
        public String image() {
            Ryuk.requireImage(DockerEngine.ofTestcontainers().client());
            return first.getDockerImageName();
        }

        @Override
        OptionalInt clientPort() {
            return ServiceLoader.load(DatabaseProvider.class).stream()
                    .map(ServiceLoader.Provider::get)
                    .filter(provider -> provider.name().equals(system))
                    .flatMapToInt(provider -> TestDefaults.of(provider).defaultClientPort().stream())
                    .findFirst();
        }
    }

    /** The containers during one run. A cluster that several tests share is neither started nor stopped. */
    private final class RunContainers implements UserContainers {
        private volatile boolean owned;

        @Override
        public List<Node> services() {
            return containers.keySet().stream().skip(nodeCount).toList();
        }

        @Override
        public OptionalInt clientPort(Node node) {
            return services().contains(node) ? OptionalInt.empty() : ContainerCluster.this.clientPort();
        }

        @Override
        public OptionalInt likelyClientPort(Node node) {
            return IntStream.concat(
                            clientPort(node).stream(),
                            container(node.name()).getExposedPorts().stream().mapToInt(Integer::intValue))
                    .findFirst();
        }

        @Override
        public void restarted(Node node) {
            MappedPorts.restore(container(node.name()));
        }

        @Override
        public Map<Node, NodeDefinition> definitions() {
            return prepared.definitions(members(), dataDirectory);
        }

        private List<Node> members() {
            return containers.keySet().stream().limit(nodeCount).toList();
        }

        @Override
        public Optional<String> holdersUnsupportedReason() {
            return prepared.holdersUnsupportedReason(members());
        }

        @Override
        public Optional<String> diskUnsupportedReason(Node node, String directory) {
            return prepared.diskUnsupportedReason(node, directory);
        }

        @Override
        public Mounts mounts(Node node) {
            return prepared.mounts(node);
        }

        @Override
        public String dataHint() {
            return "with ContainerCluster.withDataDirectory";
        }

        @Override
        public Map<Node, String> start(Preparation preparation) {
            owned = !running;
            try {
                if (owned) {
                    prepared.prepare(members(), preparation);
                    ContainerCluster.this.start();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new EnvironmentException("interrupted while starting the cluster", e);
            } catch (Exception e) {
                throw new EnvironmentException("the cluster failed to start: " + e.getMessage(), e);
            }
            Map<Node, String> ids = new LinkedHashMap<>();
            containers.forEach((node, container) -> ids.put(node, container.getContainerId()));
            return ids;
        }

        @Override
        public void stop() {
            environment = Optional.empty();
            prepared.reset();
            if (owned) {
                ContainerCluster.this.stop();
            }
        }
    }
}
