package io.schism.lockstep.spi.engine;

import io.schism.api.environment.LaunchSpec;
import io.schism.api.spi.application.ApplicationCall;
import io.schism.api.spi.process.CrashReport;
import io.schism.api.system.RaftDecoder;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.core.spi.protocol.DiskEvents;
import io.schism.linux.spi.disk.PowerCut;
import io.schism.lockstep.EmbeddedServers;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.LockStep.Message;
import io.schism.lockstep.LockStep.Request;
import io.schism.lockstep.spi.engine.SteppedClients.Invocation;
import io.schism.lockstep.spi.process.ControlledProcess;
import io.schism.lockstep.spi.process.RewritingLoader;
import io.schism.lockstep.spi.process.VirtualProcess;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.step.BusyLoopException;
import io.schism.lockstep.spi.step.SteppedProcess;
import io.schism.nemesis.control.DiskControl.FileOperation;
import io.schism.nemesis.control.Node;
import io.schism.results.RoleChange;
import io.schism.results.spi.run.Incident;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The processes of one episode. Each method gives one node an input, and returns when the node is idle again and its
 * reaction has been recorded. All calls must come from one thread.
 */
final class SteppedCluster implements LockStep.Host, AutoCloseable {
    static final int KILLED = 128 + 9;

    /** A restart takes time, because servers derive their request IDs from the time at which they start. */
    private static final Duration RESTART_TIME = Duration.ofSeconds(1);

    final EpisodeLog log = new EpisodeLog();
    final SteppedClients clients = new SteppedClients(log);
    final ApiCalls calls = new ApiCalls(log);
    final HeldMessages messages = new HeldMessages();
    final NodeThreads threads = new NodeThreads(this);
    final RetriedWrites retries = new RetriedWrites(this);
    final MemberTransitions transitions = new MemberTransitions(this);
    final AcknowledgedMembers membership = new AcknowledgedMembers(this);
    final InternalErrors internalErrors = new InternalErrors(this);
    final List<Incident.Failed> failures = new ArrayList<>();

    final List<Invocation> invocations = new ArrayList<>();
    final LineRecorder changedLines;
    final FileFaults fileFaults;
    final List<Node> voters;
    final Set<LockStep.Guarantee> guarantees;

    SetupOptions setup = SetupOptions.DEFAULT;

    private final BusyLoops busyLoops;
    private final Workspace workspace;
    private final ClassLoading loading;
    private final boolean onDisks;

    final LockStep.Driver driver;
    private final RaftDecoder decoder;
    private final DiskEvents diskEvents = new DiskEvents();
    private final Map<Node, SteppedNode> nodes = new LinkedHashMap<>();

    /** The output of the node that is reacting, which is recorded after the writes and syncs that preceded it. */
    private final List<Message> sent = new ArrayList<>();

    private final Map<Invocation, LockStep.Response> responses =
            new TreeMap<>(Comparator.comparingInt(call -> call.process));

    final LockStep.Servers servers;
    final Optional<StoreClients> store;
    final Optional<ApplicationClients> application;
    private boolean sharesClock;
    private Node reacting = ClusterShape.node(1);

    /** Gives a node something to react to. */
    interface Input {
        void send() throws IOException;
    }

    SteppedCluster(LockStep.Servers servers, ClusterShape shape, Workspace workspace, ClassLoading loading)
            throws IOException {
        this.loading = loading;
        this.workspace = workspace;
        busyLoops = new BusyLoops(this);
        changedLines = new LineRecorder(workspace.change);
        onDisks = shape.disks();
        fileFaults = new FileFaults(this, workspace, onDisks);
        if (onDisks) {
            var _ = workspace.disks();
        }
        Files.createDirectory(workspace.directory());
        voters = ClusterShape.nodes(shape.voters());
        guarantees = servers.guarantees();
        driver = servers.drive(voters, this);
        decoder = driver.decoder();
        this.servers = servers;
        store = shape.kind().store()
                ? Optional.of(new StoreClients(
                        this,
                        driver.store().orElseThrow(),
                        servers.storeSupport().orElseThrow()))
                : Optional.empty();
        application = servers instanceof ApplicationServers running
                ? Optional.of(new ApplicationClients(running.application(), loading.isolates(running), log))
                : Optional.empty();
        log.leaderLeases = servers.needsSharedClock();
        beginEpoch(0);
    }

