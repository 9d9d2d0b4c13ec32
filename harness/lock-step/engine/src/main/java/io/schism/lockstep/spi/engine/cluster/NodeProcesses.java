package io.schism.lockstep.spi.engine.cluster;

import io.schism.api.environment.LaunchSpec;
import io.schism.api.spi.application.ReplicaEvent;
import io.schism.api.spi.process.CrashReport;
import io.schism.api.system.RaftDecoder;
import io.schism.checkers.raft.RaftEvent;
import io.schism.linux.spi.disk.PowerCut;
import io.schism.lockstep.EmbeddedServers;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.LockStep.Message;
import io.schism.lockstep.spi.engine.embedded.ClassLoading;
import io.schism.lockstep.spi.engine.embedded.EmbeddedDriver;
import io.schism.lockstep.spi.engine.embedded.EmbeddedHost;
import io.schism.lockstep.spi.engine.log.EpisodeLog;
import io.schism.lockstep.spi.engine.log.NodeActivity;
import io.schism.lockstep.spi.engine.workspace.DiskTap;
import io.schism.lockstep.spi.engine.workspace.Workspace;
import io.schism.lockstep.spi.process.ControlledProcess;
import io.schism.lockstep.spi.process.RewritingLoader;
import io.schism.lockstep.spi.process.VirtualProcess;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.step.BusyLoopException;
import io.schism.lockstep.spi.step.SteppedProcess;
import io.schism.nemesis.control.DiskControl.FileOperation;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Runs the processes of a cluster, as the host of its driver. Each method that gives a node an input returns when the
 * node is idle again and its reaction has been recorded. All calls must come from one thread.
 */
final class NodeProcesses implements EmbeddedHost, AutoCloseable {
    /** A restart takes time, because servers derive their request IDs from the time at which they start. */
    private static final Duration RESTART_TIME = Duration.ofSeconds(1);

    private final LockStep.Servers servers;
    private final Workspace workspace;
    private final ClassLoading loading;
    private final SetupOptions setup;
    private final boolean onDisks;
    private final EpisodeLog log;
    private final LockStep.Driver driver;
    private final RaftDecoder decoder;
    private final ClusterState state;
    private final ReactionRecorder recorder;
    private final NodeExits exits;
    private final BusyLoops busyLoops;
    private final FileFaults faults;
    private final NodeThreads threads;
    private final LineRecorder changedLines;
    private long epochs;
    private Node reacting = ClusterShape.node(1);

    /** Gives a node something to react to. */
    interface Input {
        void send() throws IOException;
    }

    NodeProcesses(
            LockStep.Servers servers, ClusterShape shape, Workspace workspace, ClassLoading loading, SetupOptions setup)
            throws IOException {
        this.servers = servers;
        this.workspace = workspace;
        this.loading = loading;
        this.setup = setup;
        onDisks = shape.disks();
        if (onDisks) {
            var _ = workspace.disks();
        }
        Files.createDirectory(workspace.directory());
        log = new EpisodeLog(servers.needsSharedClock());
        driver = servers.drive(ClusterShape.nodes(shape.voters()), this);
        decoder = driver.decoder();
        state = new ClusterState(servers, shape, loading, driver, log);
        recorder = new ReactionRecorder(state, workspace, decoder);
        exits = new NodeExits(state, driver);
        busyLoops = new BusyLoops(log);
        faults = new FileFaults(state.roster(), log, state.application().isPresent(), workspace, onDisks);
        threads = new NodeThreads(state.roster(), faults, log);
        changedLines = new LineRecorder(workspace.change());
        beginEpoch();
    }

    ClusterState state() {
        return state;
    }

    LockStep.Driver driver() {
        return driver;
    }

    FileFaults faults() {
        return faults;
    }

    NodeThreads threads() {
        return threads;
    }

    LineRecorder changedLines() {
        return changedLines;
    }

