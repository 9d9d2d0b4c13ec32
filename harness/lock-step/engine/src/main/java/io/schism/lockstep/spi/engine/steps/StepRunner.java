package io.schism.lockstep.spi.engine.steps;

import io.schism.lockstep.spi.engine.cluster.ClusterState;
import io.schism.lockstep.spi.engine.cluster.HeldMessages.Held;
import io.schism.lockstep.spi.engine.cluster.SteppedClients.Invocation;
import io.schism.lockstep.spi.engine.cluster.SteppedCluster;
import io.schism.lockstep.spi.engine.cluster.SteppedNode;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;

/** Applies and counts the steps of an episode, including those within others. All calls must come from one thread. */
public final class StepRunner {
    /** A further request does not apply at a node that has this many without a response. */
    public static final int MAX_OPEN_REQUESTS = StepSwitch.MAX_OPEN_REQUESTS;

    private final SteppedCluster cluster;
    private final ClusterState state;
    private final BooleanSupplier proceed;
    private final StepSwitch effects;
    private final FairDelivery delivery = new FairDelivery();
    private final Map<StepKind, Long> counts = new EnumMap<>(StepKind.class);
    private final List<ScheduleStep> unrolled = new ArrayList<>();

    /** What happens in a step. */
    public interface Action {
        /** Returns whether the step applied. */
        boolean run() throws IOException;
    }

    /** Creates a runner that asks {@code proceed} before each step; see {@link #requireWanted}. */
    public StepRunner(SteppedCluster cluster, BooleanSupplier proceed) {
        this.cluster = cluster;
        this.proceed = proceed;
        state = cluster.state();
        effects = new StepSwitch(cluster);
    }

    public SteppedCluster cluster() {
        return cluster;
    }

    public ClusterState state() {
        return state;
    }

    /** See {@code EpisodeLog.ended}. */
    public boolean ended() {
        return state.log().ended();
    }

    /** Returns the longest step of time that counts as one tick for elections. */
    public StepKind longestTick() {
        return state.servers().skipsMissedTicks() ? StepKind.PAUSE : StepKind.TICK;
    }

    /** Returns a view of the number of steps of each kind. */
    public Map<StepKind, Long> counts() {
        return Collections.unmodifiableMap(counts);
    }

    /** Returns the number of steps so far, including those within others. */
    public long performed() {
        return counts.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Returns the steps so far, with each {@code settle} and {@code heal} replaced by its steps without checks. */
    public List<ScheduleStep> unrolled() {
        return List.copyOf(unrolled);
    }

    /** Forgets the steps so far, which were those of the setup. */
    public void endSetup() {
        counts.clear();
        unrolled.clear();
    }

    /** Applies a {@link ClusterStep}, and returns whether it applied. */
    public boolean perform(ScheduleStep step) throws IOException {
        return perform(step, () -> {
            Optional<ClusterStep> resolved = ClusterStep.of(step, state);
            return resolved.isPresent() && effects.apply(resolved.get());
        });
    }

    /** Applies a step through an action, which may perform others, and returns whether it applied. */
    public boolean perform(ScheduleStep step, Action action) throws IOException {
        requireWanted();
        int before = unrolled.size();
        Optional<String> request = state.transitions().requestOf(step);
        boolean applied = !ended()
                && StoreLimits.problem(state.servers(), state.shape().kind(), step)
                        .isEmpty()
                && action.run();
        if (applied) {
            counts.merge(step.kind(), 1L, Long::sum);
            cluster.applied(step, request);
        }
        if (applied && !step.kind().adapts()) {
            unrolled.subList(before, unrolled.size()).clear();
            unrolled.add(step);
        }
        return applied;
    }

    /** Delivers messages in the order in which they were sent, until none is left or the batch is complete. */
    public void drain() throws IOException {
        List<Held> waiting = state.messages().all();
        int limit = delivery.beginBatch(waiting.size());
        for (int i = 0; i < limit && !waiting.isEmpty() && !ended(); i++) {
            ScheduleStep step = state.messages().stepFor(waiting.getFirst());
            if (delivery.drops(waiting.getFirst())) {
                cluster.discard(step);
            } else {
                perform(step);
            }
        }
        delivery.endBatch(waiting.isEmpty());
    }

    /** See {@link FairDelivery#unthrottle}. */
    public void unthrottle() {
        delivery.unthrottle();
    }

    /** Sends a request as a part of the current step, and delivers all messages. */
    public Invocation call(StepKind kind, SteppedNode node) throws IOException {
        return call(ScheduleStep.of(kind, node.name()), node);
    }

    public Invocation call(ScheduleStep step, SteppedNode node) throws IOException {
        unrolled.add(step);
        Invocation call = cluster.clients().invoke(node, step);
        drain();
        return call;
    }

    /** Cuts or heals all links between a node and its running peers, as a part of the current step. */
    public void applyToLinks(StepKind kind, Node node) throws IOException {
        for (SteppedNode peer : state.running()) {
            if (!peer.name().equals(node)) {
                perform(ScheduleStep.of(kind, node, peer.name()));
                perform(ScheduleStep.of(kind, peer.name(), node));
            }
        }
    }

    /** Ends the outages and resumes all threads, as a part of the current step. */
    public void endFaults() throws IOException {
        unrolled.addAll(effects.endOutages());
        for (SteppedNode node : state.running()) {
            unrolled.add(ScheduleStep.of(StepKind.UNPARK, node.name()));
            cluster.releaseThreads(node);
        }
    }

    /** Throws a {@link CancellationException} if the episode has been abandoned. */
    public void requireWanted() {
        if (!proceed.getAsBoolean()) {
            throw new CancellationException();
        }
    }
}
