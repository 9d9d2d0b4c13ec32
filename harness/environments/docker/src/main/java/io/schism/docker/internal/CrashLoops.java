package io.schism.docker.internal;

import io.schism.docker.internal.TrialStartResult.Replica;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;

/**
 * Tells a container that will never start from one that relies on its restart policy until another is ready. Restarts
 * count only while no other container is starting, that is, running for the first time without listening. Not
 * thread-safe.
 */
final class CrashLoops {
    /** The engine doubles its delay from 0.1 s, so these take at least 6 s. */
    private static final int RESTARTS = 7;

    /** The restarts that must follow the last start of another container. */
    private static final int UNEXCUSED = 2;

    private final Map<Replica, Integer> excused = new HashMap<>();

    /** Takes the next observation, and returns the containers that have exited for good or keep exiting. */
    List<TrialStartResult> update(List<TrialStartResult> seen, ToIntFunction<Replica> restarts) {
        Map<Replica, Integer> counts = new HashMap<>();
        seen.forEach(it -> counts.put(it.replica(), restarts.applyAsInt(it.replica())));
        if (seen.stream()
                .anyMatch(
                        it -> it.running() && it.listening().isEmpty() && counts.getOrDefault(it.replica(), 0) == 0)) {
            excused.putAll(counts);
        }
        return seen.stream()
                .filter(it -> !it.running()
                        || counts.getOrDefault(it.replica(), 0)
                                >= Math.max(RESTARTS, excused.getOrDefault(it.replica(), 0) + UNEXCUSED))
                .toList();
    }
}
