package io.schism.checkers.spi.progress;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Lines;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Scripted histories; times are in seconds, and each kind of operation is sent ten times a second by default. */
class LivenessTest {
    private static final String QUOTA = "other: etcdserver: mvcc: database space exceeded";
    private static final String TIMEOUT = "timeout: no response";

    private final List<Operation> operations = new ArrayList<>();
    private long intervalMillis = 100;
    private @Nullable Object value;
    private @Nullable String node;

    @Test
    void isValidWhileEveryKindSucceeds() {
        ok("read", 0, 30);
        ok("write", 0, 30);

        assertThat(run().verdict()).isEqualTo(Verdict.VALID);
        assertThat(guarantee().verdict()).isEqualTo(Verdict.VALID);
        assertThat(file().verdict()).isEqualTo(Verdict.VALID);
    }

    @ParameterizedTest
    @CsvSource({
        "read, write, INFO, " + QUOTA,
        "read, write, INFO, " + TIMEOUT,
        "write, read, FAIL, " + TIMEOUT,
        "read, add, FAIL, the node refused: disk full",
        "keep-alive, grant, FAIL, invalid-request: too large",
        "delete, put, INFO, " + QUOTA
    })
    void oneKindDoesNotHideAnotherThatStopped(String healthy, String stopped, Type type, String error) {
        ok(healthy, 0, 31);
        ok(stopped, 0, 19);
        send(stopped, 19, 31, type, error);

        assertThat(run().verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(run().reason())
                .isEqualTo("no " + stopped + " succeeded after 19.0 s, although clients tried until 30.9 s:"
                        + " 120 of 120 attempts ended with \"" + error.replace("other: ", "") + "\"");
        assertThat(file().reason()).isEqualTo(run().reason());
        assertThat(guarantee().verdict()).isEqualTo(Verdict.INVALID);
    }

    @Test
    void readOnlyTransactionsDoNotHideTransactionsThatWrite() {
        value = List.of(List.of("r", "x", 1L));
        ok("txn", 0, 30);
        value = List.of(List.of("r", "x", 1L), List.of("append", "x", 1L));
        ok("txn", 0, 20);
        send("txn", 20, 30, Type.INFO, TIMEOUT);

        assertThat(run().reason()).startsWith("no txn succeeded after 20.0 s");
    }

    @ParameterizedTest
    @CsvSource({QUOTA + ", UNKNOWN", TIMEOUT + ", VALID"})
    void frequentFaultsExplainTimeoutsButNotRejections(String error, Verdict verdict) {
        ok("read", 0, 30);
        ok("write", 0, 20);
        send("write", 20, 30, Type.INFO, error);
        for (int second = 0; second < 30; second += 3) {
            fault(second, second + 2);
        }

        assertThat(run().verdict()).isEqualTo(verdict);
    }

    @Test
    void separatesThousandsOfAttempts() {
        ok("read", 0, 120);
        send("write", 0, 120, Type.FAIL, QUOTA);

        assertThat(run().reason())
                .endsWith("1,200 of 1,200 attempts ended with \"etcdserver: mvcc: database space exceeded\"");
    }

    @Test
    void isUnknownWhenEverythingStops() {
        ok("read", 0, 20);
        send("read", 20, 24, Type.FAIL, TIMEOUT);

        assertThat(run().verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(run().reason()).startsWith("no operation succeeded after 20.0 s");
    }

    @ParameterizedTest
    @CsvSource({"read, n2, VALID", "read, n1, UNKNOWN", "write, n2, UNKNOWN"})
    void finalReadsThatOnlyFollowersRefuseAreNoStall(String f, String asked, Verdict verdict) {
        node = "n1";
        ok("write", 0, 4);
        ok("read", 0, 5);
        node = "n3";
        send("read", 5, 15, Type.FAIL, "not-leader: ask n1");
        node = asked;
        send(f, 5, 15, Type.FAIL, "not-leader: ask n1");

        assertThat(run().verdict()).isEqualTo(verdict);
        assertThat(file().verdict()).isEqualTo(verdict);
    }

    @ParameterizedTest
    @CsvSource({"0, UNKNOWN", "19, VALID", "40, UNKNOWN"})
    void readsThatOtherNodesRefuseDuringTheWorkloadAreAStall(int writesUntil, Verdict verdict) {
        node = "n1";
        ok("write", 0, writesUntil);
        ok("read", 0, 20);
        node = "n2";
        send("read", 20, 40, Type.INFO, TIMEOUT);

        assertThat(run().verdict()).isEqualTo(verdict);
    }

    @Test
    void isUnknownWhenAKindStallsForMostOfTheRun() {
        ok("read", 0, 12);
        send("write", 0, 9, Type.INFO, TIMEOUT);
        ok("write", 9, 12);

        assertThat(run().verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(run().reason()).startsWith("no write succeeded for 8.9 s of 11.9 s while no fault was active");
        assertThat(file().verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void aLongStallThatEndedViolatesOnlyTheGuarantee() {
        ok("read", 0, 20);
        send("read", 20, 32, Type.INFO, TIMEOUT);
        ok("read", 32, 40);

        assertThat(run().verdict()).isEqualTo(Verdict.VALID);
        assertThat(guarantee().verdict()).isEqualTo(Verdict.INVALID);
        assertThat(guarantee().reason()).startsWith("no operation succeeded from 20.0 s to 31.9 s");
    }

    @Test
    void nothingHasToSucceedWhileAllNodesAreDown() {
        for (String f : List.of("read", "write")) {
            ok(f, 0, 2);
            send(f, 2, 25, Type.INFO, TIMEOUT);
            ok(f, 25, 27);
        }
        fault(2, 24);

        assertThat(run().verdict()).isEqualTo(Verdict.VALID);
        assertThat(guarantee().verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void aSlowRestartThatOnlyTheFinalReadsOutlastIsValid() {
        for (String f : List.of("read", "write")) {
            ok(f, 0, 15);
            send(f, 15, 30, Type.FAIL, "not-sent: connection refused");
        }
        fault(15, 18);
        ok("read", 35, 36);

        assertThat(run().verdict()).isEqualTo(Verdict.VALID);
    }

    @ParameterizedTest
    @CsvSource({"17, 18, VALID", "50, 51, UNKNOWN"})
    void excusesSlowRestartOfAllNodesOnlyDuringRecovery(int recovered, int end, Verdict expected) {
        for (String f : List.of("read", "write")) {
            ok(f, 0, 2);
            send(f, 2, recovered, Type.FAIL, "not-sent: connection refused");
            ok(f, recovered, end);
        }
        fault(2, 4);

        assertThat(run().verdict()).isEqualTo(expected);
    }

    @Test
    void isUnknownWhenWritesDoNotRecoverFromAFault() {
        ok("read", 0, 30);
        ok("write", 0, 15);
        send("write", 15, 30, Type.INFO, TIMEOUT);
        fault(15, 18);

        assertThat(run().reason()).startsWith("no write succeeded after 15.0 s");
    }

    @Test
    void anElectionAtTheEndIsValid() {
        ok("read", 0, 30);
        ok("write", 0, 26);
        send("write", 26, 30, Type.INFO, TIMEOUT);

        assertThat(run().verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void isUnknownWhenNothingSucceededAfterTheFirstFault() {
        ok("read", 0, 2);
        send("read", 2, 10, Type.FAIL, TIMEOUT);
        fault(2, 10);

        assertThat(run().verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(run().reason()).startsWith("no operation succeeded after the first fault at 2.0 s");
    }

    @Test
    void aFewFailuresAtALowRateAreValid() {
        intervalMillis = 2_000;
        ok("read", 0, 60);
        ok("write", 0, 52);
        send("write", 52, 60, Type.INFO, TIMEOUT);
        ok("transfer", 0, 40);
        send("transfer", 40, 60, Type.FAIL, "not enough money");

        assertThat(run().verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void failedPreconditionsAndWaitingForALockAreNoStall() {
        ok("read", 0, 30);
        ok("cas", 0, 1);
        send("cas", 1, 30, Type.FAIL, "the value was another");
        ok("acquire", 0, 1);
        send("acquire", 1, 30, Type.INFO, TIMEOUT);

        assertThat(run().verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void aRareKindThatNeverSucceededIsACoverageGap() {
        ok("get", 0, 30);
        ok("put", 0, 30);
        intervalMillis = 3_000;
        send("resign", 0, 30, Type.INFO, TIMEOUT);

        assertThat(run().verdict()).isEqualTo(Verdict.VALID);
        assertThat(run().details()).containsEntry("neverSucceeded", List.of("resign"));
        assertThat(Liveness.coverageGap(CheckResult.compose("run", List.of(run()))))
                .hasValue("coverage gap: no resign succeeded (10 of 10 attempts ended with \"" + TIMEOUT + "\")");
    }

    @Test
    void aFrequentKindThatNeverSucceededIsUnknown() {
        ok("read", 0, 10);
        ok("write", 0, 10);
        send("cas", 0, 10, Type.FAIL, "the value was another");

        assertThat(run().verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(run().reason()).startsWith("no cas succeeded: 100 of 100 attempts");
    }

    @ParameterizedTest
    @CsvSource({"start, VALID", "stop, UNKNOWN"})
    void aFaultOfAnotherToolLastsUntilItIsStopped(String last, Verdict verdict) {
        ok("read", 0, 30);
        ok("write", 0, 10);
        send("write", 10, 30, Type.INFO, TIMEOUT);
        add(10_000, Operation.NEMESIS, Type.INFO, "start", null, null);
        add(15_000, Operation.NEMESIS, Type.INFO, last, null, null);

        assertThat(file().verdict()).isEqualTo(verdict);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "0 invoke add 1;0 ok add 1;1 invoke read;1 fail read | no read succeeded: 1 of 1 attempt failed",
                "0 invoke add 1;1 invoke read;1 ok read [] | no write succeeded: 1 of 1 attempt never completed",
                "0 invoke add 1;0 ok add 1 | the history has no read, so lost writes would go unnoticed",
                "0 invoke add 1;1 invoke read;1 ok read [1] | checked",
                "0 invoke acquire;0 ok acquire | checked"
            })
    void aFileWithoutTimesNeedsASuccessfulReadAndWrite(String lines, String reason) {
        History history = Lines.history(lines.replace(';', '\n'));

        assertThat(Liveness.require(CheckResult.valid("model", "checked"), history)
                        .reason())
                .isEqualTo(reason);
    }

    @ParameterizedTest
    @CsvSource({"60, false, INVALID", "9, false, VALID", "60, true, VALID"})
    void aRequestThatHangsAndThenSucceedsIsAStall(int seconds, boolean underFault, Verdict expected) {
        ok("read", 0, 5);
        ok("write", 0, 5);
        add(5_000, 9_999, Type.INVOKE, "write", value, null);
        add((5 + seconds) * 1_000L, 9_999, Type.OK, "write", value, null);
        ok("read", 5 + seconds, 10 + seconds);
        if (underFault) {
            fault(5, seconds);
        }

        assertThat(guarantee().verdict()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"read, 60, INVALID", "read, 9, VALID", "write, 60, VALID"})
    void onlyItsOwnKindHidesARequestThatHangs(String meanwhile, int seconds, Verdict expected) {
        ok("read", 0, 5);
        ok("write", 0, 5);
        add(5_000, 9_999, Type.INVOKE, "write", value, null);
        add((5 + seconds) * 1_000L, 9_999, Type.OK, "write", value, null);
        ok(meanwhile, 5, 10 + seconds);

        assertThat(guarantee().verdict()).isEqualTo(expected);
    }

    @Test
    void aLongPollIsNoStall() {
        ok("read", 0, 5);
        ok("write", 0, 5);
        add(5_000, 9_999, Type.INVOKE, "subscribe", value, null);
        add(65_000, 9_999, Type.OK, "subscribe", value, null);

        assertThat(guarantee().verdict()).isEqualTo(Verdict.VALID);
    }

    private CheckResult run() {
        return Liveness.ofRun().check(history(), Budget.ofDefaults());
    }

    private CheckResult guarantee() {
        return Liveness.asGuarantee().check(history(), Budget.ofDefaults());
    }

    private CheckResult file() {
        return Liveness.require(CheckResult.valid("model", "checked"), history());
    }

    private History history() {
        return History.of(operations.stream()
                .sorted(Comparator.comparingLong(Operation::time))
                .toList());
    }

    private void ok(String f, int from, int to) {
        send(f, from, to, Type.OK, null);
    }

    private void send(String f, int from, int to, Type outcome, @Nullable String error) {
        for (long millis = from * 1000L; millis < to * 1000L; millis += intervalMillis) {
            int process = operations.size();
            add(millis, process, Type.INVOKE, f, value, null);
            add(millis + 10, process, outcome, f, value, error);
        }
    }

    private void fault(int from, int to) {
        add(from * 1000L, Operation.NEMESIS, Type.INFO, "kill", Map.of("id", from, "phase", "begun"), null);
        add(to * 1000L, Operation.NEMESIS, Type.INFO, "kill", Map.of("id", from, "phase", "healed"), null);
    }

    private void add(long millis, int process, Type type, String f, @Nullable Object value, @Nullable String error) {
        operations.add(new Operation(
                operations.size(), millis * 1_000_000, process, type, f, null, value, error, node, null, Map.of()));
    }
}
