package io.schism.etcd.internal.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.MalformedHistoryException;
import io.schism.checkers.history.Unmodeled;
import io.schism.checkers.store.StoreChecker;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EtcdReportTest {
    private static String operation(int client, long call, String input, String output) {
        return "{\"ClientId\":" + client + ",\"Input\":{" + input + "},\"Call\":" + call + ",\"Output\":{" + output
                + "},\"Return\":" + (call + 10) + "}\n";
    }

    private static String put(int client, long call, String key, String value, long revision) {
        return operation(
                client,
                call,
                "\"Type\":\"txn\",\"Txn\":{\"Conditions\":null,\"OperationsOnSuccess\":[{\"Type\":\"put-operation\",\"Put\":{\"Key\":\""
                        + key + "\",\"Value\":{\"Value\":\"" + value + "\"},\"LeaseID\":7}}]}",
                "\"Txn\":{\"Failure\":false,\"Results\":[{\"Deleted\":0}]},\"Revision\":" + revision);
    }

    private static String entry(String key, String value, long revision, long version) {
        return "{\"Key\":\"" + key + "\",\"Value\":{\"Value\":\"" + value + "\"},\"ModRevision\":" + revision
                + ",\"Version\":" + version + "}";
    }

    private static String get(int client, long call, long at, long revision, String... entries) {
        return operation(
                client,
                call,
                "\"Type\":\"range\",\"Range\":{\"Start\":\"k\",\"End\":\"l\",\"Revision\":" + at + "}",
                "\"Range\":{\"KVs\":[" + String.join(",", entries) + "],\"Count\":" + entries.length + "},\"Revision\":"
                        + revision);
    }

    private static String event(String key, String value, long revision, boolean create) {
        return "{\"Type\":\"put-operation\",\"Key\":\"" + key + "\",\"Value\":{\"Value\":\"" + value
                + "\"},\"Revision\":" + revision + ",\"IsCreate\":" + create + "}";
    }

    private static String watch(String... events) {
        List<String> responses = new ArrayList<>();
        for (String event : events) {
            responses.add("{\"Events\":[" + event + "],\"Revision\":9,\"Time\":" + (100 + responses.size()) + "}");
        }
        return "{\"Request\":{\"Key\":\"\",\"Revision\":2,\"WithPrefix\":true},\"Responses\":["
                + String.join(",", responses) + "]}\n";
    }

    @Test
    void skipsAPromptAboveTheOperations() throws IOException {
        String operations = put(0, 10, "k", "a", 2) + get(0, 30, 0, 2);

        assertThat(check("[me@host ~]$ cat operations.json\n" + operations).verdict())
                .isEqualTo(Verdict.INVALID);
        assertThat(EtcdReport.isReportFile("[\n" + operations)).isFalse();
    }

    private static CheckResult check(String... files) throws IOException {
        EtcdReport report = new EtcdReport();
        for (String file : files) {
            assertThat(EtcdReport.isReportFile(file)).isTrue();
            InputStream in = new ByteArrayInputStream(file.getBytes(StandardCharsets.UTF_8));
            report.read(in, "operations.json");
        }
        return new StoreChecker().check(report.history().history(), Budget.ofDefaults());
    }

    private static final String WRITES = put(0, 10, "k1", "a", 2) + put(0, 30, "k1", "b", 3) + put(0, 50, "k2", "c", 4);

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 | 4 | k1,b,3,2 k2,c,4,1 | VALID   |
            3 | 4 | k1,b,3,2          | VALID   |
            0 | 4 | k1,b,3,2          | INVALID | returned count=1; expected count=2
            0 | 4 | k1,a,2,1 k2,c,4,1 | INVALID | returned k1=a
            0 | 4 | k1,b,3,1 k2,c,4,1 | INVALID | version=1); expected k1=b (mod_revision=3, version=2)
            0 | 3 | k1,b,3,2          | INVALID | had already received revision 4
            """)
    void checksReadsAgainstAcknowledgedWritesWithoutWatches(
            long at, long revision, String entries, Verdict expected, String reason) throws IOException {
        String[] found = entries.split(" ");
        for (int i = 0; i < found.length; i++) {
            String[] parts = found[i].split(",");
            found[i] = entry(parts[0], parts[1], Long.parseLong(parts[2]), Long.parseLong(parts[3]));
        }

        CheckResult result = check(WRITES + get(1, 70, at, revision, found));

        assertThat(result.verdict()).as(result.reason()).isEqualTo(expected);
        assertThat(result.reason()).contains(reason == null ? "" : reason);
    }

    @Test
    void comparesWatchesWithWritesAndWithEachOther() throws IOException {
        String a = event("k1", "a", 2, true);
        String b = event("k1", "b", 3, false);
        String c = event("k2", "c", 4, true);

        assertThat(check(WRITES, watch(a, b, c), watch(a + "," + b)).verdict()).isEqualTo(Verdict.VALID);
        assertThat(check(WRITES, watch(a, c, b)).reason())
                .startsWith("Events out of order")
                .contains("delivered revision 3");
        assertThat(check(WRITES, watch(a, b, c), watch(a, c)).verdict()).isEqualTo(Verdict.INVALID);
        assertThat(check(watch(a, b, c)).verdict()).isEqualTo(Verdict.VALID);
        assertThat(check(watch(a, b.replace("false", "true"))).reason()).contains("with IsCreate=true");
    }

    @Test
    void findsAWrongPrevKvNextToAMissingOne() throws IOException {
        String a = event("k1", "a", 2, true);
        String both = event("k1", "b", 3, false) + ","
                + event("k1", "c", 4, false).replace("false", "false,\"PrevValue\":%s");

        assertThat(check(watchOfK1(a, both.formatted(entry("k1", "b", 3, 2)))).verdict())
                .isEqualTo(Verdict.VALID);
        assertThat(check(watchOfK1(a, both.formatted(entry("k1", "x", 3, 2)))).reason())
                .contains("prev_kv at revision 4");
    }

    @Test
    void checksWatchesOfAPrefixAndTheirPrevKv() throws IOException {
        String a = event("k1", "a", 2, true);
        String b = event("k1", "b", 3, false).replace("false", "false,\"PrevValue\":%s");
        String right = b.formatted(entry("k1", "a", 2, 1));
        String wrong = b.formatted(entry("k1", "x", 2, 1));

        assertThat(check(WRITES, watchOfK1(a, right)).verdict()).isEqualTo(Verdict.VALID);
        assertThat(check(WRITES, watchOfK1(a, b.formatted("null"))).verdict()).isEqualTo(Verdict.VALID);
        assertThat(check(WRITES, watchOfK1(a, wrong)).reason()).contains("prev_kv");
        assertThat(check(WRITES, watchOfK1(right)).reason()).startsWith("Missed event");
        assertThat(check(WRITES, watchOfK1(a, a)).reason()).startsWith("Events out of order");
        assertThat(check(WRITES, watchOfK1(a, right, event("k2", "c", 4, true))).reason())
                .startsWith("Unexpected event");
    }

    private static String watchOfK1(String... events) {
        return watch(events).replace("\"Key\":\"\"", "\"Key\":\"k1\",\"WithPrevKV\":true");
    }

    @Test
    void allowsIndeterminateRequestToBeApplied() throws IOException {
        String unknown = put(1, 60, "k3", "d", 5)
                .replaceAll("\"Output\":.*,\"Return\"", "\"Output\":{\"Error\":\"timeout\"},\"Return\"");
        String events = event("k1", "a", 2, true) + "," + event("k1", "b", 3, false) + "," + event("k2", "c", 4, true);

        assertThat(check(WRITES + unknown, watch(events)).verdict()).isEqualTo(Verdict.VALID);
        assertThat(check(WRITES + unknown, watch(events, event("k3", "d", 5, true)))
                        .verdict())
                .isEqualTo(Verdict.VALID);
        assertThat(check(WRITES, watch(events, event("k3", "d", 5, true))).reason())
                .contains("which no client wrote");
    }

    private static String timedOut(String request) {
        return request.replaceAll("\"Output\":.*,\"Return\"", "\"Output\":{\"Error\":\"timeout\"},\"Return\"");
    }

    @ParameterizedTest
    @CsvSource({"b, 3, 2, VALID", "x, 3, 2, INVALID", "b, 3, 1, INVALID", "a, 3, 2, INVALID"})
    void checksAReadOfATimedOutPutThatNoWatchDelivered(String value, long revision, long version, Verdict expected)
            throws IOException {
        String requests = put(0, 10, "k1", "a", 2)
                + timedOut(put(0, 30, "k1", "b", 3))
                + get(1, 50, 0, 3, entry("k1", value, revision, version));

        CheckResult result = check(requests, watch(event("k1", "a", 2, true)));

        assertThat(result.verdict()).as(result.reason()).isEqualTo(expected);
    }

    @Test
    void derivesNothingAfterAnUnknownRevision() throws IOException {
        String writes = put(0, 10, "k1", "a", 2) + timedOut(put(2, 30, "k1", "b", 3)) + put(0, 50, "k1", "c", 4);
        String watch = watchOfK1(event("k1", "c", 4, false)).replace("\"Revision\":2", "\"Revision\":4");

        assertThat(check(writes + get(1, 70, 0, 4, entry("k1", "c", 4, 3)), watch)
                        .verdict())
                .isNotEqualTo(Verdict.INVALID);
        assertThat(check(writes + get(1, 70, 0, 4, entry("k1", "a", 2, 1))).verdict())
                .isEqualTo(Verdict.INVALID);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Version", "ModRevision", "Count", "IsCreate", "Time", "Deleted", "Failure"})
    void absentFieldIsNoViolationAndHidesNone(String field) throws IOException {
        String pattern = ",\"%1$s\":\\w+|\"%1$s\":\\w+,?".formatted(field);
        String read = get(1, 70, 0, 4, entry("k1", "b", 3, 2), entry("k2", "c", 4, 1));
        String a = event("k1", "a", 2, true);
        String c = event("k2", "c", 4, true);
        String requests = (WRITES + read).replaceAll(pattern, "");

        CheckResult correct =
                check(requests, watch(a, event("k1", "b", 3, false), c).replaceAll(pattern, ""));
        CheckResult missed = check(requests, watch(a, c).replaceAll(pattern, ""));

        assertThat(correct.verdict()).as(correct.reason()).isEqualTo(Verdict.VALID);
        assertThat(missed.verdict()).isEqualTo(Verdict.INVALID);
    }

    /** Removes a field from the second of two equal reads. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ,"Revision":0      | ''       | Revision
            "KVs":.*],         | ''       | KVs
            "Value":"a"        | "Hash":0 | Value
            """)
    void reportsAnAbsentFieldThatCannotBeAnOmittedZero(String field, String replacement, String name)
            throws IOException {
        String entry = entry("k1", "a", 2, 1);
        String requests = put(0, 10, "k1", "a", 2)
                + get(1, 30, 0, 2, entry)
                + get(1, 50, 0, 2, entry).replaceFirst(field, replacement);
        EtcdReport report = new EtcdReport();

        report.read(new ByteArrayInputStream(requests.getBytes(StandardCharsets.UTF_8)), "operations.json");

        assertThat(report.history().unmodeled()).extracting(Unmodeled::name).containsExactly(name);
    }

    @Test
    void reportsFileAndLineOfMalformedInput() {
        assertThatThrownBy(() -> check(WRITES + "{\"ClientId\":1,\"Input\":{\"Type\":7}}"))
                .isInstanceOf(MalformedHistoryException.class)
                .hasMessageStartingWith("operations.json:4:1: 'Type' (7) must be a string");
        assertThatThrownBy(() -> check(WRITES + "{\"ClientId\":"))
                .isInstanceOf(MalformedHistoryException.class)
                .hasMessageStartingWith("operations.json:4:")
                .hasMessageContaining("invalid JSON");
        assertThatThrownBy(() -> check(WRITES.replace("\"Results\":[{\"Deleted\":0}]", "\"Results\":7")))
                .isInstanceOf(MalformedHistoryException.class)
                .hasMessageStartingWith("operations.json:1:1: 'Results' (7) must be a list");
    }
}
