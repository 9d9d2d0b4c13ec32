package io.schism.checkers.saga;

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
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Verifies every violation message of {@link Saga} independently against a random history. */
class ClaimsTest {
    private static final String FOUND =
            "process (\\d+) found order (\\d+) with (none|steps? [\\d, ]+) of 3(?: steps)? applied";

    private static final Claims CLAIMS = new Claims()
            .add(
                    "Lost order: process (\\d+) started order (\\d+), but it no longer existed",
                    (history, said) -> history.ok("place").stream()
                            .anyMatch(call -> call.begun().process() == Long.parseLong(said.group(1))
                                    && order(call) == Long.parseLong(said.group(2))
                                    && ended(call, "gone")))
            .add(
                    "Steps out of order: " + FOUND,
                    (history, said) -> steps(said).contains("false, true")
                            && shown(history, said).findAny().isPresent())
            .add(
                    "Incomplete saga: " + FOUND + ", after the order was settled",
                    (history, said) -> steps(said).contains("true")
                            && steps(said).contains("false")
                            && found(
                                    history,
                                    said,
                                    call -> call.begun().f().equals("settle") && call.ok() && settles(call, said)))
            .add(
                    "Missing step: " + FOUND + ", after the order was acknowledged as complete",
                    (history, said) -> steps(said).contains("false")
                            && found(history, said, call -> order(call) == order(said) && ended(call, "whole")))
            .add(
                    "Missing compensation: " + FOUND + ", after the order (was compensated|had vanished)",
                    (history, said) -> steps(said).contains("true")
                            && found(
                                    history,
                                    said,
                                    call -> order(call) == order(said)
                                            && ended(
                                                    call, said.group(4).equals("was compensated") ? "undone" : "gone")))
            .add(
                    "Missing compensation: " + FOUND + ", after the order had failed",
                    (history, said) -> steps(said).contains("true")
                            && found(history, said, call -> order(call) == order(said) && call.failed()));

    @Test
    void sayWhatIsTrue() {
        Set<String> kinds = new TreeSet<>();
        for (long seed = 0; seed < 300; seed++) {
            History history =
                    history(RandomGeneratorFactory.of("L64X128MixRandom").create(seed));
            for (Evidence evidence :
                    new Saga().check(history, Budget.ofDefaults()).evidence()) {
                CLAIMS.demand(history, evidence.contradiction());
                kinds.add(evidence.contradiction().replaceAll("\\d+|with .* applied", ""));
            }
        }
        assertThat(kinds).hasSize(7);
    }

    private static long order(Matcher said) {
        return Long.parseLong(said.group(2));
    }

    /** Returns the steps that a message names, formatted as in the history: {@code [true, false, true]}. */
    private static String steps(Matcher said) {
        return Stream.of("1", "2", "3").map(said.group(3)::contains).toList().toString();
    }

    /** Returns the order that a call placed, or -1. */
    private static long order(Call call) {
        return call.begun().f().equals("place")
                ? (Long) ((Map<?, ?>) call.begun().value()).get("order")
                : -1;
    }

    private static boolean ended(Call call, String end) {
        return call.answer() instanceof Map<?, ?> answer && end.equals(answer.get("end"));
    }

    private static boolean settles(Call call, Matcher said) {
        Map<?, ?> range = (Map<?, ?>) call.begun().value();
        return (Long) range.get("from") <= order(said) && order(said) < (Long) range.get("to");
    }

    /** Returns the inspections that show the order as the message describes it. */
    private static Stream<Call> shown(Facts history, Matcher said) {
        return history.ok("inspect").stream()
                .filter(call -> call.begun().process() == Long.parseLong(said.group(1)))
                .filter(call -> String.valueOf(call.answer()).contains("order=" + order(said) + ",")
                        && String.valueOf(call.answer()).contains("steps=" + steps(said)));
    }

    /** Returns whether such an inspection was invoked after a matching call had completed. */
    private static boolean found(Facts history, Matcher said, Predicate<Call> before) {
        return shown(history, said)
                .anyMatch(call -> history.calls().stream()
                        .anyMatch(earlier -> earlier.end() < call.begin() && before.test(earlier)));
    }

    /** Returns a history of three-step orders whose inspections return random steps. */
    private static History history(RandomGenerator random) {
        List<Operation> operations = new ArrayList<>();
        for (long order = 0; order < 4; order++) {
            Map<String, Object> asked = Map.of("order", order);
            String end = List.of("whole", "undone", "gone").get(random.nextInt(3));
            Type type = Type.values()[1 + random.nextInt(3)];
            call(operations, (int) order * 2, "place", asked, type, Map.of("order", order, "end", end));
            if (random.nextBoolean()) {
                Map<String, Object> range = Map.of("from", 0L, "to", order + 1);
                call(operations, 20 + (int) order, "settle", range, Type.OK, range);
            }
            List<Boolean> steps = List.of(random.nextBoolean(), random.nextBoolean(), random.nextBoolean());
            Map<String, Object> seen = new TreeMap<>(Map.of("order", order, "steps", steps));
            call(operations, 40 + (int) order, "inspect", Map.of(), Type.OK, Map.of("orders", List.of(seen)));
        }
        return History.of(operations);
    }

    private static void call(
            List<Operation> operations, int process, String f, Object asked, Type type, Object answer) {
        long index = operations.size();
        operations.add(new Operation(index, index, process, Type.INVOKE, f, null, asked, null));
        operations.add(new Operation(index + 1, index + 1, process, type, f, null, answer, null));
    }
}
