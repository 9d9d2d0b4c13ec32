package io.schism.api.application;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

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

    /** Returns the number of successes of each command and query, in the order of their declaration. */
    Map<String, Long> successes(Application<?> application) {
        Map<String, Long> all = new LinkedHashMap<>();
        Stream.concat(application.commandNames().stream(), application.queryNames().stream())
                .forEach(request -> all.put(request, successes.getOrDefault(request, 0L)));
        return all;
    }

    /** Returns one line for each command or query that never succeeded. */
    List<String> neverSucceeded(Application<?> application) {
        return successes(application).keySet().stream()
                .filter(request -> !successes.containsKey(request))
                .map(request -> request + " never succeeded: "
                        + lastRejections.getOrDefault(request, "no request was generated")
                        + "; fix its generator, or add the commands that it depends on")
                .toList();
    }
}
