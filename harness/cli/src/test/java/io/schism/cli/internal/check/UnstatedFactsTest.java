package io.schism.cli.internal.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.verdict.Judge;
import io.schism.checkers.CheckResult;
import io.schism.cli.CommandRun;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.result.TestTarget;
import io.schism.results.spi.store.RunStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * No violation rests on a missing value or a guessed model. Calls are sequential, and written as {@code f argument
 * result}, where {@code =} repeats the argument and {@code -} is no value. {@code f@k} has the key k, and
 * a final {@code ?} makes a call indeterminate.
 */
class UnstatedFactsTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            register cas-register kv lin-kv | write 1 =; read - 1; write 2 =; read - 2
            register --consistency=sequential | write 1 =; read - 1; write 2 =; read - 2
            register --rename=set=write,fetch=read | set 1 =; fetch - 1; set 2 =; fetch - 2
            cas-register kv | write 1 =; cas [1,2] =; read - 2; cas [2,3] =; read - 3
            kv | put@1 "a" =; append@1 "b" =; get@1 - "ab"; put@2 "c" =; get@2 - "c"
            versioned-register | write [null,1] [1,1]; read - [1,1]; write [null,2] [2,2]; read - [2,2]
            set set-full final-set g-set | add 1 =; add 2 =; read - [1,2]; read - [1,2]
            set | add 1 =; contains 1 true; remove 1 =; contains 1 false; read - []
            broadcast | broadcast 1 =; broadcast 2 =; read - [1,2]
            counter counter-bounds pn-counter | add 1 =; read - 1; add 2 =; read - 3
            counter | add-and-get 1 1; add-and-get 2 3; read - 3
            fifo-queue unordered-queue total-queue | enqueue 1 =; enqueue 2 =; dequeue - 1; dequeue - 2
            total-queue | enqueue 1 =; enqueue 2 =; dequeue - 1; drain - [2]
            rw-register multi-register | txn [["w",1,7]] =; txn [["w",1,8]] =; txn [["r",1,null]] [["r",1,8]]
            rw-register multi-register | txn [["w",1,null]] [["w",1,7]]; txn [["r",1,null]] [["r",1,7]]
            multi-register | txn [["write",1,7]] =; txn [["write",1,8]] =; txn [["read",1,null]] [["read",1,8]]
            long-fork | txn [["w",1,7]] =; txn [["w",2,7]] =; txn [["r",1,null],["r",2,null]] [["r",1,7],["r",2,7]]
            list-append | txn [["append",1,7]] =; txn [["append",1,8]] =; txn [["r",1,null]] [["r",1,[7,8]]]
            bank | read - {"a":2,"b":1}; transfer {"from":"a","to":"b","amount":1} =; read - {"a":1,"b":2}
            unique-ids | generate - 1; generate - 2; generate - 3
            monotonic | read - 1; inc - 2; read - 2
            echo | echo 1 =; echo 2 =
            fencing-lock fencing | acquire - 1; release - -; acquire - 2; release - -
            election | observe - {"term":1,"leader":"a"}; observe - {"term":2,"leader":"b"}
            kafka | send [["send",1,7]] [["send",1,[0,7]]]; send [["send",1,8]] [["send",1,[1,8]]]; poll [["poll"]] [["poll",{"1":[[0,7],[1,8]]}]]
            """)
    void aValidHistoryIsNeverInvalidWithoutSomeOfItsValues(String models, String calls) throws IOException {
        List<String> lines = lines(calls);
        List<List<String>> damaged = new ArrayList<>();
        for (int call = 0; call < lines.size(); call += 2) {
            damaged.add(edited(lines, call, call + 1, UnstatedFactsTest::withoutValue));
            damaged.add(edited(lines, call + 1, call + 2, UnstatedFactsTest::withoutValue));
            damaged.add(edited(lines, call, call + 2, UnstatedFactsTest::withoutValue));
            damaged.add(edited(lines, call, lines.size(), UnstatedFactsTest::withoutValue));
            damaged.add(edited(
                    lines, call, call + 2, line -> line.replaceAll("(\"(w|write|append)\",\\d),\\d", "$1,null")));
        }
        List<String> words = List.of(models.split(" "));
        String options = words.get(words.size() - 1).startsWith("--") ? " " + words.get(words.size() - 1) : "";
        SoftAssertions softly = new SoftAssertions();
        for (String model : options.isEmpty() ? words : words.subList(0, 1)) {
            for (List<String> history : damaged.stream().distinct().toList()) {
                CommandRun run = check(history, "--model " + model + options);
                softly.assertThat(run.exit())
                        .as("%s%n%s%n%s", model, String.join("\n", history), run.out() + run.err())
                        .isIn(0, 2);
            }
        }
        softly.assertAll();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            write 1 =; read null 1; write - -; read null 2 | | 2 | the write (operation 4) has no value
            write 1 =; read null 1; write null =; read null 2 | --model register | 2 | has no value
            write 1 =; read - 1; write 2 =; read - -; read - 2 | | 2 | the read (operation 7) has no value
            read - -; write 1 =; read - 1 | | 0 | Assumed that an absent result is null
            write 1 =; write 2 =; write null =; read null 1 | | 2 | the write (operation 4) has no value
            read null null; write null =; write 1 =; write 2 =; write null =; read null 1 | | 2 | has no value
            write 1 =; write null =; read null null; write null =; read null 2 | | 2 | has no value
            write 1 =; write null =; read null null; write 2 =; write null =; read null 1 | --null-read any | 2 | has no value
            # The file states these values in another way.
            write 1 =; write null =; read null null; write 2 =; write null =; read null 2 | | 1 | a write of null wrote null
            write 1 =; cas [1,null] =; read null null; write 2 =; cas [2,null] =; read null 2 | | 1 | Stale read
            txn null [["append",1,7]]; txn null [["r",1,[7]]]; txn null [["r",1,[]]] | | 1 | G-single
            txn [["w",1,null]] [["w",1,7]]; txn [["w",1,null]] [["w",1,8]]; txn [["r",1,null]] [["r",1,7]] | | 1 | holds although
            # These violations hold for any value.
            echo null =; echo 1 2 | | 1 | Wrong echo
            write 1 =; write 2 =; read - 1; write - - | | 1 | Stale read
            write - -; read - 9; write 1 =; write 2 =; read - 1 | | 1 | Stale read
            write - -; cas [9,1] =; write 2 =; read - 1 | | 1 | Stale read
            write 1 =; read - -; write 2 =; read - 1 | | 1 | Stale read
            write@1 - -; write@2 1 =; write@2 2 =; read@2 - 1; read@1 - 5 | | 1 | Stale read
            add 1 =; read - [1]; add 2 =; add - -; read - [2,9] | | 1 | ost element
            txn [["w",2,null]] =; txn [["w",1,7]] =; txn [["w",1,8]] =; txn [["r",1,null]] [["r",1,7]] | --model multi-register | 1 | holds although
            """)
    void aViolationCountsOnlyIfItHoldsForAnyMissingValue(String calls, String options, int exit, String text)
            throws IOException {
        CommandRun run = check(lines(calls), options);

        assertThat(run.exit()).as(run.out() + run.err()).isEqualTo(exit);
        assertThat(run.out()).contains(text);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            set-full | add "a" =; read null [null,"a"] | reads return nulls
            counter | add 1 =; add 2 =; add 4 = ?; read null 5 | counter-bounds
            register | write 1 =; read null 1; read null "not-found" | reads return strings
            total-queue | enqueue 1 =; dequeue null 1; dequeue null "empty" | reads return strings
            rw-register | txn [["w",1,7]] =; txn [["r",1,null]] [["r",1,7]]; txn [["r",1,null]] [["r",1,{"v":7}]] | reads return maps
            register | read null 1; read null 2; read null 3 | only reads
            bank | read null {"a":1,"b":1}; read null {"a":2,"b":1} | only reads
            set-full | add 1 =; read null null | a set or a counter
            mutex | acquire null =; acquire null =; release null =; release null = | reentrant
            """)
    void aViolationOfADoubtfulModelCountsOnlyIfTheUserNamesIt(String model, String calls, String text)
            throws IOException {
        CommandRun guessed = check(lines(calls), null);
        CommandRun named = check(lines(calls), "--model " + model);

        assertThat(guessed.exit()).as(guessed.out() + guessed.err()).isEqualTo(2);
        assertThat(guessed.out()).contains("Assumed --model " + model, text);
        assertThat(named.exit()).as(named.out() + named.err()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            raft-late-vote | local | 0 | 0 | 0
            raft-late-vote | local | 2 | 2 | 0
            raft-late-vote | local | 0 | 2 | 2
            none | local | 0 | 0 | 0
            explore | lock-step | 2 | 2 | 0
            explore | lock-step | 2 | 4 | 2
            explore | lock-step | 0 | 0 | 2
            """)
    void aValidRunStaysValidUnlessItsHistoryIsShorter(
            String workload, String environment, int left, int lines, int exit) throws IOException {
        Files.write(directory.resolve("history.jsonl"), lines("write 1 =").subList(0, left));
        String resolved = "\"models\": [\"cas-register\"]" + (lines == 0 ? "" : ", \"history-lines\": " + lines);
        Files.writeString(directory.resolve("run.json"), """
                {"formatVersion": 1, "workload": "%s", "system": "x", "environment": "%s", "nodes": ["n1"],
                 "started": "2020-01-01T00:00:00Z", "ended": "2020-01-01T00:00:01Z", "versions": {}, "launcher": "schism",
                 "concurrency": 0, "seed": 0, "resolved": {%s}}
                """.formatted(
                        workload, environment, workload.equals("none") ? "" : resolved));
        RunStore.open(directory)
                .writeVerdict(
                        Judge.run(
                                Observed.of(CheckResult.compose("run", List.of(CheckResult.valid("case", "passed")))),
                                TestTarget.ofHistory("history.jsonl")),
                        List.of());

        CommandRun run = CommandRun.of("check", directory.toString());

        assertThat(run.exit()).as(run.out() + run.err()).isEqualTo(exit);
    }

    private static List<String> lines(String calls) {
        List<String> lines = new ArrayList<>();
        for (String call : calls.split("; ")) {
            String[] parts = call.split(" ");
            String[] name = parts[0].split("@");
            String line = "{\"process\":0,\"type\":\"%s\",\"f\":\"" + name[0] + "\""
                    + (name.length > 1 ? ",\"key\":" + name[1] : "") + ",\"value\":%s}";
            lines.add(line.formatted("invoke", parts[1]));
            lines.add(line.formatted(parts.length > 3 ? "info" : "ok", parts[2].equals("=") ? parts[1] : parts[2]));
        }
        lines.replaceAll(line -> line.replace(",\"value\":-}", "}"));
        return lines;
    }

    private static String withoutValue(String line) {
        return line.replaceAll(",\"value\":.*", "}");
    }

    private static List<String> edited(List<String> lines, int from, int to, UnaryOperator<String> edit) {
        List<String> copy = new ArrayList<>(lines);
        copy.subList(from, to).replaceAll(edit);
        return copy;
    }

    private CommandRun check(List<String> lines, String options) throws IOException {
        Path file = Files.write(directory.resolve("history.jsonl"), lines);
        List<String> arguments = new ArrayList<>(List.of("check", file.toString()));
        if (options != null) {
            arguments.addAll(List.of(options.split(" ")));
        }
        return CommandRun.of(arguments.toArray(new String[0]));
    }
}
