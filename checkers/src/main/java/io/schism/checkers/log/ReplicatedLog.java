package io.schism.checkers.log;

import io.schism.checkers.Amounts;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Findings;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Literal;
import io.schism.checkers.history.Operation;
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
 * real-time edges either contains one of those two patterns, or consists only of sends, which harms no consumer. Polls
 * may lag, so a message that a poll did not return implies no order.
 *
 * <p>The running time is proportional to the polled messages. Ignores the budget.
 */
public final class ReplicatedLog implements Checker {
    private static final String NAME = "log";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        Findings findings = new Findings(NAME);
        Logs logs = new Logs(history, findings);
        logs.fill();
        logs.follow();
        logs.cycles();
        long lost = logs.lost();
        Map<String, @Nullable Object> details = new LinkedHashMap<>();
        details.put("acknowledged", logs.acknowledged);
        details.put("polled", logs.polled);
        details.put("lost", lost);
        details.put("unread", logs.unread);
        return findings.result(
                details,
                logs.acknowledged == 0
                        ? "no message was acknowledged"
                        : logs.polled == 0
                                ? "no message was polled"
                                : logs.unread > 0
                                        ? Amounts.count(logs.unread, "acknowledged message")
                                                + " never appeared in a poll, but no later read reached the end of the logs"
                                        : null,
                Amounts.count(logs.acknowledged, "acknowledged message") + " polled in order, none lost");
    }

    /** A message in the log of one key. */
    private record Message(Object key, @Nullable Object content) {
        @Override
        public String toString() {
            return "message " + Literal.of(content) + " of key " + key;
        }
    }

    /** The offset that a poll reached, and the history index of that poll. */
    private record Reached(long offset, int at) {}

    /** A message, and the history index of the operation that returned it. */
    private record Seen(Message message, int at) {}

    private final class Logs {
        private final History history;
        private final Findings findings;
        private final Map<Object, TreeMap<Long, Seen>> offsets = new HashMap<>();
        private final Map<Message, Long> places = new HashMap<>();
        private final Map<Message, Integer> sent = new HashMap<>();
        private final Map<Message, Integer> read = new HashMap<>();
        /** Maps each message to the highest offset of its log that had been polled when it was sent. */
        private final Map<Message, Reached> readBefore = new HashMap<>();

        private final Map<Object, Reached> furthest = new HashMap<>();
        /**
         * Maps each process to the history index at which it started a full read that has not yet reached the end of
         * the logs.
         */
        private final Map<Integer, Integer> reading = new HashMap<>();
        /** The history index at which the latest completed full read started. */
        private int wholeReading = History.NONE;

        private long acknowledged;
        private long polled;
        private long unread;

        Logs(History history, Findings findings) {
            this.history = history;
            this.findings = findings;
        }

        /** Builds the mapping between offsets and messages from all responses. */
        void fill() {
            for (int i = 0; i < history.size(); i++) {
                Operation operation = history.get(i);
                if (!operation.ofClient()) {
                    continue;
                }
                if (operation.f().equals("assign") && operation.type() == Operation.Type.OK) {
                    reading.remove(operation.process());
                    if (operation.value() instanceof String) {
                        reading.put(operation.process(), i);
                    }
                } else if (operation.f().equals("send")) {
                    send(i, operation);
                } else if (operation.f().equals("poll") && operation.type() == Operation.Type.OK) {
                    int at = i;
                    Map<Object, List<List<?>>> logs = polled(operation);
                    Integer from = reading.get(operation.process());
                    if (from != null && logs.values().stream().allMatch(List::isEmpty)) {
                        wholeReading = Math.max(wholeReading, from);
                        reading.remove(operation.process());
                    }
                    logs.forEach((key, entries) -> entries.forEach(entry -> {
                        polled++;
                        Message message = new Message(key, entry.get(1));
                        furthest.merge(
                                key,
                                new Reached((Long) entry.get(0), at),
                                (old, now) -> now.offset() > old.offset() ? now : old);
                        read.putIfAbsent(message, at);
                        place(message, (Long) entry.get(0), at);
                    }));
                }
            }
        }

        private void send(int at, Operation operation) {
            List<?> value = operation.value() instanceof List<?> list ? list : List.of();
            if (value.size() != 2 || value.get(0) == null) {
                findings.unfit(operation, "a send needs a key and a message");
                return;
            }
            if (operation.type() == Operation.Type.INVOKE) {
                Message message = new Message(value.get(0), value.get(1));
                sent.put(message, at);
                Reached reached = furthest.get(message.key());
                if (reached != null) {
                    readBefore.put(message, reached);
                }
            } else if (operation.type() == Operation.Type.OK
                    && value.get(1) instanceof List<?> entry
                    && entry.get(0) instanceof Long offset) {
                acknowledged++;
                place(new Message(value.get(0), entry.get(1)), offset, at);
            }
        }

        private void place(Message message, Long offset, int at) {
            Seen before = offsets.computeIfAbsent(message.key(), key -> new TreeMap<>())
                    .putIfAbsent(offset, new Seen(message, at));
            if (before != null && !before.message().equals(message)) {
                findings.add(
                        "inconsistent-offsets",
                        "Inconsistent offsets: " + who(at) + " observed " + message + " at offset " + offset + when(at)
                                + ", but " + who(before.at()) + " observed " + before.message() + " there",
                        shown(before.at(), at),
                        Map.of("offset", offset));
            }
            Long elsewhere = places.putIfAbsent(message, offset);
            if (elsewhere != null && !elsewhere.equals(offset)) {
                findings.add(
                        "duplicate",
                        "Duplicate message: " + who(at) + " observed " + message + " at offset " + offset + when(at)
                                + ", but it is also at offset " + elsewhere,
                        shown(at),
                        Map.of("offset", offset));
            }
        }

        /** Checks the order of each process's sends and polls. */
        void follow() {
            Map<Integer, Map<Object, Long>> positions = new HashMap<>();
            Map<Integer, Map<Object, Long>> sends = new HashMap<>();
            for (int i = 0; i < history.size(); i++) {
                Operation operation = history.get(i);
                if (!operation.ofClient() || operation.type() != Operation.Type.OK) {
                    continue;
                }
                switch (operation.f()) {
                    case "assign" -> positions.remove(operation.process());
                    case "send" ->
                        ownOrder(i, operation, sends.computeIfAbsent(operation.process(), p -> new HashMap<>()));
                    case "poll" ->
                        order(i, operation, positions.computeIfAbsent(operation.process(), p -> new HashMap<>()));
                    default -> {
                        // Other operations, such as commits, have no ordering guarantee.
                    }
                }
            }
        }

        private void ownOrder(int at, Operation send, Map<Object, Long> last) {
            if (send.value() instanceof List<?> value
                    && value.get(1) instanceof List<?> entry
                    && entry.get(0) instanceof Long offset) {
                Long before = last.put(String.valueOf(value.get(0)), offset);
                if (before != null && offset <= before) {
                    findings.add(
                            "nonmonotonic-send",
                            "Non-monotonic send: " + who(at) + " received offset " + offset + " for key " + value.get(0)
                                    + when(at) + ", but its previous send had offset " + before,
                            shown(at),
                            Map.of("offset", offset));
                }
            }
        }

        private void order(int at, Operation poll, Map<Object, Long> last) {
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
                                "Non-monotonic poll: " + who(at) + " polled offset " + offset + " of key " + key
                                        + " after offset " + before + when(at),
                                shown(at),
                                Map.of("offset", offset));
                    } else if (next != null && next.getKey() < offset) {
                        findings.add(
                                "poll-skip",
                                "Poll skip: " + who(at) + " went from offset " + before + " of key " + key + " to "
                                        + offset + when(at) + ", skipping "
                                        + next.getValue().message() + " at offset " + next.getKey(),
                                shown(next.getValue().at(), at),
                                Map.of("offset", next.getKey()));
                    }
                }
            });
        }

        /** Finds messages whose offset a consumer had already passed, or read, before they were sent. */
        void cycles() {
            readBefore.forEach((message, reached) -> {
                Long offset = places.get(message);
                if (offset != null && offset <= reached.offset()) {
                    int begun = sent.getOrDefault(message, reached.at());
                    int end = history.pairOf(begun);
                    findings.add(
                            "G1c-realtime",
                            "G1c-realtime: " + who(reached.at()) + " had polled key " + message.key() + " up to offset "
                                    + reached.offset() + " before " + who(begun) + " sent " + message + when(begun)
                                    + ", but that message has offset " + offset,
                            end == History.NONE ? shown(reached.at()) : shown(reached.at(), end),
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
                if (outcome == Operation.Type.OK && reader == null && (wholeReading < end || !reading.isEmpty())) {
                    unread++;
                } else if (outcome == Operation.Type.OK && reader == null) {
                    lost++;
                    findings.add(
                            "lost-write",
                            "Lost write: " + each.getKey() + " from " + who(end) + " was acknowledged with offset "
                                    + places.get(each.getKey()) + when(end) + ", but no poll returned it",
                            shown(end),
                            Map.of());
                } else if (outcome == Operation.Type.FAIL && reader != null) {
                    findings.add(
                            "aborted-read",
                            "Aborted read: " + who(reader) + " polled " + each.getKey() + when(reader)
                                    + ", but its send by " + who(end) + " had failed",
                            shown(end, reader),
                            Map.of());
                }
            }
            return lost;
        }

        private String who(int at) {
            return history.get(at).describeProcess();
        }

        private String when(int at) {
            return Amounts.at(history.get(at).time());
        }

        /** Returns these completions with their invocations. Poll results are omitted, because they can be very long. */
        private List<Operation> shown(int... ends) {
            List<Operation> shown = new ArrayList<>();
            for (int end : ends) {
                Operation operation = history.get(end);
                shown.add(history.get(history.pairOf(end)));
                shown.add(operation.f().equals("poll") ? operation.withKeyAndValue(operation.key(), null) : operation);
            }
            return shown;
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
                            findings.unfit(poll, "a poll must return [offset, message] pairs");
                        }
                    }
                    entries.put(key, of);
                });
            }
            return entries;
        }
    }
}
