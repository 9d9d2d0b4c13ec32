package io.schism.lockstep.spi.engine.cluster;

import io.schism.base.spi.file.Owned;
import io.schism.linux.spi.disk.PowerCut;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.LockStep.Message;
import io.schism.lockstep.spi.engine.cluster.HeldMessages.Held;
import io.schism.lockstep.spi.engine.embedded.ClassLoading;
import io.schism.lockstep.spi.engine.log.EpisodeLog;
import io.schism.lockstep.spi.engine.log.NodeActivity;
import io.schism.lockstep.spi.engine.workspace.FileSite;
import io.schism.lockstep.spi.engine.workspace.Workspace;
import io.schism.lockstep.spi.process.ControlledProcess;
import io.schism.lockstep.spi.process.Preemption;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ScheduleFile.Line;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The owner of an episode's nodes, messages and disks, which change only through its methods. One that gives a node an
 * input returns when the node is idle again and its reaction has been recorded. All calls must come from one thread.
 */
public final class SteppedCluster implements AutoCloseable {
    private final NodeProcesses processes;
    private final ClusterState state;
    private final EpisodeLog log;
    private final ClientInputs clients;

    /** Creates a cluster without nodes. No process or file is left after {@link #close}. */
    public SteppedCluster(
            LockStep.Servers servers, ClusterShape shape, Workspace workspace, ClassLoading loading, SetupOptions setup)
            throws IOException {
        processes = new NodeProcesses(servers, shape, workspace, loading, setup);
        state = processes.state();
        log = state.log();
        clients = new ClientInputs(processes);
    }

    public ClusterState state() {
        return state;
    }

    public ClientInputs clients() {
        return clients;
    }

    /** Returns the inputs of the {@code store} workload, which the episode must run. */
    public StoreInputs store() {
        return new StoreInputs(processes, state.store().orElseThrow());
    }

    /** Adds a node that does not run yet. */
    public SteppedNode add(Node name) {
        return processes.add(name);
    }

    /** Adds a node whose addition is about to be requested, and starts it if it can run without being a member. */
    public void nominate(Node name) throws IOException {
        SteppedNode node = add(name);
        if (processes.driver().startsBeforeAddition()) {
            var _ = start(node);
        }
    }

    /** Notes that the removal of a node is about to be requested, after which it gets no more faults. */
    public void dismiss(SteppedNode node) {
        node.requestRemoval();
    }

    /** Starts or restarts a node, and returns false if it cannot join yet. */
    public boolean start(SteppedNode node) throws IOException {
        return processes.start(node);
    }

    /** Kills a node that is about to be started again, unless it is down. */
    public void kill(SteppedNode node) throws IOException {
        processes.kill(node);
    }

    /** Kills a node, which stays down until a {@code start} step. */
    public void stop(SteppedNode node) throws IOException {
        kill(node);
        node.stayDown();
    }

    /** Sends {@code SIGTERM} to a native node. */
    public void terminate(SteppedNode node) throws IOException {
        processes.prompt(node, () -> {
            if (node.process() instanceof ControlledProcess.Native program) {
                node.beginShutdown();
                program.process().terminate();
            }
        });
    }

    /** Treats a node as exited if it {@linkplain NodeExits#fatalErrorOf has logged a fatal error}. */
    public void killAfterFatalError(SteppedNode node) throws IOException {
        processes.killAfterFatalError(node);
    }

    /** Discards what a dead node has not synced, or a part of it. */
    public void losePower(SteppedNode node, PowerCut cut) throws IOException {
        processes.losePower(node, cut);
    }

    /** Sets which syncs of a node are held: those of its log, and those of its other files. */
    public void holdSyncs(SteppedNode node, boolean ofLog, boolean ofState) throws IOException {
        node.holdSyncs(ofLog, ofState);
        processes.settle(node);
    }

    /** Copies the data directories of the voters. The nodes are idle, so the copy is what a crash would leave. */
    public void backUp() throws IOException {
        for (Node node : state.voters()) {
            replace(backup().resolve(node.name()), processes.dataDirectory(node));
        }
        log.milestone("a backup was taken");
    }

    /** Kills all nodes, and starts them from the latest backup in a new epoch. Returns false if there is none. */
    public boolean restore() throws IOException {
        if (!Files.exists(backup())) {
            return false;
        }
        for (SteppedNode node : state.nodes()) {
            kill(node);
            replace(
                    processes.dataDirectory(node.name()),
                    backup().resolve(node.name().name()));
            node.role().restored();
        }
        dropAll();
        log.milestone("the backup was restored");
        processes.beginEpoch();
        for (SteppedNode node : state.nodes()) {
            var _ = start(node);
        }
        return true;
    }

    private Path backup() {
        return processes.directory().resolve("backup");
    }

