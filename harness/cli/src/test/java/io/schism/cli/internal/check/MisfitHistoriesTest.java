package io.schism.cli.internal.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.cli.CommandRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks histories that fit no inferred model, and files in formats that {@code check} does not read. */
class MisfitHistoriesTest {
    @TempDir
    Path directory;

    /** Each call is written as {@code f argument -> result}. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            add [7 "a"]; add [7 "b"]; read [7 nil] -> [7 [nil "a"]]            | 2 | reads return nulls
            add 1; read nil -> "one"                                           | 2 | reads return strings
            add 1; read nil -> {:count 1}                                      | 2 | reads return maps
            add 1; read nil -> [1]; read nil -> 1                              | 2 | reads return lists
            add 1; add 2; read nil -> 9                                        | 1 | counter
            add 1; add 1; read nil -> [1 1]                                    | 2 | may be no set
            add 1; add 2; read nil -> [1 1 2]                                  | 1 | set-full
            add {:id 1}; read nil -> [{:id 1 :at 5}]                           | 2 | other parts
            add {:id 1}; read nil -> [{:id 2}]                                 | 1 | set-full
            write {:a 1}; write {:b 2}; read nil -> {:a 1 :b 2}                | 2 | other parts
            write {:a 1}; write {:b 2}; read nil -> {:a 1}                     | 1 | register
            write [1 2]; write [3 4]; read nil -> [[1 2] [3 4]]                | 2 | other parts
            write [1 2]; read nil -> [nil 2]                                   | 2 | other parts
            enqueue {:id 1}; dequeue nil -> {:id 1 :offset 0}                  | 2 | other parts
            enqueue [1 2]; dequeue nil -> [3 4]                                | 1 | total-queue
            transfer {:from 0 :to 1 :amount 5}; read nil -> {:sum 9 :at 4}; read nil -> {:sum 9 :at 5} | 2 | may not be balances
            transfer {:from 0 :to 1 :amount 5}; read nil -> {0 5 1 5}; read nil -> {0 5 1 4}           | 1 | bank
            generate nil -> true; generate nil -> true                         | 2 | no IDs
            generate 1 -> 5; generate 2 -> 5                                   | 2 | has an argument
            generate nil -> 5; generate nil -> 5                               | 1 | unique-ids
            """)
    void anInferredModelConvictsOnlyAHistoryThatFitsIt(String calls, int exit, String text) throws IOException {
        CommandRun run = CommandRun.of("check", history(calls));

        assertThat(run.out()).contains(text);
        assertThat(run.exit()).as(run.out()).isEqualTo(exit);
    }

    @Test
    void aNamedModelTakesTheValuesAsTheyAre() throws IOException {
        assertThat(CommandRun.of("check", history("write [1 2]; read nil -> [nil 2]"), "--model", "register")
                        .exit())
                .isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a.json | {"params": {"id": 3}, "start": "2027-01-08T10:00:00Z", "end": "2027-01-08T10:00:01Z", "data": [[{"events": [["r", 4, null]]}]]}
            a.json | [{"start": 1, "end": 2, "events": []}]
            a.json | [[{"events": [{"Write": {"variable": 1, "version": 1}}], "committed": true}]]
            a.json | {"sessions": [{"transactions": []}]}
            a.json | {"type": "Write", "key": 1, "value": 2}
            a.edn  | [[:w 1 2] [:r 1 2]]
            a.hist | [x:=1 y==2]~---~[y:=2]
            a.txt  | w(x,1)~r(x,1)
            a.csv  | client,op,key,value~1,put,a,2
            a.html | <!doctype html>
            """)
    void aFileInAnotherFormatGetsTheFormatsThatAreRead(String name, String text) throws IOException {
        Path file = Files.writeString(directory.resolve(name), text.replace('~', '\n') + "\n");

        CommandRun run = CommandRun.of("check", file.toString());

        assertThat(run.err())
                .contains("Schism reads only Jepsen's", "Porcupine's", "PolySI")
                .doesNotContain("a row needs")
                .hasLineCount(1);
        assertThat(run.exit()).isEqualTo(64);
    }

    private String history(String calls) throws IOException {
        StringBuilder history = new StringBuilder();
        for (String call : calls.split("; ", -1)) {
            String[] sides = call.split(" -> ", -1);
            String[] request = sides[0].split(" ", 2);
            String line = "{:process 0 :type :%s :f :%s :value %s}\n";
            history.append(line.formatted("invoke", request[0], request[1]))
                    .append(line.formatted("ok", request[0], sides.length > 1 ? sides[1] : request[1]));
        }
        return Files.writeString(directory.resolve("history.edn"), history).toString();
    }
}
