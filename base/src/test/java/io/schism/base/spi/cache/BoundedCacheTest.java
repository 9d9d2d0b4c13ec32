package io.schism.base.spi.cache;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BoundedCacheTest {
    @Test
    void keepsResultsUntilItIsFull() {
        BoundedCache<Integer, String> cache = new BoundedCache<>();
        for (int key = 0; key < BoundedCache.CAPACITY; key++) {
            cache.computeIfAbsent(key, any -> "first");
        }
        assertThat(cache.computeIfAbsent(0, any -> "second")).isEqualTo("first");

        cache.computeIfAbsent(BoundedCache.CAPACITY, any -> "first");
        assertThat(cache.computeIfAbsent(0, any -> "second")).isEqualTo("second");
    }
}
