package io.schism.checkers.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Lines;
import io.schism.checkers.Verdict;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every checker must report unknown when no operation succeeded, and valid when the same operations succeed. */
class NoSuccessfulOperationsTest {
    /** A valid sequence of calls for each checker, written as {@code f argument -> response}. */
    private static final Map<String, String> CALLS = new TreeMap<>(Map.ofEntries(
            Map.entry("register", "write 1; read null -> 1"),
            Map.entry("cas-register", "write 1; cas [1,2]; read null -> 2"),
            Map.entry("multi-register", "txn [[\"w\",\"x\",1]]; txn [[\"r\",\"x\",null]] -> [[\"r\",\"x\",1]]"),
            Map.entry("versioned-register", "write [null,1] -> [1,1]; read [null,null] -> [1,1]"),
            Map.entry("kv", "put 1; get null -> 1"),
            Map.entry("mutex", "acquire null"),
            Map.entry("fencing-lock", "acquire null -> 1"),
            Map.entry("set", "add 1; read null -> [1]"),
            Map.entry("fifo-queue", "enqueue 1; dequeue null -> 1"),
            Map.entry("unordered-queue", "enqueue 1; dequeue null -> 1"),
            Map.entry("counter", "add 1; read null -> 1"),
            Map.entry("list-append", "txn [[\"append\",\"x\",1]]; txn [[\"r\",\"x\",null]] -> [[\"r\",\"x\",[1]]]"),
            Map.entry("rw-register", "txn [[\"w\",\"x\",1]]; txn [[\"r\",\"x\",null]] -> [[\"r\",\"x\",1]]"),
            Map.entry("final-set", "add 1; read null -> [1]"),
            Map.entry("set-full", "add 1; read null -> [1]"),
            Map.entry("total-queue", "enqueue 1; dequeue null -> 1"),
            Map.entry("unique-ids", "generate null -> 1; generate null -> 2"),
            Map.entry("counter-bounds", "add 1; read null -> 1"),
            Map.entry(
                    "bank",
                    "read null -> {\"a\":1,\"b\":0}; transfer {\"from\":\"a\",\"to\":\"b\",\"amount\":1}; read null -> {\"a\":0,\"b\":1}"),
            Map.entry("long-fork", "txn [[\"w\",\"x\",1]]; txn [[\"r\",\"x\",null]] -> [[\"r\",\"x\",1]]"),
            Map.entry("monotonic", "read null -> 1; read null -> 2"),
            Map.entry("monotonic-session", "read null -> 1; read null -> 2"),
            Map.entry("lock", "acquire null; release null"),
            Map.entry("fencing", "acquire null -> 1; release null"),
            Map.entry("election", "look null -> {\"term\":1,\"leader\":\"a\"}"),
            Map.entry(
                    "saga",
                    "place {\"order\":1} -> {\"order\":1,\"end\":\"whole\"}; settle {\"from\":1,\"to\":2}; inspect null -> {\"orders\":[{\"order\":1,\"steps\":[true]}]}"),
            Map.entry("liveness", "read null -> 1")));

    static Stream<String> names() {
        return CheckerCatalog.names().stream();
    }

    /** Checks the calls in sequence, each from its own process. An empty {@code outcome} omits the completions. */
    private static CheckResult check(String name, String outcome) {
        List<String> calls = List.of(CALLS.get(name).split("; "));
        String history = calls.stream()
                .map(call -> {
                    int process = calls.indexOf(call);
                    String[] halves = call.split(" -> ");
                    String f = halves[0].substring(0, halves[0].indexOf(' '));
                    String argument = halves[0].substring(f.length() + 1);
                    String response = outcome.equals("ok") && halves.length > 1 ? halves[1] : argument;
                    String invocation = process + " invoke " + f + " " + argument + " @" + (process * 2 + 1);
                    String completion = process + " " + outcome + " " + f + " " + response + " @" + (process * 2 + 2);
                    return outcome.isEmpty() ? invocation : invocation + "\n" + completion;
                })
                .collect(Collectors.joining("\n"));
        return checkHistory(name, history);
    }

    private static CheckResult checkHistory(String name, String history) {
        return CheckerCatalog.named(name, CheckerOptions.ofDefaults())
                .check(Lines.history(history), Budget.ofDefaults());
    }

    @ParameterizedTest
    @MethodSource("names")
    void reportsUnknownWhenNoOperationSucceeded(String name) {
        for (String outcome : List.of("fail", "info", "")) {
            CheckResult result = check(name, outcome);

            assertThat(result.verdict()).as(outcome + ": " + result.reason()).isEqualTo(Verdict.UNKNOWN);
            assertThat(result.reason()).isNotBlank();
        }
    }

    @ParameterizedTest
    @MethodSource("names")
    void reportsUnknownWhenHistoryHasOnlyNemesisOperations(String name) {
        assertThat(checkHistory(name, "nemesis info partition @1\nnemesis info heal @2")
                        .verdict())
                .isEqualTo(Verdict.UNKNOWN);
    }

    @ParameterizedTest
    @MethodSource("names")
    void reportsValidWhenOperationsSucceed(String name) {
        CheckResult result = check(name, "ok");

        assertThat(result.verdict()).as(result.reason()).isEqualTo(Verdict.VALID);
    }
}
