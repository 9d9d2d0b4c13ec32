package io.schism.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * The stalls of a cluster, as far as possible with the times at which they occurred. Immutable.
 *
 * @param dated the stalls whose times are known; the constructor sorts them by their start
 * @param span the time in which the dated stalls were observed
 * @param undated the other stalls, which each replay places at random
 * @param together whether an undated stall hits all nodes of its class at once, as on shared storage
 */
public record StallTimeline(List<Stall> dated, Duration span, List<Undated> undated, boolean together) {
    /** Stands for a node that the data does not name. */
    public static final int UNKNOWN = -1;

    /**
     * One stall. Times are in seconds.
     *
     * @param node the node that stalled, or {@link #UNKNOWN} for whichever node leads in the replay
     * @param leader the node that really led when the stall began, or {@link #UNKNOWN}
     * @param handover whether that node takes over in the replay too, for example because of a restart
     */
    public record Stall(int node, double start, double length, int leader, boolean handover) {}

    /**
     * A class of stalls whose times are unknown, such as a bucket of a histogram. They arrive as a Poisson process.
     *
     * @param nodes the nodes that stall, numbered from 0
     * @param shortest the lower bound of their length
     * @param longest the upper bound of their length; lengths between the bounds are log-uniform
     * @param perSecond how often each of the nodes stalls
     */
    public record Undated(List<Integer> nodes, Duration shortest, Duration longest, double perSecond) {
        public Undated {
            nodes = List.copyOf(nodes);
            if (shortest.isNegative() || shortest.isZero() || longest.compareTo(shortest) < 0) {
                throw new IllegalArgumentException(
                        "stalls from " + shortest + " to " + longest + " are not a valid range");
            }
            if (!(perSecond >= 0 && Double.isFinite(perSecond))) {
                throw new IllegalArgumentException(perSecond + " stalls per second are not a valid rate");
            }
        }

        /** Samples a length in seconds. */
        double length(SplittableRandom random) {
            double drawn = random.nextDouble();
            double ratio = seconds(longest) / seconds(shortest);
            return seconds(shortest) * (ratio == 1 ? 1 : StrictMath.pow(ratio, drawn));
        }

        /** Returns the mean length in seconds. */
        public double meanLength() {
            double low = seconds(shortest);
            double high = seconds(longest);
            return high == low ? low : (high - low) / StrictMath.log(high / low);
        }
    }

    public StallTimeline {
        dated = dated.stream().sorted(Comparator.comparingDouble(Stall::start)).toList();
        undated = List.copyOf(undated);
    }

    /** Returns a copy without the stalls of at most this length, except those that mark a change of leader. */
    public StallTimeline longerThan(Duration length) {
        return new StallTimeline(
                dated.stream()
                        .filter(each -> each.handover || each.length > seconds(length))
                        .toList(),
                span,
                undated.stream()
                        .filter(each -> each.longest.compareTo(length) > 0)
                        .toList(),
                together);
    }

    /** Returns a copy in which the undated stalls coincide. */
    public StallTimeline coinciding() {
        return new StallTimeline(dated, span, undated, true);
    }

    /** Returns a copy in which every stall meets the leader that it really met, for a comparison with what happened. */
    public StallTimeline withObservedLeaders() {
        return withDated(dated.stream()
                .map(each -> new Stall(each.node, each.start, each.length, each.leader, each.leader != UNKNOWN))
                .toList());
    }

    /** Returns a copy in which a random node leads each day, because a node that followed may lead in the future. */
    public StallTimeline withAnyLeader() {
        Set<Long> days = new HashSet<>();
        List<Stall> stalls = new ArrayList<>();
        for (Stall each : dated) {
            boolean firstOfDay = days.add(Duration.ofSeconds((long) each.start).toDays());
            stalls.add(new Stall(each.node, each.start, each.length, UNKNOWN, firstOfDay));
        }
        return withDated(stalls);
    }

    static double seconds(Duration time) {
        return time.toSeconds() + time.toNanosPart() / 1e9;
    }

    private StallTimeline withDated(List<Stall> stalls) {
        return new StallTimeline(stalls, span, undated, together);
    }
}
