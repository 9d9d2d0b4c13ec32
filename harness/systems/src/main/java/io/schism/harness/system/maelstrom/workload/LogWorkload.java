package io.schism.harness.system.maelstrom.workload;

import io.schism.checkers.Checker;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.log.ReplicatedLog;
import io.schism.harness.system.maelstrom.bus.AnswerForm;
import io.schism.harness.system.maelstrom.bus.AnswerForm.Kind;
import io.schism.harness.system.maelstrom.bus.NodeClient;
import io.schism.harness.system.maelstrom.bus.NodeClient.NodeAnswer;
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
final class LogWorkload implements NodeWorkload {
    private static final int KEYS = 8;
    private static final int KEYS_OF_CLIENT = 4;
    /** On average, one in this many operations reassigns a client to other logs. */
    private static final int ASSIGNMENTS = 32;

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
            if (random.nextInt(ASSIGNMENTS) == 0 || message < options.concurrency()) {
                int first = random.nextInt(KEYS);
                List<String> keys = LongStream.range(first, first + KEYS_OF_CLIENT)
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
    public Generator finalGenerator(WorkloadOptions options, History main) {
        Generator polls = Generators.until(
                poll -> poll.value() instanceof Map<?, ?> logs
                        && logs.values().stream().allMatch(log -> log instanceof List<?> list && list.isEmpty()),
                Generators.limit(2_000, Generators.always(Task.of("poll", null))));
        Generator whole =
                Generators.eachThread(Generators.sequence(Generators.once(Task.of("assign", FROM_START)), polls));
        return options.concurrency() > options.nodes()
                ? Generators.reserve(options.nodes(), whole, Generators.nothing())
                : whole;
    }

    @Override
    public Client client(Session session) {
        return new Consumer(session.need(NodeClient.class));
    }

    @Override
    public Outcome exchange(NodeClient node, Operation invocation) {
        throw new UnsupportedOperationException("kafka clients are stateful; use client(Session)");
    }

    @Override
    public List<Checker> checkers(CheckerOptions options) {
        return List.of(new ReplicatedLog());
    }

    /** A client that tracks its offset in each assigned log. */
    private static final class Consumer implements Client {
        private static final AnswerForm SENT = AnswerForm.of("send_ok", "offset", Kind.INTEGER);
        private static final AnswerForm POLLED = AnswerForm.of("poll_ok", "msgs", Kind.OBJECT);
        private static final AnswerForm COMMITTED = AnswerForm.of("commit_offsets_ok");
        private static final AnswerForm LISTED = AnswerForm.of("list_committed_offsets_ok", "offsets", Kind.OBJECT);

        private final NodeClient node;
        /** The next offset to read, by key. */
        private final Map<String, Long> next = new HashMap<>();

        Consumer(NodeClient node) {
            this.node = node;
        }

        @Override
        public Outcome invoke(Operation invocation) {
            return switch (invocation.f()) {
                case "send" -> send((List<?>) Objects.requireNonNull(invocation.value(), "message"));
                case "poll" -> poll();
                case "assign" -> assign(Objects.requireNonNull(invocation.value(), "keys"));
                default -> throw Client.unknown(invocation);
            };
        }

        private Outcome send(List<?> message) {
            Object key = message.get(0);
            Object content = message.get(1);
            return node.ask("send", Map.of("key", key, "msg", content), SENT)
                    .outcome(
                            false,
                            answer -> Outcome.ok(List.of(
                                    key, List.of(Objects.requireNonNull(answer.value("offset"), "offset"), content))));
        }

        private Outcome poll() {
            return node.ask("poll", Map.of("offsets", next), POLLED).outcome(true, answer -> {
                Map<?, ?> logs = (Map<?, ?>) Objects.requireNonNull(answer.value("msgs"), "msgs");
                Map<String, Long> read = new HashMap<>();
                Map<Object, Object> polled = new LinkedHashMap<>();
                for (Map.Entry<?, ?> log : logs.entrySet()) {
                    Object given = log.getValue() == null ? List.of() : log.getValue();
                    polled.put(log.getKey(), given);
                    for (Object entry : given instanceof List<?> entries ? entries : List.of(log)) {
                        if (!(entry instanceof List<?> pair
                                && pair.size() == 2
                                && pair.get(0) instanceof Long offset)) {
                            return Outcome.info(node.wrong(
                                    "poll",
                                    answer,
                                    "each key must map to a list of [offset, message] pairs, not " + log.getValue()));
                        }
                        read.merge(String.valueOf(log.getKey()), offset, Math::max);
                    }
                }
                read.forEach((key, offset) -> next.put(key, offset + 1));
                if (!read.isEmpty()) {
                    commit(read);
                }
                return Outcome.ok(polled);
            });
        }

        /** Commits offsets on a best-effort basis. A failed commit does not affect the outcome of the poll. */
        private void commit(Map<String, Long> read) {
            try {
                var unused = node.ask("commit_offsets", Map.of("offsets", read), COMMITTED);
            } catch (io.schism.workloads.client.StoreException silent) {
                // A later poll will commit again.
            }
        }

        private Outcome assign(Object keys) {
            if (keys.equals(FROM_START)) {
                next.clear();
                LongStream.range(0, KEYS).forEach(key -> next.put(String.valueOf(key), 0L));
                return Outcome.ok(keys);
            }
            List<String> wanted = new ArrayList<>();
            ((List<?>) keys).forEach(key -> wanted.add(String.valueOf(key)));
            return node.ask("list_committed_offsets", Map.of("keys", wanted), LISTED)
                    .outcome(true, answer -> assigned(wanted, answer));
        }

        /** Resumes each log at its committed offset, re-reading that message, or at 0 if no offset was committed. */
        private Outcome assigned(List<String> keys, NodeAnswer answer) {
            Map<?, ?> committed = (Map<?, ?>) Objects.requireNonNull(answer.value("offsets"), "offsets");
            next.clear();
            for (String key : keys) {
                next.put(key, committed.get(key) instanceof Long offset ? offset : 0L);
            }
            return Outcome.ok(keys);
        }

        @Override
        public boolean readOnly(Operation invocation) {
            return !invocation.f().equals("send");
        }
    }
}
