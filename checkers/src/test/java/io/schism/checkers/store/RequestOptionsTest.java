package io.schism.checkers.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Lines;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks the less common requests and options, each on a correct history and on one with a seeded bug. */
class RequestOptionsTest {
    /** Writes a at revision 2 with a lease, and b at revision 3. */
    private static final String WRITES = """
            0 invoke put {"key":"a","value":"x","lease":7}
            0 ok put {"at":2}
            0 invoke put {"key":"b","value":"y"}
            0 ok put {"at":3}
            9 invoke changes {"from":1}
            9 ok changes {"at":3,"changes":[["a",2,"x",1,2,7],["b",3,"y",1,3]]}
            """;

    private static final String COMPACTION = """
            1 invoke compact {"at":2,"physical":true}
            1 ok compact {"at":3}
            """;

    /** Elects e/1 at revision 2, and queues e/2 at revision 3. */
    private static final String ELECTION = """
            0 invoke campaign {"name":"e","lease":1,"value":"v0"}
            0 ok campaign {"at":2,"key":"e/1","created":2}
            1 invoke campaign {"name":"e","lease":2,"value":"v1"}
            9 invoke changes {"from":1}
            9 ok changes {"at":3,"changes":[["e/1",2,"v0",1,2,1],["e/2",3,"v1",1,3,2]]}
            """;

