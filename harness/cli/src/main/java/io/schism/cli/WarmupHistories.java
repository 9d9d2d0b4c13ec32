package io.schism.cli;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.IntFunction;

/** The histories that {@link Warmups} checks. The valid ones have concurrent calls, so that they need a search. */
final class WarmupHistories {
    /** A register whose last read returns a value that nobody wrote. */
    static final String INVALID = """
            {"type":"invoke","process":0,"f":"write","key":0,"value":1,"time":1000}
            {"type":"ok","process":0,"f":"write","key":0,"value":1,"time":2000}
            {"type":"invoke","process":1,"f":"cas","key":0,"value":[1,2],"time":3000}
            {"type":"info","process":1,"f":"cas","key":0,"value":[1,2],"time":400}
            {"type":"invoke","process":2,"f":"read","key":0,"value":null,"time":5000}
            {"type":"ok","process":2,"f":"read","key":0,"value":3,"time":6000}
            """;

    private static final int CALLS = 4000;
    private static final int PROCESSES = 5;
    private static final int CALLS_PER_KEY = 100;
    private static final int VALUES = 5;

    /** A call that succeeds. Its key, argument and result print as JSON. */
    private record Success(String f, Object key, Object argument, Object result) {}

    private WarmupHistories() {}

    /** Returns a valid history of registers. The first key has unique values, which need no search. */
    static String registers() {
        Random random = new Random(1);
        int[] value = {0};
        return overlapping(call -> {
            int key = call / CALLS_PER_KEY;
            int kind = call % CALLS_PER_KEY == 0 ? 0 : random.nextInt(3);
            int before = value[0];
            if (kind == 1) {
                return new Success("read", key, "null", before);
            }
            value[0] = key == 0 ? call : random.nextInt(VALUES);
            Object argument = kind == 0 ? value[0] : List.of(before, value[0]);
            return new Success(kind == 0 ? "write" : "cas", key, argument, argument);
        });
    }

    /** Returns a valid history of a set whose elements come and go. */
    static String set() {
        Random random = new Random(1);
        Set<Integer> elements = new HashSet<>();
        return overlapping(call -> {
            int element = call / CALLS_PER_KEY * VALUES + random.nextInt(VALUES);
            if (random.nextBoolean()) {
                return new Success("contains", "null", element, elements.contains(element));
            }
            boolean added = elements.add(element) || !elements.remove(element);
            return new Success(added ? "add" : "remove", "null", element, element);
        });
    }

    /** Returns a history in which every process starts a call, and then all calls end. */
    private static String overlapping(IntFunction<Success> calls) {
        StringBuilder history = new StringBuilder();
        for (int first = 0; first < CALLS; first += PROCESSES) {
            List<Success> round = new ArrayList<>();
            for (int process = 0; process < PROCESSES; process++) {
                round.add(calls.apply(first + process));
                append(history, "invoke", process, round.get(process), round.get(process).argument);
            }
            for (int process = PROCESSES - 1; process >= 0; process--) {
                append(history, "ok", process, round.get(process), round.get(process).result);
            }
        }
        return history.toString();
    }

    private static void append(StringBuilder history, String type, int process, Success call, Object value) {
        history.append("{\"time\":" + history.length() + ",\"process\":" + process + ",\"type\":\"" + type
                + "\",\"f\":\"" + call.f + "\",\"key\":" + call.key + ",\"value\":" + value + "}\n");
    }
}
