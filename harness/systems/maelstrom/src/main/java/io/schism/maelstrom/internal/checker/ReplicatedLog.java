package io.schism.maelstrom.internal.checker;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.ViolationCollector;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Literal;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.Formats;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks Kafka-style logs: each acknowledged message has exactly one offset, and consumers receive all messages in
 * order. The anomalies are those of Jepsen's Kafka tests.
 *
 * <p>A {@code send} is invoked with {@code [key, message]} and completes {@code ok} with {@code [key, [offset,
 * message]]}; messages must be unique. A {@code poll} completes {@code ok} with a map from key to a list of
 * {@code [offset, message]}. After an {@code assign} with a list of keys, the process may resume at any offset. After
 * an {@code assign} with a string, it reads all logs from the start. The anomalies are:
 *
 * <ul>
 *   <li>{@code inconsistent-offsets}: two messages have the same offset.
 *   <li>{@code duplicate}: one message has two offsets.
 *   <li>{@code lost-write}: an acknowledged message was never polled, although all logs were later read to the end.
 *   <li>{@code aborted-read}: a message was polled although its send failed.
 *   <li>{@code poll-skip}: a consumer skipped a message.
 *   <li>{@code nonmonotonic-poll}: a consumer's offset did not increase.
 *   <li>{@code nonmonotonic-send}: a producer's offset did not increase.
 *   <li>{@code G1c-realtime}: a message was sent after a poll had completed, but its offset is at or below one that the
 *       poll returned. Either that consumer will never receive it, or the poll returned the message itself.
 * </ul>
 *
 * <p>Cycle detection needs no graph. Each operation is one send or one poll, so every cycle of offset, read and
 * real-time edges either contains the {@code G1c-realtime} pattern above, or consists only of sends, which harms no
 * consumer. Polls may lag, so a message that a poll did not return implies no order.
 *
 * <p>The running time is proportional to the number of polled messages. Ignores the time budget.
 */
