package io.schism.local.internal;

import io.schism.api.environment.Environment;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.environment.InternalFailure;
import io.schism.api.environment.LaunchSpec;
import io.schism.api.environment.Launcher;
import io.schism.api.environment.NodeConfig;
import io.schism.api.environment.NodeUsage;
import io.schism.api.environment.Provisioning;
import io.schism.api.spi.environment.UnsupportedNetwork;
import io.schism.api.spi.storage.DeclaredStorage;
import io.schism.api.spi.tap.PeerKeys;
import io.schism.api.spi.tap.PeerTls;
import io.schism.api.spi.tap.Tappable;
import io.schism.api.system.DataLayout;
import io.schism.api.system.NodeRequirements;
import io.schism.base.spi.process.Shell;
import io.schism.linux.spi.clock.TargetProcess;
import io.schism.linux.spi.clock.VdsoClocks;
import io.schism.linux.spi.disk.NodeDisks;
import io.schism.linux.spi.limits.CpuLimits;
import io.schism.local.internal.proxy.LinkProxy;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.Polling;
import io.schism.nemesis.control.ClockControl;
import io.schism.nemesis.control.CpuControl;
import io.schism.nemesis.control.DiskControl;
import io.schism.nemesis.control.LinkImpairment;
import io.schism.nemesis.control.NetworkControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Runs nodes as child processes on loopback, on Linux or macOS, without root or containers. Peer and client traffic
 * passes through a {@link LinkProxy} in this JVM, unless {@link #tapUnsupportedReason} says otherwise. If the harness
 * dies, a reaper process kills the nodes, including paused ones. Thread-safe.
 *
 * <p>A client that connects to {@link #clientAddress} observes the following:
 * <ul>
 *   <li>A dead node refuses the connection. On Linux the port is closed, so the kernel refuses it. On other systems,
 *       and while a process is running but not yet listening, the connection is accepted and then reset before any
 *       byte is read, so no part of the request reaches the node.
 *   <li>A paused or partitioned node accepts the connection but does not respond.
 *   <li>A reset alone therefore does not show whether the request reached the node, unless the protocol has the server
 *       send first. HTTP/2 does: gRPC sends no call before it has received the server's settings.
 * </ul>
 */
public final class LocalEnvironment implements Environment, Tappable, DeclaredStorage.Owner {
    private final LocalLayout layout;
    private final Directories directories;
    private final Ports ports;
    private final LinkProxy proxy;
    private final Reaper reaper;
    private final List<NodeConfig> sites;
    private final NodeConfigAllocator siteAllocator;
    private final LocalProcesses processes;
    private final Provisioning provisioning;
    private final VdsoClocks clocks;
    private final DutyCycles cycles;
    private final CpuLimits cpu;
    private final Optional<NodeDisks> disks;
    private final DeclaredStorage storage;
    private boolean closed;

    private LocalEnvironment(
            LocalLayout layout, Optional<String> monotonicUnsupportedReason, Optional<NodeDisks> disks) {
        this.layout = layout;
        this.disks = disks;
        directories = new Directories(layout, disks);
        storage = new DeclaredStorage(directories::erase);
        ports = Ports.ofThisMachine();
        proxy = LinkProxy.of(layout.nodes(), new SplittableRandom());
        try {
            siteAllocator = new NodeConfigAllocator(directories, ports, proxy, layout.peerPorts(), this::running);
            sites = siteAllocator.open(layout.nodes());
            Shell shell = Shell.ofThisMachine();
            reaper = new Reaper(shell, directories.inventory());
            processes = new LocalProcesses(sites, proxy, ports.reservesPorts(), shell, reaper, this::started);
            provisioning = new LocalProvisioning(siteAllocator, directories, processes);
            cycles = new DutyCycles(processes::of, shell);
            cpu = new CpuLimits(cycles);
            clocks = new VdsoClocks(
                    node -> processes.pid(node).map(TargetProcess::local),
                    processes::withNodeLock,
                    VdsoClocks::probe,
                    monotonicUnsupportedReason);
        } catch (EnvironmentException e) {
            rollBack(e);
            throw e;
        }
    }

    /**
     * Releases ports and empty directories after a failed construction. No node has started, and the reaper exits with
     * this JVM.
     */
    private void rollBack(EnvironmentException cause) {
        proxy.close();
        ports.close();
        try {
            directories.removeData();
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
    }

    private Map<Node, Long> running() {
        Map<Node, Long> running = new HashMap<>();
        for (Node node : processes.nodes()) {
            processes.pid(node).ifPresent(pid -> running.put(node, pid));
        }
        return running;
    }

    private void started(Node node) {
        clocks.started(node);
    }

    /**
     * Creates the directories, ports, proxies and reaper. Does not start any node.
     *
     * @param monotonicUnsupportedReason why the monotonic clock of the system under test must not be skewed, or empty
     * @param disks the nodes' disks, or empty; closed together with the environment
     * @throws EnvironmentException if the environment cannot be created; the disks are then closed
     */
    public static LocalEnvironment create(
            LocalLayout layout, Optional<String> monotonicUnsupportedReason, Optional<NodeDisks> disks) {
        try {
            return new LocalEnvironment(layout, monotonicUnsupportedReason, disks);
        } catch (EnvironmentException e) {
            disks.ifPresent(NodeDisks::close);
            throw e;
        }
    }

    /** Returns why this machine cannot drop packets between local nodes, with a hint, or empty if it can. */
    public static Optional<String> packetLossUnsupportedReason() {
        try (LinkProxy idle = LinkProxy.of(List.of(), new SplittableRandom())) {
            return idle.unsupportedReason(new LinkImpairment.Loss(1));
        }
    }

    @Override
    public String name() {
        return "local";
    }

    @Override
    public List<Node> nodes() {
        return layout.nodes();
    }

    @Override
    public List<NodeConfig> nodeConfigs() {
        return sites;
    }

    @Override
    public Optional<String> tapUnsupportedReason() {
        return siteAllocator.bypassReason();
    }

    @Override
    public boolean acceptsTap() {
        return true;
    }

    @Override
    public List<Bypass> bypasses() {
        return siteAllocator.bypasses();
    }

    @Override
    public void tap(Tap tap) {
        proxy.tap(tap);
        processes.tap(tap);
        disks.ifPresent(all -> all.tap(tap));
    }

    @Override
    public void terminateTls(PeerTls system) {
        PeerTls.NodeFiles files = path -> Files.readAllBytes(Path.of(path));
        proxy.terminateTls(node -> {
            LaunchSpec launch = processes.lastLaunch(node);
            try {
                return Optional.of(PeerKeys.read(system.peerTls(launch.command(), launch.environment(), files), files));
            } catch (IOException e) {
                if (processes.pid(node).isEmpty()) {
                    return Optional.empty(); // a fault may have removed the files with the node's data
                }
                throw e;
            }
        });
    }

    @Override
    public Optional<Bypass> tlsPassedThrough() {
        return proxy.tlsPassedThrough();
    }

    @Override
    public Journal journal(Pattern files) throws IOException {
        return disks.isPresent() ? disks.get().journal(files) : Journal.NONE;
    }

    @Override
    public void start(Launcher launcher) {
        processes.launcher(launcher);
        disks.ifPresent(all -> all.files(DataLayout.of(launcher)));
        try {
            for (Node node : layout.nodes()) {
                if (!node.equals(layout.nodes().get(0))
                        && !Polling.sleep(NodeRequirements.of(launcher).startInterval())) {
                    throw new EnvironmentException("interrupted while starting the nodes");
                }
                processes.start(node);
            }
        } catch (FaultException e) {
            throw new EnvironmentException(String.valueOf(e.getMessage()), e);
        }
    }

    @Override
    public InetSocketAddress clientAddress(Node node) {
        return siteAllocator
                .clientAddress(node)
                .orElseThrow(() -> new IllegalArgumentException("there is no node " + node + " in this cluster"));
    }

    @Override
    public ProcessControl processes() {
        return processes;
    }

    @Override
    public NetworkControl network() {
        Optional<String> bypass = layout.udpPeers()
                ? Optional.of("the nodes use UDP, which cannot be impaired locally; use --env docker")
                : siteAllocator.bypassReason();
        return bypass.isPresent()
                ? new UnsupportedNetwork(bypass.get() + ", or other faults such as kill,pause")
                : proxy;
    }

    @Override
    public Optional<CpuControl> cpu() {
        return Optional.of(cpu);
    }

    @Override
    public Optional<ClockControl> clocks() {
        return Optional.of(clocks);
    }

    @Override
    public DeclaredStorage storage() {
        return storage;
    }

    @Override
    public Optional<Provisioning> provisioning() {
        return Optional.of(provisioning);
    }

    @Override
    public Optional<DiskControl> disks() {
        return disks.map(all -> all);
    }

    @Override
    public Optional<InternalFailure> internalFailure() {
        return Stream.concat(proxy.defect().stream(), disks.flatMap(NodeDisks::internalFailure).stream())
                .min(Comparator.comparingLong(InternalFailure::nanoTime));
    }

    @Override
    public Optional<Path> liveLog(Node node) {
        return Optional.of(directories.logs(node).resolve(LocalProcesses.LOG));
    }

    @Override
    public NodeUsage usage(Node node) {
        // Measure the backing directory, because the mount point hangs during a disk fault.
        return NodeUsage.measure(processes.pid(node), Optional.of(directories.data(node)));
    }

    @Override
    public Optional<Path> keepData() {
        directories.keepData();
        return Optional.of(layout.dataDirectory());
    }

    @Override
    public String logTail(Node node, int lines) {
        return Directories.tail(directories.logs(node).resolve(LocalProcesses.LOG), lines);
    }

    /**
     * {@inheritDoc}
     *
     * @throws EnvironmentException if any cleanup step failed; all other steps have still run
     */
    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        List<String> errors = new ArrayList<>();
        processes.preventStarts();
        try {
            cycles.close();
        } catch (FaultException e) {
            errors.add(String.valueOf(e.getMessage()));
        }
        for (Node node : processes.nodes()) {
            try {
                processes.kill(node);
                processes.of(node).discardSpares();
            } catch (FaultException | IOException e) {
                errors.add(String.valueOf(e.getMessage()));
            }
        }
        reaper.close();
        proxy.close();
        ports.close();
        try {
            disks.ifPresent(NodeDisks::close);
        } catch (FaultException e) {
            errors.add(String.valueOf(e.getMessage()));
        }
        try {
            directories.removeData();
        } catch (IOException e) {
            errors.add("could not delete the data in " + layout.dataDirectory() + " (" + e + ")");
        }
        proxy.defect().ifPresent(defect -> errors.add(defect.message()));
        if (!errors.isEmpty()) {
            throw new EnvironmentException("tearing down the local environment: " + String.join("; ", errors));
        }
    }
}
