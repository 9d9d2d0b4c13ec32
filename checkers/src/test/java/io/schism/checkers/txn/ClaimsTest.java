package io.schism.checkers.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Evidence;
import io.schism.checkers.MessageVerifier;
import io.schism.checkers.MessageVerifier.Call;
import io.schism.checkers.MessageVerifier.CallHistory;
import io.schism.checkers.Trials;
import io.schism.checkers.history.History;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Verifies every statement in the evidence for a transactional anomaly against the whole history. */
class ClaimsTest {
    private static final Pattern LET = Pattern.compile("  (T\\d+) = process (\\d+), operations? (\\d+).*");
    private static final Pattern WRITE = Pattern.compile("(T\\d+)'s write of (\\d+)");

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void evidenceStatementsHoldInHistory(boolean lists) {
        IsolationOptions options = IsolationOptions.builder()
                .consistencyModels("strict-serializable")
                .wfrKeys(true)
                .build();
        Checker checker = lists ? new ListAppend(options) : new RwRegister(options);
        int match = 0;
        for (long seed = 0; seed < Trials.ofSlow(600) || (match <= 1_000 && seed < 600); seed++) {
            History history = lists ? RandomHistory.lists(seed, 8, true, true) : RandomHistory.registers(seed, 8, true);
            CheckResult result = checker.check(history, Budget.ofDefaults());
            for (Evidence evidence : result.evidence()) {
                MessageVerifier.assertRecorded(history, evidence);
                if (evidence.anomaly().id().equals(VersionOrderSearch.ANOMALY)) {
                    ProofChecker.verify(history, evidence);
                    continue;
                }
                MessageVerifier claims = new NamedTransactions(evidence.explanation()).claims();
                for (String clause : evidence.message().split("; (?:yet )?")) {
                    claims.assertTrue(history, clause);
                    match++;
                }
            }
        }
        assertThat(match).isGreaterThan(1_000);
    }

    /** Resolves the names T1, T2, … of one explanation to transactions. */
    private static final class NamedTransactions {
        private final Map<String, Long> invocationIndex = new HashMap<>();

        NamedTransactions(String explanation) {
            Matcher let = LET.matcher(explanation);
            while (let.find()) {
                invocationIndex.put(let.group(1), Long.parseLong(let.group(3)));
            }
        }

        private Call call(CallHistory history, String name) {
            return history.calls().stream()
                    .filter(call -> call.begin() == Objects.requireNonNull(invocationIndex.get(name), name))
                    .findFirst()
                    .orElseThrow();
        }

        /**
         * Returns whether the named transaction has the micro-operation {@code [f key value]}, with {@code value}
         * formatted as in violation messages.
         */
        private boolean hasMicroOperation(CallHistory history, String name, String f, String key, String value) {
            return steps(call(history, name))
                    .anyMatch(step -> f.equals(step.get(0))
                            && key.equals(String.valueOf(step.get(1)))
                            && value.equals(text(step.get(2))));
        }

        private static Stream<List<?>> steps(Call call) {
            Object value = call.ok() ? call.response() : call.invocation().value();
            return ((List<?>) Objects.requireNonNull(value)).stream().map(step -> (List<?>) step);
        }

        private static String text(Object value) {
            return String.valueOf(value).replace(",", "");
        }

        /** Returns whether the transaction read a list that contains {@code first} without {@code second} before it. */
        private boolean sawFirst(CallHistory history, String name, String key, String first, String second) {
            return steps(call(history, name))
                    .filter(step -> "r".equals(step.get(0)) && key.equals(step.get(1)) && step.get(2) instanceof List)
                    .map(step -> ((List<?>) step.get(2))
                            .stream().map(String::valueOf).toList())
                    .anyMatch(list -> list.contains(first)
                            && (!list.contains(second) || list.indexOf(second) > list.indexOf(first)));
        }

        private static Stream<Call> readsOf(CallHistory history, String key, String element) {
            return history.ok("txn").stream()
                    .filter(call -> steps(call)
                            .anyMatch(step -> key.equals(step.get(1))
                                    && step.get(2) instanceof List<?> list
                                    && list.contains(Long.valueOf(element))));
        }

        private boolean failed(CallHistory history, String name) {
            return call(history, name).failed();
        }

        private boolean neverReadInOrder(CallHistory history, String key, String later, String earlier) {
            return history.ok("txn").stream()
                    .flatMap(NamedTransactions::steps)
                    .filter(step -> key.equals(step.get(1)) && step.get(2) instanceof List)
                    .map(step -> ((List<?>) step.get(2))
                            .stream().map(String::valueOf).toList())
                    .noneMatch(list -> list.contains(later)
                            && list.contains(earlier)
                            && list.indexOf(later) < list.indexOf(earlier));
        }

