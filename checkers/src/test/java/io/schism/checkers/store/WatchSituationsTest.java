package io.schism.checkers.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.LaterFaults;
import io.schism.checkers.Lines;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.History;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the violations that proxies and other servers in front of a store cause, each beside its control. */
class WatchSituationsTest {
    private static final String WRITES = """
            0 invoke put {"key":"a","value":"x"} @1
            0 ok put {"at":2} @2
            0 invoke put {"key":"a","value":"y"} @3
            0 ok put {"at":3} @4
            0 invoke put {"key":"a","value":"z"} @5
            0 ok put {"at":4} @6
            9 invoke changes {"from":1} @7
            9 ok changes {"at":4,"changes":[["a",2,"x",1,2],["a",3,"y",2,2],["a",4,"z",3,2]]} @8
            """;
    private static final String QUIET = "{\"key\":\"q\",\"from\":4,\"until\":4}";
    private static final String ALL = "{\"from\":4,\"until\":4}";
    private static final String LAST = "{\"at\":4,\"changes\":[[\"a\",4,\"z\",3,2]]}";

    private static CheckResult check(String history) {
        return LaterFaults.check(new StoreChecker(), Lines.history(history));
    }

    private static List<String> anomalies(String history) {
        return check(history).evidence().stream()
                .map(found -> found.anomaly().id())
                .toList();
    }

    /** Returns polls at the given interval, each followed by a read if {@code reads} is set. */
    private static String polls(int count, int intervalMillis, String request, String response, boolean reads) {
        StringBuilder lines = new StringBuilder();
        for (int i = 1; i <= count; i++) {
            String time = " @" + (10 + i * intervalMillis) + "\n";
            lines.append("1 invoke changes " + request + time + "1 ok changes " + response + time);
            if (reads) {
                lines.append("2 invoke get {\"key\":\"b\"}" + time + "2 ok get {\"at\":4,\"count\":0}" + time);
            }
        }
        return lines.toString();
    }

    @Test
    void reportsAGapInAWatchOnce() {
        String watch = "1 invoke changes {\"from\":2} @9\n1 ok changes " + LAST + " @10\n";

        assertThat(anomalies(WRITES + watch)).containsExactly("missed-events");
        assertThat(check(WRITES + watch).reason()).contains("skipped 2 revisions from 2 to 3 without an error");
        assertThat(check(WRITES + watch.replace("\"from\":2", "\"from\":4")).verdict())
                .isEqualTo(Verdict.VALID);
    }

    @Test
    void reportsProgressThatKeepsReportingAnOldRevision() {
        String stuck = "{\"at\":3,\"notified\":3}";

        assertThat(anomalies(WRITES + polls(20, 200, QUIET, stuck, true))).containsExactly("progress-stuck");
        assertThat(anomalies(WRITES + polls(20, 50, QUIET, stuck, true)))
                .as("a short delay")
                .isEmpty();
        assertThat(anomalies(WRITES + polls(4, 5_000, QUIET, stuck, true)))
                .as("a slow machine")
                .isEmpty();
        assertThat(anomalies(WRITES + polls(20, 2_000, QUIET, "{\"at\":3}", true)))
                .as("no notification")
                .isEmpty();
    }

    @Test
    void reportsASilentWatchOnlyWhileItsNodeServesReadsWithoutAFault() {
        String silent = polls(20, 600, ALL, "{\"at\":3}", true);
        String stall = "nemesis info stall {\"id\":-1,\"phase\":\"begun\"} @6010\n";

        assertThat(anomalies(WRITES + silent)).containsExactly("no-progress");
        assertThat(anomalies(WRITES + silent.replaceFirst("@6010\n", "@6010\n" + stall)))
                .isEmpty();
        assertThat(check(WRITES + polls(20, 600, ALL, "{\"at\":3}", false)).verdict())
                .isEqualTo(Verdict.UNKNOWN);
    }

    @ParameterizedTest
    @CsvSource({"COMPACTED, INVALID", "UNAVAILABLE, VALID"})
    void reportsAWatchThatWasCancelledAlthoughItsRevisionExists(ErrorKind error, Verdict expected) {
        History history = Lines.onNode(
                "n1",
                error,
                WRITES + "1 invoke changes " + ALL + " @9\n1 fail changes null @10\n" + polls(1, 1, ALL, LAST, false));

        assertThat(new StoreChecker().check(history, Budget.ofDefaults()).verdict())
                .isEqualTo(expected);
    }

