package io.schism.docker.internal;

import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.HostConfig;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.environment.Launcher;
import io.schism.api.environment.NodeConfig;
import io.schism.api.environment.provider.EnvironmentRequest;
import io.schism.api.spi.environment.AwaitsNodes;
import io.schism.api.spi.storage.Mounts;
import io.schism.api.system.DataFiles;
import io.schism.api.system.DataLayout;
import io.schism.api.system.NodeRequirements;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.docker.internal.owned.OwnedResources;
import io.schism.docker.internal.sidecar.Sidecar;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.Polling;
import io.schism.nemesis.control.NameControl;
import io.schism.nemesis.control.NetworkControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessExit;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Attaches faults to {@link UserContainers}. Where it can, it prepares them before they start: a holder owns a node's
 * network namespace, as in {@link DockerEnvironment}, and a disk is mounted on its data directory. Any other container
 * owns its namespace, so each restart needs a new sidecar. Restart policies are suspended during the run, because they
 * would end kills and hide crashes.
 */
public final class AttachedEnvironment extends ContainerEnvironment implements AwaitsNodes {
    private static final Duration LISTEN_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final Duration ROUTE_INTERVAL = Duration.ofMillis(100);

    private static final String RUNNING =
            "the containers were running already; let Schism start them, such as from a field that is not static";

    final HealingWatchdog watchdog = new HealingWatchdog(engine);

    private final String run;
    private final String helperImage;
    private final EnvironmentRequest request;
    private final UserContainers containers;
    private final Map<Node, DataDirectory> data;

    /** The nodes of which a note already names an emptied directory. */
    private final Set<Node> emptied = ConcurrentHashMap.newKeySet();

    private final ReappliedNetwork links;
    private final ContainerNames names;
    private final ComposeReplacement replacer;

    /** The holders that others have succeeded, and whose exit is therefore expected. */
    private final Set<String> abandoned = ConcurrentHashMap.newKeySet();

    /** The containers that have a holder. */
    private final Set<Node> held = ConcurrentHashMap.newKeySet();

    private final Map<Node, UserContainers.DiskVolume> volumes = new HashMap<>();
    private final Set<Node> down = ConcurrentHashMap.newKeySet();

    /** The restarted nodes that do not listen yet, each with a token for that start. */
    private final Map<Node, Object> starting = new ConcurrentHashMap<>();

    private final RestartPolicies policies = new RestartPolicies(engine);

    /** The number of containers on each network, by network ID. */
    private final Map<String, Integer> networkSizes = new ConcurrentHashMap<>();

    private volatile Duration awaitedStart = Duration.ZERO;

    private AttachedEnvironment(
            DockerEngine engine,
            Setup setup,
            EnvironmentRequest request,
            UserContainers containers,
            Map<Node, DataDirectory> data) {
        super(engine, setup, HostProcesses.ofThisMachine());
        this.run = setup.run();
        this.helperImage = setup.sidecarImage();
        this.request = request;
        this.containers = containers;
        this.data = data;
        this.replacer = new ComposeReplacement(client, helpers, containers, new Replaced());
        this.links =
                new ReappliedNetwork(network, node -> !sidecar(node).addresses().isEmpty(), down::contains);
        this.names = new ContainerNames(
                setup.nodes(),
                containers.services(),
                this::sidecar,
                processes::withNodeLock,
                this::namesUnsupportedReason);
        instrumentation
                .disks()
                .ifPresent(disks -> data.forEach((node, directory) ->
                        volumes.put(node, new UserContainers.DiskVolume(disks.volume(node), directory.path()))));
        // Until a container runs, the clients' sidecar stands in for its own, to find out what the kernel supports.
        Stream.concat(setup.nodes().stream(), containers.services().stream())
                .forEach(node -> sidecars.put(node, clients.withAddresses(List.of())));
    }

    /**
     * Creates the environment without starting the user's containers.
     *
     * @throws EnvironmentException if the setup fails; anything already created is removed
     */
    public static AttachedEnvironment create(
            DockerEngine engine, EnvironmentRequest request, UserContainers containers) {
        String run = DockerCleanup.id(request.directory());
        NodeRequirements system = NodeRequirements.of(request.database());
        Map<Node, NodeDefinition> definitions = containers.definitions();
        Map<Node, DataDirectory> data = new HashMap<>();
        DataFiles layout = DataLayout.of(request.database());
        definitions.forEach((node, definition) -> {
            DataFinder observed = new DataFinder(containers.createdFiles(node), containers.likeliestData(node));
            DataDirectory.find(definition, containers.mounts(node), observed, system, layout)
                    .ifPresent(directory -> data.put(node, directory));
        });
        containers.notes().forEach(request.progress());
        Setup setup = new Setup(
                run,
                request.nodes(),
                engine.sidecarImage(request.containers().helperImage(), request.progress()),
                request.directory().resolve("nodes"),
                system.monotonicClockUnsupportedReason(),
                true,
                containers.hasGateways(),
                Instrumentation.Wanted.by(
                        request,
                        proxyUnsupportedReason(containers, definitions),
                        disksUnsupportedReason(containers, definitions, data)));
        return createOrCleanUp(engine, run, () -> new AttachedEnvironment(engine, setup, request, containers, data));
    }

