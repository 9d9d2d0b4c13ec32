package io.schism.maelstrom.internal.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Evidence;
import io.schism.checkers.LaterFaults;
import io.schism.checkers.MessageVerifier;
import io.schism.checkers.MessageVerifier.Call;
import io.schism.checkers.MessageVerifier.CallHistory;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.regex.Matcher;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Verifies on random histories that every message of the convergence checkers is true of the adds and reads. */
class ConvergenceClaimsTest {
    private static final String SUMS =
            "the acknowledged adds total (\\d+)(?:, and with (\\d+) indeterminate adds? the sum can be"
                    + " (only some values )?from (\\d+) to (\\d+))?";

    private static final MessageVerifier CLAIMS = new MessageVerifier()
            .add(
                    "Missing element: final read by process (\\d+) at \\S+ s did not return (\\d+), although (?:add|read)"
                            + " by process (\\d+) at \\S+ s had already (acknowledged|returned) it",
                    (history, match) -> {
                        Call read = last(history, match);
                        return !contains(read, match.group(2))
                                && history.calls().stream()
                                        .filter(call -> call.invocation().process() == number(match, 3))
                                        .filter(call -> call.ok() && call.end() < read.begin())
                                        .anyMatch(call -> match.group(4).equals("returned")
                                                ? contains(call, match.group(2))
                                                : call.invocation().f().equals("add")
                                                        && number(match, 2)
                                                                == (Long) Objects.requireNonNull(call.invocation()
                                                                        .value()));
                    })
            .add("Wrong sum: final read by process (\\d+) at \\S+ s returned (\\d+), but " + SUMS, (history, match) -> {
                long value = number(match, 2);
                boolean outside = match.group(4) == null
                        ? value != number(match, 3)
                        : match.group(5) != null || value < number(match, 6) || value > number(match, 7);
                return outside
                        && Objects.equals(last(history, match).response(), value)
                        && !sums(history).contains(value)
                        && sumsAreCorrect(history, match, 3);
            })
            .add(
                    "(\\d+) final reads returned a valid sum; " + SUMS,
                    (history, match) -> sumsAreCorrect(history, match, 2))
            .add(
                    "(\\d+) final reads returned every previously known element; (\\d+) elements? in total",
                    (history, match) -> history.ok("read").stream()
                                            .filter(ConvergenceClaimsTest::isFinal)
                                            .filter(read -> known(history, read.begin()).stream()
                                                    .allMatch(element -> contains(read, element)))
                                            .count()
                                    == number(match, 1)
                            && known(history, Long.MAX_VALUE).size() == number(match, 2));

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void messagesHoldInHistory(boolean sets) {
        Checker checker = sets ? new ConvergentSet() : new ConvergentCounter();
        Set<String> kinds = new TreeSet<>();
        for (long seed = 0; seed < 500; seed++) {
            History history =
                    history(RandomGeneratorFactory.of("L64X128MixRandom").create(seed), sets);
            CheckResult result = checker.check(history, Budget.ofDefaults());
            if (seed < 20 && !result.evidence().isEmpty()) {
                LaterFaults.assertKeepViolations(checker, history);
            }
            List<String> match = result.evidence().isEmpty()
                    ? List.of(result.reason())
                    : result.evidence().stream().map(Evidence::message).toList();
            for (String message : match) {
                CLAIMS.assertTrue(history, message);
                kinds.add(message.replaceAll("\\d+", "").replaceAll("(add|element)s", "$1"));
            }
        }
        assertThat(kinds).hasSize(sets ? 3 : 6);
    }

    private static long number(Matcher match, int group) {
        return Long.parseLong(match.group(group));
    }

    private static boolean isFinal(Call read) {
        return LastReads.FINAL.equals(read.invocation().value());
    }

    private static Call last(CallHistory history, Matcher match) {
        return history.ok("read").stream()
                .filter(read -> isFinal(read) && read.invocation().process() == number(match, 1))
                .reduce((first, last) -> last)
                .orElseThrow();
    }

