package io.schism.maelstrom.internal.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.Evidence;
import io.schism.checkers.LaterFaults;
import io.schism.checkers.MessageVerifier;
import io.schism.checkers.MessageVerifier.Call;
import io.schism.checkers.MessageVerifier.CallHistory;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Verifies every violation message of {@link ReplicatedLog} independently against the history of a buggy log. */
class LogClaimsTest {
    private static final String PROCESS = "process (\\d+) ";
    private static final String MESSAGE = "message (\\d+) of key (\\w+)";

    private static final MessageVerifier CLAIMS = new MessageVerifier()
            .add(
                    "Inconsistent offsets: " + PROCESS + "observed " + MESSAGE + " at offset (\\d+), but " + PROCESS
                            + "observed " + MESSAGE + " there",
                    (history, match) -> observed(history, match, 1, 2, 3, 4)
                                    .findAny()
                                    .isPresent()
                            && observed(history, match, 5, 6, 7, 4).findAny().isPresent()
                            && !match.group(2).equals(match.group(6)))
            .add(
                    "Duplicate message: " + PROCESS + "observed " + MESSAGE
                            + " at offset (\\d+), but it is also at offset (\\d+)",
                    (history, match) ->
                            observed(history, match, 1, 2, 3, 4).findAny().isPresent()
                                    && entries(history)
                                            .anyMatch(entry -> entry.is(match.group(2), match.group(3))
                                                    && entry.offset() == number(match, 5))
                                    && number(match, 4) != number(match, 5))
            .add(
                    "Non-monotonic send: " + PROCESS
                            + "received offset (\\d+) for key (\\w+), but its previous send had offset (\\d+)",
                    (history, match) -> {
                        List<Long> offsets = entries(history)
                                .filter(entry -> entry.call().invocation().f().equals("send")
                                        && entry.call().invocation().process() == number(match, 1)
                                        && entry.key().equals(match.group(3)))
                                .map(Entry::offset)
                                .toList();
                        return number(match, 2) <= number(match, 4)
                                && offsets.contains(number(match, 4))
                                && offsets.indexOf(number(match, 4)) < offsets.lastIndexOf(number(match, 2));
                    })
            .add(
                    "Non-monotonic poll: " + PROCESS + "polled offset (\\d+) of key (\\w+) after offset (\\d+)",
                    (history, match) -> {
                        List<Long> offsets = polled(history, number(match, 1), match.group(3));
                        return number(match, 2) <= number(match, 4)
                                && offsets.indexOf(number(match, 4)) < offsets.lastIndexOf(number(match, 2));
                    })
            .add(
                    "Poll skip: " + PROCESS + "went from offset (\\d+) of key (\\w+) to (\\d+), skipping " + MESSAGE
                            + " at offset (\\d+)",
                    (history, match) -> {
                        List<Long> offsets = polled(history, number(match, 1), match.group(3));
                        return Stream.iterate(1, i -> i < offsets.size(), i -> i + 1)
                                        .anyMatch(i -> offsets.get(i - 1) == number(match, 2)
                                                && offsets.get(i) == number(match, 4))
                                && number(match, 2) < number(match, 7)
                                && number(match, 7) < number(match, 4)
                                && entries(history)
                                        .anyMatch(entry -> entry.is(match.group(5), match.group(6))
                                                && entry.offset() == number(match, 7));
                    })
            .add(
                    "G1c-realtime: " + PROCESS + "had polled key (\\w+) up to offset (\\d+) before " + PROCESS + "sent "
                            + MESSAGE + ", but that message has offset (\\d+)",
                    (history, match) -> {
                        Call send = sent(history, match, 4, 5, 6);
                        return number(match, 7) <= number(match, 3)
                                && entries(history)
                                        .anyMatch(entry -> entry.call().end() < send.begin()
                                                && entry.call().invocation().process() == number(match, 1)
                                                && entry.key().equals(match.group(2))
                                                && entry.offset() == number(match, 3))
                                && entries(history)
                                        .anyMatch(entry -> entry.is(match.group(5), match.group(6))
                                                && entry.offset() == number(match, 7));
                    })
            .add(
                    "Lost write: " + MESSAGE + " from " + PROCESS
                            + "was acknowledged with offset (\\d+), but no poll returned it",
                    (history, match) -> sent(history, match, 3, 1, 2).ok()
                            && observed(history, match, 3, 1, 2, 4).findAny().isPresent()
                            && entries(history)
                                    .noneMatch(entry -> entry.is(match.group(1), match.group(2))
                                            && entry.call().invocation().f().equals("poll")))
            .add(
                    "Aborted read: " + PROCESS + "polled " + MESSAGE + ", but its send by " + PROCESS + "had failed",
                    (history, match) -> sent(history, match, 4, 2, 3).failed()
                            && entries(history)
                                    .anyMatch(entry -> entry.is(match.group(2), match.group(3))
                                            && entry.call().invocation().process() == number(match, 1)));