    /** Starts a new epoch in the trace, which is checked independently of earlier messages. */
    void beginEpoch(long epoch) {
        log.trace.add(new RaftEvent.Bootstrapped(
                log.now(), epoch, voters.stream().map(Node::name).toList(), decoder.quorums()));
    }

    /** Returns the nodes that are or were members, or whose addition has been requested. */
    Collection<SteppedNode> nodes() {
        return nodes.values();
    }

    /** Records the {@link NodeActivity.Aspect#SITUATION}. Only leases and tokens make the clocks matter. */
    void observeSituation() {
        boolean timed = store.isPresent() || calls.begun();
        String members = nodes().stream()
                .filter(SteppedNode::running)
                .map(node -> node.name()
                        + (node.leads() ? " leads " + node.state().term() : "")
                        + (timed ? " at " + node.clock : ""))
                .collect(Collectors.joining(", "));
        log.observed(NodeActivity.Aspect.SITUATION, members + " before " + clients.nextAppend(false), Map.of());
    }

    Optional<SteppedNode> find(Node node) {
        return Optional.ofNullable(nodes.get(node));
    }

    SteppedNode add(Node name) {
        SteppedNode node = new SteppedNode(name, nodes.size(), new SyncGate(decoder.files()));
        // The nodes seed their random numbers from their clocks.
        node.clock += Duration.ofHours(setup.nodeSeed()).toNanos();
        nodes.put(name, node);
        return node;
    }

    /** Starts or restarts a node, and returns false if it cannot join yet. */
    boolean start(SteppedNode node) throws IOException {
        List<Node> running = nodes().stream()
                .filter(SteppedNode::running)
                .map(SteppedNode::name)
                .toList();
        node.restarting = node.started;
        if (!driver.start(node.name(), running)) {
            return false;
        }
        node.started = true;
        node.rejoins = false;
        node.stopped = false;
        settle(node);
        NodeExits.recordFatalError(this, node);
        node.restarting = false;
        node.initialized = true;
        fileFaults.endStart(node);
        if (node.running()) {
            node.gate.enable();
            busyLoops.calibrate(node);
        }
        return true;
    }

    boolean startsBeforeAddition() {
        return driver.startsBeforeAddition();
    }

    @Override
    public void launch(Node name, LaunchSpec program, Map<Long, Long> variables) throws IOException {
        SteppedNode node = starting(name);
        SteppedProcess process = SteppedProcess.start(program, directory(), workspace.log(name), node.clock);
        process.replaceVariables(variables);
        busyLoops.watch(process);
        changedLines.instrument(process);
        if (setup.replayable()) {
            process.pinTimeouts(servers.electionTimeout().dividedBy(servers.tick()));
        } else {
            process.keepRandomTimeouts();
        }
        node.process = new ControlledProcess.Native(process, node.gate::blocked);
        attachDisk(node);
    }

    /** Creates the process of an embedded node. See {@link VirtualProcess#VirtualProcess} for the slack. */
    VirtualProcess launch(Node name, RewritingLoader loader, Duration slack) throws IOException {
        SteppedNode node = starting(name);
        changedLines.instrument(loader);
        VirtualProcess process = new VirtualProcess(
                loader, workspace.log(name), node.clock, slack, onDisks ? node.gate::enter : () -> () -> true);
        node.process = process;
        attachDisk(node);
        return process;
    }

    private void attachDisk(SteppedNode node) throws IOException {
        if (onDisks) {
            workspace.disks().attach(node);
        }
    }

    @Override
    public LockStep.Driver embed(EmbeddedServers servers, List<Node> voters) {
        SteppedProcess.rejectPreallocation();
        return new EmbeddedDriver(servers, voters, this, workspace.loaders, loading);
    }

    private SteppedNode starting(Node name) throws IOException {
        SteppedNode node = find(name).orElseThrow();
        log.trace.add(new RaftEvent.Started(log.now(), name.name()));
        diskEvents.restarted(node.name());
        node.logOffset = outputSize(node);
        // On a shared clock, a node can be back before the lease that it has granted to its leader ends.
        long downtime = (sharesClock ? servers.tick() : RESTART_TIME).toNanos();
        node.clock += downtime;
        node.elapsed = node.started ? node.elapsed + downtime : elapsed();
        node.restarted();
        return node;
    }

