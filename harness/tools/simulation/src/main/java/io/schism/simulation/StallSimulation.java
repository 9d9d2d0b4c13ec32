package io.schism.simulation;

import static io.schism.simulation.StallTimeline.UNKNOWN;

import io.schism.simulation.StallTimeline.Stall;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Plays one sequence of stalls against a cluster. Times are in seconds. Single use; not thread-safe.
 *
 * <p>Writes are blocked while the leader or a majority is stalled. A stalled follower misses its ticks, so the time to
 * an election runs only while the leader is silent and a majority is not: nodes that stall together elect nobody.
 * Instead of simulating every message, each term draws that time from {@link LeaderPauses#thresholds}.
 */
final class StallSimulation {
    private final ClusterModel model;
    private final double[][] thresholds;
    private final double recovery;
    private final SplittableRandom random;
    private final double[] stalledUntil;

    private double now;
    private int leader;
    private double threshold;
    /** How long the leader can do without a quorum. It checks once per election timeout. */
    private double quorumTimeout;

    private double silentFor;
    private double withoutQuorumFor;
    /** The leader that the last election replaced, until the next incident begins. */
    private int deposed = UNKNOWN;

    int elections;
    double blocked;

    /**
     * Creates a cluster in a new term.
     *
     * @param thresholds samples of the shortest stall that triggers an election, by leader
     * @param recovery the time from the start of an election until writes succeed again
     */
    StallSimulation(ClusterModel model, double[][] thresholds, double recovery, int leader, SplittableRandom random) {
        this.model = model;
        this.thresholds = thresholds;
        this.recovery = recovery;
        this.random = random;
        stalledUntil = new double[model.nodes];
        lead(leader);
    }

    /** Plays stalls that are sorted by their start. */
    void play(List<Stall> stalls) {
        for (Stall stall : stalls) {
            advanceTo(stall.start());
            if (running() == model.nodes) {
                beginIncident(stall);
            }
            int node = stall.node() == UNKNOWN ? leader : stall.node();
            stalledUntil[node] = Math.max(stalledUntil[node], stall.start() + stall.length());
        }
        advanceTo(Double.MAX_VALUE);
    }

    /** Any node could have won the last election, so the one that really did is preferred. */
    private void beginIncident(Stall stall) {
        boolean known = stall.leader() != UNKNOWN;
        int next = leader;
        if (stall.handover() || (known && deposed != UNKNOWN && deposed != stall.leader())) {
            next = known ? stall.leader() : random.nextInt(model.nodes);
        }
        if (next != leader || !model.protocol.keepsTimeoutForTerm()) {
            lead(next);
        }
        deposed = UNKNOWN;
    }

    private void advanceTo(double time) {
        while (now < time) {
            double next = time;
            for (double until : stalledUntil) {
                next = until > now ? Math.min(next, until) : next;
            }
            double step = next - now;
            boolean quorum = running() >= model.majority();
            boolean leads = stalledUntil[leader] <= now && withoutQuorumFor <= quorumTimeout;
            if (leads && quorum) {
                silentFor = 0;
                withoutQuorumFor = 0;
            } else if (!quorum) {
                blocked += step;
                withoutQuorumFor += leads ? step : 0;
            } else if (silentFor + step <= threshold) {
                blocked += step;
                silentFor += step;
            } else {
                blocked += threshold - silentFor + recovery;
                now += threshold - silentFor;
                elect();
                continue;
            }
            now = next;
        }
    }

    private void elect() {
        int[] candidates = new int[model.nodes];
        int count = 0;
        for (int node = 0; node < model.nodes; node++) {
            if (stalledUntil[node] <= now) {
                candidates[count++] = node;
            }
        }
        elections++;
        deposed = leader;
        lead(candidates[random.nextInt(count)]);
    }

    private void lead(int node) {
        leader = node;
        threshold = thresholds[node][random.nextInt(thresholds[node].length)];
        quorumTimeout = model.minTimeout / 1e9 * (1 + random.nextDouble());
        silentFor = 0;
        withoutQuorumFor = 0;
    }

    private int running() {
        int count = 0;
        for (double until : stalledUntil) {
            count += until <= now ? 1 : 0;
        }
        return count;
    }
}
