package io.schism.checkers.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.MessageVerifier;
import io.schism.checkers.MessageVerifier.Call;
import io.schism.checkers.MessageVerifier.CallHistory;
import io.schism.checkers.Trials;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.random.RandomGeneratorFactory;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the checkers on stores with seeded bugs, and verifies that each violation message is true of the history. */
class ClaimsTest {
    private static final int SEEDS = Trials.ofSlow(100);
    private static final int OPERATIONS = 60;

    private static final MessageVerifier CLAIMS = new MessageVerifier()
            .add(
                    "Lost element: final read by process \\d+ at \\S+ s did not return (\\S+), although add"
                            + " by process (\\d+) at \\S+ s had already acknowledged it",
                    (history, match) -> {
                        List<Call> reads = history.ok("read");
                        Call last = reads.get(reads.size() - 1);
                        return acknowledgedAt(history, match, 1) < last.begin() && !holds(last, match.group(1));
                    })
            .add(
                    "(?:Lost element|Stale read): read by process (\\d+) at \\S+ s did not return (\\S+), although"
                            + " (?:add by process (\\d+) at \\S+ s had already acknowledged"
                            + "|read by process (\\d+) at \\S+ s had already returned) it"
                            + "(; no later read returned it|; a concurrent or later read returned it)?",
                    ClaimsTest::missed)
            .add(
                    "Duplicate element: (\\S+) was dequeued (\\d+) times, but enqueued at most (\\d+) times?",
                    (history, match) -> dequeueCount(history, match.group(1)) == number(match, 2)
                            && history.effective("enqueue").stream()
                                            .filter(value(match.group(1)))
                                            .count()
                                    == number(match, 3))
            .add(
                    "Duplicate ID: generate by process (\\d+) at \\S+ s returned (\\S+), which generate"
                            + " by process (\\d+) at \\S+ s had already returned",
                    (history, match) -> history.ok("generate").stream()
                                    .filter(call ->
                                            String.valueOf(call.response()).equals(match.group(2)))
                                    .filter(by(match, 1).or(by(match, 3)))
                                    .count()
                            > 1)
            .add(
                    "Counter out of bounds: read by process (\\d+) at \\S+ s returned (\\S+), expected at (most|least) (\\S+)"
                            + "(?: given the earlier read by process \\d+ at \\S+ s)?",
                    ClaimsTest::violatesCounterBound)
            .add(
                    "Wrong total: read by process (\\d+) at \\S+ s returned a total of (\\d+), expected (\\d+)(?:.*)",
                    (history, match) -> history.ok("read").stream()
                            .filter(by(match, 1))
                            .anyMatch(read -> ((Map<?, ?>) Objects.requireNonNull(read.response()))
                                            .values().stream()
                                                    .mapToLong(held -> (Long) held)
                                                    .sum()
                                    == number(match, 2)))
            .add(
                    "Long fork: \\S+ by process (\\d+) at \\S+ s observed the write of (\\S+) but not (\\S+),"
                            + " while \\S+ by process (\\d+) at \\S+ s observed \\3 but not \\2",
                    (history, match) -> saw(history, by(match, 1), match.group(2), match.group(3))
                            && saw(history, by(match, 4), match.group(3), match.group(2)))
            .add(
                    "Non-monotonic read: \\S+ by process (\\d+) returned (\\S+)(?: at \\S+ s)?,"
                            + " but \\S+ by process (\\d+) had already returned (\\S+)(?: at \\S+ s)?",
                    (history, match) -> history.calls().stream()
                            .filter(by(match, 3))
                            .filter(call -> String.valueOf(call.response()).equals(match.group(4)))
                            .anyMatch(high -> history.calls().stream()
                                    .filter(by(match, 1))
                                    .anyMatch(low -> low.begin() > high.end()
                                            && number(match, 2) < number(match, 4)
                                            && String.valueOf(low.response()).equals(match.group(2)))))
            .add(
                    "Lock held twice: process (\\d+) acquired the lock(?: at \\S+ s)?, while process (\\d+) still held it",
                    ClaimsTest::shared)
            .add(
                    "Stale fencing token accepted: process (\\d+) used token (\\d+)(?: at \\S+ s)?,"
                            + " but process (\\d+) had already used token (\\d+)(?: at \\S+ s)?",
                    (history, match) -> history.calls().stream()
                            .filter(by(match, 3).and(call -> token(call) == number(match, 4)))
                            .anyMatch(high -> history.calls().stream()
                                    .filter(by(match, 1).and(call -> token(call) == number(match, 2)))
                                    .anyMatch(low -> low.begin() > high.end() && number(match, 2) < number(match, 4))))
            .add(
                    "Two leaders in term (\\d+): (\\S+) and (\\S+)",
                    (history, match) -> Stream.of(2, 3)
                            .allMatch(leader -> history.ok("look").stream()
                                    .map(call -> (Map<?, ?>) Objects.requireNonNull(call.response()))
                                    .anyMatch(seen -> seen.get("term").equals(number(match, 1))
                                            && seen.get("leader").equals(match.group(leader)))));

    static List<Scenario> scenarios() {
        return Scenarios.all();
    }

