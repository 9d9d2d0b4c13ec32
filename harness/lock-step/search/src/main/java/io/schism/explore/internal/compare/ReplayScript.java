package io.schism.explore.internal.compare;

import io.schism.lockstep.spi.engine.cluster.SetupOptions;
import io.schism.lockstep.spi.engine.cluster.SteppedNode;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.episode.Stepper;
import io.schism.lockstep.spi.schedule.Occurrence;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Plays the steps of one build on another, or with other random numbers, and notes which of them apply. Single-use. */
final class ReplayScript implements Stepper.Script {
    private final List<ScheduleStep> steps;
    private final int nodeSeed;
    private final boolean lenient;
    private final Stepper.Script continuation;

    /** For each step of the new episode, the number of the original one. The setup is step 0 of both. */
    private final List<Integer> origins = new ArrayList<>(List.of(0));

    private int firstSkipped = 1;

    private ReplayScript(List<ScheduleStep> steps, int nodeSeed, boolean lenient, Stepper.Script continuation) {
        this.steps = steps;
        this.nodeSeed = nodeSeed;
        this.lenient = lenient;
        this.continuation = continuation;
    }

    /** Plays these steps and no others. */
    static ReplayScript exact(List<ScheduleStep> steps, int nodeSeed) {
        return new ReplayScript(steps, nodeSeed, false, cluster -> {});
    }

    /** Plays these steps {@linkplain #lenient leniently}, and then another script. */
    static ReplayScript continued(List<ScheduleStep> steps, int nodeSeed, Stepper.Script continuation) {
        return new ReplayScript(steps, nodeSeed, true, continuation);
    }

    /**
     * Allows for a build that sends the same messages later. The sender of a missing message gets a tick, and so does
     * every node at the end, since a wrong state shows only in the next message.
     */
    static ReplayScript lenient(List<ScheduleStep> steps, int nodeSeed) {
        return new ReplayScript(steps, nodeSeed, true, cluster -> {});
    }

    @Override
    public SetupOptions setup() {
        return SetupOptions.of(steps).withNodeSeed(nodeSeed);
    }

    @Override
    public void play(Stepper cluster) throws IOException {
        for (int number = 1; number <= steps.size(); number++) {
            ScheduleStep step = steps.get(number - 1);
            if (apply(cluster, step, number)) {
                firstSkipped += firstSkipped == number ? 1 : 0;
            } else if (lenient && step.kind() == StepKind.DELIVER) {
                apply(cluster, ScheduleStep.of(StepKind.TICK, step.nodes().get(0)), number);
                apply(cluster, step, number);
            }
        }
        if (lenient) {
            for (SteppedNode node : cluster.running()) {
                apply(cluster, ScheduleStep.of(StepKind.TICK, node.name()), steps.size());
            }
        }
        continuation.play(cluster);
    }

    private boolean apply(Stepper cluster, ScheduleStep step, int number) throws IOException {
        return cluster.apply(step).isPresent() && origins.add(number);
    }

    /** Returns whether every step applied, up to and including this one. */
    boolean appliedThrough(int step) {
        return step < firstSkipped;
    }

    /** Returns whether an original step applied. */
    boolean applied(int step) {
        return origins.contains(step);
    }

    /** Returns the number of the original step from which a step of the resulting episode derives. */
    int originOf(int played) {
        return origins.get(Math.min(played, origins.size() - 1));
    }

    /** Returns the violations of the resulting episode, with the numbers of the original steps. */
    List<Occurrence> violationsOf(Episode played) {
        return played.violations().stream()
                .map(found -> new Occurrence(originOf(found.step()), found.anomaly()))
                .toList();
    }
}
