package io.schism.cli.internal.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.cli.CommandRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the verdicts of {@code check} on realistic histories, each paired with a variant that has another verdict. */
class CheckVerdictsTest {
    private static final Path CASES = Path.of("src/test/resources/histories");

    @TempDir
    Path directory;

    /**
     * Converts calls such as {@code 0 read nil -> 5} (process, function, argument, result) to EDN. The result {@code ?}
     * is indeterminate, and {@code !} is a failure.
     */
    private static String edn(String calls) {
        StringBuilder history = new StringBuilder();
        for (String call : calls.split("; ")) {
            String[] parts = call.split(" -> ");
            String[] request = parts[0].split(" ", 3);
            String type = parts[1].equals("?") ? "info" : parts[1].equals("!") ? "fail" : "ok";
            String response = type.equals("ok") ? parts[1] : request[2];
            history.append(operation(request, "invoke", request[2])).append(operation(request, type, response));
        }
        return history.toString();
    }

    private static String operation(String[] request, String type, String value) {
        return "{:process " + request[0] + ", :type :" + type + ", :f :" + request[1] + ", :value " + value + "}\n";
    }

    private CommandRun check(String options, String calls) throws IOException {
        Path file = Files.writeString(directory.resolve("history.edn"), edn(calls));
        List<String> arguments = new ArrayList<>(List.of("check", file.toString()));
        arguments.addAll(List.of(options.split(" ")));
        return CommandRun.of(arguments.toArray(new String[0]));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --model register          | 0 write 1 -> !; 1 read nil -> ?                                                | unknown
            --workload register       | 0 write 1 -> ?; 1 read nil -> ?                                                | unknown
            --workload register       | 0 write 1 -> ?; 1 read nil -> 1                                                | valid
            --model counter           | 0 read nil -> nil; 0 add 3 -> 3; 0 read nil -> 3                               | valid
            --workload counter        | 0 read nil -> nil; 0 add 3 -> 3; 0 read nil -> 3                               | valid
            --workload counter        | 0 add 3 -> 3; 0 read nil -> nil                                                | invalid
            --workload set            | 0 read nil -> nil; 0 add 3 -> 3; 0 read nil -> #{3}                            | valid
            --workload set            | 0 add 3 -> 3; 0 read nil -> nil                                                | invalid
            --workload set --initial [1] | 0 add 3 -> 3; 0 read nil -> #{1 3}                                          | valid
            --workload set --initial [1] | 0 add 3 -> 3; 0 read nil -> #{3}                                            | invalid
            --model final-set --initial [1] | 0 add 3 -> 3; 0 read nil -> #{1 3}                                       | valid
            --model final-set --initial [1] | 0 add 3 -> 3; 0 read nil -> #{3}                                         | invalid
            --model total-queue --initial [1] | 0 enqueue 3 -> 3; 0 drain nil -> [1 3]                                 | valid
            --model total-queue --initial [1] | 0 enqueue 3 -> 3; 0 drain nil -> [3]                                   | invalid
            --model total-queue       | 0 enqueue 3 -> 3; 0 drain nil -> [3]; 0 drain nil -> nil                       | valid
            --model bank              | 0 read nil -> {0 5, 1 5}; 0 read nil -> {0 -2, 1 12}                           | invalid
            --model bank --negative-balances    | 0 read nil -> {0 5, 1 5}; 0 read nil -> {0 -2, 1 12}                 | valid
            --workload bank --negative-balances | 0 read nil -> {0 5, 1 5}; 0 read nil -> {0 -2, 1 13}                 | invalid
            --workload wr             | 0 txn [[:r 1 nil]] -> [[:r 1 7]]; 0 txn [[:w 1 8]] -> [[:w 1 8]]               | valid
            --workload wr             | 0 txn [[:w 1 8]] -> [[:w 1 8]]; 0 txn [[:r 1 nil]] -> [[:r 1 7]]               | invalid
            --workload append         | 0 txn [[:r 1 nil]] -> [[:r 1 [7]]]; 0 txn [[:append 1 8]] -> [[:append 1 8]]   | valid
            --workload append         | 0 txn [[:append 1 8]] -> [[:append 1 8]]; 0 txn [[:r 1 nil]] -> [[:r 1 [7]]]   | invalid
            --budget 60s              | 0 write [0 1] -> [0 1]; 0 cas [0 [1 2]] -> [0 [1 2]]                           | valid
            --model cas-register      | 0 write [0 1] -> [0 1]; 0 cas [0 [1 2]] -> [0 [1 2]]                           | unknown
            --budget 60s              | 0 add 3 -> 3; 1 read nil -> 0; 0 read "final" -> 3; 1 read "final" -> 3        | valid
            --budget 60s              | 0 add 3 -> 3; 1 read nil -> 0; 0 read "final" -> 3; 1 read "final" -> 0        | invalid
            --budget 60s              | 0 get nil -> nil; 0 append "" -> nil; 0 get nil -> ""                          | valid
            --budget 60s              | 0 write [nil 5] -> [1 5]; 0 cas [nil [5 6]] -> [2 [5 6]]; 0 read [nil nil] -> [2 6] | valid
            --budget 60s              | 0 write [nil 5] -> [1 5]; 0 cas [nil [5 6]] -> [3 [5 6]]; 0 read [nil nil] -> [3 6] | invalid
            --budget 60s              | 0 write [8 [nil 5]] -> [8 [1 5]]; 0 read [8 [nil nil]] -> [8 [1 5]]; 0 read [9 [nil nil]] -> [9 [0 nil]] | valid
            --model versioned-register | 0 write [nil 5] -> [1 5]; 0 cas [1 [5 6]] -> [2 [5 6]]; 0 read [nil nil] -> [2 6] | valid
            --model bank              | 0 read nil -> [10 0]; 0 transfer {:from 0, :to 1, :amount 3} -> nil; 0 read nil -> [7 3] | valid
            --model bank              | 0 read nil -> [10 0]; 0 transfer {:from 0, :to 1, :amount 3} -> nil; 0 read nil -> [10 3] | invalid
            --workload unique-ids     | 0 generate nil -> 2; 0 generate nil -> 1                                       | valid
            --workload unique-ids     | 0 generate nil -> 2; 0 generate nil -> 2                                       | invalid
            --model monotonic         | 0 write 2 -> 2; 0 write 1 -> 1; 0 read nil -> 1                                | valid
            --model monotonic         | 0 read nil -> 2; 0 read nil -> 1                                               | invalid
            --model cas-register --independent  | 0 write [:a 1] -> [:a 1]; 0 cas [:a 1 2] -> [:a 1 2]; 0 read [:a nil] -> [:a 2] | valid
            --model cas-register --independent  | 0 write [:a 1] -> [:a 1]; 0 cas [:a [1 2]] -> [:a [1 2]]; 0 read [:a nil] -> [:a 1] | invalid
            --model register --independent      | 0 write [:a 1] -> nil; 0 read [:a nil] -> [:a 1]                     | valid
            """)
    void reportsExpectedVerdict(String options, String calls, String verdict) throws IOException {
        CommandRun run = check(options, calls);

        assertThat(run.out()).as(run.out() + run.err()).startsWith(verdict + " ");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --model register          | 0 write [0 4] -> [0 4]; 0 write [1 2] -> [1 2]; 0 read [0 nil] -> [0 4]        | operation 4, so the values include keys; add --independent
            --model list-append       | 0 txn [0 [[:r 1 nil]]] -> [0 [[:r 1 nil]]]                                     | operation 0, so the values include keys; add --independent
            --budget 60s              | 0 add 10 -> 10; 0 add 11 -> 11; 1 read nil -> !                                | no read of the set succeeded
            --model set               | 0 add 10 -> 10; 1 read nil -> !                                                | no read succeeded
            --model set               | 0 add 10 -> 10                                                                 | the history has no read
            --model register          | 0 write 1 -> ?; 1 read nil -> nil                                              | no write succeeded
            --workload register       | 0 write 1 -> !; 1 read nil -> nil                                              | no write succeeded
            --model register          | 0 write 1 -> !                                                                 | no operation succeeded
            --model list-append       | 0 txn [[:append 1 2]] -> [[:append 1 2]]; 0 txn [[:append 1 3]] -> [[:append 1 3]] | a longer history with reads is needed
            --workload counter        | 0 inc nil -> nil; 0 read nil -> 1                                              | inc is not an operation of
            --model set-full          | 0 add 1 -> 1; 0 remove 1 -> 1; 0 read nil -> []                                | remove is not an operation of
            --model final-set         | 0 add 1 -> 1; 0 remove 1 -> 1; 0 read nil -> []                                | remove is not an operation of
            --model set-full          | 0 add nil -> 7; 0 read nil -> [7]                                              | operation 0 (invoke add): an add requires a non-null element
            --model final-set         | 0 add nil -> 7; 0 read nil -> [7]                                              | operation 0 (invoke add): an add requires a non-null element
            --model total-queue       | 0 enqueue 1 -> 1; 0 purge nil -> nil; 0 dequeue nil -> nil                     | purge is not an operation of
            --model bank              | 0 read nil -> {0 5}; 0 deposit {:to 0} -> nil; 0 read nil -> {0 6}             | deposit is not an operation of
            --model rw-register --independent | 0 txn [[:w 1 2] [:w 2 2]] -> [[:w 1 2] [:w 2 2]]                       | operation 0 (txn) has the value
            --model cas-register --independent | 0 write [:a 1] -> [:a 1]; 0 cas [1 2 3 4] -> [1 2 3 4]                | operation 2 (cas) has the value [1, 2, 3, 4], which is not a [key value] pair
            """)
    void reportsUnknownWithReason(String options, String calls, String reason) throws IOException {
        CommandRun run = check(options, calls);

        assertThat(run.exit()).isIn(2, 64);
        assertThat(run.out() + run.err()).contains(reason);
    }

