package io.schism.docker.internal;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.RestartPolicy;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.environment.Launcher;
import io.schism.api.environment.NodeConfig;
import io.schism.api.environment.provider.EnvironmentRequest;
import io.schism.api.system.NodeRequirements;
import io.schism.docker.internal.sidecar.Sidecar;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.Polling;
import io.schism.nemesis.control.NetworkControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessExit;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Attaches faults to {@link UserContainers}. Such a container owns its network namespace, so each restart needs a new
 * sidecar. Restart policies are suspended during the run, because they would end kills and hide crashes.
 */
public final class AttachedEnvironment extends ContainerEnvironment {
    private static final Duration LISTEN_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    /** {@link RestartPolicy#noRestart} has an empty name, which an update ignores. */
    private static final RestartPolicy NO_RESTART =
            new ObjectMapper().convertValue(Map.of("Name", "no"), RestartPolicy.class);

    final HealingWatchdog watchdog = new HealingWatchdog();

    private final String run;
    private final EnvironmentRequest request;
    private final UserContainers containers;
    private final ReappliedNetwork links;
    private final Set<Node> down = ConcurrentHashMap.newKeySet();
    private final Map<String, RestartPolicy> suspendedPolicies = new ConcurrentHashMap<>();

    /** The number of containers on each network, by network ID. */
    private final Map<String, Integer> networkSizes = new ConcurrentHashMap<>();

    private AttachedEnvironment(
            DockerEngine engine, Setup setup, EnvironmentRequest request, UserContainers containers) {
        super(engine, setup, HostProcesses.invisible());
        this.run = setup.run();
        this.request = request;
        this.containers = containers;
        this.links =
                new ReappliedNetwork(network, node -> !sidecar(node).addresses().isEmpty(), down::contains);
        // Until a container runs, the clients' sidecar stands in for its own, to find out what the kernel supports.
        Stream.concat(setup.nodes().stream(), containers.services().stream())
                .forEach(node -> sidecars.put(node, clients.withAddresses(List.of())));
    }

    /**
     * Creates the environment without starting the user's containers.
     *
     * @throws EnvironmentException if the setup fails; anything already created is removed
     */
    public static AttachedEnvironment create(EnvironmentRequest request, UserContainers containers) {
        DockerEngine engine = DockerEngine.connect();
        Setup setup = new Setup(
                DockerCleanup.name(request.directory().getFileName().toString()),
                request.nodes(),
                engine.sidecarImage(request.containers().helperImage(), request.progress()),
                request.directory().resolve("nodes"),
                NodeRequirements.of(request.database()).monotonicClockUnsupportedReason(),
                true);
        return createOrCleanUp(engine, setup.run(), () -> new AttachedEnvironment(engine, setup, request, containers));
    }

    @Override
    public List<Node> services() {
        return containers.services();
    }

    /** Returns only names and client ports, because the user has configured the rest. */
    @Override
    public List<NodeConfig> nodeConfigs() {
        return nodes().stream()
                .map(node -> new NodeConfig(
                        node,
                        "0.0.0.0",
                        0,
                        containers.clientPort(node).orElse(0),
                        node.name(),
                        "",
                        "",
                        OptionalInt.empty(),
                        List.of()))
                .toList();
    }

    @Override
    public NetworkControl network() {
        return links;
    }

    @Override
    public InetSocketAddress clientAddress(Node node) {
        OptionalInt port = containers.likelyClientPort(node);
        return port.isPresent()
                ? ports.address(node, port.getAsInt())
                : InetSocketAddress.createUnresolved(node.name(), 0);
    }

    /** Returns the local address of any port of a container, or empty until the containers have started. */
    public Optional<InetSocketAddress> address(Node node, int port) {
        return sidecar(node).container().isEmpty() ? Optional.empty() : Optional.of(ports.address(node, port));
    }

    @Override
    public void start(Launcher launcher) {
        try {
            Map<Node, String> ids = containers.start(run);
            ids.forEach(this::adopt);
            nodes().forEach(this::awaitListening);
            ids.values()
                    .forEach(id ->
                            helpers.addresses(id).keySet().forEach(key -> networkSizes.merge(key, 1, Integer::sum)));
            clients = clients.withAddresses(addresses(clients.sidecarId()));
            forEachInParallel(ids.keySet(), node -> {
                if (attach(node)) {
                    prepareSidecar(node);
                    onFirstStart(node);
                }
            });
        } catch (DockerException | FaultException e) {
            throw new EnvironmentException(
                    "cannot attach to the containers: "
                            + String.valueOf(e.getMessage()).strip(),
                    e);
        }
    }

    /** Refuses a container whose faults would reach others, and suspends its restart policy. */
    private void adopt(Node node, String id) {
        HostConfig config = client.inspectContainerCmd(id).exec().getHostConfig();
        if (Stream.of(config.getNetworkMode(), config.getPidMode())
                .anyMatch(mode -> mode != null && mode.matches("host|container:.*"))) {
            throw new EnvironmentException(node
                    + " shares a network or PID namespace, so its faults would hit other programs; give it its own");
        }
        if (Boolean.TRUE.equals(config.getAutoRemove())) {
            throw new EnvironmentException(
                    node + " is removed when it exits, so it cannot restart; turn auto-remove off");
        }
        sidecars.put(node, sidecar(node).withContainer(id));
        watchdog.guard(id, nodes().contains(node), config);
        RestartPolicy policy = config.getRestartPolicy();
        if (policy != null && !Set.of("", "no").contains(policy.getName())) {
            suspendedPolicies.put(id, policy);
            client.updateContainerCmd(id).withRestartPolicy(NO_RESTART).exec();
        }
    }