    @Test
    void reportsOnlyTrueMessages() {
        Set<String> kinds = new TreeSet<>();
        for (long seed = 0; seed < 500; seed++) {
            History history =
                    history(RandomGeneratorFactory.of("L64X128MixRandom").create(seed));
            for (Evidence evidence :
                    new ReplicatedLog().check(history, Budget.ofDefaults()).evidence()) {
                CLAIMS.assertTrue(history, evidence.message());
                if (kinds.add(evidence.anomaly().id())) {
                    LaterFaults.assertKeepViolations(new ReplicatedLog(), history);
                }
            }
        }
        assertThat(kinds)
                .containsExactly(
                        "G1c-realtime",
                        "aborted-read",
                        "duplicate",
                        "inconsistent-offsets",
                        "lost-write",
                        "nonmonotonic-poll",
                        "nonmonotonic-send",
                        "poll-skip");
    }

    private static long number(Matcher match, int group) {
        return Long.parseLong(match.group(group));
    }

    /** A message and its offset in a response. */
    private record Entry(Call call, String key, long offset, String message) {
        boolean is(String content, String of) {
            return message.equals(content) && key.equals(of);
        }
    }

    private static Stream<Entry> entries(CallHistory history) {
        List<Entry> entries = new ArrayList<>();
        for (Call call : history.calls().stream()
                .filter(Call::ok)
                .sorted((one, other) -> Long.compare(one.end(), other.end()))
                .toList()) {
            if (call.response() instanceof Map<?, ?> logs) {
                logs.forEach((key, log) -> ((List<?>) log).forEach(each -> entries.add(entry(call, key, each))));
            } else if (call.response() instanceof List<?> sent) {
                entries.add(entry(call, sent.get(0), sent.get(1)));
            }
        }
        return entries.stream();
    }

    private static Entry entry(Call call, Object key, Object pair) {
        List<?> entry = (List<?>) pair;
        return new Entry(call, String.valueOf(key), (Long) entry.get(0), String.valueOf(entry.get(1)));
    }

    private static Stream<Entry> observed(
            CallHistory history, Matcher match, int process, int message, int key, int offset) {
        return entries(history)
                .filter(entry -> entry.call().invocation().process() == number(match, process)
                        && entry.is(match.group(message), match.group(key))
                        && entry.offset() == number(match, offset));
    }

    /** Returns the offsets of a key that a process polled, in order. */
    private static List<Long> polled(CallHistory history, long process, String key) {
        return entries(history)
                .filter(entry -> entry.call().invocation().f().equals("poll")
                        && entry.call().invocation().process() == process
                        && entry.key().equals(key))
                .map(Entry::offset)
                .toList();
    }

    private static Call sent(CallHistory history, Matcher match, int process, int message, int key) {
        return history.calls().stream()
                .filter(call -> call.invocation().f().equals("send")
                        && call.invocation().process() == number(match, process)
                        && List.of(match.group(key), number(match, message))
                                .equals(call.invocation().value()))
                .findFirst()
                .orElseThrow();
    }

    /**
     * Returns a history with two producers and two consumers. At random, a message is lost, duplicated, misplaced, or
     * stored although its send failed.
     */
    private static History history(RandomGenerator random) {
        List<Operation> operations = new ArrayList<>();
        Map<String, List<List<Object>>> logs = new LinkedHashMap<>();
        logs.put("a", new ArrayList<>());
        logs.put("b", new ArrayList<>());
        Map<String, Integer> read = new LinkedHashMap<>();
        for (long message = 0; message < 24; message++) {
            String key = random.nextBoolean() ? "a" : "b";
            List<List<Object>> log = logs.get(key);
            if (random.nextBoolean()) {
                int fate = random.nextInt(20);
                long offset = fate == 0 ? Math.max(0, log.size() - 2) : log.size() + (fate == 1 ? 3 : 0);
                List<Object> entry = List.of(offset, message);
                if (fate != 2) {
                    log.add(entry);
                }
                if (fate == 3) {
                    log.add(List.of(offset + 1, message));
                }
                call(
                        operations,
                        random.nextInt(2),
                        "send",
                        List.of(key, message),
                        fate == 4 ? Type.FAIL : Type.OK,
                        fate == 4 ? List.of(key, message) : List.of(key, entry));
                continue;
            }
            int process = 2 + random.nextInt(2);
            int from = Math.max(0, read.getOrDefault(process + key, 0) + (random.nextInt(12) == 0 ? -1 : 0));
            poll(operations, process, Map.of(key, List.copyOf(log.subList(Math.min(from, log.size()), log.size()))));
            read.put(process + key, log.size());
        }
        call(operations, 4, "assign", "all", Type.OK, "all");
        poll(operations, 4, Map.copyOf(logs));
        poll(operations, 4, Map.of());
        return History.of(operations);
    }

    private static void poll(List<Operation> operations, int process, Map<String, List<List<Object>>> logs) {
        call(operations, process, "poll", null, Type.OK, logs);
    }

    private static void call(
            List<Operation> operations, int process, String f, Object request, Type type, Object response) {
        long index = operations.size();
        operations.add(new Operation(index, index, process, Type.INVOKE, f, null, request, null));
        operations.add(new Operation(index + 1, index + 1, process, type, f, null, response, null));
    }
}
