package io.schism.lockstep.spi.engine;

import io.schism.core.spi.jvm.Heap;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.LockStep.Request;
import io.schism.lockstep.spi.engine.SteppedClients.Invocation;
import io.schism.lockstep.spi.process.Preemption;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ScheduleFile.Line;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Runs one episode: sets up a new cluster, and then applies the steps that a {@link Script} chooses. All calls must
 * come from one thread.
 */
public final class Stepper {
    /** A further request does not apply at a node that has this many without a response. */
    public static final int MAX_OPEN_REQUESTS = 8;

    final SteppedCluster cluster;
    final TimeSteps time;
    final FairDelivery delivery;
    private final OutageSteps outages;
    private final BackupSteps backups;
    private final ClusterShape shape;
    private final BooleanSupplier proceed;
    private final Map<StepKind, Long> counts = new EnumMap<>(StepKind.class);

    private final List<ScheduleStep> unrolled = new ArrayList<>();
    private boolean watchesLogs;

    /** Chooses the steps of an episode. */
    public interface Script {
        /** Applies steps, and returns to end the episode. */
        void play(Stepper stepper) throws IOException;

        /** Returns how the cluster is set up. A script that wraps another must forward this. */
        default SetupOptions setup() {
            return SetupOptions.DEFAULT;
        }

        /** Returns the script that applies these steps. */
        static Script of(List<ScheduleStep> steps) {
            return withSetup(SetupOptions.of(steps), stepper -> {
                for (ScheduleStep step : steps) {
                    stepper.apply(step);
                }
            });
        }

        /** Returns a script that takes the steps of a player, after the given setup instead of the player's own. */
        static Script withSetup(SetupOptions setup, Script player) {
            return new WithSetup(setup, player);
        }
    }

    private record WithSetup(SetupOptions setup, Script player) implements Script {
        @Override
        public void play(Stepper stepper) throws IOException {
            player.play(stepper);
        }
    }

    private Stepper(SteppedCluster cluster, LockStep.Servers servers, ClusterShape shape, BooleanSupplier proceed) {
        this.proceed = proceed;
        this.cluster = cluster;
        this.shape = shape;
        delivery = new FairDelivery(this, cluster.messages);
        outages = new OutageSteps(cluster, shape.disks());
        backups = new BackupSteps(cluster, shape.disks());
        time = new TimeSteps(cluster, servers, shape.kind().sharedClock());
    }

    /**
     * Runs and checks an episode, which ends early if it gets {@linkplain Episode#stuck stuck}. No process or file is
     * left afterwards.
     *
     * @param proceed is asked before each step, including those of the setup and within {@code heal}
     * @throws CancellationException if {@code proceed} returns false
     * @throws IOException if no other episode could run either, as when the heap is full; the message is one line
     */
    public static Episode run(
            LockStep.Servers servers,
            ClusterShape shape,
            Workspace workspace,
            Script script,
            ClassLoading loading,
            BooleanSupplier proceed)
            throws IOException {
        try (SteppedCluster cluster = new SteppedCluster(servers, shape, workspace, loading)) {
            SetupOptions setup = script.setup();
            cluster.setup = setup;
            Stepper stepper = new Stepper(cluster, servers, shape, proceed);
            if (stepper.attempt(() -> new ClusterSetup(stepper, cluster, setup.checked()).run())) {
                stepper.counts.clear();
                stepper.unrolled.clear();
                cluster.observeSituation();
                script.play(stepper);
            } else {
                // A schedule needs a step, although the failure precedes it.
                cluster.log.beginStep();
                var _ = cluster.log.endStep(ScheduleStep.of(setup.checked() ? StepKind.CHECK_SETUP : StepKind.HEAL));
            }
            return stepper.check();
        }
    }

    private interface Action {
        boolean run() throws IOException;
    }

    /** Returns the result of an action, or false if the episode got stuck in it. */
    private boolean attempt(Action action) throws IOException {
        try {
            return action.run();
        } catch (IOException | UncheckedIOException e) {
            if (e instanceof NodeClassException || Heap.exhaustion(e).isPresent()) {
                throw e;
            }
            cluster.threads.recordStuck(Objects.requireNonNullElse(e.getMessage(), e.toString()));
            return false;
        }
    }

    /** See {@link FairDelivery#drain}. */
    void drain() throws IOException {
        delivery.drain();
    }

    /** Returns the cluster that the episode started from. */
    public ClusterShape shape() {
        return shape;
    }

