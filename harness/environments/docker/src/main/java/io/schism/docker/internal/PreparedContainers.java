package io.schism.docker.internal;

import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.Ports;
import io.schism.api.spi.storage.Mounts;
import io.schism.nemesis.control.Node;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.containers.wait.strategy.AbstractWaitStrategy;

/** Adds Schism's side to Testcontainers containers that have not started yet, for one run at a time. Thread-safe. */
public final class PreparedContainers {
    private final Map<Node, GenericContainer<?>> containers;

    /** What the current run changes when a container is created. Testcontainers cannot remove a modifier. */
    private final Map<Node, Consumer<CreateContainerCmd>> changes = new ConcurrentHashMap<>();

    /** The mounts with which each container was created. The user's modifiers may have added some. */
    private final Map<Node, Mounts> created = new ConcurrentHashMap<>();

    private final Set<Node> modified = new HashSet<>();
    private final Map<Node, List<Integer>> hiddenPorts = new HashMap<>();

    /** Creates an instance for a view of the cluster's containers. */
    public PreparedContainers(Map<Node, GenericContainer<?>> containers) {
        this.containers = containers;
    }

    private GenericContainer<?> container(Node node) {
        return Objects.requireNonNull(containers.get(node));
    }

    /** See {@link UserContainers#definitions}. Pulls the images that are missing. */
    public Map<Node, NodeDefinition> definitions(List<Node> nodes, Optional<String> data) {
        Map<Node, NodeDefinition> definitions = new HashMap<>();
        for (Node node : nodes) {
            GenericContainer<?> container = container(node);
            if (container.getContainerId() != null) {
                return Map.of();
            }
            String[] command = container.getCommandParts();
            NodeDefinition.Overrides own = new NodeDefinition.Overrides(
                    null,
                    command == null || command.length == 0 ? null : List.of(command),
                    container.getEnvMap(),
                    container.getWorkingDirectory());
            definitions.put(
                    node, NodeDefinition.of(container.getDockerClient(), container.getDockerImageName(), own, data));
        }
        return definitions;
    }

    /** See {@link UserContainers#mounts}. */
    public Mounts mounts(Node node) {
        return Objects.requireNonNullElseGet(
                created.get(node),
                () -> new HostConfigMounts(HostConfig.newHostConfig()
                                .withBinds(container(node).getBinds())
                                .withTmpFs(container(node).getTmpFsMapping()))
                        .read());
    }

    /** See {@link UserContainers#holdersUnsupportedReason}. */
    public Optional<String> holdersUnsupportedReason(List<Node> nodes) {
        return nodes.stream()
                .filter(node -> container(node).getNetwork() == null
                        || !container(node).getExtraHosts().isEmpty())
                .findFirst()
                .map(node -> node + " has extra hosts or no network; use only withNetwork and withNetworkAliases");
    }

    /** See {@link UserContainers#diskUnsupportedReason}. */
    public Optional<String> diskUnsupportedReason(Node node, String directory) {
        return container(node).getBinds().stream()
                .filter(bind -> Path.of(directory).startsWith(bind.getVolume().getPath()))
                .findFirst()
                .map(bind -> "a disk at " + directory + " would hide " + bind.getPath() + " from " + node
                        + "; use withCopyToContainer instead of that mount");
    }

    /** Starts the holders that the run needs, and makes the nodes use them and their disks when they are created. */
    public synchronized void prepare(List<Node> nodes, UserContainers.Preparation preparation) {
        Map<Node, String> holders = new HashMap<>();
        if (preparation.needsHolders()) {
            nodes.forEach(node -> holders.put(node, startHolder(node, preparation)));
            preparation.hold(holders);
        }
        for (Node node : nodes) {
            Optional<String> holder = Optional.ofNullable(holders.get(node));
            Optional<UserContainers.DiskVolume> disk = preparation.disk(node);
            changes.put(node, command -> {
                HostConfigMounts mounts = new HostConfigMounts(Objects.requireNonNull(command.getHostConfig()));
                created.put(node, mounts.read());
                if (holder.isEmpty() && disk.isEmpty()) {
                    return;
                }
                holder.ifPresent(id -> join(command, id));
                disk.ifPresent(mounts::mount);
                // The container must be removed before its holder and its volume.
                Map<String, String> labels = new HashMap<>(Objects.requireNonNullElse(command.getLabels(), Map.of()));
                labels.putAll(DockerCleanup.labels(preparation.run()));
                command.withLabels(labels);
            });
            if (modified.add(node)) {
                container(node)
                        .withCreateContainerCmdModifier(
                                command -> changes.getOrDefault(node, any -> {}).accept(command));
            }
        }
    }

    private String startHolder(Node node, UserContainers.Preparation preparation) {
        GenericContainer<?> container = container(node);
        if (!container.getExposedPorts().isEmpty()) {
            // Testcontainers would wait for ports that only the holder could map. The harness waits for the node.
            hiddenPorts.put(node, container.getExposedPorts());
            container.setExposedPorts(List.of());
            container.setWaitStrategy(new NoWaitStrategy());
        }
        Network network = Objects.requireNonNull(container.getNetwork());
        return preparation.startHolder(node, network.getId(), container.getNetworkAliases());
    }

    private static void join(CreateContainerCmd command, String holder) {
        command.withAliases(List.of()).withExposedPorts(List.of()).withHostName("");
        Objects.requireNonNull(command.getHostConfig())
                .withNetworkMode("container:" + holder)
                .withPortBindings(new Ports());
    }

    /** Ends the changes of a run. */
    public synchronized void reset() {
        changes.clear();
        created.clear();
        hiddenPorts.forEach((node, ports) -> container(node).setExposedPorts(ports));
        hiddenPorts.clear();
    }

    /** A wait strategy that does not wait. The harness checks the node's readiness later. */
    private static final class NoWaitStrategy extends AbstractWaitStrategy {
        @Override
        protected void waitUntilReady() {}
    }
}
