package io.schism.api.application;

import io.schism.api.spi.request.RequestOutcomes;
import java.io.Serializable;
import java.util.HashMap;
import java.util.Map;

/** Counts what one case or a whole check without a cluster has compared. Not thread-safe. */
@SuppressWarnings("serial") // the maps are serializable
final class CheckCounts implements Serializable {
    private static final long serialVersionUID = 1L;

    /** The successful commands that a case needs to count as deep. */
    static final int DEEP = 3;

    long cases;
    long deepCases;
    long mostCommands;
    long responses;
    long states;
    long restarts;
    long installs;

    /** Whether any case has changed a compared field. */
    boolean stateChanged;

    /** Whether a request was neither text nor described. */
    boolean opaqueRequests;

    private final Map<String, Long> attempts = new HashMap<>();
    private final Map<String, Long> successes = new HashMap<>();
    private final Map<String, String> lastRejections = new HashMap<>();

    /** Counts a call of a generator, which may skip its request. */
    void attempted(String request) {
        attempts.merge(request, 1L, Long::sum);
    }

    void succeeded(ApplicationRequest request) {
        successes.merge(request.name(), 1L, Long::sum);
    }

    void rejected(ApplicationRequest request, String outcome) {
        lastRejections.put(request.name(), request.describe() + " " + outcome);
    }

    /** Adds the counts of a case, with the number of its successful commands. */
    void addCase(CheckCounts other, int commands) {
        cases++;
        deepCases += commands >= DEEP ? 1 : 0;
        mostCommands = Math.max(mostCommands, commands);
        responses += other.responses;
        states += other.states;
        restarts += other.restarts;
        installs += other.installs;
        opaqueRequests |= other.opaqueRequests;
        other.attempts.forEach((request, count) -> attempts.merge(request, count, Long::sum));
        other.successes.forEach((request, count) -> successes.merge(request, count, Long::sum));
        lastRejections.putAll(other.lastRejections);
    }

    long attemptsOf(String request) {
        return attempts.getOrDefault(request, 0L);
    }

    RequestOutcomes outcomes() {
        return new RequestOutcomes(successes, lastRejections, Map.of());
    }
}