        MessageVerifier claims() {
            String value = "(\\[.*?]|\\S+?)";
            return new MessageVerifier()
                    .add("and so on, in a cycle of \\d+ transactions", (history, match) -> true)
                    .add(
                            "process (\\d+) ran (T\\d+) before (T\\d+)",
                            (history, match) -> call(history, match.group(2)).end()
                                    < call(history, match.group(3)).begin())
                    .add(
                            "(T\\d+) completed \\(operation (\\d+)\\) (?:\\S+ m?s )?before (T\\d+) was invoked \\(operation (\\d+)\\)",
                            (history, match) -> call(history, match.group(1)).end() == Long.parseLong(match.group(2))
                                    && call(history, match.group(3)).begin() == Long.parseLong(match.group(4))
                                    && call(history, match.group(1)).end()
                                            < call(history, match.group(3)).begin())
                    // Lists.
                    .add(
                            "Lost write: T1's append of (\\d+) to key (\\S+) was acknowledged .*? and then lost:"
                                    + " T2 read (\\[.*?]|null) .*, and no later read returned \\1",
                            (history, match) -> hasMicroOperation(
                                            history, "T1", "append", match.group(2), match.group(1))
                                    && hasMicroOperation(history, "T2", "r", match.group(2), match.group(3))
                                    && call(history, "T1").ok()
                                    && call(history, "T1").end()
                                            < call(history, "T2").begin()
                                    && readsOf(history, match.group(2), match.group(1))
                                            .allMatch(read -> read.end()
                                                    < call(history, "T2").begin()))
                    .add(
                            "the longest read of key (\\S+) ends with (T\\d+)'s append of (\\d+) and lacks (T\\d+)'s append of (\\d+)",
                            (history, match) ->
                                    hasMicroOperation(history, match.group(2), "append", match.group(1), match.group(3))
                                            && hasMicroOperation(
                                                    history, match.group(4), "append", match.group(1), match.group(5))
                                            && readsOf(history, match.group(1), match.group(5))
                                                    .findAny()
                                                    .isEmpty())
                    .add(
                            "(T\\d+) appended (\\d+) to key (\\S+) and (T\\d+) appended (\\d+) after it",
                            (history, match) -> hasMicroOperation(
                                            history, match.group(1), "append", match.group(3), match.group(2))
                                    && hasMicroOperation(
                                            history, match.group(4), "append", match.group(3), match.group(5))
                                    && readsOf(history, match.group(3), match.group(5))
                                            .findAny()
                                            .isPresent()
                                    && neverReadInOrder(history, match.group(3), match.group(5), match.group(2)))
                    .add(
                            "(T\\d+) read key (\\S+) as " + value + ", which ends with (T\\d+)'s append",
                            (history, match) -> {
                                String last = match.group(3).replaceAll(".*[\\[ ](\\d+)]", "$1");
                                return hasMicroOperation(history, match.group(1), "r", match.group(2), match.group(3))
                                        && hasMicroOperation(history, match.group(4), "append", match.group(2), last);
                            })
                    .add(
                            "(T\\d+) read key (\\S+) as " + value
                                    + " and so did not observe (T\\d+)'s append of (\\d+)",
                            (history, match) -> hasMicroOperation(
                                            history, match.group(1), "r", match.group(2), match.group(3))
                                    && hasMicroOperation(
                                            history, match.group(4), "append", match.group(2), match.group(5))
                                    && !List.of(match.group(3).split("\\D+")).contains(match.group(5)))
                    .add(
                            "(T\\d+) read key (\\S+) as " + value
                                    + ", an intermediate state of (T\\d+), which appended to it again",
                            (history, match) -> {
                                String last = match.group(3).replaceAll(".*[\\[ ](\\d+)]", "$1");
                                List<String> appends = steps(call(history, match.group(4)))
                                        .filter(step -> "append".equals(step.get(0))
                                                && match.group(2).equals(step.get(1)))
                                        .map(step -> text(step.get(2)))
                                        .toList();
                                return hasMicroOperation(history, match.group(1), "r", match.group(2), match.group(3))
                                        && appends.contains(last)
                                        && !appends.get(appends.size() - 1).equals(last);
                            })
                    .add(
                            "(T\\d+) read (\\d+) in key (\\S+), which was appended by the failed transaction (T\\d+)",
                            (history, match) -> sawFirst(history, match.group(1), match.group(3), match.group(2), "")
                                    && hasMicroOperation(
                                            history, match.group(4), "append", match.group(3), match.group(2))
                                    && failed(history, match.group(4)))
                    .add(
                            "(T\\d+) read (\\d+) in key (\\S+) before its own append of \\2",
                            (history, match) -> sawFirst(history, match.group(1), match.group(3), match.group(2), "")
                                    && hasMicroOperation(
                                            history, match.group(1), "append", match.group(3), match.group(2)))
                    .add(
                            "(T\\d+) read key (\\S+) as " + value + ", but its own earlier reads and appends imply .*",
                            (history, match) ->
                                    hasMicroOperation(history, match.group(1), "r", match.group(2), match.group(3)))
                    .add(
                            "(T\\d+) appended (\\d+) to key (\\S+) before (\\d+), but (T\\d+) read \\4 without \\2 before it",
                            (history, match) -> hasMicroOperation(
                                            history, match.group(1), "append", match.group(3), match.group(2))
                                    && hasMicroOperation(
                                            history, match.group(1), "append", match.group(3), match.group(4))
                                    && sawFirst(
                                            history, match.group(5), match.group(3), match.group(4), match.group(2)))
                    .add(
                            "(T\\d+) appended (\\d+) to key (\\S+) after (\\d+), which was appended by the failed transaction (T\\d+)",
                            (history, match) -> hasMicroOperation(
                                            history, match.group(1), "append", match.group(3), match.group(2))
                                    && hasMicroOperation(
                                            history, match.group(5), "append", match.group(3), match.group(4))
                                    && failed(history, match.group(5))
                                    && neverReadInOrder(history, match.group(3), match.group(2), match.group(4)))
                    .add(
                            "(T\\d+) and (T\\d+) read the same version of key (\\S+) \\((?:empty|ending in (\\d+))\\) and both appended to it",
                            (history, match) -> Stream.of(1, 2)
                                    .allMatch(one -> steps(call(history, match.group(one)))
                                            .anyMatch(step -> "r".equals(step.get(0))
                                                    && match.group(3).equals(step.get(1))
                                                    && (match.group(4) == null
                                                            ? step.get(2) == null
                                                                    || text(step.get(2))
                                                                            .equals("[]")
                                                            : text(step.get(2))
                                                                    .matches(".*\\b" + match.group(4) + "]")))))
                    // Registers.
                    .add(
                            "the writes of key (\\S+) form a cycle \\(assuming wfr-keys\\): (.*)",
                            (history, match) -> WRITE.matcher(match.group(2))
                                    .results()
                                    .allMatch(write -> hasMicroOperation(
                                            history, write.group(1), "w", match.group(1), write.group(2))))
                    .add(
                            "(T\\d+) read key (\\S+) as (\\S+?), (?:which|(which was written by the failed transaction)"
                                    + "|(an intermediate value that)) (T\\d+)(?: wrote(?: and then overwrote)?)?",
                            (history, match) -> hasMicroOperation(
                                            history, match.group(1), "r", match.group(2), match.group(3))
                                    && hasMicroOperation(history, match.group(6), "w", match.group(2), match.group(3))
                                    && (match.group(4) == null || failed(history, match.group(6)))
                                    && (match.group(5) == null
                                            || steps(call(history, match.group(6)))
                                                            .filter(step -> "w".equals(step.get(0))
                                                                    && match.group(2)
                                                                            .equals(step.get(1)))
                                                            .count()
                                                    > 1))
                    .add(
                            "(T\\d+) (?:read key (\\S+) as|set key (\\S+) to) (\\S+) and (T\\d+) wrote the later version (\\S+)"
                                    + " \\((?:assuming .*|null is the initial value)\\)",
                            (history, match) -> {
                                boolean read = match.group(2) != null;
                                String key = read ? match.group(2) : match.group(3);
                                return hasMicroOperation(history, match.group(1), read ? "r" : "w", key, match.group(4))
                                        && hasMicroOperation(history, match.group(5), "w", key, match.group(6));
                            })
                    .add(
                            "(T\\d+) read key (\\S+) as (\\S+?)(?: before its own write of that value|, but its own earlier reads and writes imply \\S+)",
                            (history, match) ->
                                    hasMicroOperation(history, match.group(1), "r", match.group(2), match.group(3)))
                    .add(
                            "(T\\d+) and (T\\d+) both read key (\\S+) as (\\S+) and both overwrote it",
                            (history, match) -> Stream.of(1, 2)
                                    .allMatch(one -> hasMicroOperation(
                                                    history, match.group(one), "r", match.group(3), match.group(4))
                                            && steps(call(history, match.group(one)))
                                                    .anyMatch(step -> "w".equals(step.get(0))
                                                            && match.group(3).equals(step.get(1)))))
                    .add(
                            "adding the assumption \\S+ makes the version order of key \\S+ cyclic: .*",
                            (history, match) -> true);
        }
    }
}
