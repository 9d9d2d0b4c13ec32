package io.schism.checkers.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Lines;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.Operation;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Small histories with known verdicts. The log of all of them is {@link #LOG}: a was written at 2 and 3, b at 4, and a deleted at 5. */
class ReplayTest {
    private static final String LOG = """
            9 invoke changes {"from":1}
            9 ok changes {"at":5,"changes":[["a",2,"x",1,2],["a",3,"y",2,2],["b",4,"z",1,4],["a",5]]}
            """;

    /** What makes the log; tests leave one out or add to it. */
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
        ALL_IS_WELL(Verdict.VALID, "", WRITES + LOG),
        READ_OF_THE_STATE_AT_ITS_POSITION(Verdict.VALID, "", """
                1 invoke get {"key":"a","to":"c"}
                """ + WRITES + """
                1 ok get {"at":4,"count":2,"entries":[["a",3,"y",2,2],["b",4,"z",1,4]]}
                """ + LOG),
        READ_WITH_A_VALUE_OF_ANOTHER_POSITION(Verdict.INVALID, "wrong-answer", """
                1 invoke get {"key":"a"}
                """ + WRITES + """
                1 ok get {"at":3,"count":1,"entries":[["a",2,"x",1,2]]}
                """ + LOG),
        READ_THAT_IS_OLDER_THAN_WHAT_WAS_KNOWN(Verdict.INVALID, "stale-read", WRITES + """
                1 invoke get {"key":"a"}
                1 ok get {"at":4,"count":1,"entries":[["a",3,"y",2,2]]}
                """ + LOG),
        SERIALIZABLE_READS_MAY_BE_OLD(Verdict.VALID, "", WRITES + """
                1 invoke get {"key":"a","serializable":true}
                1 ok get {"at":4,"count":1,"entries":[["a",3,"y",2,2]]}
                """ + LOG),
        READ_OF_AN_OLD_POSITION(Verdict.VALID, "", WRITES + """
                1 invoke get {"key":"a","at":2}
                1 ok get {"at":5,"count":1,"entries":[["a",2,"x",1,2]]}
                """ + LOG),
        READ_OF_AN_OLD_POSITION_WHEN_A_LEASE_HAS_ENDED_BEHIND_THE_LOG(Verdict.VALID, "", WRITES + LOG + """
                1 invoke get {"key":"b","at":5}
                1 ok get {"at":6,"count":1,"entries":[["b",4,"z",1,4]]}
                """),
        WRONG_READ_OF_AN_OLD_POSITION_ANSWERED_BEHIND_THE_LOG(Verdict.INVALID, "wrong-answer", WRITES + LOG + """
                1 invoke get {"key":"b","at":5}
                1 ok get {"at":6,"count":0}
                """),
        READ_OF_AN_OLD_POSITION_WITH_A_NEWER_VALUE(Verdict.INVALID, "wrong-answer", WRITES + """
                1 invoke get {"key":"a","at":2}
                1 ok get {"at":5,"count":1,"entries":[["a",3,"y",2,2]]}
                """ + LOG),
        WRITE_THAT_IS_NOT_IN_THE_LOG(
                Verdict.INVALID, "lost-write", WRITES.replace("\"value\":\"z\"", "\"value\":\"w\"") + LOG),
        UNANSWERED_WRITE_THAT_TOOK_EFFECT(
                Verdict.VALID,
                "",
                WRITES.replace("0 ok put {\"at\":4}", "0 info put null")
                                .replace("0 invoke delete", "1 invoke delete")
                                .replace("0 ok delete", "1 ok delete")
                        + LOG),
        REFUSED_WRITE_THAT_TOOK_EFFECT(
                Verdict.INVALID, "refused-yet-done", WRITES.replace("0 ok put {\"at\":4}", "0 fail put null") + LOG),
        CHANGE_THAT_NOBODY_ASKED_FOR(
                Verdict.INVALID, "unasked-change", WRITES.replaceAll("(?s)0 invoke delete.*", "") + LOG),
        UNANSWERED_DELETION_THAT_TOOK_EFFECT(
                Verdict.VALID, "", WRITES.replaceAll("0 ok delete.*", "0 info delete null") + LOG),
        ONE_UNANSWERED_DELETION_CANNOT_HAPPEN_TWICE(Verdict.INVALID, "unasked-change", """
                0 invoke put {"key":"a","value":"x"}
                0 ok put {"at":2}
                0 invoke delete {"key":"a"}
                0 info delete null
                1 invoke put {"key":"a","value":"y"}
                1 ok put {"at":4}
                9 invoke changes {"from":1}
                9 ok changes {"at":5,"changes":[["a",2,"x",1,2],["a",3],["a",4,"y",1,4],["a",5]]}
                """),
        APPENDS_OF_WHICH_ONE_HAS_NO_ANSWER(Verdict.VALID, "", appends(2)),
        APPEND_WITHOUT_AN_ANSWER_THAT_HAPPENED_TWICE(Verdict.INVALID, "unasked-change", appends(3)),
        MEMBERS_THAT_DISAGREE(Verdict.INVALID, "members-disagree", WRITES + LOG + """
                8 invoke changes {"from":3}
                8 ok changes {"at":5,"changes":[["a",3,"y",2,2],["a",5]]}
                """),
        WATCH_OF_ONE_KEY(Verdict.VALID, "", WRITES + LOG + watchOfA("[\"a\",3,\"y\",2,2],[\"a\",5]")),
        WATCH_OF_ONE_KEY_THAT_MISSES_A_CHANGE(Verdict.INVALID, "watch-disagrees", WRITES + LOG + watchOfA("[\"a\",5]")),
        WATCH_OF_ONE_KEY_THAT_IS_TOLD_OF_ANOTHER(
                Verdict.INVALID,
                "watch-disagrees",
                WRITES + LOG + watchOfA("[\"a\",3,\"y\",2,2],[\"b\",4,\"z\",1,4],[\"a\",5]")),
        WATCH_OF_ONE_KEY_MAKES_NO_LOG(
                Verdict.UNKNOWN,
                "",
                WRITES + watchOfA(X + "," + Y + ",[\"a\",5]").replace("\"from\":3", "\"from\":1")),
        TRANSACTION_ON_THE_STATE_BEFORE_IT(Verdict.VALID, "", """
                0 invoke txn {"if":[["a","version","=",0]],"then":[["put",{"key":"a","value":"x"}],["get",{"key":"a"}]],"else":[["get",{"key":"a"}]]}
                0 ok txn {"at":2,"succeeded":true,"answers":[{"at":2},{"count":1,"entries":[["a",2,"x",1,2]]}]}
                9 invoke changes {"from":1}
                9 ok changes {"at":2,"changes":[["a",2,"x",1,2]]}
                """),
        TRANSACTION_THAT_TOOK_THE_WRONG_BRANCH(Verdict.INVALID, "wrong-answer", """
                0 invoke txn {"if":[["a","version",">",0]],"then":[["put",{"key":"a","value":"x"}]]}
                0 ok txn {"at":2,"succeeded":true,"answers":[{"at":2}]}
                9 invoke changes {"from":1}
                9 ok changes {"at":2,"changes":[["a",2,"x",1,2]]}
                """),
        TWO_WRITES_AT_ONE_POSITION(Verdict.INVALID, "position-shared", WRITES + """
                1 invoke put {"key":"b","value":"w"}
                1 ok put {"at":4}
                """ + LOG),
        LEASE_THAT_ENDED_IN_TIME(Verdict.VALID, "", lease(2_500)),
        LEASE_THAT_ENDED_EARLY(Verdict.INVALID, "lease-ended-early", lease(1_500)),
        LEASE_RENEWED_AT_ANOTHER_LEADER_THAT_ENDED_EARLY(Verdict.INVALID, "lease-ended-early", renewed("", "")),
        LEASE_RENEWED_AT_ANOTHER_LEADER_WHERE_THAT_BINDS_NO_OTHER(
                Verdict.VALID, "", renewed(",\"term\":1", ",\"term\":2")),
        LEASE_RENEWED_BY_A_LEADER_THAT_WAS_DEPOSED(
                Verdict.VALID, "", renewed(",\"leader\":1", ",\"leader\":1") + grantIn(2)),
        LEASE_RENEWED_BY_THE_LEADER_UNDER_WHICH_IT_ENDED_EARLY(
                Verdict.INVALID, "lease-ended-early", renewed(",\"leader\":1", ",\"leader\":2") + grantIn(2)),
        LEASE_RENEWED_BY_A_LEADER_THAT_STILL_GRANTED_AFTERWARDS(
                Verdict.INVALID, "lease-ended-early", grantAfterRenewal(1_520)),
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
                Verdict.INVALID, "wrong-answer", compared("\"a\",\"version\",\">\",1,\"c\"")),
        COMPARISON_OF_AN_EMPTY_RANGE_THAT_HOLDS(Verdict.VALID, "", compared("\"c\",\"version\",\"=\",0,\"d\"")),
        COMPARISON_OF_AN_EMPTY_RANGE_THAT_DOES_NOT(
                Verdict.INVALID, "wrong-answer", compared("\"c\",\"version\",\">\",0,\"d\"")),
        WATCH_THAT_TELLS_WHAT_WAS_THERE(Verdict.VALID, "", WRITES + LOG + before(X + "," + Y)),
        WATCH_THAT_TELLS_NOT_ALL_THAT_WAS_THERE(Verdict.INVALID, "watch-disagrees", WRITES + LOG + before(Y)),
        WATCH_THAT_TELLS_NOTHING_OF_WHAT_WAS_COMPACTED(Verdict.VALID, "", WRITES + LOG + COMPACTION + before(Y)),
        WATCH_THAT_TELLS_WRONGLY_WHAT_WAS_COMPACTED(
                Verdict.INVALID, "watch-disagrees", WRITES + LOG + COMPACTION + before(Y + "," + Y)),
        LEASE_THAT_NEVER_ENDS(Verdict.INVALID, "lease-never-ended", abandoned("", 14_100, 1)),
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
        CAMPAIGN_WON_BEHIND_THE_LOG(Verdict.VALID, "", campaigns("", 3, "")),
        CAMPAIGN_ANSWERED_WITH_ANOTHER_CREATION(
                Verdict.INVALID, "wrong-answer", campaigns("", 3, "").replace("\"created\":3", "\"created\":1")),
        QUESTIONS_AND_ANSWERS_THAT_ARE_NONE(Verdict.UNKNOWN, "", WRITES + LOG + """
                1 invoke changes {"from":1,"until":"x"}
                1 fail changes null
                2 invoke put {"key":"c","value":"z"}
                2 ok put {"at":-1}
                """),
        REVOCATION_OF_NOTHING(Verdict.VALID, "", WRITES + LOG + """
                1 invoke revoke null
                1 fail revoke null
                """),
        LEASE_THAT_TAKES_A_KEY_AFTER_ITS_END(Verdict.INVALID, "lease-outlived", """
                0 invoke grant {"seconds":2}
                0 ok grant {"at":1,"lease":7,"seconds":2}
                0 invoke revoke {"lease":7}
                0 ok revoke {"at":1}
                0 invoke put {"key":"a","value":"x","lease":7}
                0 ok put {"at":2}
                9 invoke changes {"from":1}
                9 ok changes {"at":2,"changes":[["a",2,"x",1,2,7]]}
                """),
        NODE_THAT_DOES_NOT_TELL_ITS_CHANGES(Verdict.UNKNOWN, "", WRITES + LOG + """
                8 invoke changes {"from":1,"until":5,"node":2}
                8 ok changes {"at":3,"changes":[["a",2,"x",1,2],["a",3,"y",2,2]]}
                """),
        NO_WATCH(Verdict.UNKNOWN, "", WRITES),
        ANSWERS_BEHIND_THE_LOG(Verdict.UNKNOWN, "", WRITES + LOG + """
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

        /** Two campaigns are won. The log does not have the end of the first one's key, and ends with what follows. */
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

        /** A lease of two seconds that is renewed after 1.5 s, and whose key is gone one second later. */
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

        /** The store says that this comparison holds at position 4. */
        private static String compared(String comparison) {
            return "1 invoke txn {\"if\":[[" + comparison + "]]}\n" + WRITES
                    + "1 ok txn {\"at\":4,\"succeeded\":true}\n" + LOG;
        }

        /** A watch of all changes of a, and what it is told that a had before them. */
        private static String before(String previous) {
            return """
                    8 invoke changes {"key":"a","from":2,"previous":true}
                    8 ok changes {"at":5,"changes":[%s,%s,["a",5]],"previous":[%s]}
                    """.formatted(X, Y, previous);
        }

        /** A lease of two seconds from term 1. Its key is still there when another grant is sent at this time and answered in this term. */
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

        private static String watchOfA(String told) {
            return """
                    8 invoke changes {"key":"a","from":3}
                    8 ok changes {"at":5,"changes":[%s]}
                    """.formatted(told);
        }

        /** As {@link #renewed}. A grant that is sent at this time, near the renewal, is answered in the same term. */
        private static String grantAfterRenewal(long sent) {
            String grant = "1 invoke grant {\"seconds\":2} @" + sent + "\n";
            String next = sent < 1_510 ? "0 ok renew" : "9 invoke";
            return renewed(",\"leader\":1", ",\"leader\":1")
                    .replace(next, grant + next)
                    .replace(
                            "9 invoke", "1 ok grant {\"at\":2,\"lease\":8,\"seconds\":2,\"leader\":1} @1530\n9 invoke");
        }

        /** Another lease, granted in this term after the first has ended. */
        private static String grantIn(long term) {
            return """
                    0 invoke grant {"seconds":2} @2600
                    0 ok grant {"at":3,"lease":8,"seconds":2,"leader":%d} @2610
                    """.formatted(term);
        }

        /** One is acknowledged at position 1, the other was done at all later ones up to this. */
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

        /** A lease of two seconds from the start on, whose key is gone after so many milliseconds. */
        private static String lease(long gone) {
            return """
                    0 invoke grant {"seconds":2} @0
                    0 ok grant {"at":1,"lease":7,"seconds":2,"term":1} @10
                    0 invoke put {"key":"a","value":"x","lease":7} @11
                    0 ok put {"at":2} @12
                    9 invoke changes {"from":1} @13
                    9 ok changes {"at":3,"changes":[["a",2,"x",1,2,7],["a",3]]} @%d
                    """.formatted(gone);
        }
    }

    @ParameterizedTest
    @EnumSource
    void decides(Row row) {
        CheckResult result = new Replay().check(Lines.history(row.history), Budget.ofDefaults());

        assertThat(result.verdict()).as(result.reason()).isEqualTo(row.verdict);
        if (row.verdict == Verdict.INVALID) {
            assertThat(result.evidence().get(0).title()).as(result.reason()).isEqualTo(row.title);
        }
    }

    /** Two values that look the same tell a reader nothing. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "[\"a\",2,\"\",1,2] | a (version 1) of position 2 without its lease, but there was a (version 1) of position 2",
                "[\"a\",2,\"\",1,2,8] | a (version 1) of position 2 with lease 8 instead of 7, but",
                "[\"a\",2,\"\",1,1,7] | a (version 1) of position 2 created at position 1 instead of 2, but",
            })
    void namesTheFieldInWhichTwoValuesDiffer(String answered, String words) {
        CheckResult result = new Replay().check(Lines.history(keysOnly(answered)), Budget.ofDefaults());

        assertThat(result.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(result.reason()).contains(words);
    }

    @Test
    void namesTheFieldInWhichAWriteIsTorn() {
        CheckResult result = new Replay().check(Lines.history("""
                        0 invoke grant {"seconds":60}
                        0 ok grant {"at":1,"lease":7,"seconds":60}
                        0 invoke put {"key":"a","value":"x","lease":7}
                        0 info put null
                        9 invoke changes {"from":1}
                        9 ok changes {"at":2,"changes":[["a",2,"x",1,2]]}
                        """), Budget.ofDefaults());

        assertThat(result.reason())
                .contains("the log has [a = x (version 1) without its lease], but", "[a = x (version 1)]");
    }

    @Test
    void showsALongValueByItsEndsAndItsLength() {
        String history = (WRITES + LOG).replace("\"value\":\"z\"", "\"value\":\"z" + ".".repeat(999) + "\"");

        assertThat(new Replay()
                        .check(Lines.history(history), Budget.ofDefaults())
                        .reason())
                .contains(".….", ". (1000 characters)")
                .hasSizeLessThan(250);
    }

    /** A store that does not say which lease a key goes with has not said anything wrong. */
    @Test
    void takesALeaseThatWasNotToldForNoContradiction() {
        CheckResult result = new Replay().check(Lines.history(keysOnly("[\"a\",2,\"\",1,2,-1]")), Budget.ofDefaults());

        assertThat(result.verdict()).as(result.reason()).isEqualTo(Verdict.VALID);
    }

    private static String keysOnly(String answered) {
        return """
                0 invoke grant {"seconds":60}
                0 ok grant {"at":1,"lease":7,"seconds":60}
                0 invoke put {"key":"a","value":"x","lease":7}
                0 ok put {"at":2}
                0 invoke get {"key":"a","only":"keys"}
                0 ok get {"at":2,"count":1,"entries":[%s]}
                9 invoke changes {"from":1}
                9 ok changes {"at":2,"changes":[["a",2,"x",1,2,7]]}
                """.formatted(answered);
    }

    @Test
    void showsWhoMadeTheChangesThatMatter() {
        CheckResult result = new Replay()
                .check(Lines.history(Row.READ_WITH_A_VALUE_OF_ANOTHER_POSITION.history), Budget.ofDefaults());

        assertThat(result.reason())
                .isEqualTo(
                        "get a, answered at position 3: it was answered a = x (version 1) of position 2, but there was"
                                + " a = y (version 2) of position 3");
        assertThat(result.evidence().get(0).operations())
                .extracting(Operation::value)
                .contains(Map.of("key", "a", "value", "y", "previous", true));
    }
}
