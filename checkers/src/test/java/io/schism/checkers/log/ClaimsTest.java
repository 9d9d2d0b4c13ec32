package io.schism.checkers.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.Claims;
import io.schism.checkers.Claims.Call;
import io.schism.checkers.Claims.Facts;
import io.schism.checkers.Evidence;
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
class ClaimsTest {
    private static final String WHO = "process (\\d+) ";
    private static final String MESSAGE = "message (\\d+) of key (\\w+)";

    private static final Claims CLAIMS = new Claims()
            .add(
                    "Inconsistent offsets: " + WHO + "observed " + MESSAGE + " at offset (\\d+), but " + WHO
                            + "observed " + MESSAGE + " there",
                    (history, said) -> told(history, said, 1, 2, 3, 4).findAny().isPresent()
                            && told(history, said, 5, 6, 7, 4).findAny().isPresent()
                            && !said.group(2).equals(said.group(6)))
            .add(
                    "Duplicate message: " + WHO + "observed " + MESSAGE
                            + " at offset (\\d+), but it is also at offset (\\d+)",
                    (history, said) -> told(history, said, 1, 2, 3, 4).findAny().isPresent()
                            && entries(history)
                                    .anyMatch(entry ->
                                            entry.is(said.group(2), said.group(3)) && entry.offset() == number(said, 5))
                            && number(said, 4) != number(said, 5))
            .add(
                    "Non-monotonic send: " + WHO
                            + "received offset (\\d+) for key (\\w+), but its previous send had offset (\\d+)",
                    (history, said) -> {
                        List<Long> offsets = entries(history)
                                .filter(entry -> entry.call().begun().f().equals("send")
                                        && entry.call().begun().process() == number(said, 1)
                                        && entry.key().equals(said.group(3)))
                                .map(Entry::offset)
                                .toList();
                        return number(said, 2) <= number(said, 4)
                                && offsets.contains(number(said, 4))
                                && offsets.indexOf(number(said, 4)) < offsets.lastIndexOf(number(said, 2));
                    })
            .add(
                    "Non-monotonic poll: " + WHO + "polled offset (\\d+) of key (\\w+) after offset (\\d+)",
                    (history, said) -> {
                        List<Long> offsets = polled(history, number(said, 1), said.group(3));
                        return number(said, 2) <= number(said, 4)
                                && offsets.indexOf(number(said, 4)) < offsets.lastIndexOf(number(said, 2));
                    })
            .add(
                    "Poll skip: " + WHO + "went from offset (\\d+) of key (\\w+) to (\\d+), skipping " + MESSAGE
                            + " at offset (\\d+)",
                    (history, said) -> {
                        List<Long> offsets = polled(history, number(said, 1), said.group(3));
                        return Stream.iterate(1, i -> i < offsets.size(), i -> i + 1)
                                        .anyMatch(i -> offsets.get(i - 1) == number(said, 2)
                                                && offsets.get(i) == number(said, 4))
                                && number(said, 2) < number(said, 7)
                                && number(said, 7) < number(said, 4)
                                && entries(history)
                                        .anyMatch(entry -> entry.is(said.group(5), said.group(6))
                                                && entry.offset() == number(said, 7));
                    })
            .add(
                    "G1c-realtime: " + WHO + "had polled key (\\w+) up to offset (\\d+) before " + WHO + "sent "
                            + MESSAGE + ", but that message has offset (\\d+)",
                    (history, said) -> {
                        Call send = sent(history, said, 4, 5, 6);
                        return number(said, 7) <= number(said, 3)
                                && entries(history)
                                        .anyMatch(entry -> entry.call().end() < send.begin()
                                                && entry.call().begun().process() == number(said, 1)
                                                && entry.key().equals(said.group(2))
                                                && entry.offset() == number(said, 3))
                                && entries(history)
                                        .anyMatch(entry -> entry.is(said.group(5), said.group(6))
                                                && entry.offset() == number(said, 7));
                    })
            .add(
                    "Lost write: " + MESSAGE + " from " + WHO
                            + "was acknowledged with offset (\\d+), but no poll returned it",
                    (history, said) -> sent(history, said, 3, 1, 2).ok()
                            && told(history, said, 3, 1, 2, 4).findAny().isPresent()
                            && entries(history)
                                    .noneMatch(entry -> entry.is(said.group(1), said.group(2))
                                            && entry.call().begun().f().equals("poll")))
            .add(
                    "Aborted read: " + WHO + "polled " + MESSAGE + ", but its send by " + WHO + "had failed",
                    (history, said) -> sent(history, said, 4, 2, 3).failed()
                            && entries(history)
                                    .anyMatch(entry -> entry.is(said.group(2), said.group(3))
                                            && entry.call().begun().process() == number(said, 1)));

    @Test
    void sayWhatIsTrue() {
        Set<String> kinds = new TreeSet<>();
        for (long seed = 0; seed < 500; seed++) {
            History history =
                    history(RandomGeneratorFactory.of("L64X128MixRandom").create(seed));
            for (Evidence evidence :
                    new ReplicatedLog().check(history, Budget.ofDefaults()).evidence()) {
                CLAIMS.demand(history, evidence.contradiction());
                kinds.add(evidence.title());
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

    private static long number(Matcher said, int group) {
        return Long.parseLong(said.group(group));
    }

    /** A message and its offset in a response. */
    private record Entry(Call call, String key, long offset, String message) {
        boolean is(String content, String of) {
            return message.equals(content) && key.equals(of);
        }
    }

    private static Stream<Entry> entries(Facts history) {
        List<Entry> entries = new ArrayList<>();
        for (Call call : history.calls().stream()
                .filter(Call::ok)
                .sorted((one, other) -> Long.compare(one.end(), other.end()))
                .toList()) {
            if (call.answer() instanceof Map<?, ?> logs) {
                logs.forEach((key, log) -> ((List<?>) log).forEach(each -> entries.add(entry(call, key, each))));
            } else if (call.answer() instanceof List<?> sent) {
                entries.add(entry(call, sent.get(0), sent.get(1)));
            }
        }
        return entries.stream();
    }

    private static Entry entry(Call call, Object key, Object pair) {
        List<?> entry = (List<?>) pair;
        return new Entry(call, String.valueOf(key), (Long) entry.get(0), String.valueOf(entry.get(1)));
    }

    private static Stream<Entry> told(Facts history, Matcher said, int who, int message, int key, int offset) {
        return entries(history)
                .filter(entry -> entry.call().begun().process() == number(said, who)
                        && entry.is(said.group(message), said.group(key))
                        && entry.offset() == number(said, offset));
    }

    /** Returns the offsets of a key that a process polled, in order. */
    private static List<Long> polled(Facts history, long process, String key) {
        return entries(history)
                .filter(entry -> entry.call().begun().f().equals("poll")
                        && entry.call().begun().process() == process
                        && entry.key().equals(key))
                .map(Entry::offset)
                .toList();
    }

    private static Call sent(Facts history, Matcher said, int who, int message, int key) {
        return history.calls().stream()
                .filter(call -> call.begun().f().equals("send")
                        && call.begun().process() == number(said, who)
                        && List.of(said.group(key), number(said, message))
                                .equals(call.begun().value()))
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
            List<Operation> operations, int process, String f, Object asked, Type type, Object answer) {
        long index = operations.size();
        operations.add(new Operation(index, index, process, Type.INVOKE, f, null, asked, null));
        operations.add(new Operation(index + 1, index + 1, process, type, f, null, answer, null));
    }
}
