package io.schism.docker.internal;

import com.github.dockerjava.api.DockerClient;
import io.schism.api.environment.Environment;
import io.schism.api.environment.EnvironmentException;
import io.schism.docker.internal.image.LocalImages;
import io.schism.docker.internal.sidecar.PortForwarder;
import io.schism.docker.internal.sidecar.Sidecar;
import io.schism.linux.spi.clock.VdsoClocks;
import io.schism.linux.spi.limits.CpuLimits;
import io.schism.linux.spi.network.ContainerNetwork;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.ClockControl;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.CpuControl;
import io.schism.nemesis.control.FreezeControl;
import io.schism.nemesis.control.MemoryControl;
import io.schism.nemesis.control.NetworkControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl;
import io.schism.nemesis.spi.thread.DaemonThread;
import java.nio.file.Path;
import java.util.Collection;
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

/**
 * Injects faults into containers of any origin and connects clients to them. Needs only the Docker API: a
 * sidecar in each node's network namespace filters packets, a tracer in its PID namespace skews clocks, and one more
 * sidecar carries the clients' connections. Every resource carries the run's label, which {@link #close} and
 * {@code ./schism clean} use to remove it.
 */
abstract class ContainerEnvironment implements Environment, ContainerProcesses.Owner {
    final DockerClient client;
    final Helpers helpers;
    final Map<Node, Sidecar> sidecars = new ConcurrentHashMap<>();
    final PortForwarder ports;
    final ContainerProcesses processes;
    final ContainerNetwork network;
    final Tracers tracers;

    /** The sidecar from which clients connect. */
    volatile Sidecar clients;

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
    private volatile Set<Control<?>> requiredControls = Set.of();

    /**
     * What all container environments need; see {@link DockerOptions}.
     *
     * @param foreign whether the user defined the containers, so that their processes and network devices are unknown
     */
    record Setup(
            String run,
            List<Node> nodes,
            String sidecarImage,
            Path logs,
            Optional<String> monotonicUnsupportedReason,
            boolean foreign) {}

    ContainerEnvironment(DockerEngine engine, Setup setup, HostProcesses host) {
        this.client = engine.client();
        this.setup = setup;
        this.nodes = setup.nodes();
        this.host = host;
        this.cleanup = new DockerCleanup(engine);
        this.helpers = new Helpers(client, setup.run(), setup.sidecarImage());
        this.clients = helpers.sidecar(Node.CLIENTS, () -> {});
        this.ports = new PortForwarder(clients, LocalImages.tunnel(), () -> onSidecarExit(Node.CLIENTS));
        Optional<String> noCgroups = engine.limits().control();
        Freezer freezer = new Freezer(client);
        this.tracers = new Tracers(client, helpers, setup.foreign(), freezer, host, this::sidecar);
        this.processes = new ContainerProcesses(client, freezer, host, this::sidecar, this);
        this.clocks = new VdsoClocks(
                node -> processes.pid(node).map(pid -> tracers.attach(node, pid)),
                processes::withNodeLock,
                () -> noCgroups.or(() -> tracers.unsupportedReason(Node.CLIENTS)),
                setup.monotonicUnsupportedReason());
        this.freezeControl = processes.freezer(noCgroups);
        this.limits = new ContainerLimits(client, this::sidecar, noCgroups);
        this.cpu = new CpuLimits(limits.quotas());
        this.network = new ContainerNetwork(nodes, this::sidecar, !setup.foreign(), LocalImages.shaper(), executor);
    }

    /** Runs a constructor, and removes what it has created if it fails. */
    static <E extends ContainerEnvironment> E createOrCleanUp(
            DockerEngine engine, String run, Supplier<E> constructor) {
        try {
            E environment = constructor.get();
            environment.ports.awaitStart();
            return environment;
        } catch (RuntimeException e) {
            // docker-java throws many exception types, including on interrupt, so clean up after any of them.
            new DockerCleanup(engine).removeOwn(run);
            throw e instanceof EnvironmentException
                    ? e
                    : new EnvironmentException("cannot set up the containers: " + e.getMessage(), e);
        }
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
        if (requiredControls.contains(Control.LINKS) || requiredControls.contains(Control.PACKETS)) {
            network.preparePartitions(node);
        }
        if (requiredControls.contains(Control.PACKETS)) {
            network.preparePackets(node);
        }
    }

    /** Watches a node after its first start, and prepares its clock faults. */
    void onFirstStart(Node node) {
        processes.watch(node);
        if (skewsClockOf(node)) {
            clocks.prepare(node);
        }
    }

    private boolean skewsClockOf(Node node) {
        return requiredControls.contains(Control.CLOCKS) && !services().contains(node);
    }

    @Override
    public List<String> imageIds() {
        return nodes().stream().map(processes::imageId).distinct().toList();
    }

    @Override
    public ProcessControl processes() {
        return processes;
    }

    @Override
    public NetworkControl network() {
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
        var unused = lost.thenRun(listener);
    }

    /** Ends the run after the exit of a sidecar, which only sleeps and never exits on its own. */
    void onSidecarExit(Node node) {
        lost.complete(
                "the sidecar of " + node
                        + " exited during the run: the container engine was restarted or stopped, or the container was removed");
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
        saveLogs();
        ports.close();
        clients.shell().close();
        sidecars.values().forEach(sidecar -> sidecar.shell().close());
        tracers.close();
        host.close();
        network.close();
        executor.shutdownNow();
        cleanup.removeOwn(setup.run());
    }

    /** Saves the logs of all nodes, giving up after a timeout if the engine hangs. */
    private void saveLogs() {
        CompletableFuture<?>[] saved = sidecars.keySet().stream()
                .map(node -> CompletableFuture.runAsync(() -> saveLog(node), executor))
                .toArray(CompletableFuture<?>[]::new);
        try {
            CompletableFuture.allOf(saved).get(2 * ContainerLogs.TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException lost) {
            return; // cleanup must continue regardless
        }
    }

    void saveLog(Node node) {
        ContainerLogs.save(client, sidecar(node).container(), setup.logs().resolve(node.name()));
    }

    Sidecar sidecar(Node node) {
        Sidecar sidecar = node.equals(Node.CLIENTS) ? clients : sidecars.get(node);
        if (sidecar == null) {
            throw new EnvironmentException("unknown node " + node + "; this run has " + nodes);
        }
        return sidecar;
    }

    /**
     * Runs a step for several nodes in parallel. Waits for all of them even if one fails, so that no container is created
     * after cleanup.
     */
    void forEachInParallel(Collection<Node> targets, Consumer<Node> step) {
        try {
            CompletableFuture.allOf(targets.stream()
                            .map(node -> CompletableFuture.runAsync(() -> step.accept(node), executor))
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof EnvironmentException environmentException
                    ? environmentException
                    : new EnvironmentException("cannot set up the containers: " + e.getCause(), e);
        }
    }
}