    /** Returns the running nodes, in the order in which they were added. */
    public List<SteppedNode> running() {
        return cluster.nodes().stream().filter(SteppedNode::running).toList();
    }

    /** Returns the running nodes, or all nodes if none is running. */
    public List<SteppedNode> runningOrAll() {
        return running().isEmpty() ? List.copyOf(cluster.nodes()) : running();
    }

    /** Returns the nodes that are down until a {@code start} step. */
    public List<Node> stopped() {
        return cluster.nodes().stream()
                .filter(node -> node.stopped)
                .map(SteppedNode::name)
                .toList();
    }

    /** Returns the nodes that have been named in an addition, and have not joined or have shut down. */
    public List<Node> joining() {
        return cluster.nodes().stream()
                .filter(SteppedNode::mayJoin)
                .map(SteppedNode::name)
                .toList();
    }

    /** Returns what is known about the members. */
    public AcknowledgedMembers membership() {
        return cluster.membership;
    }

    /** Returns the transitions of the members. */
    public MemberTransitions transitions() {
        return cluster.transitions;
    }

    /** Returns the writes that can be retried. */
    public RetriedWrites retries() {
        return cluster.retries;
    }

    /** Returns how many nodes have ever been members or been named in an addition. */
    public int nodeCount() {
        return cluster.nodes().size();
    }

    /** Returns whether a node has a request that it has not responded to. */
    public boolean hasOpenRequest(SteppedNode node) {
        return cluster.clients.openAt(node.name()) > 0
                || store().filter(all -> all.openAt(node.name()) > 0).isPresent();
    }

    /** Returns the clients of the {@code store} workload, if the episode runs it. */
    public Optional<StoreClients> store() {
        return cluster.store;
    }

    /** Returns the clients of the application, if the episode runs one. */
    public Optional<ApplicationClients> application() {
        return cluster.application;
    }

    /** Returns the {@code call} steps so far, with their replies. */
    public ApiCalls calls() {
        return cluster.calls;
    }

    /** Returns the arguments that a {@code maintain} step can have. */
    public List<String> maintenance() {
        return cluster.servers.maintenance();
    }

    /** Returns the messages that can be delivered. */
    public HeldMessages messages() {
        return cluster.messages;
    }

    /** Returns the reading of the shared clock in nanoseconds, or 0 if there is none. */
    public long elapsed() {
        return cluster.elapsed();
    }

    /** Returns the longest step of time that counts as one tick for elections. */
    public StepKind longestTick() {
        return time.longestTick();
    }

    /** Returns the number of steps that have been applied. */
    public int length() {
        return cluster.log.lines.size();
    }

    /** Returns whether a check of progress has reached no verdict. */
    public boolean failedToSettle() {
        return cluster.log.count(Tolerance.UNSETTLED) > 0;
    }

