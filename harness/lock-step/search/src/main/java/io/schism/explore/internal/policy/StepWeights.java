package io.schism.explore.internal.policy;

import io.schism.lockstep.spi.schedule.EpisodeKind;
import io.schism.lockstep.spi.schedule.StepKind;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * How often an episode takes each kind of step other than a delivery. Every episode has elections and writes. It
 * concentrates on one more feature and leaves out most of the others, as in swarm testing (Groce et al., ISSTA 2012),
 * because a bug usually needs several steps of the same feature close together. Not thread-safe.
 */
final class StepWeights {
    private static final List<Map<StepKind, Double>> FEATURES = List.of(
            Map.of(StepKind.READ, 5.0, StepKind.PAUSE, 2.0),
            Map.of(StepKind.READ, 5.0, StepKind.PAUSE, 0.5, StepKind.WRITE, 1.0, StepKind.TRANSFER, 0.3),
            Map.of(
                    StepKind.TRANSFER,
                    2.5,
                    StepKind.STEP_DOWN,
                    0.7,
                    StepKind.PREFER,
                    0.7,
                    StepKind.WAIT,
                    1.5,
                    StepKind.WRITE,
                    1.0),
            Map.of(
                    StepKind.ADD_VOTER, 1.0,
                    StepKind.ADD_LEARNER, 0.5,
                    StepKind.PROMOTE, 1.0,
                    StepKind.REMOVE, 1.0,
                    StepKind.REPLACE, 1.5),
            Map.of(
                    StepKind.PREFER,
                    3.0,
                    StepKind.ADD_LEARNER,
                    1.0,
                    StepKind.ADD_VOTER,
                    0.7,
                    StepKind.PROMOTE,
                    0.5,
                    StepKind.REMOVE,
                    0.5,
                    StepKind.COMPACT,
                    0.5),
            Map.of(StepKind.CRASH, 0.4, StepKind.RESTART, 0.3, StepKind.POWER, 0.6, StepKind.HOLD_SYNC, 0.6),
            Map.of(StepKind.WRITE, 3.0, StepKind.COMPACT, 1.0, StepKind.MAINTAIN, 1.0, StepKind.TICK, 1.0),
            Map.of(StepKind.WRITE_LARGE, 2.0));

    private static final List<Map<StepKind, Double>> APPLICATION_FEATURES = List.of(
            Map.of(StepKind.READ, 4.0, StepKind.READ_LOCAL, 2.0),
            Map.of(StepKind.TRANSFER, 1.0, StepKind.TIMEOUT, 1.0, StepKind.STEP_DOWN, 0.3),
            Map.of(StepKind.COMPACT, 1.0, StepKind.CRASH, 0.4, StepKind.RESTART, 0.3, StepKind.POWER, 0.4),
            Map.of(StepKind.COMPACT, 2.0, StepKind.TICK, 1.0, StepKind.HOLD_SYNC, 0.3));
    private static final Map<StepKind, Double> APPLICATION_BASE =
            Map.of(StepKind.WRITE, 4.0, StepKind.READ, 1.0, StepKind.READ_LOCAL, 0.5, StepKind.TIMEOUT, 0.3);

    private static final double[] TIMEOUTS = {0.3, 2, 4, 4, 8, 8};
    private static final double[] WRITES = {0.2, 1, 2};
    private static final double[] SIDE_FEATURES = {0, 0, 0.25};

    private final Map<StepKind, Double> weights = new EnumMap<>(Map.of(
            StepKind.TICK, 0.4,
            StepKind.WAIT, 0.05,
            StepKind.PAUSE, 0.1,
            StepKind.READ, 0.15,
            StepKind.READ_LOCAL, 0.1));

    StepWeights(RandomGenerator random, EpisodeKind episode) {
        weights.put(StepKind.TIMEOUT, TIMEOUTS[random.nextInt(TIMEOUTS.length)]);
        weights.put(StepKind.WRITE, WRITES[random.nextInt(WRITES.length)]);
        if (episode.application()) {
            weights.putAll(APPLICATION_BASE);
        }
        List<Map<StepKind, Double>> features = episode.application() ? APPLICATION_FEATURES : FEATURES;
        int focus = random.nextInt(features.size());
        for (int i = 0; i < features.size(); i++) {
            double factor = i == focus ? 1 : SIDE_FEATURES[random.nextInt(SIDE_FEATURES.length)];
            features.get(i).forEach((kind, weight) -> weights.merge(kind, factor * weight, Double::sum));
        }
    }

    /** Makes sure that the episode takes steps of some kinds. */
    void include(Set<StepKind> kinds) {
        kinds.forEach(kind -> weights.merge(kind, 1.0, Math::max));
    }

    /** Draws a kind of step. */
    StepKind draw(RandomGenerator random) {
        double rest = random.nextDouble(
                weights.values().stream().mapToDouble(Double::doubleValue).sum());
        for (Map.Entry<StepKind, Double> weight : weights.entrySet()) {
            rest -= weight.getValue();
            if (rest < 0) {
                return weight.getKey();
            }
        }
        return StepKind.TICK;
    }

    /** Returns whether the episode takes steps of this kind at all. */
    boolean includes(StepKind kind) {
        return weights.getOrDefault(kind, 0.0) > 0;
    }
}
