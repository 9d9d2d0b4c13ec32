package io.schism.docker.internal;

import com.github.dockerjava.api.DockerClient;
import io.schism.api.environment.Environment;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.environment.InternalFailure;
import io.schism.api.spi.environment.ServerDigests;
import io.schism.api.spi.event.RunExtension;
import io.schism.api.spi.storage.DeclaredStorage;
import io.schism.api.spi.storage.Medium;
import io.schism.api.spi.tap.PeerTls;
import io.schism.api.spi.tap.Tappable;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.docker.internal.image.LocalImages;
import io.schism.docker.internal.owned.OwnedResources;
import io.schism.docker.internal.sidecar.PortForwarder;
import io.schism.docker.internal.sidecar.Sidecar;
import io.schism.linux.spi.clock.VdsoClocks;
import io.schism.linux.spi.limits.CpuLimits;
import io.schism.linux.spi.network.ContainerNetwork;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.ClockControl;
import io.schism.nemesis.control.ContainerControl;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.CpuControl;
import io.schism.nemesis.control.DiskControl;
import io.schism.nemesis.control.FreezeControl;
import io.schism.nemesis.control.MemoryControl;
import io.schism.nemesis.control.NameCache;
import io.schism.nemesis.control.NetworkControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Injects faults into containers of any origin and connects clients to them. Needs only the Docker API: a
 * sidecar in each node's network namespace filters packets, a tracer in its PID namespace skews clocks, and one more
 * sidecar carries the clients' connections. An {@linkplain AgentContainer agent} runs the
 * {@linkplain PeerProxy proxy} and the disks. Every resource carries the run's label, which {@link #close} and
 * {@code ./schism clean} use to remove it.
 */