    /** Waits until a node accepts connections or has exited for good, which the readiness check then reports. */
    private void awaitListening(Node node) {
        if (!Polling.until(done -> done, () -> hasSettled(node), POLL_INTERVAL, LISTEN_TIMEOUT)) {
            throw new EnvironmentException(node + " accepts no connections on port "
                    + containers.clientPort(node).orElse(0) + " after " + LISTEN_TIMEOUT.toSeconds()
                    + " s; make it listen on 0.0.0.0, or name its port with --compose-nodes SERVICE:PORT"
                    + ContainerLogs.forError(client, sidecar(node).container()));
        }
    }

    private boolean hasSettled(Node node) {
        // Many set-ups rely on their restart policy until a dependency is up.
        for (String id : suspendedPolicies.keySet()) {
            var state = client.inspectContainerCmd(id).exec().getState();
            if (!Boolean.TRUE.equals(state.getRunning()) && !Objects.equals(state.getExitCodeLong(), 0L)) {
                client.startContainerCmd(id).exec();
            }
        }
        String container = sidecar(node).container();
        Map<String, String> addresses = helpers.addresses(container);
        if (addresses.isEmpty()) {
            return !suspendedPolicies.containsKey(container);
        }
        joinNetworks(addresses.keySet());
        OptionalInt port = containers.clientPort(node);
        return port.isEmpty()
                || clients.shell()
                        .run("timeout 1 bash -c ': </dev/tcp/"
                                + addresses.values().iterator().next() + "/" + port.getAsInt() + "' || echo closed")
                        .isEmpty();
    }

    private void joinNetworks(Set<String> networks) {
        Set<String> joined = helpers.addresses(clients.sidecarId()).keySet();
        networks.stream()
                .filter(id -> !joined.contains(id))
                .forEach(id -> client.connectToNetworkCmd()
                        .withNetworkId(id)
                        .withContainerId(clients.sidecarId())
                        .exec());
    }

    private List<String> addresses(String container) {
        return helpers.addresses(container).entrySet().stream()
                .sorted(Comparator.comparingInt(entry -> -networkSizes.getOrDefault(entry.getKey(), 0)))
                .map(Map.Entry::getValue)
                .toList();
    }

    /** Gives a container that has just started a new sidecar. Returns false if it has exited already. */
    private boolean attach(Node node) {
        long start = System.nanoTime();
        Sidecar previous = sidecar(node);
        List<String> addresses = addresses(previous.container());
        Sidecar next;
        try {
            next = helpers.attach(node, previous.container(), addresses);
        } catch (FaultException e) {
            if (hasExited(node)) {
                stopped(node);
                return false;
            }
            throw e;
        }
        boolean impaired = links.reapplyAfter(() -> {
            network.forget(node);
            sidecars.replaceAll((other, sidecar) -> sidecar.withAddresses(sidecar.addresses().stream()
                    .filter(address -> !addresses.contains(address))
                    .toList()));
            sidecars.put(node, next);
        });
        synchronized (down) {
            down.remove(node);
            addresses.stream().findFirst().ifPresent(address -> ports.route(node, address));
        }
        if (impaired) {
            recordGap(node, Duration.ofNanos(System.nanoTime() - start));
        }
        if (!previous.sidecarId().equals(clients.sidecarId())) {
            previous.shell().close();
            OneShotContainers.removeIfExists(client, previous.sidecarId());
        }
        return true;
    }

    /** Returns whether a helper failed because its container exited, which the engine notices with a delay. */
    private boolean hasExited(Node node) {
        return Polling.until(Optional::isEmpty, () -> processes.pid(node), POLL_INTERVAL, Duration.ofSeconds(2))
                .isEmpty();
    }

    private void recordGap(Node node, Duration gap) {
        String line = Instant.now() + " network faults were reapplied " + gap.toMillis() + " ms after " + node
                + " restarted\n";
        try {
            Files.writeString(
                    request.directory().resolve("fault-gaps.log"),
                    line,
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        } catch (IOException e) {
            request.progress().accept(line.strip());
        }
    }

    @Override
    public void restart(Node node) {
        // This container may get the address of one that has crashed.
        sidecars.keySet().forEach(other -> {
            synchronized (down) {
                if (processes.pid(other).isEmpty()) {
                    stopped(other);
                }
            }
        });
        client.startContainerCmd(sidecar(node).container()).exec();
        processes.watch(node);
        containers.restarted(node);
        if (attach(node)) {
            try {
                onRestart(node);
            } catch (FaultException e) {
                if (!hasExited(node)) {
                    throw e;
                }
            }
        }
    }

    @Override
    public void stopped(Node node) {
        down.add(node);
        ports.removeRoute(node);
    }

    @Override
    public void signalDescendants(Node node, long pid, String signal) {
        tracers.signalDescendants(node, pid, signal);
    }

    @Override
    public boolean completed(ProcessExit exit) {
        return services().contains(exit.node()) && Objects.equals(exit.status(), 0);
    }

    @Override
    public void close() {
        try {
            super.close();
            suspendedPolicies.forEach(this::restorePolicy);
        } finally {
            watchdog.close();
            containers.stop();
        }
    }

    private void restorePolicy(String container, RestartPolicy policy) {
        try {
            client.updateContainerCmd(container).withRestartPolicy(policy).exec();
        } catch (NotFoundException removed) {
            return; // it belonged to the run
        }
    }
}
