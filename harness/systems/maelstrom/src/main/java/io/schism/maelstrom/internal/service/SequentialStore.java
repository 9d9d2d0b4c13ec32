package io.schism.maelstrom.internal.service;

import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import shaded.schism.tools.jackson.databind.JsonNode;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

/**
 * The {@code seq-kv} service: a sequentially consistent store. All clients observe the same sequence of states, but
 * each may lag by up to 32 states. Requests that change nothing may be served from a stale state, so a reader can lag
 * forever. Writing a new value catches the client up; a compare-and-set from a value to itself does not.
 */
final class SequentialStore implements Services.Service {
    private static final int RETAINED_STATES = 32;

    private final Map<JsonNode, NavigableMap<Long, JsonNode>> values = new HashMap<>();
    /** Index of the latest state that each client has observed. */
    private final Map<String, Long> lastObserved = new HashMap<>();

    private final SplittableRandom random;
    private long newest;

    SequentialStore(SplittableRandom random) {
        this.random = random;
    }

    @Override
    public Optional<ObjectNode> respond(String client, ObjectNode body) {
        return KeyRequest.of(body).map(request -> execute(client, request));
    }

    private ObjectNode execute(String client, KeyRequest request) {
        long oldest = Math.max(lastObserved.getOrDefault(client, 0L), newest - RETAINED_STATES + 1);
        long state = random.nextLong(Math.max(0, oldest), newest + 1);
        JsonNode staleValue = value(request.key(), state);
        KeyRequest.Effect effect = request.applyTo(staleValue);
        if (effect.written() == null || effect.written().equals(staleValue)) {
            lastObserved.put(client, state);
            return effect.response();
        }
        KeyRequest.Effect currentEffect = request.applyTo(value(request.key(), newest));
        if (currentEffect.written() != null) {
            newest++;
            NavigableMap<Long, JsonNode> versions = values.computeIfAbsent(request.key(), key -> new TreeMap<>());
            versions.put(newest, currentEffect.written());
            prune(versions);
        }
        lastObserved.put(client, newest);
        return currentEffect.response();
    }

    private @Nullable JsonNode value(JsonNode key, long state) {
        Map.Entry<Long, JsonNode> version =
                values.getOrDefault(key, new TreeMap<>()).floorEntry(state);
        return version == null ? null : version.getValue();
    }

    /** Discards versions that are no longer visible in any state that can still be served. */
    private void prune(NavigableMap<Long, JsonNode> versions) {
        Long oldestVisible = versions.floorKey(newest - RETAINED_STATES);
        if (oldestVisible != null) {
            versions.headMap(oldestVisible).clear();
        }
    }
}