abstract class ContainerEnvironment
        implements Environment, ServerDigests, Tappable, RunExtension, ContainerProcesses.Owner, DeclaredStorage.Owner {
    final DockerEngine engine;
    final DockerClient client;
    final Helpers helpers;
    final Map<Node, Sidecar> sidecars = new ConcurrentHashMap<>();

    final ContainerProcesses processes;
    final ContainerNetwork network;
    final Tracers tracers;

    /** The sidecar from which clients connect. */
    volatile Sidecar clients;

    /** Carries the traffic of peers and clients. Without it, clients use the {@link #tunnel}. */
    final Optional<PeerProxy> proxy;

    final Instrumentation instrumentation;
    final DeclaredStorage storage = new DeclaredStorage(this::erase);

    /** Adds a note to the verdict and the report. */
    volatile Consumer<String> notes = note -> {};

    /** Carries client connections to the nodes. Empty if the clients' proxy can connect to them directly. */
    private final Optional<PortForwarder> tunnel;

    private final Map<Node, LogFollower> logs = new ConcurrentHashMap<>();
    private final Setup setup;
    private final List<Node> nodes;
    private final DockerCleanup cleanup;
    private final ExecutorService executor = Executors.newCachedThreadPool(DaemonThread.named("schism-docker"));

    /** Completes with the reason if the nodes are permanently lost. Cancelled when the run ends. */
    private final CompletableFuture<String> lost = new CompletableFuture<>();

    private final HostProcesses host;
    private final VdsoClocks clocks;
    private final FreezeControl freezeControl;
    private final ContainerLimits limits;
    private final CpuLimits cpu;
    private final ContainerCaches nameCaches;
    private final ContainerReplacement replacement;
    private volatile Set<Control<?>> requiredControls = Set.of();
    private volatile Optional<KeyReader> keyReader = Optional.empty();

    /**
     * What all container environments need; see {@link DockerOptions}.
     *
     * @param foreign whether the user defined the containers, so that their processes and network devices are unknown
     * @param reachable whether the engine's machine has an address on the nodes' networks
     */
    record Setup(
            String run,
            List<Node> nodes,
            String sidecarImage,
            Path logs,
            Optional<String> monotonicUnsupportedReason,
            boolean foreign,
            boolean reachable,
            Instrumentation.Wanted wanted) {}

    ContainerEnvironment(DockerEngine engine, Setup setup, HostProcesses host) {
        this.engine = engine;
        this.client = engine.client();
        this.setup = setup;
        this.nodes = setup.nodes();
        this.host = host;
        this.cleanup = new DockerCleanup(engine);
        this.helpers = new Helpers(client, setup.run(), setup.sidecarImage());
        this.clients = helpers.sidecar(Node.CLIENTS, () -> {});
        // The engine mostly waits for the kernel while it connects a sidecar, so the agent starts meanwhile.
        CompletableFuture<Void> ownSidecars = inParallel(setup.foreign() ? List.of() : nodes, this::startSidecar);
        try {
            this.instrumentation = new Instrumentation(
                    setup.wanted(), nodes, helpers, clients, this::logAgentError, () -> onHelperExit("Schism's agent"));
        } finally {
            await(ownSidecars);
        }
        this.proxy = instrumentation
                .agent()
                .filter(any -> instrumentation.noProxy().isEmpty())
                .map(agent -> new PeerProxy(agent, helpers, clients, this::packets));
        this.tunnel = proxy.isPresent() && setup.reachable() && helpers.isRoutable(clients)
                ? Optional.empty()
                : Optional.of(new PortForwarder(clients, LocalImages.tunnel(), () -> onSidecarExit(Node.CLIENTS)));
        instrumentation.missing().forEach(setup.wanted().progress());
        Optional<String> noCgroups = engine.limits().control();
        Freezer freezer = new Freezer(client);
        // A signal from the host would stop only PID 1, which need not be the server of a foreign container.
        this.tracers = new Tracers(
                client,
                helpers,
                setup.foreign(),
                freezer,
                setup.foreign() ? HostProcesses.invisible() : host,
                this::sidecar);
        this.processes = new ContainerProcesses(client, freezer, host, this::sidecar, this);
        this.clocks = new VdsoClocks(
                node -> processes.pid(node).map(pid -> tracers.attach(node, pid, () -> processes.isPaused(node, pid))),
                processes::withNodeLock,
                () -> noCgroups.or(() -> tracers.unsupportedReason(Node.CLIENTS)),
                setup.monotonicUnsupportedReason());
        this.nameCaches = new ContainerCaches(processes, tracers);
        this.replacement = new ContainerReplacement(engine, processes, nodes, this::sidecar, this::replacer);
        this.freezeControl = processes.freezer(noCgroups);
        this.limits = new ContainerLimits(engine, this::sidecar, noCgroups);
        this.cpu = new CpuLimits(limits.quotas());
        this.network = new ContainerNetwork(nodes, this::sidecar, !setup.foreign(), LocalImages.shaper(), executor);
    }

    /** Returns the steps of a replacement that depend on who has defined the containers. */
    abstract ContainerReplacement.Owner replacer();

    /** Starts the sidecar that owns the network namespace of a node whose container Schism creates. */
    final void startSidecar(Node node) {
        Sidecar sidecar = helpers.sidecar(node, () -> onSidecarExit(node));
        sidecars.put(node, sidecar);
        Egress.block(sidecar);
    }

    /** Runs a constructor, and removes what it has created if it fails. */
    static <E extends ContainerEnvironment> E createOrCleanUp(
            DockerEngine engine, String run, Supplier<E> constructor) {
        try {
            E environment = constructor.get();
            ((ContainerEnvironment) environment).tunnel.ifPresent(PortForwarder::awaitStart);
            return environment;
        } catch (RuntimeException e) {
            // docker-java throws many exception types, including on interrupt, so clean up after any of them.
            new DockerCleanup(engine).removeOwn(run);
            throw e instanceof EnvironmentException
                    ? e
                    : new EnvironmentException("cannot set up the containers: " + e.getMessage(), e);
        }
    }

    /** Puts what the run lacks into its verdict and report. */
    @Override
    public void attach(Run run) {
        notes = run.events()::note;
        instrumentation.missing().forEach(notes);
    }

    @Override
    public Optional<DiskControl> disks() {
        return instrumentation.diskControl();
    }

    @Override
    public DeclaredStorage storage() {
        return storage;
    }

    /** Empties the data directory of a dead node, and returns whether that had data. */
    abstract boolean erase(Node node);

    @Override
    public Optional<InternalFailure> internalFailure() {
        return Stream.of(
                        proxy.flatMap(peers -> peers.relay().defect()),
                        instrumentation.agent().flatMap(AgentContainer::internalFailure))
                .flatMap(Optional::stream)
                .min(Comparator.comparingLong(InternalFailure::nanoTime));
    }

    @Override
    public Optional<String> tapUnsupportedReason() {
        return instrumentation.noProxy();
    }

    @Override
    public void tap(Tap newTap) {
        instrumentation.tap(newTap);
    }

    @Override
    public void terminateTls(PeerTls system) {
        KeyReader reader = new KeyReader(client, helpers, clients.sidecarId(), system);
        keyReader = Optional.of(reader);
        instrumentation.agent().orElseThrow().terminateTls((node, port) -> reader.send(sidecar(node), port));
    }

    @Override
    public Optional<Bypass> tlsPassedThrough() {
        return instrumentation.agent().flatMap(AgentContainer::tlsPassedThrough);
    }

    @Override
    public Journal journal(Pattern files) throws IOException {
        return instrumentation.agent().orElseThrow().journal(files);
    }

    /** Reports a change of a node that is not running to the tap. */
    void changed(Node node, NodeChange change) {
        if (!services().contains(node)) {
            instrumentation.changed(node, change);
        }
    }

    /** Sends new connections of clients to a node that has started. */
    void route(Node node) {
        proxy.ifPresent(peers -> peers.relay().reachable(node, true));
        tunnel.ifPresent(ports -> sidecar(node).addresses().stream().limit(1).forEach(at -> ports.route(node, at)));
    }

    /** Refuses connections of clients to a node that has stopped. */
    void removeRoute(Node node) {
        proxy.ifPresent(peers -> peers.relay().reachable(node, false));
        tunnel.ifPresent(ports -> ports.removeRoute(node));
    }

    /** Returns the local address of a port of a node. The proxy offers only the client port. */
    InetSocketAddress forwarded(Node node, int port) {
        return proxy.map(peers -> peers.clientAddress(node))
                .orElseGet(() -> tunnel.orElseThrow().address(node, port));
    }

    /** Adds a node whose sidecar owns its addresses to the proxy, which the run must have. */
    void addToProxy(Node node, int clientPort) {
        proxy.orElseThrow().add(sidecar(node), clientTarget(node, clientPort));
    }

    /** Returns where this machine reaches a port of a node. */
    InetSocketAddress clientTarget(Node node, int port) {
        return tunnel.map(ports -> ports.address(node, port))
                .orElseGet(() -> new InetSocketAddress(sidecar(node).address(), port));
    }

    /** Redirects the peer traffic of all nodes, after some were added to the proxy. */
    void redirectPeers() {
        proxy.ifPresent(peers -> forEachInParallel(peers.nodes(), peers::redirect));
    }

    @Override
    public String name() {
        return "docker";
    }

    @Override
    public List<Node> nodes() {
        return nodes;
    }

    @Override
    public void prepare(Set<Control<?>> controls) {
        requiredControls = Set.copyOf(controls);
    }

    /** Starts the programs that the run's network faults need in a node's sidecar. */
    void prepareSidecar(Node node) {
        boolean shapes =
                requiredControls.contains(Control.PACKETS) || requiredControls.contains(Control.SINGLE_PACKETS);
        if (shapes || requiredControls.contains(Control.LINKS)) {
            network.preparePartitions(node);
        }
        if (shapes && proxy.isEmpty()) {
            network.preparePackets(node);
        }
    }

    /** Watches a node after its first start, and prepares its clock faults. */
    void onFirstStart(Node node) {
        watch(node);
        if (skewsClockOf(node)) {
            clocks.prepare(node);
        }
        if (nodes.contains(node)
                && (requiredControls.contains(Control.CONTAINERS) || requiredControls.contains(Control.NAMES))) {
            nameCaches().ifPresent(caches -> caches.of(node));
        }
    }

    /** Watches for the exit of a container that has just started, and follows its log. */
    void watch(Node node) {
        processes.watch(node);
        followLog(node);
    }

    void followLog(Node node) {
        log(node).follow(sidecar(node).container());
    }

    private LogFollower log(Node node) {
        return logs.computeIfAbsent(node, any -> new LogFollower(client, logFile(node)));
    }

    private void logAgentError(String text) {
        try {
            Files.writeString(
                    Files.createDirectories(setup.logs()).resolve("disks.log"),
                    text,
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        } catch (IOException e) {
            // The failure itself is reported as an internal failure.
        }
    }

    private Path logFile(Node node) {
        return setup.logs().resolve(node.name()).resolve("container.log");
    }

    @Override
    public Optional<Path> liveLog(Node node) {
        return Optional.of(logFile(node));
    }

    private boolean skewsClockOf(Node node) {
        return requiredControls.contains(Control.CLOCKS) && !services().contains(node);
    }

    @Override
    public List<String> imageIds() {
        return nodes().stream().map(processes::imageId).distinct().toList();
    }

    @Override
    public boolean runsForeignServer() {
        ServerPrograms programs = new ServerPrograms(client, helpers);
        Map<Node, Boolean> foreign = new ConcurrentHashMap<>();
        await(inParallel(nodes, node -> foreign.put(node, programs.hasForeign(sidecar(node)))));
        return foreign.containsValue(true);
    }

    @Override
    public Set<String> serverDigests() {
        ServerPrograms programs = new ServerPrograms(client, helpers);
        Map<Node, Set<String>> found = new ConcurrentHashMap<>();
        await(inParallel(nodes, node -> found.put(node, programs.digests(sidecar(node)))));
        return found.containsValue(Set.of())
                ? Set.of()
                : Set.copyOf(found.values().stream().flatMap(Set::stream).toList());
    }

    @Override
    public ProcessControl processes() {
        return processes;
    }

    @Override
    public NetworkControl network() {
        return proxy.isPresent() ? proxy.get() : packets();
    }

    /** Returns the control that impairs packets, as opposed to the streams in the proxy. */
    NetworkControl packets() {
        return network;
    }

    @Override
    public Optional<ClockControl> clocks() {
        return Optional.of(clocks);
    }

    @Override
    public Optional<FreezeControl> freezer() {
        return Optional.of(freezeControl);
    }

    @Override
    public Optional<NameCache.Source> nameCaches() {
        return setup.foreign() ? Optional.of(nameCaches) : Optional.empty();
    }

    @Override
    public Optional<ContainerControl> containerControl() {
        return Optional.of(replacement);
    }

    @Override
    public Optional<CpuControl> cpu() {
        return Optional.of(cpu);
    }

    @Override
    public Optional<MemoryControl> memory() {
        return Optional.of(limits);
    }

    @Override
    public Optional<String> lossReason() {
        return lost.isDone() && !lost.isCancelled() ? Optional.of(lost.join()) : Optional.empty();
    }

    @Override
    public void onLoss(Runnable listener) {
        var _ = lost.thenRun(listener);
    }

    /** Ends the run after the exit of a sidecar, which only sleeps and never exits on its own. */
    void onSidecarExit(Node node) {
        onHelperExit("the sidecar of " + node);
    }

    private void onHelperExit(String helper) {
        lose(
                helper
                        + " exited during the run: the container engine was restarted or stopped, or the container was removed");
    }

    /** Ends the run with a {@link #lossReason}. */
    void lose(String reason) {
        lost.complete(reason);
    }

    /** Reapplies the active limits and clock skew to a new process. */
    void onRestart(Node node) {
        cpu.reapply(node);
        clocks.started(node);
        if (skewsClockOf(node)) {
            executor.execute(() -> {
                try {
                    clocks.prepare(node);
                } catch (FaultException e) {
                    return; // the next clock fault retries and reports the error
                }
            });
        }
    }

    @Override
    public String logTail(Node node, int lines) {
        return ContainerLogs.tail(client, sidecar(node).container(), lines);
    }

    @Override
    public void close() {
        lost.cancel(false);
        replacement.close();
        keyReader.ifPresent(KeyReader::close);
        finishAll();
        instrumentation.agent().ifPresent(AgentContainer::catchUp);
        tunnel.ifPresent(PortForwarder::close);
        // A shell's end removes its rules. With the proxy, a node that had survived could then talk unobserved.
        proxy.ifPresentOrElse(PeerProxy::close, this::closeShells);
        tracers.close();
        host.close();
        network.close();
        executor.shutdownNow();
        try {
            cleanup.removeOwn(setup.run());
        } finally {
            closeShells();
            instrumentation.agent().ifPresent(AgentContainer::close);
        }
    }

    /** Idempotent. */
    private void closeShells() {
        clients.shell().close();
        sidecars.values().forEach(sidecar -> sidecar.shell().close());
    }

    /** Stops proxied nodes and saves the logs of all, giving up after a timeout if the engine hangs. */
    private void finishAll() {
        CompletableFuture<?>[] saved = sidecars.keySet().stream()
                .map(node -> CompletableFuture.runAsync(() -> finish(node), executor))
                .toArray(CompletableFuture<?>[]::new);
        try {
            CompletableFuture.allOf(saved).get(2 * ContainerLogs.TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException lost) {
            return; // cleanup must continue regardless
        }
    }

    private void finish(Node node) {
        try {
            // Writes are checked until the end, so a node must not outlive the proxy that shows its messages.
            if (proxy.isPresent()) {
                processes.kill(node);
            }
        } finally {
            log(node).catchUp(sidecar(node).container(), true);
        }
    }

    /** Saves the rest of the log of a stopped container that is about to be replaced. */
    void saveLog(Node node) {
        log(node).catchUp(sidecar(node).container(), false);
    }

    /** Removes the stopped container of a node, if it has one, with all that only the container has stored. */
    void removeContainer(Node node) {
        String container = sidecar(node).container();
        if (!container.isEmpty()) {
            saveLog(node);
            sidecars.put(node, sidecar(node).withContainer(""));
            new OwnedResources(client).removeOwnContainer(container);
            storage.after(node, Medium.Event.REPLACED);
        }
    }

    Sidecar sidecar(Node node) {
        Sidecar sidecar = node.equals(Node.CLIENTS) ? clients : sidecars.get(node);
        if (sidecar == null) {
            throw new EnvironmentException("unknown node " + node + "; this run has " + nodes);
        }
        return sidecar;
    }

    /**
     * Runs a step for several nodes in parallel. Waits for all of them even if one fails, so that no container is
     * created after cleanup.
     */
    void forEachInParallel(Collection<Node> targets, Consumer<Node> step) {
        await(inParallel(targets, step));
    }

    private CompletableFuture<Void> inParallel(Collection<Node> targets, Consumer<Node> step) {
        return CompletableFuture.allOf(targets.stream()
                .map(node -> CompletableFuture.runAsync(() -> step.accept(node), executor))
                .toArray(CompletableFuture<?>[]::new));
    }

    private static void await(CompletableFuture<Void> steps) {
        try {
            steps.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof EnvironmentException environmentException
                    ? environmentException
                    : new EnvironmentException("cannot set up the containers: " + e.getCause(), e);
        }
    }
}