    private static boolean contains(Call read, String element) {
        return read.response() instanceof List<?> list
                && list.stream().anyMatch(each -> String.valueOf(each).equals(element));
    }

    /** Returns the elements that were acknowledged or read before a history index. */
    private static Set<String> known(CallHistory history, long index) {
        Set<String> known = new TreeSet<>();
        history.calls().stream().filter(call -> call.ok() && call.end() < index).forEach(call -> {
            if (call.response() instanceof List<?> list) {
                list.forEach(element -> known.add(String.valueOf(element)));
            } else {
                known.add(String.valueOf(call.invocation().value()));
            }
        });
        return known;
    }

    private static long sum(CallHistory history, Predicate<Call> filter) {
        return history.effective("add").stream()
                .filter(filter)
                .mapToLong(add -> (Long) Objects.requireNonNull(add.invocation().value()))
                .sum();
    }

    /** Returns every possible sum, with each indeterminate add both included and excluded. */
    private static Set<Long> sums(CallHistory history) {
        Set<Long> sums = Set.of(sum(history, Call::ok));
        for (Call add : history.effective("add")) {
            Set<Long> more = new TreeSet<>(sums);
            if (!add.ok()) {
                more.addAll(sums.stream()
                        .map(sum -> sum
                                + (Long) Objects.requireNonNull(add.invocation().value()))
                        .collect(Collectors.toSet()));
            }
            sums = more;
        }
        return sums;
    }

    /**
     * Returns whether a message correctly states the sum of the acknowledged adds, the number of indeterminate adds and
     * the range of possible sums. {@code group} is the regex group of the first of these numbers.
     */
    private static boolean sumsAreCorrect(CallHistory history, Matcher match, int group) {
        TreeSet<Long> sums = new TreeSet<>(sums(history));
        long unknown =
                history.effective("add").stream().filter(add -> !add.ok()).count();
        return number(match, group) == sum(history, Call::ok)
                && (match.group(group + 1) == null
                        ? unknown == 0
                        : unknown == number(match, group + 1)
                                && sums.first() == number(match, group + 3)
                                && sums.last() == number(match, group + 4)
                                && (match.group(group + 2) == null) == (sums.size() == sums.last() - sums.first() + 1));
    }

    /** Generates six adds, some indeterminate, followed by three final reads that may each lose an add. */
    private static History history(RandomGenerator random, boolean sets) {
        List<Operation> operations = new ArrayList<>();
        List<Long> added = new ArrayList<>();
        boolean losesAdds = random.nextBoolean();
        for (long i = 0; i < 6; i++) {
            long value = sets ? i : 1 + random.nextInt(4);
            boolean acknowledged = random.nextInt(3) > 0;
            boolean reads = random.nextInt(4) == 0;
            int process = random.nextInt(3) + (int) i * 3;
            call(operations, process, "add", value, acknowledged ? Type.OK : Type.INFO, value);
            if (acknowledged || random.nextBoolean()) {
                added.add(value);
            }
            if (reads) {
                call(operations, process + 30, "read", null, Type.OK, response(added, sets));
            }
        }
        for (int process = 60; process < 63; process++) {
            List<Long> seen = new ArrayList<>(added);
            if (losesAdds && !seen.isEmpty() && random.nextBoolean()) {
                seen.remove(random.nextInt(seen.size()));
            }
            call(operations, process, "read", LastReads.FINAL, Type.OK, response(seen, sets));
        }
        return History.of(operations);
    }

    private static Object response(List<Long> seen, boolean sets) {
        return sets
                ? List.copyOf(seen)
                : (Object) seen.stream().mapToLong(each -> each).sum();
    }

    private static void call(
            List<Operation> operations, int process, String f, Object request, Type type, Object response) {
        long index = operations.size();
        operations.add(new Operation(index, index, process, Type.INVOKE, f, null, request, null));
        operations.add(new Operation(index + 1, index + 1, process, type, f, null, response, null));
    }
}