    /** A history with a placeholder, its correct and its wrong content, and the resulting message. */
    enum Row {
        REVISION_FILTER(WRITES + """
                1 invoke get {"key":"a","to":"c","limit":1,"filter":[3,0,0,3]}
                1 ok get {"at":3,"count":2%s}
                """, ",\"entries\":[[\"b\",3,\"y\",1,3]]", "", "no entry for b"),
        LEASE_COMPARISON(WRITES + """
                1 invoke txn {"if":[["a","lease","=",8]]}
                1 ok txn {"at":3,"succeeded":%s}
                """, "false", "true", "expected succeeded=false"),
        IGNORE_LEASE(WRITES + """
                1 invoke put {"key":"a","value":"z","keep":"lease"}
                1 ok put {"at":4}
                9 invoke changes {"from":4}
                9 ok changes {"at":4,"changes":[["a",4,"z",2,2%s]]}
                """, ",7", "", "expected PUT a=z (lease=7)"),
        IGNORE_LEASE_OF_A_MISSING_KEY(WRITES + """
                1 invoke put {"key":"c","value":"z"%s}
                1 ok put {"at":4}
                9 invoke changes {"from":4}
                9 ok changes {"at":4,"changes":[["c",4,"z",1,4]]}
                """, "", ",\"keep\":\"lease\"", "the key did not exist"),
        INDETERMINATE_IGNORE_VALUE(WRITES + """
                1 invoke put {"key":"a","value":"","keep":"value"}
                1 info put null
                9 invoke changes {"from":4}
                9 ok changes {"at":5,"changes":[["a",4,"x",2,2]%s]}
                """, "", ",[\"a\",5,\"x\",3,2]", "needed to explain another change"),
        EVENT_FILTER(WRITES + """
                1 invoke changes {"key":"a","to":"c","from":1,"only":"deletes"}
                1 ok changes {"at":3,"changes":[%s]}
                """, "", "[\"b\",3,\"y\",1,3]", "Unexpected event at revision 3"),
        NEGATIVE_REVISION_IN_A_TRANSACTION(WRITES + COMPACTION + """
                1 invoke txn {"then":[["get",{"key":"a","at":%s}]]}
                1 fail txn null
                """, "1", "-1", "Latest revision rejected"),
        COMPACTION_REVISION(WRITES + """
                1 invoke get {"key":"a","at":%s}
                1 fail get null
                1 invoke compact {"at":3}
                1 ok compact {"at":3}
                """, "1", "2", "rejected revision 2 as compacted"),
        COMPACTED_REVISION_SERVED(WRITES + """
                1 invoke compact {"at":3,"physical":%s}
                1 ok compact {"at":3}
                1 invoke get {"key":"b","at":2}
                1 ok get {"at":3,"count":0}
                """, "false", "true", "Compacted revision served"),
        COMPACTED_REVISION_SERVED_LOCALLY(WRITES + COMPACTION + """
                1 invoke get {"key":"b","at":1,"serializable":%s}
                1 ok get {"at":3,"count":0}
                """, "true", "false", "Compacted revision served"),
        WATCH_AT_THE_COMPACTION_REVISION(WRITES + COMPACTION + """
                1 invoke changes {"from":%s,"reopen":true}
                1 fail changes {"compacted":2}
                """, "1", "2", "cancelled with compact_revision=2"),
        COMPACT_REVISION_TOO_HIGH(WRITES + COMPACTION + """
                1 invoke changes {"from":1}
                1 fail changes {"compacted":%s}
                1 invoke compact {"at":3}
                1 ok compact {"at":3}
                """, "2", "3", "rejected revision 2 as compacted"),
        RANGE_WITHOUT_AN_END(WRITES + """
                1 invoke get {"key":"a","to":"∞","only":"count"}
                1 ok get {"at":3,"count":%s}
                """, "2", "1", "expected count=2"),
        STREAMED_RANGE(WRITES + """
                1 invoke get {"key":"a","to":"c","limit":1,"streamed":true}
                1 ok get {"at":3,"count":2,"more":%s,"entries":[["a",2,"x",1,2,7]]}
                """, "true", "false", "expected more=true"),
        SERIALIZABLE_TRANSACTION(WRITES + """
                1 invoke txn {"then":[["get",{"key":"b","serializable":true}],["get",{"key":"c","serializable":%s}]]}
                1 ok txn {"at":2,"succeeded":true,"responses":[{"count":0},{"count":0}]}
                """, "true", "false", "Stale read"),
        INDETERMINATE_IGNORE_VALUE_IN_A_TRANSACTION(
                WRITES + """
                1 invoke txn {"then":[["put",{"key":"a","value":"","keep":"value"}]]}
                1 info txn null
                9 invoke changes {"from":4}
                9 ok changes {"at":5,"changes":[["a",4,"x",2,2]%s]}
                """, "", ",[\"a\",5,\"x\",3,2]", "needed to explain another change"),
        LOST_LEASE(WRITES + """
                1 invoke list-leases {"lease":7}
                1 ok list-leases {"at":3,"since":3,"leases":[%s]}
                """, "7", "8", "returned no lease 7"),
        DETACHED_KEY(WRITES + """
                1 invoke list-leases {"lease":7}
                1 ok list-leases {"at":3,"since":%s,"leases":[7],"keys":[]}
                """, "1", "2", "returned no key a"),
        FOREIGN_KEY(WRITES + """
                1 invoke list-leases {"lease":7}
                1 ok list-leases {"at":3,"since":%s,"leases":[7],"keys":["a","b"]}
                """, "2", "3", "it was not attached to that lease"),
        REVOKED_LEASE_LISTED(WRITES + """
                1 invoke revoke {"lease":8}
                1 ok revoke {"at":3}
                1 invoke list-leases {"lease":7}
                1 ok list-leases {"at":3,"since":3,"leases":[7,%s]}
                """, "9", "8", "it had been revoked"),
        OUTDATED_RESIGN_IGNORED(ELECTION + """
                0 invoke resign {"name":"e","key":"e/1","created":%s,"lease":1}
                0 ok resign {"at":3}
                """, "1", "2", "Lock not released"),
        OUTDATED_RESIGN_APPLIED(ELECTION + """
                0 invoke put {"key":"k","value":"x","lease":1}
                0 ok put {"at":4}
                0 invoke resign {"name":"e","key":"e/1","created":%s,"lease":1}
                0 ok resign {"at":5}
                9 invoke changes {"from":4}
                9 ok changes {"at":5,"changes":[["k",4,"x",1,4,1],["e/1",5]]}
                """, "2", "1", "Unexpected change"),
        LEADER(ELECTION + """
                2 invoke get-leader {"name":"e"}
                2 ok get-leader {"at":3,"count":1,"entries":[%s]}
                """, "[\"e/1\",2,\"v0\",1,2,1]", "[\"e/2\",3,\"v1\",1,3,2]", "expected the oldest candidate"),
        PROCLAIM(ELECTION + """
                0 invoke proclaim {"name":"e","key":"e/1","created":%s,"lease":1,"value":"v2"}
                0 ok proclaim {"at":4}
                9 invoke changes {"from":4}
                9 ok changes {"at":4,"changes":[["e/1",4,"v2",2,2,1]]}
                """, "2", "1", "with create_revision=2"),
        LOCK_WITHOUT_ITS_KEY(WRITES + """
                1 invoke lock {"name":"l","lease":1}
                1 ok lock {"at":3,"key":"l/1","exists":%s}
                """, "false", "true", "that key did not exist");

        private final String history;
        private final String correct;
        private final String wrong;
        private final String message;

        Row(String history, String correct, String wrong, String message) {
            this.history = history;
            this.correct = correct;
            this.wrong = wrong;
            this.message = message;
        }
    }

    @ParameterizedTest
    @EnumSource
    void detectsSeededBugAndPassesControl(Row row) {
        CheckResult control = check(row.history.formatted(row.correct));
        CheckResult seeded = check(row.history.formatted(row.wrong));

        assertThat(control.verdict()).as(control.reason()).isEqualTo(Verdict.VALID);
        assertThat(seeded.verdict()).as(seeded.reason()).isEqualTo(Verdict.INVALID);
        assertThat(seeded.reason()).contains(row.message);
    }

    /** Checks a history in which every failure is that of a compacted revision. */
    private static CheckResult check(String lines) {
        History history = History.of(Lines.history(lines).operations().stream()
                .map(op -> op.type() != Operation.Type.FAIL
                        ? op
                        : new Operation(
                                op.index(),
                                op.time(),
                                op.process(),
                                op.type(),
                                op.f(),
                                null,
                                op.value(),
                                "compacted: too old"))
                .toList());
        return new StoreChecker().check(history, Budget.ofDefaults());
    }
}