public final class ReplicatedLog implements Checker {
    private static final String NAME = "log";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        ViolationCollector findings = new ViolationCollector(NAME, budget);
        Logs logs = new Logs(history, findings);
        logs.collectOffsets();
        logs.checkProcessOrder();
        logs.checkCycles();
        long lost = logs.lost();
        record Details(long acknowledged, long polled, long lost, long unread) {}
        findings.guarantee("log-order").checked(logs.polled);
        findings.guarantee("no-lost-message").checked(logs.acknowledged - logs.unread);
        if (logs.polled > 0 && logs.unread > 0) {
            findings.unchecked(Formats.count(logs.unread, "acknowledged message")
                    + " never appeared in a poll, but no later read reached the end of the logs");
        }
        return findings.result(
                new Details(logs.acknowledged, logs.polled, lost, logs.unread),
                logs.acknowledged == 0
                        ? "no message was acknowledged"
                        : logs.polled == 0 ? "no message was polled" : null,
                Formats.count(logs.acknowledged, "acknowledged message") + " polled in order, none lost");
    }

    /** A message in the log of one key. */
    private record Message(Object key, @Nullable Object content) {
        @Override
        public String toString() {
            return "message " + Literal.of(content) + " of key " + key;
        }
    }

    /** The offset that a poll reached, and the history index of that poll. */
    private record Reached(long offset, int index) {}

    /** A message, and the history index of the operation that returned it. */
    private record Seen(Message message, int index) {}

    private final class Logs {
        private final History history;
        private final ViolationCollector findings;
        private final Map<Object, TreeMap<Long, Seen>> offsets = new HashMap<>();
        private final Map<Message, Long> offsetByMessage = new HashMap<>();
        private final Map<Message, Integer> sent = new HashMap<>();
        private final Map<Message, Integer> read = new HashMap<>();
        /** Maps each message to the highest offset of its log that had been polled when it was sent. */
        private final Map<Message, Reached> readBefore = new HashMap<>();

        private final Map<Object, Reached> furthest = new HashMap<>();
        /**
         * Maps each process that is reading all logs from the start, and has not yet reached their end, to the history
         * index at which it started.
         */
        private final Map<Integer, Integer> pendingFullReads = new HashMap<>();
        /** The history index at which the latest complete read of all logs started. */
        private int lastFullRead = History.NONE;

        private long acknowledged;
        private long polled;
        private long unread;

        Logs(History history, ViolationCollector findings) {
            this.history = history;
            this.findings = findings;
        }

        /** Builds the mapping between offsets and messages from all responses. */
        void collectOffsets() {
            for (int i = 0; i < history.size(); i++) {
                Operation operation = history.get(i);
                if (!operation.ofClient()) {
                    continue;
                }
                if (operation.f().equals("assign") && operation.type() == Operation.Type.OK) {
                    pendingFullReads.remove(operation.process());
                    if (operation.value() instanceof String) {
                        pendingFullReads.put(operation.process(), i);
                    }
                } else if (operation.f().equals("send")) {
                    send(i, operation);
                } else if (operation.f().equals("poll") && operation.type() == Operation.Type.OK) {
                    int index = i;
                    Map<Object, List<List<?>>> logs = polled(operation);
                    Integer from = pendingFullReads.get(operation.process());
                    if (from != null && logs.values().stream().allMatch(List::isEmpty)) {
                        lastFullRead = Math.max(lastFullRead, from);
                        pendingFullReads.remove(operation.process());
                    }
                    logs.forEach((key, entries) -> entries.forEach(entry -> {
                        polled++;
                        Message message = new Message(key, entry.get(1));
                        furthest.merge(
                                key,
                                new Reached((Long) entry.get(0), index),
                                (old, now) -> now.offset() > old.offset() ? now : old);
                        read.putIfAbsent(message, index);
                        recordOffset(message, (Long) entry.get(0), index);
                    }));
                }
            }
        }

        private void send(int index, Operation operation) {
            List<?> value = operation.value() instanceof List<?> list ? list : List.of();
            if (value.size() != 2 || value.get(0) == null) {
                findings.malformed(operation, "a send needs a key and a message");
                return;
            }
            if (operation.type() == Operation.Type.INVOKE) {
                Message message = new Message(value.get(0), value.get(1));
                sent.put(message, index);
                Reached reached = furthest.get(message.key());
                if (reached != null) {
                    readBefore.put(message, reached);
                }
            } else if (operation.type() == Operation.Type.OK
                    && value.get(1) instanceof List<?> entry
                    && entry.get(0) instanceof Long offset) {
                acknowledged++;
                recordOffset(new Message(value.get(0), entry.get(1)), offset, index);
            }
        }

        private void recordOffset(Message message, Long offset, int index) {
            Seen before = offsets.computeIfAbsent(message.key(), key -> new TreeMap<>())
                    .putIfAbsent(offset, new Seen(message, index));
            if (before != null && !before.message().equals(message)) {
                findings.add(
                        "inconsistent-offsets",
                        "Inconsistent offsets: " + process(index) + " observed " + message + " at offset " + offset
                                + when(index) + ", but " + process(before.index()) + " observed " + before.message()
                                + " there",
                        evidence(before.index(), index),
                        Map.of("offset", offset));
            }
            Long otherOffset = offsetByMessage.putIfAbsent(message, offset);
            if (otherOffset != null && !otherOffset.equals(offset)) {
                findings.add(
                        "duplicate",
                        "Duplicate message: " + process(index) + " observed " + message + " at offset " + offset
                                + when(index) + ", but it is also at offset " + otherOffset,
                        evidence(index),
                        Map.of("offset", offset));
            }
        }

        /** Checks the order of each process's sends and polls. */
        void checkProcessOrder() {
            Map<Integer, Map<Object, Long>> pollOffsets = new HashMap<>();
            Map<Integer, Map<Object, Long>> sends = new HashMap<>();
            for (int i = 0; i < history.size(); i++) {
                Operation operation = history.get(i);
                if (!operation.ofClient() || operation.type() != Operation.Type.OK) {
                    continue;
                }
                switch (operation.f()) {
                    case "assign" -> pollOffsets.remove(operation.process());
                    case "send" ->
                        checkSendOrder(i, operation, sends.computeIfAbsent(operation.process(), p -> new HashMap<>()));
                    case "poll" ->
                        checkPollOrder(
                                i, operation, pollOffsets.computeIfAbsent(operation.process(), p -> new HashMap<>()));
                    default -> {
                        // Other operations, such as commits, have no ordering guarantee.
                    }
                }
            }
        }

        private void checkSendOrder(int index, Operation send, Map<Object, Long> last) {
            if (send.value() instanceof List<?> value
                    && value.get(1) instanceof List<?> entry
                    && entry.get(0) instanceof Long offset) {
                Long before = last.put(String.valueOf(value.get(0)), offset);
                if (before != null && offset <= before) {
                    findings.add(
                            "nonmonotonic-send",
                            "Non-monotonic send: " + process(index) + " received offset " + offset + " for key "
                                    + value.get(0) + when(index) + ", but its previous send had offset " + before,
                            evidence(index),
                            Map.of("offset", offset));
                }
            }
        }

        private void checkPollOrder(int index, Operation poll, Map<Object, Long> last) {
            polled(poll).forEach((key, entries) -> {
                for (List<?> entry : entries) {
                    Long offset = (Long) entry.get(0);
                    Long before = last.put(key, offset);
                    if (before == null) {
                        continue;
                    }
                    TreeMap<Long, Seen> log = offsets.getOrDefault(key, new TreeMap<>());
                    Map.Entry<Long, Seen> next = log.higherEntry(before);
                    if (offset <= before) {
                        findings.add(
                                "nonmonotonic-poll",
                                "Non-monotonic poll: " + process(index) + " polled offset " + offset + " of key " + key
                                        + " after offset " + before + when(index),
                                evidence(index),
                                Map.of("offset", offset));
                    } else if (next != null && next.getKey() < offset) {
                        findings.add(
                                "poll-skip",
                                "Poll skip: " + process(index) + " went from offset " + before + " of key " + key
                                        + " to "
                                        + offset + when(index) + ", skipping "
                                        + next.getValue().message() + " at offset " + next.getKey(),
                                evidence(next.getValue().index(), index),
                                Map.of("offset", next.getKey()));
                    }
                }
            });
        }

        /**
         * Finds {@code G1c-realtime} anomalies: messages whose offset a poll had already reached before they were sent.
         */
        void checkCycles() {
            readBefore.forEach((message, reached) -> {
                Long offset = offsetByMessage.get(message);
                if (offset != null && offset <= reached.offset()) {
                    int sendIndex = sent.getOrDefault(message, reached.index());
                    int end = history.pairOf(sendIndex);
                    findings.add(
                            "G1c-realtime",
                            "G1c-realtime: " + process(reached.index()) + " had polled key " + message.key()
                                    + " up to offset "
                                    + reached.offset() + " before " + process(sendIndex) + " sent " + message
                                    + when(sendIndex)
                                    + ", but that message has offset " + offset,
                            end == History.NONE ? evidence(reached.index()) : evidence(reached.index(), end),
                            Map.of("offset", offset));
                }
            });
        }

        /** Finds lost writes and aborted reads, and returns the number of lost writes. */
        long lost() {
            long lost = 0;
            for (Map.Entry<Message, Integer> each : sent.entrySet()) {
                int end = history.pairOf(each.getValue());
                Operation.Type outcome = end == History.NONE
                        ? Operation.Type.INFO
                        : history.get(end).type();
                Integer reader = read.get(each.getKey());
                if (outcome == Operation.Type.OK
                        && reader == null
                        && (lastFullRead < end || !pendingFullReads.isEmpty())) {
                    unread++;
                } else if (outcome == Operation.Type.OK && reader == null) {
                    lost++;
                    findings.add(
                            "lost-write",
                            "Lost write: " + each.getKey() + " from " + process(end) + " was acknowledged with offset "
                                    + offsetByMessage.get(each.getKey()) + when(end) + ", but no poll returned it",
                            evidence(end),
                            Map.of());
                } else if (outcome == Operation.Type.FAIL && reader != null) {
                    findings.add(
                            "aborted-read",
                            "Aborted read: " + process(reader) + " polled " + each.getKey() + when(reader)
                                    + ", but its send by " + process(end) + " had failed",
                            evidence(end, reader),
                            Map.of());
                }
            }
            return lost;
        }

        private String process(int index) {
            return history.get(index).describeProcess();
        }

        private String when(int index) {
            return Formats.at(history.get(index).time());
        }

        /**
         * Returns these completions with their invocations. Poll results are omitted, because they can be very long.
         */
        private List<Operation> evidence(int... ends) {
            List<Operation> evidence = new ArrayList<>();
            for (int end : ends) {
                Operation operation = history.get(end);
                evidence.add(history.get(history.pairOf(end)));
                evidence.add(
                        operation.f().equals("poll") ? operation.withKeyAndValue(operation.key(), null) : operation);
            }
            return evidence;
        }

        /** Returns the entries of a poll, by key. */
        private Map<Object, List<List<?>>> polled(Operation poll) {
            Map<Object, List<List<?>>> entries = new LinkedHashMap<>();
            if (poll.value() instanceof Map<?, ?> byKey) {
                byKey.forEach((key, list) -> {
                    List<List<?>> of = new ArrayList<>();
                    for (Object entry : list instanceof List<?> all ? all : List.of()) {
                        if (entry instanceof List<?> pair && pair.size() == 2 && pair.get(0) instanceof Long) {
                            of.add(pair);
                        } else {
                            findings.malformed(poll, "a poll must return [offset, message] pairs");
                        }
                    }
                    entries.put(key, of);
                });
            }
            return entries;
        }
    }
}
