package io.schism.maelstrom.internal.service;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import shaded.schism.tools.jackson.databind.JsonNode;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

/**
 * The {@code lww-kv} service: a last-write-wins store with two replicas. A random replica serves each request.
 * Conflicts are resolved by Lamport timestamp, so acknowledged writes can be lost. Before each request, one replica
 * merges the other's state.
 */
final class LastWriteWinsStore implements Services.Service {
    private final List<Replica> replicas = List.of(new Replica(0), new Replica(1));
    private final SplittableRandom random;

    LastWriteWinsStore(SplittableRandom random) {
        this.random = random;
    }

    @Override
    public Optional<ObjectNode> respond(String client, ObjectNode body) {
        int mergeTarget = random.nextInt(replicas.size());
        replicas.get(mergeTarget).mergeFrom(replicas.get(1 - mergeTarget));
        // Unlike the other stores, lww-kv ignores create_if_not_exists.
        return KeyRequest.of(body.without("create_if_not_exists"))
                .map(request -> replicas.get(random.nextInt(replicas.size())).execute(request));
    }

    /** A value and the Lamport timestamp of its write. The replica number breaks ties. */
    private record TimestampedValue(JsonNode value, long time, int replica) {
        boolean isNewerThan(TimestampedValue other) {
            return time != other.time ? time > other.time : replica > other.replica;
        }
    }

    private static final class Replica {
        private final int number;
        private final Map<JsonNode, TimestampedValue> values = new HashMap<>();
        private long time;

        Replica(int number) {
            this.number = number;
        }

        void mergeFrom(Replica other) {
            time = Math.max(time, other.time);
            other.values.forEach((key, written) ->
                    values.merge(key, written, (own, theirs) -> theirs.isNewerThan(own) ? theirs : own));
        }

        ObjectNode execute(KeyRequest request) {
            TimestampedValue current = values.get(request.key());
            KeyRequest.Effect effect = request.applyTo(current == null ? null : current.value());
            if (effect.written() != null) {
                time++;
                values.put(request.key(), new TimestampedValue(effect.written(), time, number));
            }
            return effect.response();
        }
    }
}
