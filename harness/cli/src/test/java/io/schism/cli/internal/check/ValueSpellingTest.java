package io.schism.cli.internal.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.cli.CommandRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that {@code schism check} compares values and not their spelling. Each call is written as {@code f key argument
 * result}, where {@code -} is no key and {@code =} repeats the argument.
 */
class ValueSpellingTest {
    /** A history of a model with the exit code for {@code X} = 2, in which it matters that {@code X} equals 2. */
    private record Sample(String model, int exit, String calls) {}

    @TempDir
    Path directory;

    static Stream<Sample> samples() {
        return """
                register | 0 | write - 1 =; write - 2 =; read - null X
                register | 1 | write 2 1 =; read X null null
                register --consistency sequential | 0 | write - 2 =; read - null X
                register --initial X | 0 | read - null 2; write - 3 =
                register | 0 | write - {"a":[2]} =; read - null {"a":[X]}
                cas-register | 0 | write - 2 =; cas - [X,3] =; read - null 3
                kv | 0 | put "k" 2 =; get "k" null X
                multi-register | 0 | txn - [["w",2,1]] =; txn - [["r",X,null]] [["r",X,1]]
                multi-register --initial {"a":X} | 0 | txn - [["r","a",null]] [["r","a",2]]
                multi-register --initial [[X,5]] | 1 | txn - [["r",2,null]] =; txn - [["w",2,1]] =
                versioned-register | 0 | write - [null,2] [1,2]; read - null [1,X]
                mutex | 1 | acquire 2 null =; acquire X null =
                fencing-lock | 1 | acquire - null 2; release - null =; acquire - null X
                fencing | 1 | acquire - null 2; acquire - null {"token":X}; acquire - null {"token":1}
                election | 1 | observe - null {"term":2,"leader":"a"}; observe - null {"term":X,"leader":"b"}
                election | 0 | observe - null {"term":1,"leader":2}; observe - null {"term":1,"leader":X}
                long-fork | 0 | txn - [["w",1,2]] =; txn - [["w",3,1]] =; txn - [["r",1,null],["r",3,null]] [["r",1,X],["r",3,1]]
                saga | 1 | place - {"order":2} {"order":2,"end":"whole"}; inspect - null {"orders":[{"order":X,"steps":[true,false]},{"order":1,"steps":[false,false]}]}
                set-full | 0 | add - ["a",1,2] =; read - null [["a",1,X]]
                set | 0 | add - 2 =; read - null [X]
                set-full | 0 | add - 1 =; add - 2 =; read - null [1,X]
                final-set | 0 | add - 1 =; add - 2 =; read - "final" [1,X]
                counter | 0 | add - 1 =; add - 1 =; read - null X
                counter-bounds | 0 | add - 1 =; add - 1 =; read - null X
                fifo-queue | 0 | enqueue - 2 =; dequeue - null X
                unordered-queue | 0 | enqueue - 2 =; dequeue - null X
                total-queue | 0 | enqueue - 2 =; dequeue - null X; drain - null []
                unique-ids | 1 | generate - null 2; generate - null X
                monotonic | 1 | read - null 3; read - null X
                bank | 0 | read - null {"a":2,"b":1}; read - null {"a":X,"b":1}
                list-append | 0 | txn - [["append",1,2]] =; txn - [["r",1,null]] [["r",1,[X]]]
                list-append | 1 | txn - [["append",2,1]] =; txn - [["r",X,null]] [["r",X,[]]]; txn - [["r",2,null]] [["r",2,[1]]]
                rw-register | 0 | txn - [["w",1,2]] =; txn - [["r",1,null]] [["r",1,X]]
                """.lines()
                .map(line -> line.split(" \\| "))
                .map(parts -> new Sample(parts[0], Integer.parseInt(parts[1]), parts[2]));
    }

    @ParameterizedTest
    @MethodSource("samples")
    void givesOneVerdictForEverySpellingOfANumber(Sample sample) throws IOException {
        for (String two : List.of("2", "2.0", "2e0", "0.200000000000000000000E1")) {
            for (boolean edn : List.of(false, true)) {
                CommandRun run =
                        check(sample.calls().replace("X", two), sample.model().replace("X", two), edn);

                assertThat(run.exit()).as(two + ": " + run.out() + run.err()).isEqualTo(sample.exit());
            }
        }
    }

