package io.schism.tune.internal;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** Caches the results of deterministic simulations, and is cleared when it is full. Thread-safe. */
final class SimulationCache<K, V> {
    /** Far more than one search needs, so only a process that evaluates many deployments repeats a simulation. */
    static final int CAPACITY = 10_000;

    private final Map<K, V> results = new ConcurrentHashMap<>();

    V computeIfAbsent(K inputs, Function<K, V> simulation) {
        if (results.size() > CAPACITY) {
            results.clear();
        }
        return results.computeIfAbsent(inputs, simulation);
    }
}