    void kill(SteppedNode node) throws IOException {
        changedLines.sample(List.of(node), log.lines.size() + 1);
        if (node.process != null) {
            node.process.kill();
            node.process = null;
        }
        node.gate.disable();
        driver.stopped(node.name());
        clients.abandon(node.name());
        calls.abandon(node.name());
        application.ifPresent(all -> all.abandon(node.name()));
        store.ifPresent(all -> all.abandon(node.name()));
    }

    /** Discards what a dead node has not synced, or a part of it. */
    void losePower(SteppedNode node, PowerCut cut) throws IOException {
        readJournal();
        log.powerLost(node.name(), workspace.disks().losePower(node.name(), cut));
    }

    void advance(SteppedNode node, Duration time) throws IOException {
        if (node.process != null) {
            node.clock += time.toNanos();
            node.elapsed += time.toNanos();
            node.process.advanceTo(node.clock);
            long before = messages.sent();
            settle(node);
            boolean silentLeader = node.leads()
                    && node.gate.held() == 0
                    && messages.sent() == before
                    && node.parked().isEmpty();
            node.missedOneHeartbeat = silentLeader && time.compareTo(servers.tick()) <= 0;
            if (silentLeader) {
                node.steppedDown();
            }
        }
    }

    /** Makes all nodes follow one clock from now on. */
    void shareClock() {
        sharesClock = true;
        nodes().forEach(node -> node.elapsed = 0);
    }

    /**
     * Returns the reading of the shared clock in nanoseconds, which is that of the node that is furthest; 0 if there is
     * none.
     */
    long elapsed() {
        return sharesClock
                ? nodes().stream().mapToLong(node -> node.elapsed).max().orElse(0)
                : 0;
    }

    /**
     * Gives a node an input, unless it is down. A node that is behind the shared clock has been paused, and first jumps
     * to the present. Until then its timers may fire in the past, which no other node can tell from a delay of its
     * messages.
     */
    void prompt(SteppedNode node, Input input) throws IOException {
        if (elapsed() > node.elapsed) {
            advance(node, Duration.ofNanos(elapsed() - node.elapsed));
        }
        if (node.running()) {
            input.send();
            settle(node);
        }
    }

    void deliver(HeldMessages.Held held) throws IOException {
        Message message = held.message();
        SteppedNode receiver = find(message.to()).orElseThrow();
        prompt(receiver, () -> {
            log.delivered(held);
            transitions.delivering(message);
            message.raft().ifPresent(receiver::received);
            receiver.askedToCampaign |= message.kind().equals("timeout-now");
            driver.deliver(message);
        });
    }

    boolean supports(Request request) {
        return request instanceof Request.Maintain maintain
                ? servers.maintenance().contains(maintain.operation())
                : driver.supports(request);
    }

    Invocation invoke(SteppedNode node, Request request, Optional<ApplicationCall> applicationCall) throws IOException {
        Invocation call = clients.invoke(node.name(), request, applicationCall);
        send(node, call);
        return call;
    }

    void send(SteppedNode node, Invocation call) throws IOException {
        Request request = call.request;
        call.ledTerm = node.leads() ? node.state().term() : -1;
        invocations.add(call);
        if (store.isEmpty() && request instanceof Request.Read) {
            membership.noteRead(node);
        }
        Consumer<LockStep.Response> client = response -> responses.put(call, response);
        if (call.applicationCall.isPresent()) {
            prompt(node, () -> application.orElseThrow().send((EmbeddedDriver) driver, call, client));
        } else if (store.isPresent() && (request instanceof Request.Append || request instanceof Request.Read)) {
            prompt(node, () -> store.get().sendToList(node.name(), request, client));
        } else if (call.callId > 0) {
            prompt(node, () -> ((EmbeddedDriver) driver).invoke(node.name(), request, call.callId, client));
        } else {
            prompt(node, () -> driver.invoke(node.name(), request, client));
        }
    }

    /** Adds the configuration that a node reports to the trace. */
    void recordConfiguration(Node node) throws IOException {
        driver.configuration(node, log.now()).ifPresent(log.trace::add);
    }

    Set<Node> members(SteppedNode node) throws IOException {
        return driver.members(node.name());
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
        sent.add(message);
    }

    @Override
    public Node reacting() {
        return reacting;
    }

    @Override
    public void settle(Node node) throws IOException {
        settle(find(node).orElseThrow());
    }