    /** If an option such as {@code --initial} would make an invalid history valid, the output must suggest it. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --model register   | 0 read nil -> 7; 0 write 1 -> 1; 0 read nil -> 1         | valid with --initial '7', if that was the value before the test
            --workload counter | 0 read nil -> 7; 0 add 1 -> 1; 0 read nil -> 8           | valid with --initial '7', if that was the value before the test
            --model set-full   | 0 read nil -> [7]; 0 add 1 -> 1; 0 read nil -> [1 7]     | valid with --initial '[7]', if that was the value before the test
            --model kv         | 0 get nil -> "a"; 0 append "b" -> nil; 0 get nil -> "ab" | valid with --initial '"a"', if that was the value before the test
            --model bank       | 0 read nil -> {0 5, 1 5}; 0 read nil -> {0 -2, 1 12}     | valid with --negative-balances, if overdrafts are allowed
            --model bank       | 0 read nil -> {0 5, 1 5}; 0 read nil -> {0 -2, 1 13}     |
            --model bank       | 0 read nil -> {0 5, 1 5}; 0 read nil -> {0 -2, 1 12}; 0 read nil -> 3 |
            --model register   | 0 read nil -> 7; 0 write 1 -> 1; 0 read nil -> 7         |
            --model register   | 0 write 1 -> 1; 0 read nil -> 7                          |
            """)
    void reportsInvalidWithHintWhenOptionMayBeMissing(String options, String calls, String hint) throws IOException {
        CommandRun run = check(options, calls);

        assertThat(run.exit()).isEqualTo(1);
        if (hint == null) {
            assertThat(run.out()).doesNotContain("valid with");
        } else {
            assertThat(run.out()).contains(hint);
        }
    }

    @Test
    void triesInitialValueThatOnlyTheLastOfManyReadsIsCheckedAgainst() throws IOException {
        String calls = "0 read nil -> [7]; 0 add 1 -> 1" + "; 0 read nil -> [1 7]".repeat(150);

        assertThat(check("--model final-set", calls).out()).contains("valid with --initial '[7]'");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            untouched-counter.edn              | --model counter                                    | valid
            untouched-counter.edn              | --model counter-bounds                             | valid
            untouched-counter.edn              | --workload counter                                 | valid
            cas-with-flat-key.edn              | --model cas-register --independent                 | valid
            independent-registers.edn          | --model register                                   | unknown
            independent-registers.edn          | --model register --independent                     | valid
            nothing-succeeded.edn              | --model register                                   | unknown
            nothing-succeeded.edn              | --model cas-register                               | unknown
            nothing-succeeded.edn              | --workload register                                | unknown
            bank-overdraft.edn                 | --model bank                                       | invalid
            bank-overdraft.edn                 | --model bank --negative-balances                   | valid
            read-skew-on-preloaded-rows.jsonl  | --model rw-register --consistency serializable     | invalid
            read-skew-on-preloaded-rows.jsonl  | --model rw-register --consistency read-committed   | valid
            """)
    void reportsExpectedVerdictForRecordedCases(String file, String options, String verdict) {
        List<String> arguments =
                new ArrayList<>(List.of("check", CASES.resolve(file).toString()));
        arguments.addAll(List.of(options.split(" ")));

        assertThat(CommandRun.of(arguments.toArray(new String[0])).out()).startsWith(verdict + " ");
    }
}
