package io.schism.maelstrom.internal.workload;

import io.schism.checkers.Checker;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.Operation;
import io.schism.maelstrom.internal.bus.NodeClient;
import io.schism.maelstrom.internal.bus.NodeClient.NodeResponse;
import io.schism.maelstrom.internal.bus.ResponseSchema;
import io.schism.maelstrom.internal.bus.ResponseSchema.FieldType;
import io.schism.maelstrom.internal.checker.ReplicatedLog;
import io.schism.workloads.FinalPhase;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.Session;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generators;
import io.schism.workloads.generate.Task;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.LongStream;

/** The {@code kafka} workload: clients append messages to logs, poll them and commit their offsets. */
final class KafkaWorkload implements MaelstromWorkload {
    private static final int KEYS = 8;
    private static final int KEYS_PER_CLIENT = 4;
    /** On average, one in this many operations reassigns a client to other logs. */
    private static final int REASSIGN_ONE_IN = 32;

    private static final String FROM_START = "all from the start";

    @Override
    public String name() {
        return "kafka";
    }

    @Override
    public Description description() {
        return new Description(
                "append messages to logs and poll them",
                "every acknowledged message has exactly one offset, and consumers receive all messages in order",
                "Consumers resume from their last offset and commit the offsets they have read. At the end, every node"
                        + " is read from the beginning",
                "messages that are lost, duplicated, skipped, reordered, or inserted before a consumer's offset",
                "slow propagation of messages to consumers",
                "any other request");
    }

    @Override
    public Generator generator(WorkloadOptions options) {
        return Generators.unfold(0L, (message, random) -> {
            String key = String.valueOf(random.nextInt(KEYS));
            if (random.nextInt(REASSIGN_ONE_IN) == 0 || message < options.concurrency()) {
                int first = random.nextInt(KEYS);
                List<String> keys = LongStream.range(first, first + KEYS_PER_CLIENT)
                        .mapToObj(number -> String.valueOf(number % KEYS))
                        .toList();
                return Task.of("assign", keys).then(message + 1);
            }
            return random.nextBoolean()
                    ? Task.of("poll", null).then(message)
                    : Task.of("send", List.of(key, message)).then(message + 1);
        });
    }

    /** Polls all logs on every node from the beginning, until a poll returns no messages. */
    @Override
    public FinalPhase finalPhase(WorkloadOptions options) {
        Generator polls = Generators.until(
                poll -> poll.value() instanceof Map<?, ?> logs
                        && logs.values().stream().allMatch(log -> log instanceof List<?> list && list.isEmpty()),
                Generators.limit(2_000, Generators.always(Task.of("poll", null))));
        Generator readAll =
                Generators.eachThread(Generators.sequence(Generators.once(Task.of("assign", FROM_START)), polls));
        return FinalPhase.of(
                options.concurrency() > options.nodes()
                        ? Generators.reserve(options.nodes(), readAll, Generators.nothing())
                        : readAll);
    }

    @Override
    public Client client(Session session) {
        return new Consumer(session.require(NodeClient.class));
    }

    @Override
    public Outcome execute(NodeClient node, Operation invocation) {
        throw new UnsupportedOperationException("kafka clients are stateful; use client(Session)");
    }

    @Override
    public List<Checker> checkers(CheckerOptions options) {
        return List.of(new ReplicatedLog());
    }

    /** A client that tracks its offset in each assigned log. */
    private static final class Consumer implements Client {
        private static final ResponseSchema SEND_RESPONSE = ResponseSchema.of("send_ok", "offset", FieldType.INTEGER);
        private static final ResponseSchema POLL_RESPONSE = ResponseSchema.of("poll_ok", "msgs", FieldType.OBJECT);
        private static final ResponseSchema COMMIT_RESPONSE = ResponseSchema.of("commit_offsets_ok");
        private static final ResponseSchema LIST_OFFSETS_RESPONSE =
                ResponseSchema.of("list_committed_offsets_ok", "offsets", FieldType.OBJECT);

