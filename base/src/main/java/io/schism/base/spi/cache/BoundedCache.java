package io.schism.base.spi.cache;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** Caches the results of a pure function, and is cleared when it is full. Thread-safe. */
public final class BoundedCache<K, V> {
    /** Far more than one command needs, so only a long-lived process computes a result twice. */
    static final int CAPACITY = 10_000;

    private final Map<K, V> results = new ConcurrentHashMap<>();

    /** Returns the result for the inputs. The function must not use this cache. */
    public V computeIfAbsent(K inputs, Function<K, V> function) {
        if (results.size() > CAPACITY) {
            results.clear();
        }
        return results.computeIfAbsent(inputs, function);
    }
}