    /** Returns the number of steps so far, including those within others. */
    long performed() {
        return counts.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Returns whether the system has crashed or stalled or the episode is stuck, after which no step applies. */
    public boolean ended() {
        return !cluster.failures.isEmpty() || cluster.log.stuck.isPresent();
    }

    /**
     * Applies a step, and returns it with its recording; empty if it does not apply in the current state. A step that
     * gets stuck returns empty too, but becomes the last line of the episode.
     */
    public Optional<Line> apply(ScheduleStep chosen) throws IOException {
        if (cluster.log.stuck.isPresent()) {
            return Optional.empty();
        }
        ScheduleStep step = application().map(all -> all.spellOut(chosen)).orElse(chosen);
        cluster.changedLines.afterStep(cluster.nodes(), length());
        cluster.log.beginStep();
        cluster.fileFaults.beginStep();
        cluster.threads.beginStep(step);
        boolean applied = attempt(() -> perform(step));
        if (applied) {
            cluster.calls.endStep();
        }
        if (cluster.log.stuck.isPresent()) {
            cluster.log.lines.add(new Line(step, Optional.empty()));
        }
        Optional<Line> line = applied ? Optional.of(cluster.log.endStep(step)) : Optional.empty();
        line.ifPresent(taken -> cluster.observeSituation());
        cluster.transitions.notifyListener();
        if (watchesLogs && !ended() && cluster.internalErrors.floodsLog()) {
            cluster.log.tolerate(Tolerance.FLOODED);
            apply(ScheduleStep.of(StepKind.CHECK_LOGS));
        }
        return line;
    }

    /** From now on, ends the episode with {@code check-logs} once a node with an internal error floods its log. */
    public void watchLogs() {
        watchesLogs = true;
    }

    /**
     * From now on, parks a thread whenever the chooser for its node and the current step accepts its site. The
     * schedule then gets the {@code park} step that has the same effect.
     */
    public void parkWhere(Function<SteppedNode, Preemption.Chooser> choosers) {
        cluster.threads.choosers = choosers;
    }

    /**
     * Like {@link #parkWhere}, for file operations. The chooser returns {@link StepKind#CRASH_AT}, {@link
     * StepKind#FAIL_AT} or nothing, and must be thread-safe.
     */
    public void failWhere(Function<FileSite, Optional<StepKind>> chooser) {
        cluster.fileFaults.chooser = chooser;
    }

    /** Returns whether the system has {@link LockStep.Guarantee#SURVIVES_READ_ERRORS} with this episode's settings. */
    public boolean survivesReadErrors() {
        return cluster.guarantees.contains(LockStep.Guarantee.SURVIVES_READ_ERRORS);
    }

    /** Applies a step as a part of the current one, and returns whether it applied. */
    boolean perform(ScheduleStep step) throws IOException {
        requireWanted();
        int before = unrolled.size();
        Optional<String> request = cluster.transitions.requestOf(step);
        boolean applied = !ended()
                && StoreLimits.problem(cluster.servers, shape.kind(), step).isEmpty()
                && dispatch(step);
        if (applied) {
            counts.merge(step.kind(), 1L, Long::sum);
            cluster.transitions.applied(step, request);
        }
        if (applied && !step.kind().adapts()) {
            unrolled.subList(before, unrolled.size()).clear();
            unrolled.add(step);
        }
        return applied;
    }

    /** Sends a request as a part of the current step, and delivers all messages. */
    Invocation call(StepKind kind, SteppedNode node) throws IOException {
        return call(ScheduleStep.of(kind, node.name()), node);
    }

    Invocation call(ScheduleStep step, SteppedNode node) throws IOException {
        unrolled.add(step);
        Invocation call = cluster.invoke(node, cluster.clients.request(step), ApplicationClients.callOf(step));
        drain();
        return call;
    }

    /** Cuts or heals all links between a node and its running peers, as a part of the current step. */
    void applyToLinks(StepKind kind, Node node) throws IOException {
        for (SteppedNode peer : running()) {
            if (!peer.name().equals(node)) {
                perform(ScheduleStep.of(kind, node, peer.name()));
                perform(ScheduleStep.of(kind, peer.name(), node));
            }
        }
    }

    /** Ends the outages and resumes all threads, as a part of the current step. */
    void endFaults() throws IOException {
        unrolled.addAll(outages.endAll());
        for (SteppedNode node : running()) {
            unrolled.add(ScheduleStep.of(StepKind.UNPARK, node.name()));
            cluster.threads.release(node);
        }
    }

    /** Returns the steps so far, with each {@code settle} and {@code heal} replaced by its steps without checks. */
    public List<ScheduleStep> unrolled() {
        return List.copyOf(unrolled);
    }

    /** Throws a {@link CancellationException} if the episode has been abandoned. */
    void requireWanted() {
        if (!proceed.getAsBoolean()) {
            throw new CancellationException();
        }
    }

    private boolean dispatch(ScheduleStep step) throws IOException {
        if (cluster.calls.begun() && step.kind().adapts()) {
            ApiSteps.recover(this);
            return true;
        } else if (step.nodes().isEmpty()) {
            return actOnCluster(step);
        } else if (step.kind() == StepKind.DELIVER) {
            return deliver(step);
        }
        Optional<SteppedNode> named = cluster.find(step.nodes().get(0));
        if (named.isEmpty()) {
            return false;
        }
        SteppedNode node = named.get();
        if (step.kind() == StepKind.JOIN) {
            return node.mayJoin() && join(node);
        } else if (OutageSteps.KINDS.contains(step.kind())) {
            return outages.apply(node, step);
        }
        return node.running() && actOn(node, step);
    }

    private boolean actOnCluster(ScheduleStep step) throws IOException {
        if (step.kind() == StepKind.BACKUP || step.kind() == StepKind.RESTORE) {
            return step.kind() == StepKind.BACKUP ? backups.backUp() : backups.restore();
        }
        switch (step.kind()) {
            case HEAL -> new FinalHeal(this, cluster, step).run();
            case SETTLE -> {
                new Settling(this, cluster).run();
                auditStore();
            }
            case ADMINISTER -> new Settling(this, cluster).runFor(step);
            case CHECK_FAILOVER -> new LeaderChecks(this).checkFailover();
            case CHECK_STABILITY -> new LeaderChecks(this).checkStability();
            case CHECK_ELECTION -> new ElectionCheck(this).run();
            case JUMP -> ApiSteps.jump(this, Duration.ofSeconds(Long.parseLong(step.argument())));
            case QUIESCE -> ApiSteps.quiesce(this);
            case CHECK_LOGS -> cluster.internalErrors.check();
            case CHECK_SETUP -> {} // no step follows a failed setup
            default -> throw new IllegalArgumentException(step + " needs a node");
        }
        return true;
    }

    private void auditStore() throws IOException {
        if (store().isPresent() && !ended()) {
            new StoreAudit(this, cluster, store().get()).inspect();
        }
    }

    private boolean actOn(SteppedNode node, ScheduleStep step) throws IOException {
        return switch (step.kind()) {
            case TICK, WAIT, TIMEOUT, PAUSE -> time.apply(node, step.kind());
            case SERVE -> Settling.serve(this, node, step);
            case CALL, HANG_UP -> ApiSteps.apply(this, node, step);
            case RESTART -> GracefulRestart.run(this, node);
            case PARK, UNPARK -> cluster.threads.apply(node, step);
            case HOLD_SYNC, SYNC -> shape.disks() && outages.holdSyncs(node, step);
            case REQUEST, RETRY, PROGRESS, CANCEL -> store().orElseThrow().apply(node, step);
            default -> invoke(node, step);
        };
    }

    private boolean deliver(ScheduleStep step) throws IOException {
        if (cluster.find(step.nodes().get(1)).filter(SteppedNode::running).isEmpty()) {
            var _ = cluster.messages.discard(step);
            return false;
        }
        Optional<HeldMessages.Held> held = cluster.messages.take(step);
        if (held.isEmpty()) {
            return false;
        }
        if (step.argument().equals("snapshot") && application().isEmpty()) {
            cluster.log.milestone(step.nodes().get(1) + " received a snapshot");
        }
        cluster.deliver(held.get());
        return true;
    }

    private boolean join(SteppedNode node) throws IOException {
        boolean joined = cluster.start(node);
        if (joined) {
            cluster.log.milestone(node.name() + " joined");
        }
        return joined;
    }

    /** Sends a request that is supported, names the right kinds of node, and finds room at its receiver. */
    private boolean invoke(SteppedNode node, ScheduleStep step) throws IOException {
        Request request = cluster.clients.request(step);
        Optional<Node> newcomer = step.newcomer();
        List<Node> members = step.nodes().subList(0, step.nodes().size() - (newcomer.isPresent() ? 1 : 0));
        boolean removes = step.kind() == StepKind.REMOVE || step.kind() == StepKind.REPLACE;
        if (!cluster.supports(request)
                // A call may have changed the list.
                || (request instanceof Request.Read && cluster.calls.begun())
                // An impaired node needs a restart, which a removal would rule out.
                || (removes
                        && cluster.find(members.get(1))
                                .filter(SteppedNode::impaired)
                                .isPresent())
                || (application().isPresent() && ApplicationClients.lacksRequest(step))
                || cluster.clients.openAt(node.name()) >= MAX_OPEN_REQUESTS
                || newcomer.flatMap(cluster::find).isPresent()
                || !members.stream().allMatch(this::hasStarted)) {
            return false;
        } else if (step.callId() > 0) {
            return cluster.retries.send(node, step);
        }
        if (newcomer.isPresent()) {
            SteppedNode added = cluster.add(newcomer.get());
            if (cluster.startsBeforeAddition()) {
                var _ = cluster.start(added);
            }
        }
        if (removes) {
            SteppedNode leaving = cluster.find(members.get(1)).orElseThrow();
            leaving.removalRequested = true;
            leaving.trigger.disarm();
        }
        var _ = cluster.invoke(node, request, ApplicationClients.callOf(step));
        return true;
    }

    private boolean hasStarted(Node node) {
        return cluster.find(node)
                .filter(found -> found.started && !found.stopped)
                .isPresent();
    }

    /** Checks the episode so far. */
    public Episode check() throws IOException {
        return EpisodeCheck.of(cluster, shape, counts);
    }
}
