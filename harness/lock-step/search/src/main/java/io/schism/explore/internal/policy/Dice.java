package io.schism.explore.internal.policy;

import io.schism.lockstep.spi.engine.cluster.SteppedNode;
import java.util.List;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/** The random decisions of one episode, and the cluster that they are about. Not thread-safe. */
record Dice(PolicyView cluster, RandomGenerator random) {
    double oneOf(double... values) {
        return values[random.nextInt(values.length)];
    }

    <T> T anyOf(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    /** Returns any value, but mostly one of the last few. */
    <T> T anyRecent(List<T> values) {
        int age = (int) (2 * random.nextExponential()) % values.size();
        return values.get(values.size() - 1 - age);
    }

    boolean chance(double probability) {
        return random.nextDouble() < probability;
    }

    /** Returns a running node, which is a preferred one with at least the given probability if there is one. */
    SteppedNode anyNode(double probability, Predicate<SteppedNode> preferred) {
        List<SteppedNode> running = cluster.runningOrAll();
        List<SteppedNode> matching = running.stream().filter(preferred).toList();
        return anyOf(!matching.isEmpty() && chance(probability) ? matching : running);
    }

    /** Returns the choice with which the episode of an application begins. */
    Choice seedRequests() {
        return Choice.when(cluster.runsApplication(), () -> new Choice.SeedRequests(random.nextLong()));
    }
}