    private static Optional<String> proxyUnsupportedReason(
            UserContainers containers, Map<Node, NodeDefinition> definitions) {
        if (definitions.isEmpty()) {
            return Optional.of(RUNNING);
        }
        if (definitions.keySet().stream()
                .anyMatch(node -> containers.clientPort(node).isEmpty())) {
            return Optional.of("the proxy needs the client port of the nodes; define them in a Compose file");
        }
        return containers.holdersUnsupportedReason();
    }

    private static Optional<String> disksUnsupportedReason(
            UserContainers containers, Map<Node, NodeDefinition> definitions, Map<Node, DataDirectory> data) {
        if (definitions.isEmpty()) {
            return Optional.of(RUNNING);
        }
        for (Node node : new TreeSet<>(definitions.keySet())) {
            DataDirectory directory = data.get(node);
            Optional<String> reason = directory == null
                    ? Optional.of("the data directory of " + node + " is not known; name it " + containers.dataHint())
                    : containers.diskUnsupportedReason(node, directory.path());
            if (reason.isPresent()) {
                return reason;
            }
        }
        return Optional.empty();
    }

    @Override
    public void attach(Run started) {
        super.attach(started);
        containers.notes().forEach(notes);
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
    NetworkControl packets() {
        return links;
    }

    @Override
    public Optional<NameControl> nameControl() {
        return Optional.of(names);
    }

    /** Without a holder, a node would look names up before the rules could be in its new network namespace. */
    private Optional<String> namesUnsupportedReason() {
        return containers
                .holdersUnsupportedReason()
                .or(() -> proxy.isPresent() || containers.alwaysUsesHolders()
                        ? Optional.empty()
                        : Optional.of("the nodes own their network namespaces; define them in a Compose file"));
    }

    @Override
    public InetSocketAddress clientAddress(Node node) {
        OptionalInt port = containers.likelyClientPort(node);
        return port.isPresent() ? forwarded(node, port.getAsInt()) : InetSocketAddress.createUnresolved(node.name(), 0);
    }

    /**
     * Returns the local address of a port of a container. Empty until it has started, or if the proxy lacks the port.
     */
    public Optional<InetSocketAddress> address(Node node, int port) {
        boolean offered = proxy.isEmpty() || containers.clientPort(node).equals(OptionalInt.of(port));
        return sidecar(node).container().isEmpty() || !offered ? Optional.empty() : Optional.of(forwarded(node, port));
    }

    @Override
    public void start(Launcher launcher) {
        try {
            nodes().forEach(node -> changed(node, NodeChange.STARTING));
            Map<Node, String> ids = containers.start(new Prepared());
            long launched = System.nanoTime();
            data.forEach((node, directory) -> storage.declare(
                    node,
                    directory.storage(
                            containers.mounts(node),
                            containers.dataHint(),
                            path -> DataFinder.isLinked(client, Objects.requireNonNull(ids.get(node)), path))));
            ids.forEach((node, id) -> {
                adopt(node, id);
                var _ = DockerCleanup.borrow(client, run, id);
            });
            nodes().forEach(this::awaitListening);
            countNetworks(ids.values());
            clients = clients.withAddresses(addresses(clients.sidecarId()));
            forEachInParallel(ids.keySet(), node -> {
                if (attach(node)) {
                    saveLog(node); // the system may read it as soon as it is ready
                    prepareSidecar(node);
                    onFirstStart(node);
                }
            });
            awaitedStart = Duration.ofNanos(System.nanoTime() - launched);
            containers.awaitSetUp();
        } catch (DockerException | FaultException e) {
            throw new EnvironmentException(
                    "cannot attach to the containers: "
                            + String.valueOf(e.getMessage()).strip(),
                    e);
        }
    }

    @Override
    public Duration awaitedStart() {
        return awaitedStart;
    }

    private void countNetworks(Collection<String> ids) {
        ids.forEach(id -> helpers.addresses(id).keySet().forEach(key -> networkSizes.merge(key, 1, Integer::sum)));
    }

    private final class Prepared implements UserContainers.Preparation {
        @Override
        public String run() {
            return run;
        }

        @Override
        public String helperImage() {
            return helperImage;
        }

        @Override
        public boolean needsHolders() {
            return proxy.isPresent();
        }

        @Override
        public String startHolder(Node node, String network, List<String> aliases) {
            return helpers.holder(node, network, aliases);
        }

        @Override
        public void hold(Map<Node, String> holders) {
            countNetworks(holders.values());
            forEachInParallel(
                    holders.keySet(),
                    node -> sidecars.put(node, adoptHolder(node, Objects.requireNonNull(holders.get(node)))));
            held.addAll(holders.keySet());
            proxy.ifPresent(peers -> nodes().forEach(
                            node -> addToProxy(node, containers.clientPort(node).orElseThrow())));
            redirectPeers();
        }

        @Override
        public Optional<UserContainers.DiskVolume> disk(Node node) {
            return Optional.ofNullable(volumes.get(node));
        }
    }

    private Sidecar adoptHolder(Node node, String holder) {
        Sidecar sidecar = helpers.adopt(node, holder, addresses(holder), () -> {
            if (!abandoned.contains(holder)) {
                onSidecarExit(node);
            }
        });
        Egress.block(sidecar);
        return sidecar;
    }

    @Override
    ContainerReplacement.Owner replacer() {
        return replacer;
    }

    private final class Replaced implements ComposeReplacement.Host {
        @Override
        public Sidecar sidecar(Node node) {
            return AttachedEnvironment.this.sidecar(node);
        }

        @Override
        public void removeContainer(Node node) {
            String container = sidecar(node).container();
            stopped(node); // it may have crashed
            AttachedEnvironment.this.removeContainer(node);
            watchdog.release(container);
            policies.forget(container);
        }

        @Override
        public void adoptContainer(Node node, String container) {
            adopt(node, container);
        }

        @Override
        public void moveTo(Node node, String holder) {
            Sidecar previous = sidecar(node);
            Sidecar next = adoptHolder(node, holder);
            var _ = links.reapplyAfter(() -> {
                network.forget(node);
                sidecars.put(node, next);
            });
            proxy.ifPresent(peers -> peers.move(
                    next, clientTarget(node, containers.clientPort(node).orElseThrow())));
            names.reapply(node);
            prepareSidecar(node);
            abandoned.add(previous.sidecarId());
            previous.shell().close();
        }

        @Override
        public void note(String line) {
            notes.accept(line);
        }

        @Override
        public void lose(String reason) {
            AttachedEnvironment.this.lose(reason);
        }
    }

    /** Refuses a container whose faults would reach others, and suspends its restart policy. */
    private void adopt(Node node, String id) {
        HostConfig config = client.inspectContainerCmd(id).exec().getHostConfig();
        if (Stream.of(held.contains(node) ? null : config.getNetworkMode(), config.getPidMode())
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
        policies.suspend(node, id, config.getRestartPolicy());
    }

    /** Waits until a node accepts connections or has exited for good, which the readiness check then reports. */
    private void awaitListening(Node node) {
        if (!Polling.until(done -> done, () -> hasSettled(node), POLL_INTERVAL, LISTEN_TIMEOUT)) {
            throw new EnvironmentException(node + " accepts no connections on port "
                    + containers.clientPort(node).orElse(0) + " after " + LISTEN_TIMEOUT.toSeconds()
                    + " s, or only while its start script is busy; make it listen on 0.0.0.0, or name its port with --compose-nodes SERVICE:PORT"
                    + ContainerLogs.forError(client, sidecar(node).container()));
        }
    }

    private boolean hasSettled(Node node) {
        // Many set-ups rely on their restart policy until a dependency is up.
        sidecars.forEach((other, sidecar) -> {
            if (policies.isSuspended(sidecar.container())) {
                var state =
                        client.inspectContainerCmd(sidecar.container()).exec().getState();
                if (!Boolean.TRUE.equals(state.getRunning()) && !Objects.equals(state.getExitCodeLong(), 0L)) {
                    changed(other, NodeChange.STARTING);
                    client.startContainerCmd(sidecar.container()).exec();
                }
            }
        });
        Sidecar sidecar = sidecar(node);
        Map<String, String> addresses =
                helpers.addresses(held.contains(node) ? sidecar.sidecarId() : sidecar.container());
        if (addresses.isEmpty() || processes.pid(node).isEmpty()) {
            return !policies.isSuspended(sidecar.container());
        }
        if (proxy.isEmpty()) {
            helpers.join(clients.sidecarId(), addresses.keySet());
        }
        OptionalInt port = containers.clientPort(node);
        return port.isEmpty()
                || serves(
                        node,
                        proxy.isEmpty() ? clients : sidecar,
                        addresses.values().iterator().next(),
                        port.getAsInt());
    }

    private boolean serves(Node node, Sidecar from, String address, int port) {
        return containers.serves(node, sidecar(node).container(), () -> accepts(from, address, port));
    }

    private static boolean accepts(Sidecar from, String address, int port) {
        return from.shell()
                .run("timeout 1 bash -c ': </dev/tcp/" + address + "/" + port + "' || echo closed")
                .isEmpty();
    }

    private List<String> addresses(String container) {
        return helpers.addresses(container).entrySet().stream()
                .sorted(Comparator.comparingInt(entry -> -networkSizes.getOrDefault(entry.getKey(), 0)))
                .map(Map.Entry::getValue)
                .toList();
    }

    /**
     * Gives a container that has just started a new sidecar, unless it has a holder. Returns false if it has exited.
     */
    private boolean attach(Node node) {
        if (held.contains(node)) {
            started(node);
            return true;
        }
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
        started(node);
        if (impaired) {
            recordGap(node, Duration.ofNanos(System.nanoTime() - start));
        }
        if (!previous.sidecarId().equals(clients.sidecarId())) {
            previous.shell().close();
            new OwnedResources(client).removeOwnContainer(previous.sidecarId());
        }
        return true;
    }

    private void started(Node node) {
        synchronized (down) {
            OptionalInt port = containers.clientPort(node);
            if (down.remove(node) && held.contains(node) && port.isPresent()) {
                Object start = new Object();
                starting.put(node, start);
                var _ = DaemonThread.start(
                        "schism-route-" + node, () -> routeOnceListening(node, port.getAsInt(), start));
            } else {
                route(node);
            }
        }
    }

    /**
     * Lets clients through to a restarted node once it listens. Before that, the proxy would accept and reset their
     * connections, which makes a call indeterminate that the node itself would have refused.
     */
    private void routeOnceListening(Node node, int port, Object start) {
        Sidecar holder = sidecar(node);
        try {
            var _ = Polling.until(
                    done -> done,
                    () -> !start.equals(starting.get(node))
                            || serves(node, holder, holder.addresses().get(0), port),
                    ROUTE_INTERVAL,
                    LISTEN_TIMEOUT);
        } catch (FaultException e) {
            // A node that cannot be probed must not stay hidden from its clients.
        } finally {
            synchronized (down) {
                if (starting.remove(node, start)) {
                    route(node);
                }
            }
        }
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
                if (!held.contains(other) && processes.pid(other).isEmpty()) {
                    stopped(other);
                }
            }
        });
        changed(node, NodeChange.STARTING);
        replacer.start(node);
        watch(node);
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
        synchronized (down) {
            down.add(node);
            starting.remove(node);
            removeRoute(node);
        }
    }

    /** Without a disk, the engine empties the directory by itself. */
    @Override
    boolean erase(Node node) {
        DataDirectory directory = Objects.requireNonNull(data.get(node));
        Mounts mounts = containers.mounts(node);
        return instrumentation.disks().map(disks -> disks.erase(node)).orElseGet(() -> directory.isInUse(mounts))
                && directory.reportEmptied(node.name(), mounts, containers.dataHint(), note -> {
                    if (emptied.add(node)) {
                        notes.accept(note);
                    }
                });
    }

    @Override
    public void signalDescendants(Node node, long pid, String signal) {
        tracers.signalDescendants(node, pid, signal);
    }

    @Override
    public boolean completed(ProcessExit exit) {
        if (!services().contains(exit.node())) {
            return false;
        }
        boolean failed = !Objects.equals(exit.status(), 0);
        if (failed && !containers.isNeeded(exit.node())) {
            notes.accept("service " + exit.node() + " exited; that is no crash, because the nodes do not use it");
            return true;
        }
        return !failed;
    }

    @Override
    public boolean policyRestarts(ProcessExit exit) {
        return policies.restarts(exit);
    }

    @Override
    public void close() {
        synchronized (down) {
            starting.clear();
        }
        try {
            volumes.forEach(this::reportIfUnused);
            super.close();
            policies.restore();
        } finally {
            watchdog.close();
            containers.stop();
        }
    }

    private void reportIfUnused(Node node, UserContainers.DiskVolume disk) {
        if (!sidecar(node).container().isEmpty()) {
            String warning = node + " stored nothing in " + disk.target()
                    + ", so no disk fault reached its data; name its data directory " + containers.dataHint();
            instrumentation
                    .disks()
                    .orElseThrow()
                    .ifEmpty(node, () -> request.progress().andThen(notes).accept(warning));
        }
    }
}
