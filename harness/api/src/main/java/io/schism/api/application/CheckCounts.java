package io.schism.api.application;

import io.schism.api.spi.request.RequestOutcomes;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts what a check without a cluster has compared. Thread-safe, because a blocked check is read by another thread.
 */
final class CheckCounts {
    final AtomicLong cases = new AtomicLong();
    final AtomicLong responses = new AtomicLong();
    final AtomicLong states = new AtomicLong();
    final AtomicLong stateChanges = new AtomicLong();
    final AtomicLong restarts = new AtomicLong();
    final AtomicLong installs = new AtomicLong();

    /** The fields whose files or databases were not compared. */
    final Set<String> externalState = new ConcurrentSkipListSet<>();

    private final Map<String, Long> successes = new ConcurrentHashMap<>();
    private final Map<String, String> lastRejections = new ConcurrentHashMap<>();

    void succeeded(ApplicationRequest request) {
        successes.merge(request.name(), 1L, Long::sum);
    }

    void rejected(ApplicationRequest request, String outcome) {
        lastRejections.put(request.name(), request.describe() + " " + outcome);
    }

    RequestOutcomes outcomes() {
        return new RequestOutcomes(successes, lastRejections, Map.of());
    }
}