    /** Starts a new epoch in the trace, which is checked independently of earlier messages. */
    void beginEpoch() {
        log.traced(new RaftEvent.Bootstrapped(
                log.now(), epochs++, state.voters().stream().map(Node::name).toList(), decoder.quorums()));
    }

    SteppedNode add(Node name) {
        Duration offset =
                Duration.ofHours(setup.nodeSeed()).plusMillis(state.nodes().size());
        SteppedNode node = new SteppedNode(new DiskTap(name, decoder.files()), workspace.log(name), offset);
        state.roster().add(node);
        return node;
    }

    boolean start(SteppedNode node) throws IOException {
        if (!driver.start(node.name(), state.namesOf(SteppedNode::running))) {
            return false;
        }
        settle(node);
        killAfterFatalError(node);
        node.endStart();
        faults.endStart(node);
        busyLoops.calibrate(node);
        return true;
    }

    @Override
    public void launch(Node name, LaunchSpec program, Map<Long, Long> variables) throws IOException {
        SteppedNode node = starting(name);
        SteppedProcess process = SteppedProcess.start(program, directory(), workspace.log(name), node.clock());
        process.replaceVariables(variables);
        busyLoops.watch(process);
        changedLines.instrument(process);
        if (setup.replayable()) {
            process.pinTimeouts(servers.electionTimeout().dividedBy(servers.tick()));
        } else {
            process.keepRandomTimeouts();
        }
        attach(node, new ControlledProcess.Native(process, node.disk().gate()::blocked));
    }

    @Override
    public VirtualProcess launch(Node name, RewritingLoader loader, Duration slack) throws IOException {
        SteppedNode node = starting(name);
        changedLines.instrument(loader);
        VirtualProcess process = new VirtualProcess(
                loader,
                workspace.log(name),
                node.clock(),
                slack,
                onDisks ? node.disk().gate()::enter : () -> () -> true);
        attach(node, process);
        return process;
    }

    private SteppedNode starting(Node name) {
        SteppedNode node = state.node(name);
        recorder.started(name);
        // On a shared clock, a node can be back before the lease that it has granted to its leader ends.
        node.beginRun(state.roster().sharesClock() ? servers.tick() : RESTART_TIME, state.elapsed());
        return node;
    }

    private void attach(SteppedNode node, ControlledProcess process) throws IOException {
        node.launched(process);
        if (onDisks) {
            workspace.disks().attach(node.disk(), process, () -> node.life().restarting());
        }
    }

    void kill(SteppedNode node) throws IOException {
        changedLines.sample(List.of(node), log.lines().size() + 1);
        node.kill();
        driver.stopped(node.name());
        state.clients().abandon(node.name());
        state.calls().abandon(node.name());
        state.application().ifPresent(all -> all.abandon(node.name()));
        state.store().ifPresent(all -> all.abandon(node.name()));
    }

    void killAfterFatalError(SteppedNode node) throws IOException {
        Optional<CrashReport> fatal = exits.fatalErrorOf(node);
        if (fatal.isPresent()) {
            NodeState last = node.life();
            kill(node);
            exits.recordFatalError(node, last, fatal.get());
        }
    }

    void losePower(SteppedNode node, PowerCut cut) throws IOException {
        recorder.readJournal();
        log.powerLost(node.name(), workspace.disks().losePower(node.name(), cut));
    }

    void advance(SteppedNode node, Duration time) throws IOException {
        if (node.life() instanceof NodeState.Alive alive) {
            node.passTime(time);
            alive.process().advanceTo(node.clock());
            long before = state.messages().sent();
            settle(node);
            boolean silentLeader = node.leads()
                    && !node.awaitsSync()
                    && state.messages().sent() == before
                    && node.parked().isEmpty();
            node.role().ticked(silentLeader, time.compareTo(servers.tick()) <= 0);
        }
    }

