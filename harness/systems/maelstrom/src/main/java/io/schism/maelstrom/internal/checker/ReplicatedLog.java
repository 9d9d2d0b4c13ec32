package io.schism.maelstrom.internal.checker;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.check.ViolationCollector;
import io.schism.maelstrom.internal.checker.LogSteps.Entry;
import io.schism.maelstrom.internal.checker.LogSteps.Message;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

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
 * <p>Polls may lag, so a message that a poll did not return implies no order. Cycles of sends alone harm no consumer.
 *
 * <p>In the notation of Jepsen and Maelstrom, the value of a {@code send}, {@code poll} or {@code txn} is a list of
 * {@code ["send", key, message]} and {@code ["poll", result]}. Their clients behave differently, so the rules of
 * {@code jepsen.tests.kafka} apply to such a history:
 *
 * <ul>
 *   <li>A consumer keeps its offsets for the keys that an {@code assign} or {@code subscribe} retains, except with
 *       {@code seek-to-beginning?}. It loses those of the keys in a {@code rebalance-log}. An unrecorded rebalance may
 *       explain why a subscriber jumps between two operations, so that makes the verdict unknown.
 *   <li>Polls of failed and indeterminate transactions are checked, but do not advance the consumer.
 *   <li>An indeterminate transaction has committed if one of its messages was polled.
 *   <li>A message that was never polled is lost if a higher offset was polled.
 *   <li>A transaction must not poll its own message ({@code precommitted-read}), and transactions must not poll each
 *       other's messages in a cycle ({@code G1c}).
 * </ul>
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
        logs.checkReadDependencies();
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

    /** The offset that a poll reached, and the history index of that poll. */
    private record Reached(long offset, int index) {}

    /** A message, and the history index of the operation that returned it. */
    private record Seen(Message message, int index) {}

    /** The last offset that a process has polled and sent, by key. */
    private static final class Client {
        final Map<String, Long> polled = new HashMap<>();
        final Map<String, Long> sent = new HashMap<>();
        boolean subscribed;
    }

    private static final class Logs {
        private final List<LogSteps> steps;
        private final boolean jepsen;
        private final History history;
        private final ViolationCollector findings;
        private final Map<Object, TreeMap<Long, Seen>> offsets = new HashMap<>();
        private final Map<Message, Long> offsetByMessage = new HashMap<>();
        private final Map<Message, Integer> sent = new HashMap<>();
        private final Map<Message, Integer> read = new LinkedHashMap<>();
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
            history.operations().forEach(findings::requireSingleKey);
            this.steps = history.operations().stream()
                    .map(operation -> LogSteps.of(operation, findings))
                    .toList();
            this.jepsen = history.operations().stream().anyMatch(LogSteps::isTransaction);
        }

        /** Builds the mapping between offsets and messages from all responses. */
        void collectOffsets() {
            for (int i = 0; i < history.size(); i++) {
                Operation operation = history.get(i);
                if (operation.type() == Operation.Type.INVOKE) {
                    collectSends(i);
                } else if (operation.ofClient() && operation.type() == Operation.Type.OK) {
                    collectReads(i, operation);
                }
            }
            for (int i = 0; i < history.size(); i++) {
                if (committed(i)) {
                    acknowledged += steps.get(history.pairOf(i)).sends().size();
                    recordOffsets(steps.get(i).sends(), i);
                }
                if (history.get(i).type() != Operation.Type.INVOKE) {
                    recordOffsets(steps.get(i).polled(), i);
                }
            }
        }

        private void collectSends(int index) {
            for (Entry send : steps.get(index).sends()) {
                if (sent.put(send.message(), index) != null) {
                    findings.undecidable(history.get(index), send.message() + " is sent twice; send unique messages");
                }
                Reached reached = furthest.get(send.message().key());
                if (reached != null) {
                    readBefore.put(send.message(), reached);
                }
            }
        }

        private void collectReads(int index, Operation operation) {
            List<Entry> entries = steps.get(index).polled();
            if (operation.f().equals("assign")) {
                pendingFullReads.remove(operation.process());
                if (operation.value() instanceof String) {
                    pendingFullReads.put(operation.process(), index);
                }
            } else if (operation.f().equals("poll") && entries.isEmpty()) {
                Integer from = pendingFullReads.remove(operation.process());
                lastFullRead = from == null ? lastFullRead : Math.max(lastFullRead, from);
            }
            for (Entry entry : entries) {
                polled++;
                furthest.merge(
                        entry.message().key(),
                        new Reached(Objects.requireNonNull(entry.offset()), index),
                        (old, now) -> now.offset() > old.offset() ? now : old);
                read.putIfAbsent(entry.message(), index);
            }
        }

        /** Returns whether this is a completion whose sends are known to have taken effect. */
        private boolean committed(int index) {
            if (index == History.NONE || !history.get(index).ofClient()) {
                return false;
            }
            Operation.Type type = history.get(index).type();
            return type == Operation.Type.OK
                    || (jepsen
                            && type == Operation.Type.INFO
                            && steps.get(history.pairOf(index)).sends().stream()
                                    .anyMatch(send -> read.containsKey(send.message())));
        }

        private void recordOffsets(List<Entry> entries, int index) {
            for (Entry entry : entries) {
                if (entry.offset() != null) {
                    recordOffset(entry.message(), entry.offset(), index);
                }
            }
        }

        private void recordOffset(Message message, Long offset, int index) {
            Seen before = offsets.computeIfAbsent(message.key(), key -> new TreeMap<>())
                    .putIfAbsent(offset, new Seen(message, index));
            if (before != null && !before.message().equals(message)) {
                findings.add(
                        Anomaly.of("inconsistent-offsets"),
                        "Inconsistent offsets: " + process(index) + " observed " + message + " at offset " + offset
                                + when(index) + ", but " + process(before.index()) + " observed " + before.message()
                                + " there",
                        evidence(before.index(), index),
                        Map.of("offset", offset));
            }
            Long otherOffset = offsetByMessage.putIfAbsent(message, offset);
            if (otherOffset != null && !otherOffset.equals(offset)) {
                findings.add(
                        Anomaly.of("duplicate"),
                        "Duplicate message: " + process(index) + " observed " + message + " at offset " + offset
                                + when(index) + ", but it is also at offset " + otherOffset,
                        evidence(index),
                        Map.of("offset", offset));
            }
        }

        /** Checks the order of each process's sends and polls. */
        void checkProcessOrder() {
            Map<Integer, Client> clients = new HashMap<>();
            for (int i = 0; i < history.size(); i++) {
                Operation operation = history.get(i);
                if (!operation.ofClient() || operation.type() == Operation.Type.INVOKE) {
                    continue;
                }
                Client client = clients.computeIfAbsent(operation.process(), process -> new Client());
                Set<String> rebalanced = LogSteps.rebalancedKeys(operation);
                switch (operation.f()) {
                    case "assign", "subscribe" -> reassign(i, client);
                    case "crash" -> clients.remove(operation.process());
                    default -> {
                        checkSendOrder(i, client);
                        checkPollOrder(i, client, rebalanced);
                    }
                }
                client.polled.keySet().removeAll(rebalanced);
            }
        }

        private void reassign(int index, Client client) {
            Operation completion = history.get(index);
            Operation invocation = history.get(history.pairOf(index));
            if (completion.type() == Operation.Type.FAIL) {
                return;
            }
            client.subscribed = completion.f().equals("subscribe");
            boolean rewinds = Stream.of(invocation, completion)
                    .anyMatch(
                            operation -> Boolean.TRUE.equals(operation.extras().get("seek-to-beginning?")));
            Set<String> keys = LogSteps.keys(invocation.value());
            client.polled.keySet().retainAll(jepsen && !rewinds ? keys : Set.<String>of());
            if (jepsen) {
                client.sent.keySet().retainAll(keys);
            }
        }

        private void checkSendOrder(int index, Client client) {
            if (!committed(index)) {
                return;
            }
            // An indeterminate send may be applied after later operations, so it does not advance the producer.
            Map<String, Long> last =
                    history.get(index).type() == Operation.Type.OK ? client.sent : new HashMap<>(client.sent);
            for (Entry send : steps.get(index).sends()) {
                Long offset = send.offset() != null ? send.offset() : offsetByMessage.get(send.message());
                if (offset == null) {
                    continue;
                }
                Long before = last.put(send.message().key(), offset);
                if (before != null && offset <= before) {
                    findings.add(
                            Anomaly.of("nonmonotonic-send"),
                            "Non-monotonic send: " + process(index) + " received offset " + offset + " for key "
                                    + send.message().key() + when(index) + ", but its previous send had offset "
                                    + before,
                            evidence(index),
                            Map.of("offset", offset));
                }
            }
        }

        private void checkPollOrder(int index, Client client, Set<String> rebalanced) {
            Map<String, Long> reached = new HashMap<>();
            for (Entry entry : steps.get(index).polled()) {
                String key = entry.message().key();
                long offset = Objects.requireNonNull(entry.offset());
                Long within = reached.put(key, offset);
                Long before = within != null ? within : client.polled.get(key);
                if (before == null || rebalanced.contains(key)) {
                    continue;
                }
                Map.Entry<Long, Seen> next =
                        Objects.requireNonNull(offsets.get(key)).higherEntry(before);
                if (next != null && next.getKey() == offset) {
                    continue;
                }
                if (within == null && client.subscribed) {
                    findings.unchecked(process(index) + " went from offset " + before + " of key " + key + " to "
                            + offset + when(index)
                            + ", which a rebalance may explain after subscribe; record a rebalance-log, or use assign");
                } else if (next == null || offset <= before) {
                    findings.add(
                            Anomaly.of("nonmonotonic-poll"),
                            "Non-monotonic poll: " + process(index) + " polled offset " + offset + " of key " + key
                                    + " after offset " + before + when(index),
                            evidence(index),
                            Map.of("offset", offset));
                } else {
                    findings.add(
                            Anomaly.of("poll-skip"),
                            "Poll skip: " + process(index) + " went from offset " + before + " of key " + key + " to "
                                    + offset + when(index) + ", skipping "
                                    + next.getValue().message() + " at offset " + next.getKey(),
                            evidence(next.getValue().index(), index),
                            Map.of("offset", next.getKey()));
                }
            }
            if (history.get(index).type() == Operation.Type.OK) {
                client.polled.putAll(reached);
            }
        }

        /** Checks that each polled message was sent by another transaction, which can have committed earlier. */
        void checkReadDependencies() {
            Map<Integer, Set<Integer>> writers = new HashMap<>();
            for (int i = 0; i < history.size(); i++) {
                for (Entry entry : steps.get(i).polled()) {
                    Integer invocation = sent.get(entry.message());
                    if (invocation == null) {
                        findings.malformed(history.get(i), "the history has no send of " + entry.message());
                    } else if (history.pairOf(invocation) == i) {
                        findings.add(
                                Anomaly.of("precommitted-read"),
                                "Precommitted read: " + process(i) + " polled " + entry.message() + when(i)
                                        + " in the transaction that sent it",
                                evidence(i),
                                Map.of());
                    } else if (jepsen && invocation < i && committed(i) && committed(history.pairOf(invocation))) {
                        writers.computeIfAbsent(i, reader -> new TreeSet<>()).add(history.pairOf(invocation));
                    }
                }
            }
            List<Integer> chain = ReadCycles.find(history, writers);
            if (!chain.isEmpty()) {
                boolean closed = chain.get(0).equals(chain.getLast());
                Anomaly anomaly = Anomaly.of(closed ? "G1c" : "G1c-realtime");
                findings.add(
                        anomaly,
                        anomaly + ": each of the transactions "
                                + chain.stream()
                                        .map(end -> history.get(end).index())
                                        .toList() + " polled a message of the next"
                                + (closed ? "" : ", but the last began after the first had completed"),
                        evidence(chain.stream().mapToInt(Integer::intValue).toArray()),
                        Map.of());
            }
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
                            Anomaly.of("G1c-realtime"),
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
                boolean missing = reader == null && committed(end);
                if (missing && !shouldHaveBeenPolled(each.getKey(), end)) {
                    unread++;
                } else if (missing) {
                    lost++;
                    findings.add(
                            Anomaly.LOST_WRITE,
                            "Lost write: " + each.getKey() + " from " + process(end) + " was acknowledged with offset "
                                    + offsetByMessage.get(each.getKey()) + when(end) + ", but no poll returned it",
                            evidence(end),
                            Map.of());
                } else if (outcome == Operation.Type.FAIL && reader != null) {
                    findings.add(
                            Anomaly.of("aborted-read"),
                            "Aborted read: " + process(reader) + " polled " + each.getKey() + when(reader)
                                    + ", but its send by " + process(end) + " had failed",
                            evidence(end, reader),
                            Map.of());
                }
            }
            return lost;
        }

        private boolean shouldHaveBeenPolled(Message message, int acknowledgment) {
            Long offset = offsetByMessage.get(message);
            Reached reached = furthest.get(message.key());
            return (lastFullRead >= acknowledgment && pendingFullReads.isEmpty())
                    || (jepsen && offset != null && reached != null && offset < reached.offset());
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
    }
}
