package io.schism.workloads.internal.store;

import io.schism.checkers.store.StreamStep;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.RevisionedStore.Feature;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/** Draws the requests around a watch on its stream, in any order that the API allows. */
final class StreamScripts {

    private StreamScripts() {}

    static boolean supported(WorkloadOptions options) {
        return options.extras().containsAll(Set.of(Feature.STREAM_SCRIPTS, Feature.PROGRESS));
    }

    /**
     * Returns a script of three parts: before the watch is created, before the stream is read, and afterwards.
     *
     * @param earlyProgress whether the second part may request progress
     */
    static List<StreamStep> draw(RandomGenerator random, boolean earlyProgress) {
        List<StreamStep> script = part(random, false);
        script.add(StreamStep.WATCH);
        script.addAll(part(random, earlyProgress));
        script.add(StreamStep.READ);
        script.addAll(part(random, true));
        return script;
    }

    /** Returns a few steps of each kind, or none, in random order. */
    private static List<StreamStep> part(RandomGenerator random, boolean progress) {
        List<StreamStep> steps = new ArrayList<>();
        for (StreamStep step : StreamStep.values()) {
            int most = switch (step) {
                case WATCH, READ -> 0;
                case PROGRESS -> progress ? 2 : 0;
                case IDLE, FILL -> 2;
                case DUPLICATE, WAIT, EMPTY_RANGE, TAKEN_ID, CANCEL -> 1;
            };
            for (int i = random.nextInt(most + 1); i > 0; i--) {
                steps.add(random.nextInt(steps.size() + 1), step);
            }
        }
        if (progress && random.nextBoolean()) {
            // A server responds only once all watches have caught up, which few of the requests above leave time for.
            steps.addAll(List.of(StreamStep.WAIT, StreamStep.PROGRESS, StreamStep.WAIT));
        }
        return steps;
    }
}