    void settle(SteppedNode node) throws IOException {
        try {
            if (node.process != null) {
                awaitReaction(node, node.process);
            }
        } catch (BusyLoopException loop) {
            fileFaults.observe(node);
            recordOutput();
            busyLoops.record(node, loop);
        } catch (ProtocolException malformed) {
            recordOutput();
            NodeExits.recordMalformedMessage(this, node, malformed);
        }
    }

    private void awaitReaction(SteppedNode node, ControlledProcess process) throws IOException {
        reacting = node.name();
        int waits = 0;
        while (true) {
            do {
                BusyLoops.awaitIdle(node, process, ++waits);
            } while (driver.poll());
            fileFaults.observe(node);
            threads.observe(node);
            recordOutput();
            if (store.isPresent()
                    && process.exitStatus().isEmpty()
                    && store.get().observe(node.name())) {
                continue;
            }
            if (node.holdsSyncs || node.gate.held() == 0) {
                break;
            }
            node.gate.release();
        }
        for (String operation : node.files.take()) {
            log.observed(NodeActivity.Aspect.FILE, node.name() + " " + operation, Map.of());
        }
        Optional<FileOperation> crashPoint = node.trigger.crashed();
        if (crashPoint.isPresent()) {
            kill(node);
            readJournal();
            fileFaults.recordCrash(node, crashPoint.get());
        } else if (process.exitStatus().isPresent()) {
            kill(node);
            NodeExits.record(this, node, process.exitStatus().getAsInt());
        } else if (store.isPresent()) {
            store.get().watches.checkInterruptions(node, () -> driver.exitedAfterRemoval(output(node, node.logOffset)));
        }
    }

    /** Records the output in an order that does not depend on which of the node's threads was first. */
    private void recordOutput() throws IOException {
        readJournal();
        sent.sort(Comparator.comparing((Message message) -> message.to().name()).thenComparing(Message::kind));
        for (Message message : sent) {
            messages.add(message, log.sent(message));
            if (message.raft().isEmpty() && !find(message.from()).orElseThrow().leads()) {
                // A follower's message without a description may forward its open reads to the leader.
                clients.askedForReadIndex(message.from());
            }
            message.raft().ifPresent(raft -> {
                SteppedNode sender = find(message.from()).orElseThrow();
                SteppedNode.RaftState before = sender.state();
                sender.sent(raft);
                SteppedNode.RaftState after = sender.state();
                if (before.role() != after.role() || before.term() != after.term()) {
                    long time = log.now();
                    log.roles.add(new RoleChange(sender.name().name(), time, time, after.role(), after.term()));
                }
                if (raft.type() == MessageType.VOTE) {
                    sender.campaignLogOffset = outputSize(sender);
                }
                if (raft.type() == MessageType.READ_INDEX
                        && raft.from().equals(message.from().name())) {
                    clients.askedForReadIndex(message.from());
                }
            });
        }
        sent.clear();
        store.ifPresent(all -> all.history.flush());
        application.ifPresent(ApplicationClients::flush);
        responses.forEach(internalErrors::responded);
        responses.forEach(clients::complete);
        responses.clear();
    }

    private void readJournal() throws IOException {
        if (onDisks) {
            workspace.disks().readJournal((age, operation) -> decode(operation));
        }
    }

    /** The format may have changed on purpose, so the episode continues. A restart shows whether the node reads it. */
    private void decode(FileOperation operation) {
        try {
            if (log.undecodable.isEmpty()) {
                diskEvents.decode(log.now(), decoder, operation).ifPresent(log.trace::add);
            }
        } catch (IOException e) {
            log.cannotDecode(CrashReport.printable("cannot decode what " + operation.node() + " wrote to "
                    + operation.path() + ": " + e.getMessage()));
        }
    }

    /** Returns how many bytes a node has logged. */
    long outputSize(SteppedNode node) {
        return workspace.log(node.name()).toFile().length();
    }

    /** Returns what a node has logged, from an offset in bytes on. */
    String output(SteppedNode node, long offset) throws IOException {
        return workspace.readLog(node.name(), offset, Long.MAX_VALUE);
    }

    @Override
    public void close() throws IOException {
        try (driver) {
            for (SteppedNode node : nodes()) {
                if (node.process != null) {
                    node.process.kill();
                }
                node.gate.disable();
                node.trigger.disarm();
            }
        } finally {
            application.ifPresent(ApplicationClients::close);
        }
        workspace.clear(List.copyOf(nodes.keySet()), onDisks);
    }
}
