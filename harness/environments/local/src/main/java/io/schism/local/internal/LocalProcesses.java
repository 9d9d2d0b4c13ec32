package io.schism.local.internal;

import io.schism.api.environment.LaunchSpec;
import io.schism.api.environment.Launcher;
import io.schism.api.environment.NodeConfig;
import io.schism.api.spi.process.ExitWatch;
import io.schism.api.spi.tap.Tappable;
import io.schism.api.system.NodeRequirements;
import io.schism.base.spi.process.ProcessTable;
import io.schism.base.spi.process.Shell;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.local.internal.proxy.LinkProxy;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.Polling;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl;
import io.schism.nemesis.control.ProcessExit;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Controls the processes of all local nodes. Thread-safe. */
final class LocalProcesses implements ProcessControl {
    /** The file that collects a node's stdout and stderr across restarts. */
    static final String LOG = "output.log";

    /** How long a node or spare that has just started need not compete with the next spare for a processor. */
    private static final Duration SPARE_DELAY = Duration.ofMillis(1500);

    /** Held during each {@link #SPARE_DELAY}. It is fair, so every node gets one spare before any gets another. */
    private final Lock spareTurn = new ReentrantLock(true);

    private final List<NodeConfig> sites;
    private final LinkProxy proxy;
    private final boolean closesPorts;
    private final Function<NodeConfig, NodeProcess> processFactory;
    private final Map<Node, NodeConfig> sitesByNode = new ConcurrentHashMap<>();
    private final Map<Node, NodeProcess> processes = new ConcurrentSkipListMap<>();
    private final Map<Node, LaunchSpec> launches = new ConcurrentHashMap<>();
    private final Consumer<Node> onStarted;
    private final ExitWatch exits = new ExitWatch(this::withNodeLock, node -> of(node).termination());
    private volatile @Nullable Launcher launcher;
    private volatile Tappable.Tap tap = Tappable.Tap.NONE;

    /** Creates the control. {@code onStarted} is called after every start, once the node's program is running. */
    LocalProcesses(
            List<NodeConfig> sites,
            LinkProxy proxy,
            boolean closesPorts,
            Shell shell,
            Reaper reaper,
            Consumer<Node> onStarted) {
        this.onStarted = onStarted;
        this.sites = sites;
        this.proxy = proxy;
        this.closesPorts = closesPorts;
        ProcessTable table = ProcessTable.ofThisMachine();
        this.processFactory = site -> new NodeProcess(
                site.node(), shell, reaper, table, Path.of(site.logDirectory()).resolve(LOG));
        sites.forEach(this::add);
    }

    /** Adds a node without starting it. Idempotent. */
    void add(NodeConfig site) {
        sitesByNode.put(site.node(), site);
        processes.computeIfAbsent(site.node(), node -> processFactory.apply(site));
    }

    void launcher(Launcher newLauncher) {
        launcher = newLauncher;
    }

    void tap(Tappable.Tap newTap) {
        tap = newTap;
    }

    Tappable.Tap tap() {
        return tap;
    }

    /** Returns how a node that has been started was last started. */
    LaunchSpec lastLaunch(Node node) {
        return Objects.requireNonNull(launches.get(node), node + " has not been started");
    }

    /** Prevents further starts, so that a fault that heals late cannot restart a node after the run. */
    void preventStarts() {
        launcher = null;
    }

    /** Returns the process of a node, whether or not it is running. */
    NodeProcess of(Node node) {
        NodeProcess process = processes.get(node);
        if (process == null) {
            throw new FaultException("there is no node " + node + " in this cluster");
        }
        return process;
    }

    @Override
    public void start(Node node) {
        NodeProcess process = of(node);
        synchronized (process) {
            Launcher current = launcher;
            if (current == null) {
                throw new FaultException("cannot start " + node + ": the environment is not running");
            }
            if (process.state() != State.DEAD) {
                return;
            }
            exits.release(node);
            NodeConfig site = site(node);
            requireFree(site, site.peerPort());
            requireFree(site, site.clientPort());
            LaunchSpec launch = withVariables(current.launch(site, withAdded(site)));
            launches.put(node, launch);
            tap.changed(node, Tappable.NodeChange.STARTING);
            process.start(launch, () -> exits.watch(node), () -> updateClientPort(node));
            updateClientPort(node);
            onStarted.accept(node);
            List<String> spare = NodeRequirements.of(current).spareCommand();
            if (Spare.suits(spare, launch)) {
                var _ = DaemonThread.start("schism-spare", () -> prepareSpares(process, spare, launch));
            }
        }
    }

    private void prepareSpares(NodeProcess process, List<String> command, LaunchSpec launch) {
        try {
            boolean lacking = true;
            while (lacking && awaitSpareTurn()) {
                synchronized (process) {
                    lacking = launcher != null && process.prepareSpare(command, launch.environment());
                }
            }
        } catch (FaultException e) {
            // The next start is a cold one, which reports the problem if it persists.
        }
    }

    private boolean awaitSpareTurn() {
        spareTurn.lock();
        try {
            return Polling.sleep(SPARE_DELAY);
        } finally {
            spareTurn.unlock();
        }
    }

    private LaunchSpec withVariables(LaunchSpec launch) {
        Map<String, String> variables = new HashMap<>(tap.variables());
        variables.putAll(launch.environment());
        return new LaunchSpec(launch.command(), variables, launch.files(), launch.stdioHandler());
    }

    /** Returns the initial nodes, plus the given one if it was added later. */
    private List<NodeConfig> withAdded(NodeConfig site) {
        return sites.contains(site)
                ? sites
                : Stream.concat(sites.stream(), Stream.of(site)).toList();
    }

    /**
     * Keeps the proxy's client port for a node closed while the node is down. Rereads the process state each time,
     * because an exit notification may arrive after a restart.
     */
    private void updateClientPort(Node node) {
        if (!closesPorts) {
            return;
        }
        NodeProcess process = of(node);
        synchronized (process) {
            proxy.reachable(node, process.state() != State.DEAD);
        }
    }

    private static void requireFree(NodeConfig site, int port) {
        if (!Ports.isFree(port)) {
            throw new FaultException("port " + port + " of " + site.node()
                    + " is in use by another program; stop that program or start a new run, which chooses other ports");
        }
    }

    NodeConfig site(Node node) {
        NodeConfig site = sitesByNode.get(node);
        if (site == null) {
            throw new FaultException("there is no node " + node + " in this cluster");
        }
        return site;
    }

    @Override
    public State state(Node node) {
        return of(node).state();
    }

    @Override
    public Optional<Long> pid(Node node) {
        OptionalLong pid = of(node).pid();
        return pid.isPresent() ? Optional.of(pid.getAsLong()) : Optional.empty();
    }

    @Override
    public void kill(Node node) {
        withNodeLock(node, () -> {
            exits.release(node);
            of(node).kill();
        });
        updateClientPort(node);
    }

    @Override
    public void terminate(Node node) {
        withNodeLock(node, () -> {
            exits.release(node);
            of(node).terminate();
        });
        updateClientPort(node);
    }

    @Override
    public void pause(Node node) {
        of(node).pause();
    }

    @Override
    public void resume(Node node) {
        of(node).resume();
    }

    @Override
    public List<ProcessExit> takeExits() {
        return exits.take();
    }

    List<Node> nodes() {
        return List.copyOf(processes.keySet());
    }

    /** Runs an action while no other thread can signal or start the node's process. */
    void withNodeLock(Node node, Runnable action) {
        NodeProcess process = of(node);
        synchronized (process) {
            action.run();
        }
    }
}
