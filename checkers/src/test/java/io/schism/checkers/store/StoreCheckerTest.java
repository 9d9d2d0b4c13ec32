package io.schism.checkers.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.LaterFaults;
import io.schism.checkers.Lines;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks small histories with known verdicts. Most use {@link #LOG}: key a is written at revisions 2 and 3, b is
 * written at 4, and a is deleted at 5.
 */
class StoreCheckerTest {
    private static final String LOG = """
            9 invoke changes {"from":1}
            9 ok changes {"at":5,"changes":[["a",2,"x",1,2],["a",3,"y",2,2],["b",4,"z",1,4],["a",5]]}
            """;

    /** The writes that produce {@link #LOG}. Tests remove or add operations. */
    private static final String WRITES = """
            0 invoke put {"key":"a","value":"x"}
            0 ok put {"at":2}
            0 invoke put {"key":"a","value":"y","previous":true}
            0 ok put {"at":3,"previous":["a",2,"x",1,2]}
            0 invoke put {"key":"b","value":"z"}
            0 ok put {"at":4}
            0 invoke delete {"key":"a"}
            0 ok delete {"at":5,"deleted":1}
            """;

    private static final String X = "[\"a\",2,\"x\",1,2]";
    private static final String Y = "[\"a\",3,\"y\",2,2]";
    private static final String COMPACTION = """
            1 invoke compact {"at":3}
            1 info compact null
            """;

    enum Row {
        CORRECT_HISTORY(Verdict.VALID, "", WRITES + LOG),
        READ_OF_THE_STATE_AT_ITS_REVISION(Verdict.VALID, "", """
                1 invoke get {"key":"a","to":"c"}
                """ + WRITES + """
                1 ok get {"at":4,"count":2,"entries":[["a",3,"y",2,2],["b",4,"z",1,4]]}
                """ + LOG),
        READ_WITH_A_VALUE_OF_ANOTHER_REVISION(Verdict.INVALID, "wrong-response", """
                1 invoke get {"key":"a"}
                """ + WRITES + """
                1 ok get {"at":3,"count":1,"entries":[["a",2,"x",1,2]]}
                """ + LOG),
        STALE_READ(Verdict.INVALID, "stale-read", WRITES + """
                1 invoke get {"key":"a"}
                1 ok get {"at":4,"count":1,"entries":[["a",3,"y",2,2]]}
                """ + LOG),
        SERIALIZABLE_READS_MAY_BE_STALE(Verdict.VALID, "", WRITES + """
                1 invoke get {"key":"a","serializable":true}
                1 ok get {"at":4,"count":1,"entries":[["a",3,"y",2,2]]}
                """ + LOG),
        READ_OF_AN_OLD_REVISION(Verdict.VALID, "", WRITES + """
                1 invoke get {"key":"a","at":2}
                1 ok get {"at":5,"count":1,"entries":[["a",2,"x",1,2]]}
                """ + LOG),
        READ_OF_AN_OLD_REVISION_WHEN_A_LEASE_HAS_ENDED_AFTER_THE_LOG_ENDS(Verdict.VALID, "", WRITES + LOG + """
                1 invoke get {"key":"b","at":5}
                1 ok get {"at":6,"count":1,"entries":[["b",4,"z",1,4]]}
                """),
        WRONG_READ_OF_AN_OLD_REVISION_RETURNED_AFTER_THE_LOG_ENDS(
                Verdict.INVALID, "wrong-response", WRITES + LOG + """
                1 invoke get {"key":"b","at":5}
                1 ok get {"at":6,"count":0}
                """),
        READ_OF_AN_OLD_REVISION_WITH_A_NEWER_VALUE(Verdict.INVALID, "wrong-response", WRITES + """
                1 invoke get {"key":"a","at":2}
                1 ok get {"at":5,"count":1,"entries":[["a",3,"y",2,2]]}
                """ + LOG),
        WRITE_THAT_IS_NOT_IN_THE_LOG(
                Verdict.INVALID, "lost-write", WRITES.replace("\"value\":\"z\"", "\"value\":\"w\"") + LOG),
        INDETERMINATE_WRITE_THAT_WAS_APPLIED(
                Verdict.VALID,
                "",
                WRITES.replace("0 ok put {\"at\":4}", "0 info put null")
                                .replace("0 invoke delete", "1 invoke delete")
                                .replace("0 ok delete", "1 ok delete")
                        + LOG),
        FAILED_WRITE_THAT_WAS_APPLIED(
                Verdict.INVALID,
                "failed-write-applied",
                WRITES.replace("0 ok put {\"at\":4}", "0 fail put null") + LOG),
        CHANGE_WITHOUT_A_REQUEST(
                Verdict.INVALID, "unexpected-write", WRITES.replaceAll("(?s)0 invoke delete.*", "") + LOG),
        INDETERMINATE_DELETION_THAT_WAS_APPLIED(
                Verdict.VALID, "", WRITES.replaceAll("0 ok delete.*", "0 info delete null") + LOG),
        ONE_INDETERMINATE_DELETION_CANNOT_HAPPEN_TWICE(Verdict.INVALID, "unexpected-write", """
                0 invoke put {"key":"a","value":"x"}
                0 ok put {"at":2}
                0 invoke delete {"key":"a"}
                0 info delete null
                1 invoke put {"key":"a","value":"y"}
                1 ok put {"at":4}
                9 invoke changes {"from":1}
                9 ok changes {"at":5,"changes":[["a",2,"x",1,2],["a",3],["a",4,"y",1,4],["a",5]]}
                """),
        APPENDS_OF_WHICH_ONE_IS_INDETERMINATE(Verdict.VALID, "", appends(2)),
        INDETERMINATE_APPEND_APPLIED_TWICE(Verdict.INVALID, "unexpected-write", appends(3)),
        MEMBERS_THAT_DISAGREE(Verdict.INVALID, "watches-diverged", WRITES + LOG + """
                8 invoke changes {"from":3}
                8 ok changes {"at":5,"changes":[["a",3,"y",2,2],["a",5]]}
                """),
        WATCH_OF_ONE_KEY(Verdict.VALID, "", WRITES + LOG + watchOfA("[\"a\",3,\"y\",2,2],[\"a\",5]")),
        WATCH_OF_ONE_KEY_THAT_MISSES_A_CHANGE(Verdict.INVALID, "missing-event", WRITES + LOG + watchOfA("[\"a\",5]")),
        WATCH_THAT_INVENTS_AN_EVENT_AT_A_COVERED_REVISION(Verdict.INVALID, "wrong-event", WRITES + LOG + """
                8 invoke changes {"from":5}
                8 ok changes {"at":5,"changes":[["a",5]],"late":["b",5]}
                """),
        WATCH_WITHOUT_THE_INVENTED_EVENT(Verdict.VALID, "", WRITES + LOG + """
                8 invoke changes {"from":5}
                8 ok changes {"at":5,"changes":[["a",5]]}
                """),
        WATCH_OF_ONE_KEY_THAT_DELIVERS_ANOTHER_KEY(
                Verdict.INVALID,
                "wrong-event",
                WRITES + LOG + watchOfA("[\"a\",3,\"y\",2,2],[\"b\",4,\"z\",1,4],[\"a\",5]")),
        WATCH_OF_ONE_KEY_MAKES_NO_LOG(
                Verdict.UNKNOWN,
                "",
                WRITES + watchOfA(X + "," + Y + ",[\"a\",5]").replace("\"from\":3", "\"from\":1")),
        TRANSACTION_ON_THE_STATE_BEFORE_IT(Verdict.VALID, "", """
                0 invoke txn {"if":[["a","version","=",0]],"then":[["put",{"key":"a","value":"x"}],["get",{"key":"a"}]],"else":[["get",{"key":"a"}]]}
                0 ok txn {"at":2,"succeeded":true,"responses":[{"at":2},{"count":1,"entries":[["a",2,"x",1,2]]}]}
                9 invoke changes {"from":1}
                9 ok changes {"at":2,"changes":[["a",2,"x",1,2]]}
                """),
        TRANSACTION_THAT_TOOK_THE_WRONG_BRANCH(Verdict.INVALID, "wrong-response", """
                0 invoke txn {"if":[["a","version",">",0]],"then":[["put",{"key":"a","value":"x"}]]}
                0 ok txn {"at":2,"succeeded":true,"responses":[{"at":2}]}
                9 invoke changes {"from":1}
                9 ok changes {"at":2,"changes":[["a",2,"x",1,2]]}
                """),
        TWO_WRITES_AT_ONE_REVISION(Verdict.INVALID, "revision-used-twice", WRITES + """
                1 invoke put {"key":"b","value":"w"}
                1 ok put {"at":4}
                """ + LOG),
        LEASE_THAT_ENDED_IN_TIME(Verdict.VALID, "", lease(2_500)),
        LEASE_THAT_ENDED_EARLY(Verdict.INVALID, "lease-expired-early", lease(1_500)),
        LEASE_RENEWED_AT_ANOTHER_LEADER_THAT_ENDED_EARLY(Verdict.INVALID, "lease-expired-early", renewed("", "")),
        LEASE_RENEWED_AT_ANOTHER_LEADER_IN_A_LATER_TERM(Verdict.VALID, "", renewed(",\"term\":1", ",\"term\":2")),
        LEASE_RENEWED_BY_A_STALE_LEADER(Verdict.VALID, "", renewed(",\"leader\":1", ",\"leader\":1") + grantIn(2)),
        LEASE_RENEWED_BY_A_STALE_LEADER_THAT_KEEPS_ITS_TERM_AFTER_A_SNAPSHOT(
                Verdict.VALID, "", renewed(",\"leader\":1", ",\"leader\":1") + grantIn(2) + """
                        0 invoke renew {"lease":8} @2700
                        0 ok renew {"at":3,"lease":8,"seconds":2,"leader":1} @2710
                        """),
        LEASE_RENEWED_BY_THE_LEADER_UNDER_WHICH_IT_ENDED_EARLY(
                Verdict.INVALID, "lease-expired-early", renewed(",\"leader\":1", ",\"leader\":2") + grantIn(2)),
        LEASE_RENEWED_BY_A_LEADER_THAT_STILL_GRANTED_AFTERWARDS(
                Verdict.INVALID, "lease-expired-early", grantAfterRenewal(1_520)),
        LEASE_RENEWED_WHILE_THE_LAST_GRANT_OF_ITS_LEADER_WAS_UNDER_WAY(Verdict.VALID, "", grantAfterRenewal(1_505)),
        LEASE_THAT_ENDED_EARLY_HIDES_NOTHING(Verdict.INVALID, "stale-read", lease(1_500) + """
                1 invoke get {"key":"b"} @1600
                1 ok get {"at":2,"count":0} @1610
                """),
        CAMPAIGN_WON_WHILE_AN_OLDER_KEY_WAS_THERE(
                Verdict.INVALID, "lock-held-twice", campaigns("""
                        2 invoke put {"key":"a","value":"x"}
                        2 ok put {"at":4}
                        """, 4, ",[\"a\",4,\"x\",1,4]")),
        COMPARISON_OF_A_RANGE_THAT_HOLDS_FOR_ALL(Verdict.VALID, "", compared("\"a\",\"version\",\">\",0,\"c\"")),
        COMPARISON_OF_A_RANGE_THAT_HOLDS_FOR_THE_FIRST(
                Verdict.INVALID, "wrong-response", compared("\"a\",\"version\",\">\",1,\"c\"")),
        COMPARISON_OF_AN_EMPTY_RANGE_THAT_HOLDS(Verdict.VALID, "", compared("\"c\",\"version\",\"=\",0,\"d\"")),
        COMPARISON_OF_AN_EMPTY_RANGE_THAT_DOES_NOT(
                Verdict.INVALID, "wrong-response", compared("\"c\",\"version\",\">\",0,\"d\"")),
        WATCH_WITH_CORRECT_PREV_KV(Verdict.VALID, "", WRITES + LOG + before(X + "," + Y)),
        WATCH_WITH_MISSING_PREV_KV(Verdict.INVALID, "wrong-event", WRITES + LOG + before(Y)),
        WATCH_WITHOUT_COMPACTED_PREV_KV(Verdict.VALID, "", WRITES + LOG + COMPACTION + before(Y)),
        WATCH_WITHOUT_PREV_KV_AFTER_A_FAILED_COMPACTION(
                Verdict.INVALID, "wrong-event", WRITES + LOG + COMPACTION.replace("info", "fail") + before(Y)),
        WATCH_WITH_WRONG_COMPACTED_PREV_KV(
                Verdict.INVALID, "wrong-event", WRITES + LOG + COMPACTION + before(Y + "," + Y)),
        LEASE_THAT_NEVER_ENDS(Verdict.INVALID, "lease-never-expired", abandoned("", 14_100, 1)),
        LEASE_THAT_ENDS_LATE(Verdict.VALID, "", abandoned("", 14_000, 1)),
        LEASE_THAT_A_NEW_LEADER_PROLONGS(Verdict.VALID, "", abandoned("", 14_100, 2)),
        LEASE_THAT_MAY_HAVE_BEEN_RENEWED(Verdict.VALID, "", abandoned("""
                1 invoke renew {"lease":7} @20
                1 info renew null @4000
                """, 14_100, 1)),
        LEASE_WHOSE_RENEWAL_IS_STILL_OPEN(
                Verdict.VALID, "", abandoned("1 invoke renew {\"lease\":7} @20\n", 14_100, 1)),
        LEASE_THAT_A_FAULT_MAY_HAVE_PROLONGED(Verdict.VALID, "", abandoned("""
                nemesis info pause {"id":1,"phase":"begun"} @20
                nemesis info pause {"id":1,"phase":"healed"} @4000
                """, 14_100, 1)),
        CAMPAIGN_WON_AFTER_THE_LOG_ENDS(Verdict.VALID, "", campaigns("", 3, "")),
        CAMPAIGN_WITH_WRONG_CREATE_REVISION(
                Verdict.INVALID, "wrong-response", campaigns("", 3, "").replace("\"created\":3", "\"created\":1")),
        MALFORMED_REQUEST_AND_RESPONSE(Verdict.UNKNOWN, "", WRITES + LOG + """
                1 invoke changes {"from":1,"until":"x"}
                1 fail changes null
                2 invoke put {"key":"c","value":"z"}
                2 ok put "done"
                """),
        WRITE_WITHOUT_A_REVISION(Verdict.INVALID, "impossible-response", WRITES.replace("{\"at\":4}", "{}") + LOG),
        NEGATIVE_REVISION(Verdict.INVALID, "impossible-response", WRITES.replace("\"at\":4", "\"at\":-1") + LOG),
        TRANSACTION_WITH_TOO_FEW_RESPONSES(Verdict.INVALID, "impossible-response", WRITES + LOG + """
                1 invoke txn {"then":[["get",{"key":"a"}]]}
                1 ok txn {"at":5,"succeeded":true}
                """),
        REVOKE_WITHOUT_A_LEASE(Verdict.VALID, "", WRITES + LOG + """
                1 invoke revoke null
                1 fail revoke null
                """),
        PUT_WITH_A_REVOKED_LEASE(Verdict.INVALID, "revoked-lease-accepted", """
                0 invoke grant {"seconds":2}
                0 ok grant {"at":1,"lease":7,"seconds":2}
                0 invoke revoke {"lease":7}
                0 ok revoke {"at":1}
                0 invoke put {"key":"a","value":"x","lease":7}
                0 ok put {"at":2}
                9 invoke changes {"from":1}
                9 ok changes {"at":2,"changes":[["a",2,"x",1,2,7]]}
                """),
        NODE_WHOSE_WATCH_LAGS(Verdict.UNKNOWN, "", WRITES + LOG + """
                8 invoke changes {"from":1,"until":5,"node":2}
                8 ok changes {"at":3,"changes":[["a",2,"x",1,2],["a",3,"y",2,2]]}
                """),
        NO_WATCH(Verdict.UNKNOWN, "", WRITES),
        RESPONSES_AFTER_THE_LOG_ENDS(Verdict.UNKNOWN, "", WRITES + LOG + """
                1 invoke put {"key":"c","value":"later"}
                1 ok put {"at":6}
                """);

        private final Verdict verdict;
        private final String title;
        private final String history;

        Row(Verdict verdict, String title, String history) {
            this.verdict = verdict;
            this.title = title;
            this.history = history;
        }

        History parsed() {
            return Lines.history(history);
        }

        /**
         * Returns a history in which two candidates win the same election, followed by the operations in {@code after}.
         * The first winner's key is never deleted.
         */
        private static String campaigns(String after, long end, String last) {
            return """
                    0 invoke campaign {"name":"e","lease":1,"value":"v0"}
                    0 ok campaign {"at":2,"key":"e/1","created":2}
                    1 invoke campaign {"name":"e","lease":2,"value":"v1"}
                    1 ok campaign {"at":3,"key":"e/2","created":3}
                    %s9 invoke changes {"from":1}
                    9 ok changes {"at":%d,"changes":[["e/1",2,"v0",1,2,1],["e/2",3,"v1",1,3,2]%s]}
                    """.formatted(after, end, last);
        }

        /** Returns a lease with a TTL of 2 s and a keep-alive at 1.5 s, whose key is deleted at 2.5 s. */
        private static String renewed(String grant, String renewal) {
            return """
                    0 invoke grant {"seconds":2} @0
                    0 ok grant {"at":1,"lease":7,"seconds":2%s} @10
                    0 invoke put {"key":"a","value":"x","lease":7} @11
                    0 ok put {"at":2} @12
                    0 invoke renew {"lease":7} @1500
                    0 ok renew {"at":2,"lease":7,"seconds":2%s} @1510
                    9 invoke changes {"from":1} @1600
                    9 ok changes {"at":3,"changes":[["a",2,"x",1,2,7],["a",3]]} @2500
                    """.formatted(grant, renewal);
        }

        /** Returns a history in which the store reports that this comparison holds at revision 4. */
        private static String compared(String comparison) {
            return "1 invoke txn {\"if\":[[" + comparison + "]]}\n" + WRITES
                    + "1 ok txn {\"at\":4,\"succeeded\":true}\n" + LOG;
        }

        /**
         * Returns a watch of key a that delivers all events of that key, with {@code previous} as their prev_kv
         * entries.
         */
        private static String before(String previous) {
            return """
                    8 invoke changes {"key":"a","from":2,"previous":true}
                    8 ok changes {"at":5,"changes":[%s,%s,["a",5]],"previous":[%s]}
                    """.formatted(X, Y, previous);
        }

        /**
         * Returns a history in which a lease with a TTL of 2 s is granted in term 1. The lease's key still exists when
         * a second grant is sent at {@code sent} ms and acknowledged in {@code term}.
         */
        private static String abandoned(String meanwhile, long sent, long term) {
            return """
                    0 invoke grant {"seconds":2} @0
                    0 ok grant {"at":1,"lease":7,"seconds":2,"leader":1} @10
                    0 invoke put {"key":"a","value":"x","lease":7} @11
                    0 ok put {"at":2} @12
                    %s0 invoke grant {"seconds":2} @%d
                    0 ok grant {"at":2,"lease":8,"seconds":2,"leader":%d} @15000
                    9 invoke changes {"from":1} @15001
                    9 ok changes {"at":2,"changes":[["a",2,"x",1,2,7]]} @15002
                    """.formatted(meanwhile, sent, term);
        }

        private static String watchOfA(String events) {
            return """
                    8 invoke changes {"key":"a","from":3}
                    8 ok changes {"at":5,"changes":[%s]}
                    """.formatted(events);
        }

        /**
         * Extends {@link #renewed} with the grant of a second lease, which is sent at {@code sent} ms, shortly before
         * or after the keep-alive completes, and acknowledged in the same term.
         */
        private static String grantAfterRenewal(long sent) {
            String grant = "1 invoke grant {\"seconds\":2} @" + sent + "\n";
            String next = sent < 1_510 ? "0 ok renew" : "9 invoke";
            return renewed(",\"leader\":1", ",\"leader\":1")
                    .replace(next, grant + next)
                    .replace(
                            "9 invoke", "1 ok grant {\"at\":2,\"lease\":8,\"seconds\":2,\"leader\":1} @1530\n9 invoke");
        }

        /** Returns the grant of a second lease, acknowledged in {@code term} after the first lease has expired. */
        private static String grantIn(long term) {
            return """
                    0 invoke grant {"seconds":2} @2600
                    0 ok grant {"at":3,"lease":8,"seconds":2,"leader":%d} @2610
                    """.formatted(term);
        }

        /**
         * Returns an append acknowledged at revision 1, and an indeterminate one applied at revisions 2 to
         * {@code last}.
         */
        private static String appends(int last) {
            return """
                    0 invoke append {"key":"a","element":"1"}
                    0 ok append {"at":1}
                    0 invoke append {"key":"a","element":"2"}
                    0 info append null
                    9 invoke changes {"from":1}
                    9 ok changes {"at":%d,"changes":[["a",1,"1",1,1],["a",2,"1 2",2,1]%s]}
                    """.formatted(last, last == 2 ? "" : ",[\"a\",3,\"1 2 2\",3,1]");
        }

        /** Returns a lease with a TTL of 2 s, granted at time 0, whose key is deleted at {@code deletedAt} ms. */
        private static String lease(long deletedAt) {
            return """
                    0 invoke grant {"seconds":2} @0
                    0 ok grant {"at":1,"lease":7,"seconds":2,"term":1} @10
                    0 invoke put {"key":"a","value":"x","lease":7} @11
                    0 ok put {"at":2} @12
                    9 invoke changes {"from":1} @13
                    9 ok changes {"at":3,"changes":[["a",2,"x",1,2,7],["a",3]]} @%d
                    """.formatted(deletedAt);
        }
    }

    @ParameterizedTest
    @EnumSource
    void returnsExpectedVerdict(Row row) {
        CheckResult result = LaterFaults.check(new StoreChecker(), row.parsed());

        assertThat(result.verdict()).as(result.reason()).isEqualTo(row.verdict);
        if (row.verdict == Verdict.INVALID) {
            assertThat(result.evidence().get(0).anomaly().id())
                    .as(result.reason())
                    .isEqualTo(row.title);
        }
    }

    /** A message must show the differing field if two entries would otherwise look the same. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "[\"a\",2,\"\",1,2] | a (mod_revision=2, version=1, lease=0); expected a (mod_revision=2, version=1, lease=7)",
                "[\"a\",2,\"\",1,2,8] | version=1, lease=8); expected a (mod_revision=2, version=1, lease=7)",
                "[\"a\",2,\"\",1,1,7] | create_revision=1); expected a (mod_revision=2, version=1, create_revision=2)",
            })
    void namesTheFieldInWhichTwoValuesDiffer(String entry, String message) {
        CheckResult result = new StoreChecker().check(Lines.history(keysOnly(entry)), Budget.ofDefaults());

        assertThat(result.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(result.reason()).contains(message);
    }

    @Test
    void namesTheFieldInWhichAWriteIsTorn() {
        CheckResult result = new StoreChecker().check(Lines.history("""
                        0 invoke grant {"seconds":60}
                        0 ok grant {"at":1,"lease":7,"seconds":60}
                        0 invoke put {"key":"a","value":"x","lease":7}
                        0 info put null
                        9 invoke changes {"from":1}
                        9 ok changes {"at":2,"changes":[["a",2,"x",1,2]]}
                        """), Budget.ofDefaults());

        assertThat(result.reason())
                .isEqualTo("Torn write at revision 2: watches delivered PUT a=x (lease=0) for put a=x by process 0;"
                        + " expected PUT a=x (lease=7)");
    }

    @Test
    void abbreviatesLongValues() {
        String history = (WRITES + LOG).replace("\"value\":\"z\"", "\"value\":\"z" + ".".repeat(999) + "\"");

        assertThat(new StoreChecker()
                        .check(Lines.history(history), Budget.ofDefaults())
                        .reason())
                .contains(".….", ". (1000 characters)")
                .hasSizeLessThan(300);
    }

    /** If a store does not report the lease of a key, the missing lease is not a violation. */
    @Test
    void reportsValidWhenStoreOmitsLease() {
        CheckResult result =
                new StoreChecker().check(Lines.history(keysOnly("[\"a\",2,\"\",1,2,-1]")), Budget.ofDefaults());

        assertThat(result.verdict()).as(result.reason()).isEqualTo(Verdict.VALID);
    }

    private static String keysOnly(String entry) {
        return """
                0 invoke grant {"seconds":60}
                0 ok grant {"at":1,"lease":7,"seconds":60}
                0 invoke put {"key":"a","value":"x","lease":7}
                0 ok put {"at":2}
                0 invoke get {"key":"a","only":"keys"}
                0 ok get {"at":2,"count":1,"entries":[%s]}
                9 invoke changes {"from":1}
                9 ok changes {"at":2,"changes":[["a",2,"x",1,2,7]]}
                """.formatted(entry);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
           n2 | Replicas diverged at revision 4: n1 delivered PUT b=z, n2 delivered no event
           n1 | Watches diverged at revision 4: n1 delivered PUT b=z, another watch on n1 delivered no event
           """)
    void namesTheNodesWhoseWatchesDiverge(String node, String message) {
        History history = History.of(Lines.history(Row.MEMBERS_THAT_DISAGREE.history).operations().stream()
                .map(op -> new Operation(
                        op.index(),
                        op.time(),
                        op.process(),
                        op.type(),
                        op.f(),
                        op.key(),
                        op.value(),
                        op.error(),
                        op.process() == 8 ? node : "n1"))
                .toList());

        assertThat(new StoreChecker().check(history, Budget.ofDefaults()).reason())
                .isEqualTo(message);
    }

    @Test
    void twoNodesOutvoteOneWithMoreWatches() {
        List<String> nodes = List.of("n1", "n3", "n3", "n3", "n1", "n2");
        StringBuilder lines = new StringBuilder("""
                0 invoke put {"key":"a","value":"x"}
                0 ok put {"at":2}
                """);
        for (int process = 1; process < nodes.size(); process++) {
            lines.append("""
                    %1$d invoke changes {"from":1}
                    %1$d ok changes {"at":2,"changes":[["a",2,"%2$s",1,2,0]]}
                    """.formatted(process, nodes.get(process).equals("n3") ? "y" : "x"));
        }
        History history = History.of(Lines.history(lines.toString()).operations().stream()
                .map(op -> new Operation(
                        op.index(),
                        op.time(),
                        op.process(),
                        op.type(),
                        op.f(),
                        op.key(),
                        op.value(),
                        op.error(),
                        nodes.get(op.process())))
                .toList());

        assertThat(new StoreChecker().check(history, Budget.ofDefaults()).reason())
                .isEqualTo("Replicas diverged at revision 2: n1 delivered PUT a=x, n3 delivered PUT a=y");
    }

    @Test
    void showsTheWritesBehindAWrongResponse() {
        CheckResult result = new StoreChecker()
                .check(Lines.history(Row.READ_WITH_A_VALUE_OF_ANOTHER_REVISION.history), Budget.ofDefaults());

        assertThat(result.reason())
                .isEqualTo("Wrong response at revision 3: get a by process 1 returned a=x (mod_revision=2, version=1);"
                        + " expected a=y (mod_revision=3, version=2)");
        assertThat(result.evidence().get(0).operations())
                .extracting(Operation::value)
                .contains(Map.of("key", "a", "value", "y", "previous", true));
    }

    @ParameterizedTest
    @EnumSource(
            names = {
                "CORRECT_HISTORY",
                "RESPONSES_AFTER_THE_LOG_ENDS",
                "NODE_WHOSE_WATCH_LAGS",
                "MALFORMED_REQUEST_AND_RESPONSE"
            })
    void listsUncheckedWorkBesideAViolation(Row row) {
        CheckResult result = new StoreChecker().check(Lines.history(row.history + Row.before(Y)), Budget.ofDefaults());

        assertThat(result.reason()).startsWith("Missing prev_kv");
        assertThat(result.unchecked()).hasSize(row.verdict == Verdict.VALID ? 0 : 1);
    }
}
