package io.schism.checkers.convergence;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Claims;
import io.schism.checkers.Claims.Call;
import io.schism.checkers.Claims.Facts;
import io.schism.checkers.Evidence;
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

/** Verifies every statement of the convergence checkers against the adds and reads of random histories. */
class ClaimsTest {
    private static final String SUMS =
            "the acknowledged adds total (\\d+)(?:, and with (\\d+) indeterminate adds? the sum can be"
                    + " (only some values )?from (\\d+) to (\\d+))?";

    private static final Claims CLAIMS = new Claims()
            .add(
                    "Missing element: final read by process (\\d+) at \\S+ s did not return (\\d+), although (?:add|read)"
                            + " by process (\\d+) at \\S+ s had already (acknowledged|returned) it",
                    (history, said) -> {
                        Call read = last(history, said);
                        return !holds(read, said.group(2))
                                && history.calls().stream()
                                        .filter(call -> call.begun().process() == number(said, 3))
                                        .filter(call -> call.ok() && call.end() < read.begin())
                                        .anyMatch(call -> said.group(4).equals("returned")
                                                ? holds(call, said.group(2))
                                                : call.begun().f().equals("add")
                                                        && number(said, 2)
                                                                == (Long) Objects.requireNonNull(call.begun()
                                                                        .value()));
                    })
            .add("Wrong sum: final read by process (\\d+) at \\S+ s returned (\\d+), but " + SUMS, (history, said) -> {
                long value = number(said, 2);
                boolean outside = said.group(4) == null
                        ? value != number(said, 3)
                        : said.group(5) != null || value < number(said, 6) || value > number(said, 7);
                return outside
                        && Objects.equals(last(history, said).answer(), value)
                        && !sums(history).contains(value)
                        && right(history, said, 3);
            })
            .add("(\\d+) final reads returned a valid sum; " + SUMS, (history, said) -> right(history, said, 2))
            .add(
                    "(\\d+) final reads returned every previously known element; (\\d+) elements? in total",
                    (history, said) -> history.ok("read").stream()
                                            .filter(ClaimsTest::isFinal)
                                            .filter(read -> known(history, read.begin()).stream()
                                                    .allMatch(element -> holds(read, element)))
                                            .count()
                                    == number(said, 1)
                            && known(history, Long.MAX_VALUE).size() == number(said, 2));

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void sayWhatIsTrue(boolean sets) {
        Checker checker = sets ? new ConvergentSet() : new ConvergentCounter();
        Set<String> kinds = new TreeSet<>();
        for (long seed = 0; seed < 500; seed++) {
            History history =
                    history(RandomGeneratorFactory.of("L64X128MixRandom").create(seed), sets);
            CheckResult result = checker.check(history, Budget.ofDefaults());
            List<String> said = result.evidence().isEmpty()
                    ? List.of(result.reason())
                    : result.evidence().stream().map(Evidence::contradiction).toList();
            for (String sentence : said) {
                CLAIMS.demand(history, sentence);
                kinds.add(sentence.replaceAll("\\d+", "").replaceAll("(add|element)s", "$1"));
            }
        }
        assertThat(kinds).hasSize(sets ? 3 : 6);
    }

    private static long number(Matcher said, int group) {
        return Long.parseLong(said.group(group));
    }

    private static boolean isFinal(Call read) {
        return LastReads.FINAL.equals(read.begun().value());
    }

    private static Call last(Facts history, Matcher said) {
        return history.ok("read").stream()
                .filter(read -> isFinal(read) && read.begun().process() == number(said, 1))
                .reduce((first, last) -> last)
                .orElseThrow();
    }

    private static boolean holds(Call read, String element) {
        return read.answer() instanceof List<?> list
                && list.stream().anyMatch(each -> String.valueOf(each).equals(element));
    }

    /** Returns the elements that were acknowledged or read before a history index. */
    private static Set<String> known(Facts history, long moment) {
        Set<String> known = new TreeSet<>();
        history.calls().stream()
                .filter(call -> call.ok() && call.end() < moment)
                .forEach(call -> {
                    if (call.answer() instanceof List<?> list) {
                        list.forEach(element -> known.add(String.valueOf(element)));
                    } else {
                        known.add(String.valueOf(call.begun().value()));
                    }
                });
        return known;
    }

    private static long sum(Facts history, Predicate<Call> which) {
        return history.effective("add").stream()
                .filter(which)
                .mapToLong(add -> (Long) Objects.requireNonNull(add.begun().value()))
                .sum();
    }

    /** Returns every possible sum, with each indeterminate add both included and excluded. */
    private static Set<Long> sums(Facts history) {
        Set<Long> sums = Set.of(sum(history, Call::ok));
        for (Call add : history.effective("add")) {
            Set<Long> more = new TreeSet<>(sums);
            if (!add.ok()) {
                more.addAll(sums.stream()
                        .map(sum ->
                                sum + (Long) Objects.requireNonNull(add.begun().value()))
                        .collect(Collectors.toSet()));
            }
            sums = more;
        }
        return sums;
    }

    /** Returns whether the sums in a message are correct. They start at the given regex group. */
    private static boolean right(Facts history, Matcher said, int group) {
        TreeSet<Long> sums = new TreeSet<>(sums(history));
        long unknown =
                history.effective("add").stream().filter(add -> !add.ok()).count();
        return number(said, group) == sum(history, Call::ok)
                && (said.group(group + 1) == null
                        ? unknown == 0
                        : unknown == number(said, group + 1)
                                && sums.first() == number(said, group + 3)
                                && sums.last() == number(said, group + 4)
                                && (said.group(group + 2) == null) == (sums.size() == sums.last() - sums.first() + 1));
    }

    /** Generates six adds, some indeterminate, followed by three final reads that may each lose an add. */
    private static History history(RandomGenerator random, boolean sets) {
        List<Operation> operations = new ArrayList<>();
        List<Long> added = new ArrayList<>();
        boolean forgets = random.nextBoolean();
        for (long i = 0; i < 6; i++) {
            long value = sets ? i : 1 + random.nextInt(4);
            boolean answered = random.nextInt(3) > 0;
            boolean reads = random.nextInt(4) == 0;
            int process = random.nextInt(3) + (int) i * 3;
            call(operations, process, "add", value, answered ? Type.OK : Type.INFO, value);
            if (answered || random.nextBoolean()) {
                added.add(value);
            }
            if (reads) {
                call(operations, process + 30, "read", null, Type.OK, answer(added, sets));
            }
        }
        for (int process = 60; process < 63; process++) {
            List<Long> seen = new ArrayList<>(added);
            if (forgets && !seen.isEmpty() && random.nextBoolean()) {
                seen.remove(random.nextInt(seen.size()));
            }
            call(operations, process, "read", LastReads.FINAL, Type.OK, answer(seen, sets));
        }
        return History.of(operations);
    }

    private static Object answer(List<Long> seen, boolean sets) {
        return sets
                ? List.copyOf(seen)
                : (Object) seen.stream().mapToLong(each -> each).sum();
    }

    private static void call(
            List<Operation> operations, int process, String f, Object asked, Type type, Object answer) {
        long index = operations.size();
        operations.add(new Operation(index, index, process, Type.INVOKE, f, null, asked, null));
        operations.add(new Operation(index + 1, index + 1, process, type, f, null, answer, null));
    }
}
