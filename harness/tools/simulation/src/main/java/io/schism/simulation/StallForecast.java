package io.schism.simulation;

import static io.schism.simulation.StallTimeline.UNKNOWN;
import static io.schism.simulation.StallTimeline.seconds;

import io.schism.simulation.StallTimeline.Stall;
import io.schism.simulation.StallTimeline.Undated;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The elections and the write unavailability that stalls cause within some period. Immutable.
 *
 * <p>The timeline is replayed many times, and the results are scaled to the period. The intervals cover the randomized
 * timeouts, the choice of leaders and the times of undated stalls. They do not cover stalls that were not observed.
 *
 * @param elections the number of elections
 * @param unavailableSeconds the time in which writes wait for a stalled leader, a stalled majority or a new leader
 */
public record StallForecast(Estimate elections, Estimate unavailableSeconds) {
    private static final int THRESHOLDS = 300;
    private static final int MAX_REPLAYS = 300;
    private static final int MIN_REPLAYS = 30;
    /** The number of stalls in all replays, above which there are fewer replays, and then shorter ones. */
    private static final double MAX_STALLS = 600_000;
    /** Longer undated stalls are always placed, so that all settings are compared on the same timelines. */
    private static final double BRIEF_SECONDS = 0.6;

    /** The limits on the work for a mean. Rare stalls need many replays, which are then cheap. */
    private static final int MAX_REPLAYS_FOR_MEAN = 10_000;

    private static final double MAX_STALLS_FOR_MEAN = 30_000;

    /** The half-width of a 99% confidence interval, in standard errors. */
    private static final double STANDARD_ERRORS = 2.58;

    /** A mean with an interval; unless noted, the 90% prediction interval. */
    public record Estimate(double mean, double low, double high) {
        /** Returns this estimate increased by a constant. */
        public Estimate plus(double constant) {
            return new Estimate(mean + constant, low + constant, high + constant);
        }

        private static Estimate of(double[] samples) {
            double mean = Arrays.stream(samples).average().orElseThrow();
            double[] sorted = Arrays.stream(samples).sorted().toArray();
            int tail = sorted.length / 20;
            return new Estimate(mean, Math.min(mean, sorted[tail]), Math.max(mean, sorted[sorted.length - 1 - tail]));
        }
    }

    /**
     * Forecasts one period. Deterministic for a given seed.
     *
     * @param recovery the time from the start of an election until writes succeed again
     */
    public static StallForecast of(
            ClusterModel model, StallTimeline timeline, Duration recovery, Duration period, long seed) {
        double[][] thresholds = thresholds(model, seed);
        // A histogram can hold millions of stalls that are too brief for an election. They only need to be added up.
        double brief =
                Arrays.stream(thresholds).mapToDouble(sorted -> sorted[0]).reduce(BRIEF_SECONDS, Math::min);
        List<Undated> placed = new ArrayList<>();
        double briefShare = 0;
        for (Undated each : timeline.undated()) {
            if (seconds(each.longest()) >= brief) {
                placed.add(each);
                continue;
            }
            boolean stopsQuorum =
                    timeline.together() && model.nodes - each.nodes().size() < model.majority();
            double blocking = stopsQuorum ? 1 : (double) each.nodes().size() / model.nodes;
            briefShare += blocking * each.perSecond() * each.meanLength();
        }
        double rate = rate(placed);
        double span = timeline.dated().isEmpty()
                ? Math.min(seconds(period), MAX_STALLS / MIN_REPLAYS / rate)
                : seconds(timeline.span());
        double size = timeline.dated().size() + rate * span;
        int replays = (int) Math.max(MIN_REPLAYS, Math.min(MAX_REPLAYS, MAX_STALLS / size));

        double[] elections = new double[replays];
        double[] unavailable = new double[replays];
        SplittableRandom random = new SplittableRandom(seed);
        for (int i = 0; i < replays; i++) {
            StallSimulation replay =
                    new StallSimulation(model, thresholds, seconds(recovery), i % model.nodes, random.split());
            replay.play(place(placed, timeline, span, random.split()));
            elections[i] = replay.elections * (seconds(period) / span);
            unavailable[i] = Math.min(1, replay.blocked / span + briefShare) * seconds(period);
        }
        return new StallForecast(Estimate.of(elections), Estimate.of(unavailable));
    }

    /** Returns the mean number of elections per period, with its 99% confidence interval. Deterministic for a seed. */
    public static Estimate meanElections(ClusterModel model, StallTimeline timeline, Duration period, long seed) {
        double[][] thresholds = thresholds(model, seed);
        double rate = rate(timeline.undated());
        double span = timeline.dated().isEmpty()
                ? Math.min(seconds(period), MAX_STALLS_FOR_MEAN / MIN_REPLAYS / rate)
                : seconds(timeline.span());
        double size = timeline.dated().size() + rate * span;
        int replays = (int) Math.max(MIN_REPLAYS, Math.min(MAX_REPLAYS_FOR_MEAN, MAX_STALLS_FOR_MEAN / size));
        double[] elections = new double[replays];
        SplittableRandom random = new SplittableRandom(seed);
        for (int i = 0; i < replays; i++) {
            StallSimulation replay = new StallSimulation(model, thresholds, 0, i % model.nodes, random.split());
            replay.play(place(timeline.undated(), timeline, span, random.split()));
            elections[i] = replay.elections * (seconds(period) / span);
        }
        double mean = Arrays.stream(elections).average().orElseThrow();
        double squares = Arrays.stream(elections)
                .map(each -> (each - mean) * (each - mean))
                .sum();
        // Replays without any election bound the mean too: five expected ones are all missed less than 1% of the time.
        double error = mean == 0
                ? 5 * seconds(period) / span / replays
                : STANDARD_ERRORS * Math.sqrt(squares / (replays - 1) / replays);
        return new Estimate(mean, Math.max(0, mean - error), mean + error);
    }

    private static double rate(List<Undated> stalls) {
        return stalls.stream()
                .mapToDouble(each -> each.perSecond() * each.nodes().size())
                .sum();
    }

    private static double[][] thresholds(ClusterModel model, long seed) {
        double[][] byLeader = new double[model.nodes][];
        for (int leader = 0; leader < model.nodes; leader++) {
            byLeader[leader] = leader > 0 && model.leaders.size() == 1 // all nodes are alike
                    ? byLeader[0]
                    : LeaderPauses.thresholds(model.withLeaders(List.of(leader)), THRESHOLDS, seed)
                            .seconds();
        }
        return byLeader;
    }

    /** Returns the dated stalls and a sample of the undated ones, sorted by their start. */
    private static List<Stall> place(
            List<Undated> undated, StallTimeline timeline, double span, SplittableRandom random) {
        List<Stall> all = new ArrayList<>(timeline.dated());
        for (Undated each : undated) {
            int groups = timeline.together() ? 1 : each.nodes().size();
            for (int i = 0; i < groups; i++) {
                List<Integer> group = timeline.together()
                        ? each.nodes()
                        : List.of(each.nodes().get(i));
                for (double start = gap(each, random); start < span; start += gap(each, random)) {
                    double length = each.length(random);
                    for (int node : group) {
                        all.add(new Stall(node, start, length, UNKNOWN, false));
                    }
                }
            }
        }
        all.sort((one, other) -> Double.compare(one.start(), other.start()));
        return all;
    }

    private static double gap(Undated stalls, SplittableRandom random) {
        return -StrictMath.log(1 - random.nextDouble()) / stalls.perSecond();
    }
}
