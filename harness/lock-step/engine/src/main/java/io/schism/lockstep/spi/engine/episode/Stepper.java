package io.schism.lockstep.spi.engine.episode;

import io.schism.core.spi.jvm.Heap;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.spi.engine.checks.EpisodeCheck;
import io.schism.lockstep.spi.engine.checks.InternalErrors;
import io.schism.lockstep.spi.engine.cluster.AcknowledgedMembers;
import io.schism.lockstep.spi.engine.cluster.ApiCalls;
import io.schism.lockstep.spi.engine.cluster.ApplicationClients;
import io.schism.lockstep.spi.engine.cluster.ClusterState;
import io.schism.lockstep.spi.engine.cluster.HeldMessages;
import io.schism.lockstep.spi.engine.cluster.MemberTransitions;
import io.schism.lockstep.spi.engine.cluster.RetriedWrites;
import io.schism.lockstep.spi.engine.cluster.SetupOptions;
import io.schism.lockstep.spi.engine.cluster.SiteTranslation;
import io.schism.lockstep.spi.engine.cluster.SteppedCluster;
import io.schism.lockstep.spi.engine.cluster.SteppedNode;
import io.schism.lockstep.spi.engine.cluster.StoreClients;
import io.schism.lockstep.spi.engine.embedded.ClassLoading;
import io.schism.lockstep.spi.engine.embedded.NodeClassException;
import io.schism.lockstep.spi.engine.log.EpisodeLog;
import io.schism.lockstep.spi.engine.log.Tolerance;
import io.schism.lockstep.spi.engine.steps.StepRunner;
import io.schism.lockstep.spi.engine.workspace.FileSite;
import io.schism.lockstep.spi.engine.workspace.Workspace;
import io.schism.lockstep.spi.process.Preemption;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ScheduleFile.Line;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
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
    public static final int MAX_OPEN_REQUESTS = StepRunner.MAX_OPEN_REQUESTS;

    private final SteppedCluster cluster;
    private final ClusterState state;
    private final EpisodeLog log;
    private final StepRunner steps;
    private final Procedures procedures;
    private final InternalErrors errors;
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

    private Stepper(SteppedCluster cluster, BooleanSupplier proceed) {
        this.cluster = cluster;
        state = cluster.state();
        log = state.log();
        steps = new StepRunner(cluster, proceed);
        procedures = new Procedures(steps);
        errors = new InternalErrors(state);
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
        SetupOptions setup = script.setup();
        try (SteppedCluster cluster = new SteppedCluster(servers, shape, workspace, loading, setup)) {
            Stepper stepper = new Stepper(cluster, proceed);
            if (stepper.setUp(setup.checked())) {
                script.play(stepper);
            }
            return stepper.check();
        }
    }

    /** Returns whether the cluster has formed. */
    private boolean setUp(boolean checked) throws IOException {
        boolean formed = attempt(new ClusterSetup(steps, checked)::run);
        if (formed) {
            steps.endSetup();
            cluster.observeSituation();
        } else {
            // A schedule needs a step, although the failure precedes it.
            log.beginStep();
            var _ = log.endStep(ScheduleStep.of(checked ? StepKind.CHECK_SETUP : StepKind.HEAL));
        }
        return formed;
    }

    /**
     * Applies a step, and returns it with its recording; empty if it does not apply in the current state. A step that
     * gets stuck returns empty too, but becomes the last line of the episode.
     */
    public Optional<Line> apply(ScheduleStep chosen) throws IOException {
        if (log.stuck().isPresent()) {
            return Optional.empty();
        }
        ScheduleStep step = cluster.clients().spellOut(chosen);
        cluster.beginStep(step);
        Optional<Line> line =
                attempt(() -> procedures.perform(step)) ? Optional.of(cluster.endStep(step)) : Optional.empty();
        if (log.stuck().isPresent()) {
            log.abortStep(step);
        }
        cluster.announceTransitions();
        if (watchesLogs && !ended() && errors.floodsLog()) {
            log.tolerate(Tolerance.FLOODED);
            apply(ScheduleStep.of(StepKind.CHECK_LOGS));
        }
        return line;
    }

    /** Checks the episode so far. */
    public Episode check() throws IOException {
        EpisodeCheck checked = EpisodeCheck.of(state);
        Map<Node, String> output = new LinkedHashMap<>();
        for (SteppedNode node : state.nodes()) {
            if (node.started()) {
                output.put(node.name(), node.output().all());
            }
        }
        return new Episode(
                shape(),
                log.lines(),
                log.causes(),
                log.parks(),
                new EpisodeCounts(
                        steps.counts(), log.elections(), transitions().firstRequests(), log.served(), log.tolerated()),
                log.milestones(),
                log.observations(),
                log.powerFailures(),
                checked.history(),
                checked.checker(),
                log.trace(),
                log.roles(),
                output,
                checked.protocol(),
                checked.brokenRules(),
                checked.result(),
                log.stuck(),
                cluster.sampleLines());
    }

    /** Returns the result of an action, or false if the episode got stuck in it. */
    private boolean attempt(StepRunner.Action action) throws IOException {
        try {
            return action.run();
        } catch (IOException | UncheckedIOException e) {
            if (e instanceof NodeClassException || Heap.exhaustion(e).isPresent()) {
                throw e;
            }
            cluster.recordStuck(Objects.requireNonNullElse(e.getMessage(), e.toString()));
            return false;
        }
    }

    /** Returns the cluster that the episode started from. */
    public ClusterShape shape() {
        return state.shape();
    }

    /** Returns the running nodes, in the order in which they were added. */
    public List<SteppedNode> running() {
        return state.running();
    }

    /** Returns the running nodes, or all nodes if none is running. */
    public List<SteppedNode> runningOrAll() {
        return state.runningOrAll();
    }

    /** Returns the nodes that are down until a {@code start} step. */
    public List<Node> stopped() {
        return state.namesOf(SteppedNode::stopped);
    }

    /** Returns the nodes that have been named in an addition, and have not joined or have shut down. */
    public List<Node> joining() {
        return state.namesOf(SteppedNode::mayJoin);
    }

    /** Returns what is known about the members. */
    public AcknowledgedMembers membership() {
        return state.membership();
    }

    /** Returns the transitions of the members. */
    public MemberTransitions transitions() {
        return state.transitions();
    }

    /** Returns the writes that can be retried. */
    public RetriedWrites retries() {
        return state.retries();
    }

    /** Returns how many nodes have ever been members or been named in an addition. */
    public int nodeCount() {
        return state.nodes().size();
    }

    /** Returns whether a node has a request that it has not responded to. */
    public boolean hasOpenRequest(SteppedNode node) {
        return state.clients().openAt(node.name()) > 0
                || store().filter(all -> all.openAt(node.name()) > 0).isPresent();
    }

    /** Returns the clients of the {@code store} workload, if the episode runs it. */
    public Optional<StoreClients> store() {
        return state.store();
    }

    /** Returns the clients of the application, if the episode runs one. */
    public Optional<ApplicationClients> application() {
        return state.application();
    }

    /** Returns the {@code call} steps so far, with their replies. */
    public ApiCalls calls() {
        return state.calls();
    }

    /** Returns the arguments that a {@code maintain} step can have. */
    public List<String> maintenance() {
        return state.servers().maintenance();
    }

    /** Returns the messages that can be delivered. */
    public HeldMessages messages() {
        return state.messages();
    }

    /** Returns the reading of the shared clock in nanoseconds, or 0 if there is none. */
    public long elapsed() {
        return state.elapsed();
    }

    /** Returns the longest step of time that counts as one tick for elections. */
    public StepKind longestTick() {
        return steps.longestTick();
    }

    /** Returns the number of steps that have been applied. */
    public int length() {
        return log.lines().size();
    }

    /** Returns whether a check of progress has reached no verdict. */
    public boolean failedToSettle() {
        return log.count(Tolerance.UNSETTLED) > 0;
    }

    /** Returns whether the system has crashed or stalled or the episode is stuck, after which no step applies. */
    public boolean ended() {
        return log.ended();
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
        cluster.parkWhere(choosers);
    }

    /**
     * Like {@link #parkWhere}, for file operations. The chooser returns {@link StepKind#CRASH_AT}, {@link
     * StepKind#FAIL_AT} or nothing, and must be thread-safe.
     */
    public void failWhere(Function<FileSite, Optional<StepKind>> chooser) {
        cluster.failWhere(chooser);
    }

    /** Returns whether the system has {@link LockStep.Guarantee#SURVIVES_READ_ERRORS} with this episode's settings. */
    public boolean survivesReadErrors() {
        return state.guarantees().contains(LockStep.Guarantee.SURVIVES_READ_ERRORS);
    }

    /** Returns the steps so far, with each {@code settle} and {@code heal} replaced by its steps without checks. */
    public List<ScheduleStep> unrolled() {
        return steps.unrolled();
    }

    /** Returns the runner, for a script whose steps are no lines of the schedule. */
    StepRunner steps() {
        return steps;
    }

    void translateSites(SiteTranslation translation) {
        cluster.translateSites(translation);
    }
}