        private final NodeClient node;
        /** The next offset to read, by key. */
        private final Map<String, Long> nextOffsets = new HashMap<>();

        Consumer(NodeClient node) {
            this.node = node;
        }

        @Override
        public Outcome invoke(Operation invocation) {
            return switch (invocation.f()) {
                case "send" -> send((List<?>) Objects.requireNonNull(invocation.value(), "message"));
                case "poll" -> poll();
                case "assign" -> assign(Objects.requireNonNull(invocation.value(), "keys"));
                default -> throw Client.unknownOperation(invocation);
            };
        }

        private Outcome send(List<?> message) {
            Object key = message.get(0);
            Object content = message.get(1);
            return node.call("send", Map.of("key", key, "msg", content), SEND_RESPONSE)
                    .outcome(
                            false,
                            response -> Outcome.ok(List.of(
                                    key,
                                    List.of(Objects.requireNonNull(response.value("offset"), "offset"), content))));
        }

        private Outcome poll() {
            return node.call("poll", Map.of("offsets", nextOffsets), POLL_RESPONSE)
                    .outcome(true, response -> {
                        Map<?, ?> logs = (Map<?, ?>) Objects.requireNonNull(response.value("msgs"), "msgs");
                        Map<String, Long> lastOffsets = new HashMap<>();
                        Map<Object, Object> polled = new LinkedHashMap<>();
                        for (Map.Entry<?, ?> log : logs.entrySet()) {
                            Object messages = log.getValue() == null ? List.of() : log.getValue();
                            polled.put(log.getKey(), messages);
                            for (Object entry : messages instanceof List<?> entries ? entries : List.of(log)) {
                                if (!(entry instanceof List<?> pair
                                        && pair.size() == 2
                                        && pair.get(0) instanceof Long offset)) {
                                    return Outcome.info(node.reportMalformed(
                                            "poll",
                                            response,
                                            "each key must map to a list of [offset, message] pairs, not "
                                                    + log.getValue()));
                                }
                                lastOffsets.merge(String.valueOf(log.getKey()), offset, Math::max);
                            }
                        }
                        lastOffsets.forEach((key, offset) -> nextOffsets.put(key, offset + 1));
                        if (!lastOffsets.isEmpty()) {
                            commit(lastOffsets);
                        }
                        return Outcome.ok(polled);
                    });
        }

        /** Commits offsets on a best-effort basis. A failed commit does not affect the outcome of the poll. */
        private void commit(Map<String, Long> lastOffsets) {
            try {
                var _ = node.call("commit_offsets", Map.of("offsets", lastOffsets), COMMIT_RESPONSE);
            } catch (io.schism.workloads.client.StoreException ignored) {
                // A later poll will commit again.
            }
        }

        private Outcome assign(Object keys) {
            if (keys.equals(FROM_START)) {
                nextOffsets.clear();
                LongStream.range(0, KEYS).forEach(key -> nextOffsets.put(String.valueOf(key), 0L));
                return Outcome.ok(keys);
            }
            List<String> keyNames = new ArrayList<>();
            ((List<?>) keys).forEach(key -> keyNames.add(String.valueOf(key)));
            return node.call("list_committed_offsets", Map.of("keys", keyNames), LIST_OFFSETS_RESPONSE)
                    .outcome(true, response -> seekToCommitted(keyNames, response));
        }

        /** Resumes each log at its committed offset, re-reading that message, or at 0 if no offset was committed. */
        private Outcome seekToCommitted(List<String> keys, NodeResponse response) {
            Map<?, ?> committed = (Map<?, ?>) Objects.requireNonNull(response.value("offsets"), "offsets");
            nextOffsets.clear();
            for (String key : keys) {
                nextOffsets.put(key, committed.get(key) instanceof Long offset ? offset : 0L);
            }
            return Outcome.ok(keys);
        }

        @Override
        public boolean readOnly(Operation invocation) {
            return !invocation.f().equals("send");
        }
    }
}