    @ParameterizedTest
    @MethodSource("scenarios")
    void sayWhatIsTrue(Scenario scenario) {
        int match = 0;
        for (long seed = 0; seed < SEEDS; seed++) {
            Store store = scenario.store()
                    .create(RandomGeneratorFactory.of("L64X128MixRandom").create(seed + 1_000_000), 0.2);
            History history = Clients.run(seed, OPERATIONS, store, scenario.generator(), scenario.finalRequests());
            CheckResult result = scenario.checker().check(history, Budget.ofDefaults());
            for (Evidence evidence : result.evidence()) {
                CLAIMS.assertTrue(history, evidence.message());
                match++;
            }
            if (result.verdict() == Verdict.INVALID) {
                assertThat(result.reason()).startsWith(result.evidence().get(0).message());
                assertThat(result.firstViolationTime().orElseThrow())
                        .isLessThanOrEqualTo(result.evidence().stream()
                                .mapToLong(each -> each.completedAt().orElseThrow())
                                .min()
                                .orElseThrow());
            }
        }
        assertThat(match).isGreaterThan(0);
    }

    private static long number(Matcher match, int group) {
        return Long.parseLong(match.group(group));
    }

    private static Predicate<Call> by(Matcher match, int group) {
        return call -> call.invocation().process() == number(match, group);
    }

    private static Predicate<Call> value(String text) {
        return call -> String.valueOf(call.invocation().value()).equals(text);
    }

    private static boolean holds(Call read, String element) {
        return ((List<?>) Objects.requireNonNull(read.response()))
                .stream().anyMatch(each -> String.valueOf(each).equals(element));
    }

    /** Returns when the add of the set element in regex group {@code elementGroup} was acknowledged. */
    private static long acknowledgedAt(CallHistory history, Matcher match, int elementGroup) {
        return history.ok("add").stream()
                .filter(value(match.group(elementGroup)).and(by(match, elementGroup + 1)))
                .mapToLong(Call::end)
                .findFirst()
                .orElseThrow();
    }

    private static boolean missed(CallHistory history, Matcher match) {
        long known = match.group(3) != null
                ? acknowledgedAt(history, match, 2)
                : history.ok("read").stream()
                        .filter(by(match, 4).and(read -> holds(read, match.group(2))))
                        .mapToLong(Call::end)
                        .min()
                        .orElseThrow();
        List<Call> missing = history.ok("read").stream()
                .filter(by(match, 1).and(read -> read.begin() > known && !holds(read, match.group(2))))
                .toList();
        boolean later = missing.stream()
                .anyMatch(read -> history.ok("read").stream()
                        .anyMatch(other -> other.end() > read.begin() && holds(other, match.group(2))));
        return !missing.isEmpty()
                && (match.group(5) == null || later == match.group(5).contains("concurrent"));
    }

    private static long dequeueCount(CallHistory history, String element) {
        return history.ok("dequeue").stream()
                        .filter(call -> String.valueOf(call.response()).equals(element))
                        .count()
                + history.ok("drain").stream()
                        .filter(call -> holds(call, element))
                        .count();
    }

    /**
     * Returns whether a counter read really violates the bound in the violation message. The bound must follow from all
     * adds, or from an earlier read and the adds after it.
     */
    private static boolean violatesCounterBound(CallHistory history, Matcher match) {
        int up = match.group(3).equals("most") ? 1 : -1;
        long bound = up * number(match, 4);
        return history.ok("read").stream()
                .filter(by(match, 1).and(read -> String.valueOf(read.response()).equals(match.group(2))))
                .anyMatch(read -> {
                    long tightest = maxChange(history, up, -1, read);
                    for (Call earlier : history.ok("read")) {
                        if (earlier.end() < read.begin()) {
                            long seen = up * (Long) Objects.requireNonNull(earlier.response());
                            tightest = Math.min(tightest, seen + maxChange(history, up, earlier.begin(), read));
                        }
                    }
                    return bound >= tightest && up * number(match, 2) > bound;
                });
    }

    /**
     * Returns the counter's largest possible increase (if {@code up} is 1) or decrease (if -1) between the time
     * {@code since} and the read.
     */
    private static long maxChange(CallHistory history, int up, long since, Call read) {
        long sum = 0;
        for (Call add : history.effective("add")) {
            long amount = up * (Long) Objects.requireNonNull(add.invocation().value());
            boolean may = add.begin() < read.end() && add.end() > since;
            boolean must = add.begin() > since && add.end() < read.begin();
            sum += (amount > 0 ? may : must) ? amount : 0;
        }
        return sum;
    }

    private static boolean saw(CallHistory history, Predicate<Call> who, String there, String missing) {
        return history.calls().stream().filter(who.and(Call::ok)).anyMatch(call -> {
            String response = String.valueOf(call.response());
            return response.matches(".*\\[r, " + there + ", [^n].*") && response.contains("[r, " + missing + ", null]");
        });
    }

    private static boolean shared(CallHistory history, Matcher match) {
        return history.ok("acquire").stream()
                .filter(by(match, 1))
                .anyMatch(second -> history.ok("acquire").stream()
                        .filter(by(match, 2).and(first -> first.end() < second.end()))
                        .anyMatch(first -> history.calls().stream()
                                .filter(by(match, 2)
                                        .and(call -> call.invocation().f().equals("release")))
                                .noneMatch(
                                        release -> release.begin() > first.end() && release.begin() < second.end())));
    }

    private static long token(Call call) {
        return call.response() instanceof Map<?, ?> map && map.get("token") instanceof Long token ? token : -1;
    }
}