    /**
     * Gives a node an input, unless it is down. A node that is behind the shared clock has been paused, and first jumps
     * to the present. Until then its timers may fire in the past, which no other node can tell from a delay of its
     * messages.
     */
    void prompt(SteppedNode node, Input input) throws IOException {
        if (state.elapsed() > node.elapsed()) {
            advance(node, Duration.ofNanos(state.elapsed() - node.elapsed()));
        }
        if (node.running()) {
            input.send();
            settle(node);
        }
    }

    @Override
    public void settle(Node node) throws IOException {
        settle(state.node(node));
    }

    void settle(SteppedNode node) throws IOException {
        try {
            if (node.life() instanceof NodeState.Alive alive) {
                awaitIdle(node, alive.process());
                concludeReaction(node, alive.process());
            }
        } catch (BusyLoopException loop) {
            faults.observe(node);
            recorder.recordOutput();
            BusyLoops.Dump dump = BusyLoops.dump(node, loop);
            kill(node);
            busyLoops.record(node, loop, dump);
        } catch (ProtocolException malformed) {
            recorder.recordOutput();
            kill(node);
            exits.recordMalformedMessage(node, malformed);
        }
    }

    private void awaitIdle(SteppedNode node, ControlledProcess process) throws IOException {
        reacting = node.name();
        int waits = 0;
        while (true) {
            do {
                BusyLoops.awaitIdle(node, process, ++waits);
            } while (driver.poll());
            faults.observe(node);
            threads.observe(node);
            recorder.recordOutput();
            if (state.store().isPresent()
                    && process.exitStatus().isEmpty()
                    && state.store().get().observe(node.name())) {
                continue;
            }
            if (node.holdsSyncs() || !node.awaitsSync()) {
                return;
            }
            node.disk().gate().release();
        }
    }

    /** Records the file operations of an idle node, and its end if it has not survived. */
    private void concludeReaction(SteppedNode node, ControlledProcess process) throws IOException {
        for (String operation : node.disk().files().take()) {
            log.observed(NodeActivity.Aspect.FILE, node.name() + " " + operation, Map.of());
        }
        Optional<FileOperation> crashPoint = node.disk().trigger().crashed();
        if (crashPoint.isPresent()) {
            kill(node);
            recorder.readJournal();
            faults.recordCrash(node, crashPoint.get());
        } else if (process.exitStatus().isPresent()) {
            NodeState last = node.life();
            kill(node);
            exits.record(node, last, process.exitStatus().getAsInt());
        } else if (state.store().isPresent()) {
            state.store()
                    .get()
                    .watches()
                    .checkInterruptions(
                            node, () -> driver.exitedAfterRemoval(node.output().ofRun()));
        }
    }

    @Override
    public LockStep.Driver embed(EmbeddedServers embedded, List<Node> voters) {
        SteppedProcess.rejectPreallocation();
        return new EmbeddedDriver(embedded, voters, this, log, workspace.loaders(), loading);
    }

    @Override
    public Path directory() {
        return workspace.directory();
    }

    @Override
    public Path dataDirectory(Node node) {
        return workspace.data(node, onDisks);
    }

    @Override
    public void sent(Message message) {
        recorder.sent(message);
    }

    @Override
    public Node reacting() {
        return reacting;
    }

    @Override
    public boolean knows(String node) {
        return Stream.concat(state.voters().stream(), state.nodes().stream().map(SteppedNode::name))
                .anyMatch(known -> known.name().equals(node));
    }

    @Override
    public void recorded(Node node, ReplicaEvent event) {
        state.application().orElseThrow().record(node, event);
    }

    @Override
    public void close() throws IOException {
        try (driver) {
            for (SteppedNode node : state.nodes()) {
                node.kill();
                node.disk().trigger().disarm();
            }
        } finally {
            state.application().ifPresent(ApplicationClients::close);
        }
        workspace.clear(state.namesOf(node -> true), onDisks);
    }
}
