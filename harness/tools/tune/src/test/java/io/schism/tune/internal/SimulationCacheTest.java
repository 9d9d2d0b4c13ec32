package io.schism.tune.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SimulationCacheTest {
    @Test
    void keepsResultsUntilItIsFull() {
        SimulationCache<Integer, String> cache = new SimulationCache<>();
        for (int key = 0; key < SimulationCache.CAPACITY; key++) {
            cache.computeIfAbsent(key, any -> "first");
        }
        assertThat(cache.computeIfAbsent(0, any -> "second")).isEqualTo("first");

        cache.computeIfAbsent(SimulationCache.CAPACITY, any -> "first");
        assertThat(cache.computeIfAbsent(0, any -> "second")).isEqualTo("second");
    }
}
