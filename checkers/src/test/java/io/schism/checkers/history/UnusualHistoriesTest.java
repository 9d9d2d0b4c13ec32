package io.schism.checkers.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests parsing of irregular history files, as other tools write them: unused fields may hold anything, and missing
 * data is inferred only when unambiguous.
 */
class UnusualHistoriesTest {
    private static RecordedHistory recorded(String name, byte[] bytes) throws IOException {
        return HistoryReader.read(new ByteArrayInputStream(bytes), name, HistoryOptions.ofDefaults());
    }

    private static RecordedHistory recorded(String text) throws IOException {
        return recorded("h", text.getBytes(StandardCharsets.UTF_8));
    }

    private static List<Operation> read(String text) throws IOException {
        return recorded(text).history().operations();
    }

    /** Returns the process, type, f and value of each operation. */
    private static List<String> summarize(String text) throws IOException {
        return read(text).stream()
                .map(operation -> operation.process() + " " + operation.type().word() + " " + operation.f() + " "
                        + operation.value())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                ":50ms",
                ":25%",
                "[:delay :50ms :10ms :25% :rate :1mbit]",
                "1mbit",
                "10.0.0.1",
                "3/2",
                "-7/3",
                "##Inf",
                "##-Inf",
                "##NaN",
                "0x1f",
                "1N",
                "2.0M",
                "14841639068965178418",
                "1e-",
                "\\newline",
                "\\(",
                "\\u00e9",
                "[\\a \\space]",
                "#inst \"2024-01-01T00:00:00Z\"",
                "#uuid \"7d1a2c1e-0000-0000-0000-000000000000\"",
                "#my.ns.Rec{:a 1}",
                "#:net{:delay 1, :loss :25%}",
                "#::{:a 1}",
                "^{:line 7} [1 2]",
                "^String x",
                "#object[jepsen.net$reify__123 0x5f3b \"jepsen.net$reify__123@5f3b\"]",
                "#object[io.x.Main$$Lambda$14/0x0000000800c8 0x1 \"io.x.Main$$Lambda$14/0x0000000800c8@1\"]",
                "#<Delay@77: {:status :ready, :val 1}>",
                "#\"\\d+[}\\\"]\"",
                "#'clojure.core/map",
                "clojure.lang.LazySeq@7861",
                "{:a 1 :a 2}",
                "{1 :x \"1\" :y}",
                "#{3 1 2 3}",
                "#_ {:not [here]} 7",
                "#_ #_ 1 2 3",
                "'(quoted list)",
                "(fn* [x] (+ x 1))",
                "\"a \\\" quote, a \\\\ and a \\u00e9\"",
            })
    void toleratesMalformedUnusedEdnValue(String unusualValue) throws IOException {
        List<String> expected = List.of("0 invoke read null", "0 ok read 1");

        assertThat(summarize("{:process 0, :type :invoke, :f :read, :value nil, :spare " + unusualValue + "}\n"
                        + "{:debug " + unusualValue + " :process 0, :type :ok, :f :read, :value 1, :error "
                        + unusualValue + "}"))
                .isEqualTo(expected);
        assertThat(read("{:process 0, :type :invoke, :f :read, :value nil}\n"
                        + "{:process :nemesis, :type :info, :f :start, :value " + unusualValue + "}\n"
                        + "{:value " + unusualValue + ", :type :info, :f :start, :process :clock-nemesis}\n"
                        + "{:value " + unusualValue + ", :type :info, :f :start, :process :packets}\n"
                        + "{:process 0, :type :ok, :f :read, :value 1}"))
                .extracting(Operation::process)
                .containsExactly(0, -1, -1, -1, 0);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "14841639068965178418",
                "1e999",
                "NaN",
                "-Infinity",
                "{\"a\":1,\"a\":2}",
                "[[[{\"b\":null}]]]",
                "\"\\u0000\"",
            })
    void toleratesMalformedUnusedJsonValue(String unusualValue) throws IOException {
        assertThat(summarize("{\"process\":0,\"type\":\"invoke\",\"f\":\"read\",\"spare\":" + unusualValue + "}\n"
                        + "{\"spare\":" + unusualValue
                        + ",\"process\":0,\"type\":\"ok\",\"f\":\"read\",\"value\":1,\"error\":"
                        + unusualValue
                        + "}\n{\"value\":" + unusualValue
                        + ",\"type\":\"info\",\"process\":\"nemesis\",\"f\":\"start\"}"))
                .startsWith("0 invoke read null", "0 ok read 1")
                .hasSize(3);
    }

    @Test
    void oversizedNumbersStayDistinct() throws IOException {
        String text = "{\"process\":0,\"type\":\"invoke\",\"f\":\"generate\",\"value\":[18446744073709551615,"
                + "18446744073709551614,0.12345678901234567890,0.12345678901234567891,1.5]}";
        Object json = read(text).get(0).value();
        Object edn = read(text.replaceAll("\"(\\w+)\":?", ":$1 ")).get(0).value();

        assertThat(new HashSet<>((List<?>) json)).hasSize(5);
        assertThat(edn).isEqualTo(json);
    }

    @Test
    void setsAreEqualRegardlessOfPrintOrder() throws IOException {
        assertThat(read("{:process 0, :type :invoke, :f :write, :value #{:b 10 9 \"a\"}}")
                        .get(0)
                        .value())
                .isEqualTo(read("{:process 0, :type :invoke, :f :write, :value #{\"a\" 9 :b 10}}")
                        .get(0)
                        .value())
                .isEqualTo(List.of(9L, 10L, "a", "b"));
    }

    @ParameterizedTest
    @CsvSource({
        "UTF-8, edn",
        "UTF-16LE, edn",
        "UTF-16BE, edn",
        "UTF-8, json",
        "UTF-16LE, json",
        "UTF-8, txt",
        "UTF-16LE, txt"
    })
    void readsByteOrderMarksAndCrlf(String encoding, String format) throws IOException {
        String text = switch (format) {
            case "edn" ->
                "[{:process 0, :type :invoke, :f :read, :value nil}\r\n {:process 0, :type :ok, :f :read, :value \"é\"}]\r\n";
            case "json" ->
                "{\"process\":0,\"type\":\"invoke\",\"f\":\"read\"}\r\n{\"process\":0,\"type\":\"ok\",\"f\":\"read\",\"value\":\"é\"}\r\n";
            default -> "0\t:invoke\t:read\tnil\r\n0\t:ok\t:read\t\"é\"\r\n";
        };
        byte[] bytes = ("\uFEFF" + text).getBytes(Charset.forName(encoding));

        assertThat(recorded("h." + format, bytes).history().operations())
                .extracting(Operation::value)
                .containsExactly(null, "é");
    }

    @Test
    void readsJepsensTextAndLogs() throws IOException {
        String text = """
                0	:invoke	:write	[1 "a b"]
                :nemesis	:info	:start	"cut off #{\\"n1\\"}"
                0	:info	:write	[1 "a b"]	java.net.SocketTimeoutException: Read timed out
                	at java.base/java.net.Socket.read
                3	:invoke	:read	nil
                3	:ok	:read	{:a 7}
                """;
        List<String> expected = List.of(
                "0 invoke write [1, a b]",
                "-1 info start cut off #{\"n1\"}",
                "0 info write [1, a b]",
                "3 invoke read null",
                "3 ok read {a=7}");

        assertThat(summarize(text)).isEqualTo(expected);
        assertThat(read(text).get(2).error()).isEqualTo("java.net.SocketTimeoutException: Read timed out");
        assertThat(summarize(text.replace("\t", "   "))).isEqualTo(expected);
        assertThat(summarize("2024-02-01 10:00:00,123{GMT}\tINFO\t[main] jepsen.core: Running test\n"
                        + text.replaceAll(
                                "(?m)^(?=[0:3])",
                                "2024-02-01 10:00:01,001{GMT}\tINFO\t[jepsen worker 0] jepsen.util: ")))
                .isEqualTo(expected);
        assertThatThrownBy(() -> read("0\t:invoke\t:read\tnil\n0\t:o\t:read\t7\n"))
                .hasMessage("h:2:1: type (o) must be one of :invoke, :ok, :fail, :info");
        assertThatThrownBy(() -> read("Dear reader,\nthis is a letter.\n"))
                .hasMessageContaining("h contains no operations");
    }

    @Test
    void assignsNumbersToNamedProcesses() throws IOException {
        assertThat(summarize("""
                {"process":"c1","type":"invoke","f":"write","value":1}
                {"process":"7","type":"invoke","f":"read"}
                {"process":-3,"type":"invoke","f":"read"}
                {"process":"disks","type":"info","f":"break"}
                {"process":"c1","type":"ok","f":"write","value":1}
                {"process":7.0,"type":"ok","f":"read","value":1}
                """))
                .containsExactly(
                        "8 invoke write 1",
                        "7 invoke read null",
                        "9 invoke read null",
                        "-1 info break null",
                        "8 ok write 1",
                        "7 ok read 1");
    }

    @Test
    void pairsCompletionWithoutProcessToMatchingInvocation() throws IOException {
        assertThat(summarize("""
                {:type :invoke, :f :read, :value nil}
                {:type :invoke, :f :write, :value 1}
                {:type :invoke, :f :write, :value 2}
                {:type :info, :f :start-partition, :value nil}
                {:type :ok, :f :write, :value 2}
                {:type :ok, :f :read, :value 1}
                {:type :ok, :f :write, :value 1}
                """))
                .containsExactly(
                        "0 invoke read null",
                        "1 invoke write 1",
                        "2 invoke write 2",
                        "-1 info start-partition null",
                        "2 ok write 2",
                        "0 ok read 1",
                        "1 ok write 1");
        assertThatThrownBy(() -> read("""
                {:type :invoke, :f :read, :value nil}
                {:type :invoke, :f :read, :value nil}
                {:type :ok, :f :read, :value 1}
                """))
                .hasMessage(
                        "h: operation 2 (ok read) has no process and matches 2 pending operations; add \"process\" to each operation");
    }

    @Test
    void treatsProcessesAsConcurrentWhenFileHasNoInvocations() throws IOException {
        RecordedHistory recorded = recorded("""
                {:process 0, :type :ok, :value [[:append :x 1] [:r :y [1]]]}
                {:process 1, :type :ok, :value [[:append :x 2] [:append :y 1]]}
                {:process 0, :type :ok, :value [[:r :x [1 2]]]}
                """);

        assertThat(recorded.history().operations())
                .extracting(operation -> operation.process() + operation.type().word() + operation.index())
                .containsExactly("0invoke0", "1invoke1", "0ok0", "0invoke2", "1ok1", "0ok2");
        assertThat(recorded.notes()).singleElement().asString().contains("no invocations");
    }

    @Test
    void infoBelongsToClientWhenFileHasNoInvocations() throws IOException {
        assertThat(summarize("""
                        {:process "a", :type :info, :f :write, :value 1}
                        {:process "b", :type :ok, :f :read, :value 1}
                        """))
                .containsExactly("0 invoke write 1", "1 invoke read null", "0 info write 1", "1 ok read 1");
    }

    @Test
    void synthesizedInvocationOmitsResult() throws IOException {
        assertThat(summarize("{:process 0, :type :ok, :f :inc, :value 5}"))
                .containsExactly("0 invoke inc null", "0 ok inc 5");
    }

    @ParameterizedTest
    @ValueSource(strings = {":process \"a\", ", ""})
    void keepsKeyOfIndeterminateOperationOfNamedClient(String process) throws IOException {
        String text = """
                {PROCESS:type :invoke, :f :txn, :value [3 [[:append 1 1]]]}
                {PROCESS:type :info, :f :txn, :value [3 [[:append 1 1]]]}
                """.replace("PROCESS", process);
        assertThat(HistoryReader.read(
                                new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)),
                                "h",
                                HistoryOptions.ofDefaults().withIndependentTuples(true))
                        .history()
                        .operations())
                .extracting(operation -> operation.process() + " " + operation.key() + " " + operation.value())
                .containsExactly("0 3 [[append, 1, 1]]", "0 3 [[append, 1, 1]]");
    }

    @Test
    void readsMaelstromFinalReadFlag() throws IOException {
        assertThat(read("{:process 0, :type :invoke, :f :read, :final? true, :value nil}"))
                .extracting(Operation::value)
                .containsExactly("final");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            test.jepsen    | JEPSEN~~~~        | h is a binary Jepsen test file; pass a history file, such as the run's history.edn
            test.fressian  | abc               | h is a binary Jepsen test file
            h.zip          | PK~~              | h is a binary file
            h.html         | <html>            | h is HTML or XML
            h.bin          | ab~c              | h is a binary file
            """)
    void namesFileTypeWhenNotAHistory(String name, String head, String message) {
        assertThatThrownBy(() -> recorded(name, head.replace('~', '\0').getBytes(StandardCharsets.ISO_8859_1)))
                .isInstanceOf(MalformedHistoryException.class)
                .hasMessageStartingWith(name + message.substring(1));
    }

    @Test
    void rejectsUnclosedBrackets() {
        for (String open : Arrays.asList("[", "{", "#{", "(", "#_", "^", "'", "#a ")) {
            assertThatThrownBy(() -> read("{:process 0, :spare " + open.repeat(100_000)))
                    .isInstanceOf(MalformedHistoryException.class)
                    .hasMessageContaining("begins at line 1, column 1");
        }
    }
}
