package io.schism.harness.system.maelstrom.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;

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
    public Optional<ObjectNode> answer(String client, ObjectNode body) {
        int learner = random.nextInt(replicas.size());
        replicas.get(learner).learn(replicas.get(1 - learner));
        // Unlike the other stores, lww-kv ignores create_if_not_exists.
        return KeyRequest.of(body.without("create_if_not_exists"))
                .map(request -> replicas.get(random.nextInt(replicas.size())).answer(request));
    }

    /** A value and the Lamport timestamp of its write. The replica number breaks ties. */
    private record Written(JsonNode value, long time, int replica) {
        boolean later(Written other) {
            return time != other.time ? time > other.time : replica > other.replica;
        }
    }

    private static final class Replica {
        private final int number;
        private final Map<JsonNode, Written> values = new HashMap<>();
        private long time;

        Replica(int number) {
            this.number = number;
        }

        void learn(Replica other) {
            time = Math.max(time, other.time);
            other.values.forEach(
                    (key, written) -> values.merge(key, written, (own, theirs) -> theirs.later(own) ? theirs : own));
        }

        ObjectNode answer(KeyRequest request) {
            Written before = values.get(request.key());
            KeyRequest.Effect effect = request.on(before == null ? null : before.value());
            if (effect.written() != null) {
                time++;
                values.put(request.key(), new Written(effect.written(), time, number));
            }
            return effect.answer();
        }
    }
}