    private static void replace(Path target, Path source) throws IOException {
        Owned.temporary(Files.createDirectories(target)).delete();
        try (Stream<Path> files = Files.walk(source)) {
            for (Path file : files.toList()) {
                Files.copy(file, target.resolve(source.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }

    /** Advances the clock of a node, unless it is down. */
    public void advance(SteppedNode node, Duration time) throws IOException {
        processes.advance(node, time);
    }

    /** Advances all clocks at once, including those of the nodes that are down. */
    public void jump(Duration time) throws IOException {
        for (SteppedNode node : state.nodes()) {
            if (node.running()) {
                advance(node, time);
            } else {
                node.passTime(time);
            }
        }
    }

    /** Notes that a node has had an election timeout without a message. */
    public void waited(SteppedNode node) {
        node.role().forgetLeader();
    }

    /** Notes that a node has had enough time to campaign, and whether it did. */
    public void timedOut(SteppedNode node, boolean campaigned) {
        node.role().timedOut(campaigned);
    }

    /** Makes all nodes follow one clock from now on. */
    public void shareClock() {
        state.roster().shareClock();
    }

    /** Removes the waiting message that a step names, which is lost unless it is passed to {@link #deliver}. */
    public Optional<Held> take(ScheduleStep step) {
        return state.messages().take(step);
    }

    /** See {@link HeldMessages#discard}. */
    public void discard(ScheduleStep delivery) {
        var _ = state.messages().discard(delivery);
    }

    public void dropAll() {
        state.messages().clear();
    }

    public void deliver(Held held) throws IOException {
        Message message = held.message();
        SteppedNode receiver = state.node(message.to());
        processes.prompt(receiver, () -> {
            log.delivered(message, held.sentTime());
            state.transitions().delivering(message);
            receiver.role().received(message);
            processes.driver().deliver(message);
        });
    }

    /** Breaks the connection that carries a message, at each end that runs. */
    public void disconnect(Message message) throws IOException {
        for (Node end : List.of(message.to(), message.from())) {
            Optional<SteppedNode> node = state.find(end).filter(SteppedNode::running);
            if (node.isPresent()) {
                processes.prompt(node.get(), () -> processes.driver().disconnect(end, message));
            }
        }
    }

    /** See {@link HeldMessages#cut}. */
    public boolean cut(List<Node> link) {
        return state.messages().cut(link);
    }

    /** Ends a {@link #cut}, and returns whether there was one. */
    public boolean heal(List<Node> link) {
        return state.messages().heal(link);
    }

    /** Arms the fault of a {@code crash-at} or {@code fail-at} step, and returns false if the episode allows none. */
    public boolean armFileFault(SteppedNode node, ScheduleStep fault) throws IOException {
        return processes.faults().arm(node, fault);
    }

    public void disarmFileFaults() {
        state.nodes().forEach(node -> node.disk().trigger().disarm());
    }

    /** See {@link FileFaults#chooseWith}. */
    public void failWhere(Function<FileSite, Optional<StepKind>> chooser) {
        processes.faults().chooseWith(chooser);
    }

    /** See {@link NodeThreads#arm}. */
    public boolean park(SteppedNode node, String site, int skip) {
        return processes.threads().arm(node, site, skip);
    }

    /** See {@link NodeThreads#resume}. */
    public boolean unpark(SteppedNode node, String site) throws IOException {
        int parked = node.parked().size();
        boolean applied = NodeThreads.resume(node, site);
        if (node.parked().size() < parked) {
            log.milestone("a parked thread of " + node.name() + " continued");
            processes.settle(node);
        }
        return applied;
    }

    /** Resumes all threads of a node, and parks none for the rest of the step. */
    public void releaseThreads(SteppedNode node) throws IOException {
        NodeThreads.stopChoosing(node);
        var _ = unpark(node, "");
    }

    /** See {@link NodeThreads#chooseWith}. */
    public void parkWhere(Function<SteppedNode, Preemption.Chooser> choosers) {
        processes.threads().chooseWith(choosers);
    }

    /** From now on, takes the sites in {@link #park} for those of another build. */
    public void translateSites(SiteTranslation translation) {
        processes.threads().translateWith(translation);
    }

    /** Begins a step of the schedule, which may turn out not to apply. */
    public void beginStep(ScheduleStep step) throws IOException {
        processes.changedLines().afterStep(state.nodes(), log.lines().size());
        log.beginStep();
        processes.faults().beginStep();
        processes.threads().beginStep(step);
    }

    /** See {@link MemberTransitions#applied}. */
    public void applied(ScheduleStep step, Optional<String> request) {
        state.transitions().applied(step, request);
    }

    /** Ends a step of the schedule that has applied, and returns it with its recording. */
    public Line endStep(ScheduleStep step) {
        state.calls().endStep();
        Line line = log.endStep(step);
        observeSituation();
        return line;
    }

    /** Records the {@link NodeActivity.Aspect#SITUATION}. Only leases and tokens make the clocks matter. */
    public void observeSituation() {
        boolean timed = state.store().isPresent() || state.calls().begun();
        String members = state.running().stream()
                .map(node -> node.name()
                        + (node.leads() ? " leads " + node.state().term() : "")
                        + (timed ? " at " + node.clock() : ""))
                .collect(Collectors.joining(", "));
        log.observed(
                NodeActivity.Aspect.SITUATION,
                members + " before " + state.clients().nextAppend(false),
                Map.of());
    }

    /** See {@link MemberTransitions#notifyListener}. */
    public void announceTransitions() throws IOException {
        state.transitions().notifyListener();
    }

    /** See {@link NodeThreads#recordStuck}. */
    public void recordStuck(String reason) {
        processes.threads().recordStuck(reason);
    }

    /** Samples the nodes, and returns the changed lines that have run so far. */
    public ReachedLines sampleLines() {
        return processes.changedLines().result(state.nodes(), log.lines().size());
    }

    @Override
    public void close() throws IOException {
        processes.close();
    }
}