    @ParameterizedTest
    @MethodSource("samples")
    void neverGivesTheOtherVerdictForANumberAsText(Sample sample) throws IOException {
        CommandRun run =
                check(sample.calls().replace("X", "\"2\""), sample.model().replace("X", "\"2\""), false);

        assertThat(run.exit()).as(run.out() + run.err()).isIn(2, sample.exit());
        assertThat(run.out()).contains("both as numbers", "as text (\"2\"");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            write 7 1 =; read "7" null null | | 2 | keys occur both as numbers (7 in operation 0) and as text ("7" in operation 2)
            write - [7,"7"] =; read - null [7,"7"] | register | 2 | both as numbers
            # The violation does not depend on the types.
            write - 1 =; write - 2 =; read - null "1" | | 1 | Stale read
            write 7 1 =; write "7" 1 =; write 8 1 =; read 8 null null | | 1 | key 8
            add - 1 =; add - 2 =; read - null ["1"] | final-set | 1 | lost
            # Numbers and texts in different places.
            write "7" 7 =; read "7" null 7 | | 0 | valid
            write - {"id":"7","n":7} =; read - null {"id":"7","n":7} | | 0 | valid
            write 1000000 1 =; read "1e+06" null null | | 2 | both as numbers
            write 10000000 1 =; read "1.0E7" null null | | 2 | both as numbers
            write 120000 1 =; read "12e4" null null | | 0 | valid
            txn - [["r",1,null]] =; txn - [["w",1,2]] = | multi-register --initial {"1":5} | 2 | both as numbers
            read - null {"0.0":5,"1.0":5}; transfer - {"from":0.0,"to":1.0,"amount":2} =; read - null {"0.0":3,"1":7} | | 0 | valid
            read - null {"0":5,"1":5}; read - null {"0":5,"1":5,"1.0":5} | bank | 2 | occurs twice
            write - 9007199254740993 =; read - null 9007199254740992.0 | | 1 | invalid
            write - 1e30 =; read - null 1000000000000000000000000000000 | | 0 | valid
            write - 2.5 =; read - null 2.50 | | 0 | valid
            write - 0 =; read - null 1e-400 | register | 1 | invalid
            write - null =; read - null null | | 2 | the history has no values
            write - null =; read - null 1 | register | 2 | has no value
            add - null =; read - null [] | set | 2 | no
            txn - [["w",1,null]] =; txn - [["r",1,null]] = | rw-register | 2 | unknown
            write - 1 =; read - null null | | 1 | invalid
            acquire - null =; release - null = | mutex | 0 | valid
            """)
    void isUnknownIfTheFileLostTypesOrValues(String calls, String model, int exit, String text) throws IOException {
        CommandRun run = check(calls, model, false);

        assertThat(run.exit()).as(run.out() + run.err()).isEqualTo(exit);
        assertThat(run.out()).contains(text);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ,"Value":2 | "Value":2.0 | 0 | valid
            ,"Value":2 | "Value":"2" | 2 | both as numbers
            ,"Value":"a" | "Err":"OK" | 2 | the get (row 2) has no result
            ,"Key":"a" | "Err":"" | 2 | the get (row 2) has no result
            """)
    void comparesTheValuesOfRows(String input, String output, int exit, String text) throws IOException {
        String rows = """
                {"ClientId":0,"Call":1,"Return":2,"Input":{"Op":"put"%s},"Output":{}}
                {"ClientId":1,"Call":3,"Return":4,"Input":{"Op":"get"},"Output":{%s}}
                """.formatted(input, output);

        CommandRun run = run(rows, null);

        assertThat(run.exit()).as(run.out() + run.err()).isEqualTo(exit);
        assertThat(run.out()).contains(text);
    }

    @Test
    void comparesTheValuesOfAWorkload() throws IOException {
        String calls = "write 7 1 =; read X null null";
        Path file = directory.resolve("history");

        check(calls.replace("X", "7.0"), null, false);
        assertThat(CommandRun.of("check", "--workload", "register", file.toString())
                        .exit())
                .isEqualTo(1);
        check(calls.replace("X", "\"7\""), null, false);
        assertThat(CommandRun.of("check", "--workload", "register", file.toString())
                        .out())
                .contains("both as numbers");
    }

    @Test
    void doesNotTakeALargeNumberForText() throws IOException {
        CommandRun run =
                check("write - 1 =; write - 9223372036854775808 =; read - null 9223372036854775808", null, false);

        assertThat(run.exit()).isZero();
        assertThat(run.out()).doesNotContain("as text");
    }

    @Test
    void comparesTheValuesOfJepsensText() throws IOException {
        String text = "0\t:invoke\t:write\t2\n0\t:ok\t:write\t2\n0\t:invoke\t:read\tnil\n0\t:ok\t:read\t2.0M\n";

        assertThat(run(text, null).exit()).isZero();
    }

    private CommandRun check(String calls, String model, boolean edn) throws IOException {
        StringBuilder history = new StringBuilder();
        for (String call : calls.split("; ")) {
            String[] parts = call.split(" ");
            String line = "{\"process\":0,\"type\":\"%s\",\"f\":\"" + parts[0] + "\","
                    + (parts[1].equals("-") ? "" : "\"key\":" + parts[1] + ",") + "\"value\":%s}\n";
            history.append(line.formatted("invoke", parts[2]))
                    .append(line.formatted("ok", parts[3].equals("=") ? parts[2] : parts[3]));
        }
        String json = history.toString();
        return run(edn ? json.replaceAll("\"(\\w+)\":", ":$1 ").replace("null", "nil") : json, model);
    }

    private CommandRun run(String history, String model) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(
                "check",
                Files.writeString(directory.resolve("history"), history).toString()));
        if (model != null) {
            arguments.addAll(List.of(("--model " + model).split(" ")));
        }
        return CommandRun.of(arguments.toArray(new String[0]));
    }
}
