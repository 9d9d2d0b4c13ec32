package io.schism.cli.internal.check;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.schism.cli.CommandRun;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the assumptions that {@code schism check} makes about other tools' history files, such as the order of events,
 * and that no verdict rests on a guess alone.
 */
class CheckAssumptionsTest {
    private static final String STALE_RUN = """
            INFO  jepsen.util - 0\t:invoke\t:write\t1
            INFO  jepsen.util - 0\t:ok\t:write\t1
            INFO  jepsen.util - 0\t:invoke\t:write\t2
            INFO  jepsen.util - 0\t:ok\t:write\t2
            INFO  jepsen.util - 1\t:invoke\t:read\tnil
            INFO  jepsen.util - 1\t:ok\t:read\t1
            """;

    @TempDir
    Path directory;

    private CommandRun check(String text, String options) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(
                "check", Files.writeString(directory.resolve("history"), text).toString()));
        if (options != null) {
            arguments.addAll(List.of(options.split(" ")));
        }
        return CommandRun.of(arguments.toArray(new String[0]));
    }

    private static void assertResult(CommandRun run, int exit, String text) {
        assertThat(run.exit()).as(run.out() + run.err()).isEqualTo(exit);
        assertThat(run.out() + run.err()).contains(text);
    }

    /** Each event is written as {@code process type f value time}. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # A read can return the initial value while the first write is pending, but not after it.
            0 invoke write 1 1; 1 invoke read nil 2; 0 ok write 1 3; 1 ok read 0 4 | | 2 | valid with --initial '0'
            0 invoke write 1 1; 0 info write 1 2; 1 invoke read nil 3; 1 ok read 0 4 | | 2 | valid with --initial '0'
            0 invoke write 1 1; 0 ok write 1 2; 1 invoke read nil 3; 1 ok read 0 4 | | 1 | invalid
            # Grouped by client: a stale read, its control, and the override.
            0 invoke write 1 100; 0 ok write 1 200; 0 invoke read nil 700; 0 ok read 1 800; 1 invoke write 2 300; 1 ok write 2 400 | | 1 | sorted
            0 invoke write 1 100; 0 ok write 1 200; 0 invoke read nil 700; 0 ok read 2 800; 1 invoke write 2 300; 1 ok write 2 400 | | 0 | sorted
            0 invoke write 1 100; 0 ok write 1 200; 0 invoke read nil 700; 0 ok read 1 800; 1 invoke write 2 300; 1 ok write 2 400 | --order lines | 0 | valid
            # Fractional seconds, and dates.
            0 invoke write 1 5.1; 0 ok write 1 5.2; 0 invoke read nil 5.7; 0 ok read 1 6; 1 invoke write 2 5.3; 1 ok write 2 5.4 | | 1 | sorted
            0 invoke read nil "2024-01-01T00:00:00.5Z"; 0 ok read 1 "2024-01-01T00:00:01Z"; 1 invoke write 1 "2024-01-01T00:00:00.1Z"; 1 ok write 1 "2024-01-01T00:00:00.2Z" | | 0 | sorted
            # Both lines were written at completion, so the lines hide the overlap.
            0 invoke write 1 100; 0 ok write 1 1000; 1 invoke read nil 999; 1 ok read nil 2000 | | 0 | sorted
            # Completions only, grouped by client.
            0 ok write 1 100; 0 ok write 2 500; 1 ok read 1 200; 1 ok read 1 300 | | 0 | sorted
            # Newest line first.
            1 ok read 1 400; 1 invoke read nil 300; 0 ok write 1 200; 0 invoke write 1 100 | | 0 | sorted
            # Equal timestamps are concurrent between processes, and ordered within one.
            0 invoke write 1 1; 0 ok write 1 2; 1 invoke read nil 2; 1 ok read nil 3 | --order time | 0 | sorted
            0 invoke write 1 1; 0 ok write 1 2; 0 invoke read nil 2; 0 ok read nil 3 | --order time | 1 | sorted
            0 invoke write 1 1; 0 ok write 1 2; 0 invoke read nil 2; 0 ok read 1 3; 1 invoke read nil 1; 1 ok read nil 2; 1 invoke read nil 2; 1 ok read nil 3 | | 0 | sorted
            # An invocation that was logged late is harmless.
            2 invoke read nil 1; 0 invoke write 1 100; 0 ok write 1 1000; 1 invoke read nil 500; 1 ok read nil 2000 | | 1 | invalid
            # Neither order can be trusted.
            0 invoke write 1 100; 0 ok write 1 400; 0 invoke write 2 500; 0 ok write 2 600; 0 invoke read nil 150; 0 ok read nil 300 | | 2 | several runs
            0 invoke write 1 nil; 0 ok write 1 nil | --order time | 64 | no timestamp
            """)
    void ordersByTimeWhenTimestampsContradictLines(String events, String options, int exit, String text)
            throws IOException {
        StringBuilder history = new StringBuilder();
        for (String event : events.split("; ")) {
            history.append(
                    "{:process %s :type :%s :f :%s :value %s :time %s}\n".formatted((Object[]) event.split(" ")));
        }

        CommandRun run = check(history.toString(), options);

        assertResult(run, exit, text);
        assertThat(run.out().contains("sorted")).isEqualTo(text.equals("sorted"));
    }

    @Test
    void skipsOperationsQuotedInAnalysisOutput() throws IOException {
        String analysis = "INFO  jepsen.core - Analyzing\n0\t:invoke\t:write\t1\n0\t:invoke\t:write\t2\n";

        assertResult(check(STALE_RUN + analysis, null), 1, "Skipped 2 lines");
    }

    @ParameterizedTest
    @ValueSource(strings = {"INFO  jepsen.core - Run complete, writing", "INFO [main] jepsen.core: Running test:"})
    void checksEachRunOfALog(String separator) throws IOException {
        String validRun = STALE_RUN.replace(":read\t1", ":read\t2");

        CommandRun run = check(STALE_RUN + separator + "\n" + validRun, null);

        assertResult(run, 1, "run 2 of 2");
        assertThat(run.out().lines().filter(line -> !line.startsWith(" ")).map(line -> line.split(" ")[0]))
                .containsExactly("invalid", "valid");
    }

    @Test
    void checksEachOfConcatenatedHistories() throws IOException {
        String history = """
                {:index 0 :process 0 :type :invoke :f :read}
                {:index 1 :process 0 :type :ok :f :read :value nil}
                {:index 2 :process 0 :type :invoke :f :write :value 1}
                {:index 3 :process 0 :type :ok :f :write :value 1}
                """;

        assertResult(check(history + history, null), 0, "run 2 of 2");
    }

    /** Each call is written as {@code f argument -> result}; the result {@code !} is a failure. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            publish 1 -> 1; publish 2 -> 2; fetch nil -> [1]; fetch nil -> [] | | 2 | --rename fetch=NAME
            publish 1 -> 1; publish 2 -> 2; fetch nil -> [1]; fetch nil -> [] | --model total-queue | 2 | fetch, publish are not operations of total-queue, which supports enqueue, dequeue, drain
            publish 1 -> 1; publish 2 -> 2; fetch nil -> [1]; fetch nil -> [] | --rename publish=enqueue,fetch=dequeue | 1 | lost
            publish 1 -> 1; publish 2 -> 2; fetch nil -> [1 2]; fetch nil -> [] | --rename publish=enqueue,fetch=dequeue | 0 | total-queue
            txn [[:push 1 1]] -> [[:push 1 1]]; txn [[:r 1 nil]] -> [[:r 1 [1]]] | --rename push=append | 0 | list-append
            add 1 -> 1; read nil -> [1]; audit nil -> 0 | | 2 | audit is not an operation of set-full
            add 10 -> 10; add 11 -> 11; read nil -> ! | | 2 | --model set-full
            write 1 -> 1; watch nil -> {:revision 3, :log [1]} | | 2 | watch
            write 1 -> 1; read nil -> {:value 1} | | 2 | numbers are written, but reads return maps
            write 1 -> 1; read nil -> "a" | | 2 | reads return strings
            write 1 -> 1; read nil -> "1" | --model register | 2 | both as numbers
            read nil -> 0; write 1 -> 1; read nil -> 1 | | 2 | valid with --initial '0'
            cas [3 2] -> !; read nil -> 0; write 3 -> 3; cas [3 0] -> [3 0] | | 2 | valid with --initial '0'
            cas [0 2] -> [0 2]; read nil -> 2 | | 2 | valid with --initial '0'
            read nil -> nil; read nil -> 0; write 1 -> 1 | --null-read any | 2 | valid with --initial '0'
            read nil -> 0; write 3 -> 3; read nil -> 0 | | 1 | (operation 5) returned 0
            read nil -> 0; read nil -> nil; write 3 -> 3 | | 1 | (operation 3) returned
            read nil -> nil; write 3 -> !; read nil -> 3 | | 1 | Assumed that the store started empty
            read [1 nil] -> [1 5]; read [2 nil] -> [2 6]; write [2 7] -> [2 7]; read [2 nil] -> [2 7] | | 2 | its own initial value
            read [1 nil] -> [1 5]; read [2 nil] -> [2 6]; write [2 7] -> [2 7]; read [2 nil] -> [2 6] | | 1 | operation 7) returned 6
            txn [[:w 1 1]] -> [[:w 1 1]]; txn [[:r 1 nil]] -> [[:r 1 nil]] | | 1 | Assumed --consistency strict-serializable
            write [1 4] -> [1 4]; read [1 nil] -> 4 | | 2 | the result of operation 3 has none
            write [1 4] -> [1 4]; read [1 nil] -> 4 | --model register | 2 | the result of operation 3 has none
            write 4 -> 4; read [1 nil] -> [1 4] | | 2 | but operation 0 has none
            read nil -> {0 53, 1 40} | --model bank | 0 | specify the expected total with --initial
            read nil -> {0 53, 1 40} | --model bank --initial 100 | 1 | a total of 93, expected 100
            read nil -> {0 53, 1 47} | --model bank --initial 100 | 0 | valid
            read nil -> {0 103, 1 -3} | --model bank --initial 100 | 1 | negative-balance
            read nil -> {0 53, 1 40} | --initial true | 64 | must be the total
            put "x" -> "x"; delete nil -> nil; get nil -> nil | | 0 | --model kv
            put "x" -> "x"; delete nil -> nil; get nil -> "x" | | 1 | --model kv
            put "x" -> "x"; delete nil -> nil; get nil -> "" | | 2 | a deleted key is null
            """)
    void reportsUnknownWhenHistoryDoesNotFitInferredModel(String calls, String options, int exit, String text)
            throws IOException {
        StringBuilder history = new StringBuilder();
        for (String call : calls.split("; ")) {
            String[] parts = call.split(" -> ");
            String[] request = parts[0].split(" ", 2);
            String line = "{:process 0 :type :%s :f :" + request[0] + " :value %s}\n";
            history.append(line.formatted("invoke", request[1]))
                    .append(parts[1].equals("!") ? line.formatted("fail", "nil") : line.formatted("ok", parts[1]));
        }

        assertResult(check(history.toString(), options), exit, text);
    }

    /** Each Porcupine event is written as {@code id kind value}. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 false {"Op":1,"Value":"a"}; 0 true {}; 1 false {"Op":0}; 1 true {"Value":""} | 1 | Stale read
            0 false {"Op":1,"Value":"a"}; 1 false {"Op":0}; 0 true {}; 1 true {"Value":""} | 0 | Porcupine's events
            0 false {"Op":1,"Value":"a"}; 1 false {"Op":0}; 1 true {"Value":"a"} | 0 | valid
            0 true {} | 64 | returns without a call
            0 false 7 | 64 | has no Value.Op
            """)
    void readsPorcupineEvents(String events, int exit, String text) throws IOException {
        List<String> objects = Arrays.stream(events.split("; "))
                .map(event -> "{\"Id\":%s,\"Kind\":%s,\"Value\":%s}".formatted((Object[]) event.split(" ")))
                .toList();

        assertResult(check(String.join("\n", objects), null), exit, text);
    }

    /** Each Porcupine row is written as {@code client op value call return output}. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 1 "a" 100 900 {}; 1 0 "" 200 300 {"Value":""}; 1 0 "" 950 990 {"Value":"a"} | | 0 | Op 0 is get
            1 0 "" 950 990 {"Value":""}; 0 1 "a" 100 900 {} | | 1 | Porcupine
            0 1 "a" 100 900 {}; 0 0 "" 900 990 {"Value":""} | --model kv | 0 | Assumed --initial
            0 1 "a" 100 -1 {}; 0 0 "" 200 300 {"Value":""}; 0 0 "" 400 500 {"Value":"a"} | | 0 | valid
            0 1 "a" 100 150 {"Err":"timeout"}; 1 0 "" 200 300 {"Value":""}; 1 0 "" 400 500 {"Value":"a"} | | 0 | valid
            0 "Put" "a" 1 2 {}; 0 "Delete" "" 3 4 {}; 0 "Get" "" 5 6 {"Value":""} | | 0 | valid
            0 0 "a" 100 200 {}; 1 1 "" 300 400 {"Value":"a"} | | 2 | --rename
            0 0 "a" 100 200 {}; 1 1 "" 300 400 {"Value":"a"} | --rename 0=put,1=get | 0 | valid
            0 1 "a","Version":3 100 200 {} | | 2 | the field Version (row 1)
            0 1 "a" 100 200 {}; 1 0 "" 300 400 {"Data":"a"} | | 2 | the field Data (row 2)
            0 1 "a" 200 100 {} | | 64 | before its call
            """)
    void readsPorcupineRows(String rows, String options, int exit, String text) throws IOException {
        String template = "{\"ClientId\":%s,\"Input\":{\"Op\":%s,\"Key\":\"k\",\"Value\":%s},"
                + "\"Call\":%s,\"Return\":%s,\"Output\":%s}";
        List<String> objects = Arrays.stream(rows.split("; "))
                .map(row -> template.formatted((Object[]) row.split(" ")))
                .toList();

        assertResult(check("[" + String.join(",", objects) + "]", options), exit, text);
        assertResult(check(String.join("\n", objects), options), exit, text);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            w(1,5,0,0) w(2,6,0,0) r(1,5,1,1) r(2,0,1,1) | | 1 | strong-session-serializable
            w(1,5,0,0) w(2,6,0,0) r(1,5,1,1) r(2,0,1,1) | --consistency read-atomic | 1 | invalid
            w(1,5,0,0) w(2,6,0,0) r(1,5,1,1) r(2,6,1,1) | --consistency read-atomic | 0 | valid
            w(1,5,0,0) w(2,6,0,0) r(1,5,1,1) r(2,6,1,1) | | 0 | PolySI
            w(1,5,0,-1) w(2,6,0,0) r(1,5,1,1) r(2,6,1,1) | --consistency read-committed | 1 | G1a
            w(1,5,0,0) r(2,0,1,1) r(1,0,1,2) | | 0 | valid
            w(1,5,0,0) r(2,0,1,1) r(1,0,1,2) | --consistency strict-serializable | 2 | require a real-time order, which this format lacks
            w(1,5,0,0) r(1,5) | | 64 | history:2:1
            """)
    void readsPolySiText(String steps, String options, int exit, String text) throws IOException {
        assertResult(check(steps.replace(' ', '\n'), options), exit, text);
    }

    @Test
    void rejectsExcessiveCompressionRatio() throws IOException {
        Path file = directory.resolve("blank.edn.gz");
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(file))) {
            out.write(" ".repeat(5 << 20).getBytes(UTF_8));
        }

        assertResult(CommandRun.of("check", file.toString()), 64, "limit of 500 times its size");
    }

    @ParameterizedTest
    @ValueSource(strings = {"junk.tgz", "junk.tar.gz", "junk.tar"})
    void reportsCorruptArchiveOnOneLine(String name) throws IOException {
        Path file = Files.writeString(directory.resolve(name), "junk".repeat(500));

        CommandRun run = CommandRun.of("check", file.toString());

        assertResult(run, 64, "is corrupt or truncated");
        assertThat(run.err()).hasLineCount(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--model=register", "--json"})
    void escapesControlCharactersInValues(String option) throws IOException {
        String history = """
                {"process": 0, "type": "invoke", "f": "write", "value": "a"}
                {"process": 0, "type": "ok", "f": "write", "value": "a"}
                {"process": 0, "type": "invoke", "f": "read"}
                {"process": 0, "type": "ok", "f": "read", "value": "\\u001b[2J\\u009b\\u202e\\r\\nvalid"}
                """;

        CommandRun run = check(history, option);

        assertResult(run, 1, "[2J\\u009b\\u202e");
        assertThat(run.out()).doesNotContain("\u001b", "\r", "\nvalid");
    }
}