    /** The second put is sent at 2 s, and a watch delivers it without prev_kv at 9 s. */
    @ParameterizedTest
    @CsvSource({
        "compact, 3000, 3100, VALID",
        "compact, 8900, 12000, VALID",
        "compact, 1000, 1900, INVALID",
        "compact, 9100, 9200, INVALID",
        "defragment, 3000, 3100, INVALID"
    })
    void excusesAMissingPrevKvOnlyIfTheNemesisCompactedBetweenTheWriteAndItsEvent(
            String variant, long from, long to, Verdict expected) {
        String events = "[['k',2,'a',1,2],['k',3,'b',2,2]]";
        CheckResult result = check(Lines.byTime(Lines.call(100, "put", "{'key':'k','value':'a'}", "{'at':2}")
                + Lines.call(2_000, "put", "{'key':'k','value':'b'}", "{'at':3}")
                + Lines.call(2_100, "changes", "{'from':1}", "{'at':3,'changes':" + events + "}")
                + Lines.call(
                        9_000, "changes", "{'key':'k','from':1,'previous':true}", "{'at':3,'changes':" + events + "}")
                + Lines.fault("maintenance", from, to)
                        .replace("\"since\"", "\"variant\":\"" + variant + "\",\"since\"")));

        assertThat(result.verdict()).as(result.reason()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"0, 1", "1, 0"})
    void blamesThePutThatWasNeverWrittenWhicheverReturnsFirst(int first, int second) {
        CheckResult result = check("""
                0 invoke put {"key":"a","value":"written"}
                1 invoke put {"key":"a","value":"dropped"}
                %d ok put {"at":2}
                %d ok put {"at":2}
                9 invoke changes {"from":1}
                9 ok changes {"at":2,"changes":[["a",2,"written",1,2]]}
                """.formatted(first, second));

        assertThat(result.evidence()).hasSize(1);
        assertThat(result.reason()).startsWith("Lost write: put a=dropped");
    }

    @ParameterizedTest
    @CsvSource({"-1, -1, VALID", "1, 2, VALID", "0, 0, INVALID", "1, 1, INVALID"})
    void checksVersionsUnlessTheStoreDoesNotCountThem(long first, long second, Verdict expected) {
        assertThat(check("""
                0 invoke put {"key":"a","value":"x"}
                0 ok put {"at":2}
                0 invoke put {"key":"a","value":"y"}
                0 ok put {"at":3}
                9 invoke changes {"from":1}
                9 ok changes {"at":3,"changes":[["a",2,"x",%d,2],["a",3,"y",%d,2]]}
                """.formatted(first, second)).verdict()).isEqualTo(expected);
    }

    @Test
    void reportsAResponseThatCannotBelongToItsRequest() {
        String txn = "1 invoke txn {\"then\":[[\"delete\",{\"key\":\"a\"}]]} @9\n1 info txn %s @10\n";

        assertThat(anomalies(WRITES + txn.formatted("{\"misshapen\":\"failed\"}")))
                .containsExactly("wrong-response");
        assertThat(anomalies(WRITES + txn.formatted("null"))).isEmpty();
    }

    @Test
    void namesARevisionThatIsReusedAfterAPowerFailure() {
        String failure = """
                nemesis info power {"id":1,"phase":"begun"} @20
                nemesis info power {"id":1,"phase":"healed"} @30
                0 invoke put {"key":"b","value":"w"} @40
                0 ok put {"at":%1$d} @41
                9 invoke changes {"from":%1$d} @42
                9 ok changes {"at":%1$d,"changes":[["b",%1$d,"w",1,%1$d]]} @43
                """;

        assertThat(check(WRITES + failure.formatted(3)).reason())
                .startsWith("Revision reused after a power failure: put b=w")
                .contains("revision 3", "had returned revision 4");
        assertThat(check(WRITES + failure.formatted(5)).verdict()).isEqualTo(Verdict.VALID);
    }

    @ParameterizedTest
    @CsvSource({"UNAVAILABLE, n2, INVALID", "UNAVAILABLE, n1, UNKNOWN", "COMPACTED, n2, UNKNOWN"})
    void reportsAWatchThatKeepsFailingUnlessAFaultAffectsItsNode(ErrorKind error, String target, Verdict expected) {
        String fault = "nemesis info packet {\"id\":1,\"phase\":\"begun\",\"targets\":[\"" + target + "\"]} @9\n";
        String failing = polls(20, 600, ALL, "null", true).replace("ok changes", "fail changes");

        assertThat(LaterFaults.check(new StoreChecker(), Lines.onNode("n1", error, WRITES + fault + failing))
                        .verdict())
                .isEqualTo(expected);
    }
}
