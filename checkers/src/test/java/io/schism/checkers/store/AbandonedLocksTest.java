package io.schism.checkers.store;

import static io.schism.checkers.Lines.call;
import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.LaterFaults;
import io.schism.checkers.Lines;
import io.schism.checkers.Outcomes;
import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A request on n1 waits behind the key l/0 from 1 s to 5 s. Times are in milliseconds. */
class AbandonedLocksTest {
    private static final String LEFT = "lock-key-left-behind";
    private static final String EXCUSED = "excused by lock-cleanup-lost";

    private String f = "lock";
    private ErrorKind error = ErrorKind.TIMEOUT;
    private long applied = 2_000;
    private long secondGrant = 6_200;
    private long term = 1;
    private long revision = 3;
    private String more = "";

    @ParameterizedTest
    @CsvSource({"lock", "campaign"})
    void reportsAKeyThatStaysInTheQueue(String function) {
        f = function;
        assertThat(outcome()).isEqualTo(LEFT);
    }

    @Test
    void laterRevocationHidesNothing() {
        more = call(6_300, "revoke", "{'lease':7}", "{'at':4}")
                + call(6_301, "changes", "{'from':4}", "{'at':4,'changes':[['l/7',4]]}");
        assertThat(outcome()).isEqualTo(LEFT);
    }

    @Test
    void reportsALaterWrongResponseFirst() {
        more = call(6_300, "get", "{'key':'l/0'}", "{'at':3,'count':0}");
        assertThat(outcome()).startsWith("wrong-response");
    }

    @Test
    void acceptsAKeyThatTheMemberDeletes() {
        revision = 4;
        more = call(5_010, "changes", "{'from':4}", "{'at':4,'changes':[['l/7',4]]}");
        assertThat(outcome()).doesNotContain(LEFT).isNotEqualTo(EXCUSED);
    }

    @Test
    void acceptsAKeyThatMayHaveBeenGrantedTheLock() {
        revision = 4;
        more = call(4_999, "delete", "{'key':'l/0'}", "{'at':4,'deleted':1}")
                + call(5_010, "changes", "{'from':4}", "{'at':4,'changes':[['l/0',4]]}");
        assertThat(outcome()).isEqualTo("valid");
    }

    @ParameterizedTest
    @CsvSource({"4400, 6200, " + LEFT, "4600, 6200, valid", "2000, 6000, valid"})
    void givesTheMemberTimeToBeginWaitingAndToDelete(long appliedAt, long grantAt, String expected) {
        applied = appliedAt;
        secondGrant = grantAt;
        assertThat(outcome()).isEqualTo(expected);
    }

    @Test
    void expectsNothingAfterAnErrorOfTheServer() {
        error = ErrorKind.UNAVAILABLE;
        assertThat(outcome()).isEqualTo("valid");
    }

    @Test
    void electionExcusesTheKey() {
        term = 2;
        assertThat(outcome()).isEqualTo(EXCUSED);
    }

    /** The fault is on n2. */
    @ParameterizedTest
    @CsvSource({
        "n2, 4900, 5100, " + EXCUSED,
        "n3, 4900, 5100, " + LEFT,
        "n2, 200, 900, " + LEFT,
        "n2, 6300, 6400, " + LEFT
    })
    void faultExcusesTheKeyOnlyOnItsPathAndInItsTime(String leader, long from, long to, String expected) {
        more = Lines.fault("pause", from, to)
                + "nemesis info leader {\"phase\":\"leader-observed\",\"term\":1,\"leader\":\"" + leader + "\"} @50\n";
        assertThat(outcome()).isEqualTo(expected);
    }

    private String outcome() {
        String lines = grant(100, 7, 1, 1)
                + call(101, "put", "{'key':'l/0','value':'x'}", "{'at':2}")
                + "1 invoke " + f + " {\"name\":\"l\",\"lease\":7} @1000\n1 info " + f + " null @5000\n"
                + call(applied, "get", "{'key':'a'}", "{'at':3,'count':0}")
                + call(applied, "changes", "{'from':1}", "{'at':3,'changes':[['l/0',2,'x',1,2],['l/7',3,'',1,3,7]]}")
                + grant(5_100, 8, revision, term)
                + grant(secondGrant, 9, revision, term)
                + more;
        History history = History.of(Lines.history(Lines.byTime(lines)).operations().stream()
                .map(this::onNode)
                .toList());
        return Outcomes.of(LaterFaults.check(new StoreChecker(), history));
    }

    private Operation onNode(Operation line) {
        boolean failed = line.ofClient() && line.type() == Operation.Type.INFO;
        return new Operation(
                line.index(),
                line.time(),
                line.process(),
                line.type(),
                line.f(),
                line.key(),
                line.value(),
                failed ? error.id() : null,
                "n1",
                failed ? error : null);
    }

    private static String grant(long time, long lease, long at, long leader) {
        return call(
                time,
                "grant",
                "{'seconds':60}",
                "{'at':%d,'lease':%d,'seconds':60,'leader':%d}".formatted(at, lease, leader));
    }
}
