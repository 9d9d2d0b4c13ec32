package io.schism.api.spi.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import io.schism.checkers.spi.consistency.Convergence;
import io.schism.checkers.spi.consistency.HeldGuarantee;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Seeds bugs behind an anomaly that the declared guarantee tolerates, on the same key. */
class GuaranteedWorkloadTest {
    private final List<Operation> history = new ArrayList<>();
    private String workload = "";
    private long time;
    private int process;

    @ParameterizedTest
    @CsvSource({
        "register, eventual, eventual",
        "set, eventual, eventual",
        "counter, eventual, eventual",
        "append, read-committed, serializable",
        "append, causal-cerone, serializable",
        "wr, snapshot-isolation, serializable"
    })
    void toleratesAndCountsAStaleRead(String name, String guarantee, String held) {
        startWithStaleRead(name);
        settle();
        read("n1", 2);
        read("n2", 2);

        CheckResult weak = check(guarantee);
        assertThat(weak.verdict()).as(weak.reason()).isEqualTo(Verdict.VALID);
        assertThat(held(weak).strongestHeld()).contains(held);
        assertThat(held(weak).toleratedCounts()).isEqualTo(Map.of("stale-read", 1L));
        assertThat(weak.find("linearizable")).isEmpty();

        CheckResult strict = check();
        assertThat(strict.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(held(strict).strongestHeld()).contains(held);
        assertThat(held(strict).toleratedCounts()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "register, linearizable",
        "set, no-stale-reads",
        "counter, no-stale-reads",
        "append, strict-serializable"
    })
    void namesAStrongerGuaranteeThanTheDeclaredOne(String name, String held) {
        workload = name;
        write(1);
        read("n2", 1);

        assertThat(held(check(weakest())).strongestHeld()).contains(held);
    }

    @ParameterizedTest
    @ValueSource(strings = {"register", "set", "counter", "append", "wr"})
    void reportsALostWrite(String name) {
        startWithStaleRead(name);
        settle();
        read("n1", 1);
        read("n2", 1);

        assertInvalid(weakest(), "lost-write");
        assertThat(held(check(weakest())).strongestHeld()).isEmpty();
        assertThat(held(check()).strongestHeld()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1, true", "2, false"})
    void reportsALostWriteWhenAnotherOptionIsGiven(long writes, boolean invalid) {
        startWithStaleRead("append");
        settle();
        read("n1", writes);
        CheckerOptions options = new CheckerOptions(
                null,
                CheckerOptions.ofDefaults().nullRead(),
                List.of("read-committed"),
                List.of("G1a"),
                false,
                false,
                false,
                false,
                true);

        assertThat(ClientWorkloads.operation(workload, "").checkers(options).stream()
                        .map(checker -> checker.check(History.of(history), Budget.ofDefaults()))
                        .anyMatch(result -> result.verdict() == Verdict.INVALID))
                .isEqualTo(invalid);
    }

    @ParameterizedTest
    @ValueSource(strings = {"register", "set", "counter", "append", "wr"})
    void reportsAReplicaThatNeverCatchesUp(String name) {
        startWithStaleRead(name);
        settle();
        read("n2", 1);
        read("n1", 2);

        assertInvalid(weakest(), "replicas-diverged");
    }

    @ParameterizedTest
    @ValueSource(strings = {"register", "set", "counter", "append", "wr"})
    void reportsAValueThatWasNeverWritten(String name) {
        startWithStaleRead(name);
        read("n2", 3);
        settle();
        read("n1", 2);

        assertInvalid(weakest(), "unexpected-write");
    }

    @ParameterizedTest
    @CsvSource({"append, append", "wr, w"})
    void toleratesADirtyReadButNoAbortedWriteThatStays(String name, String f) {
        startWithStaleRead(name);
        List<?> aborted = List.of(step(f, 0, 3L));
        add(++process, Type.INVOKE, "n1", "txn", aborted);
        add(process, Type.FAIL, "n1", "txn", aborted);
        read("n1", 3);
        settle();
        read("n1", 2);
        assertThat(check("read-uncommitted").verdict()).isEqualTo(Verdict.VALID);

        read("n1", 3);
        assertInvalid("read-uncommitted", "unexpected-write");
    }

    @Test
    void reportsAnIndeterminateAppendThatVanishesUnlessItsReadMayBeDirty() {
        startWithStaleRead("append");
        List<?> indeterminate = List.of(step("append", 0, 3L));
        add(++process, Type.INVOKE, "n1", "txn", indeterminate);
        add(process, Type.INFO, "n1", "txn", indeterminate);
        read("n1", 3);
        settle();
        read("n1", 2);

        assertInvalid("read-committed", "lost-write");
        assertThat(check("read-uncommitted").verdict()).isEqualTo(Verdict.VALID);
        assertThat(held(check("read-uncommitted")).strongestHeld()).contains("read-uncommitted");
    }

    @ParameterizedTest
    @CsvSource({
        "wr, w, read-committed, OK, INVALID",
        "wr, w, read-committed, INFO, VALID",
        "append, append, read-uncommitted, OK, INVALID"
    })
    void reportsReplicasThatOrderConcurrentWritesDifferently(
            String name, String f, String guarantee, Type outcome, Verdict verdict) {
        startWithStaleRead(name);
        List<?> concurrent = List.of(step(f, 0, 3L));
        add(0, Type.INVOKE, "n2", "txn", concurrent);
        write(4);
        add(0, outcome, "n2", "txn", concurrent);
        settle();
        readValue("n1", name.equals("wr") ? 4L : List.of(1L, 2L, 3L, 4L));
        assertThat(check(guarantee).verdict()).isEqualTo(Verdict.VALID);

        readValue("n2", name.equals("wr") ? 3L : List.of(1L, 2L, 4L, 3L));
        assertThat(check(guarantee).verdict()).isEqualTo(verdict);
    }

    @ParameterizedTest
    @ValueSource(strings = {"set", "append"})
    void reportsADuplicatedWrite(String name) {
        startWithStaleRead(name);
        settle();
        readValue("n1", List.of(1L, 2L, 2L));

        assertInvalid(weakest(), "unexpected-write");
    }

    @ParameterizedTest
    @ValueSource(strings = {"register", "set", "counter", "append", "wr"})
    void isUnknownIfTheRunEndsBeforeTheReplicasCouldConverge(String name) {
        startWithStaleRead(name);

        CheckResult result = check(weakest());
        assertThat(result.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(held(result).strongestHeld()).isEmpty();
    }

    @Test
    void doesNotCountTimeUnderAFaultAsTimeToConverge() {
        startWithStaleRead("set");
        settle();
        history.add(new Operation(history.size(), time, Operation.NEMESIS, Type.INFO, "heal", null, null, null));
        read("n2", 1);

        assertThat(check("eventual").verdict()).isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void doesNotCountAnActiveFaultAsTimeToConverge() {
        startWithStaleRead("set");
        fault("begun");
        settle();
        read("n2", 1);
        fault("healed");
        settle();
        read("n2", 2);

        assertThat(check("eventual").verdict()).isEqualTo(Verdict.VALID);
    }

    @ParameterizedTest
    @CsvSource({"2, UNKNOWN", "1, INVALID"})
    void letsAReadBeforeTheLastFaultShowALossButNotConvergence(long writes, Verdict verdict) {
        startWithStaleRead("set");
        settle();
        read("n2", writes);
        fault("begun");
        fault("healed");

        assertThat(check("eventual").verdict()).isEqualTo(verdict);
    }

    @ParameterizedTest
    @ValueSource(strings = {"register", "set", "counter"})
    void isUnknownIfEveryFinalReadFails(String name) {
        workload = name;
        write(1);
        read("n1", 1);
        fault("begun");
        fault("healed");
        settle();
        for (int attempt = 0; attempt < 5; attempt++) {
            add(++process, Type.INVOKE, "n1", "read", null);
            add(process, Type.INFO, "n1", "read", null);
        }

        assertThat(ClientWorkloads.operation(workload, "").checkers(CheckerOptions.ofDefaults()).stream()
                        .map(checker -> checker.check(History.of(history), Budget.ofDefaults()))
                        .map(CheckResult::verdict))
                .contains(Verdict.UNKNOWN);
    }

    @ParameterizedTest
    @CsvSource({"9, UNKNOWN", "1, INVALID"})
    void doesNotCountALongStallOfTheHarnessAsTimeToConverge(long seconds, Verdict verdict) {
        startWithStaleRead("set");
        settle();
        long since = time - Duration.ofSeconds(seconds).toNanos();
        for (String phase : List.of("begun", "healed")) {
            Map<String, Object> stall = Map.of("id", -1L, "phase", phase, "since", since);
            history.add(new Operation(history.size(), time, Operation.NEMESIS, Type.INFO, "stall", null, stall, null));
        }
        read("n2", 1);

        assertThat(check("eventual").verdict()).isEqualTo(verdict);
    }

    @ParameterizedTest
    @CsvSource({"3, VALID", "2, INVALID"})
    void requiresCompareAndSetToBeAtomicUnderStaleReads(long from, Verdict verdict) {
        startWithStaleRead("register");
        call("n1", "cas", List.of(2L, 3L), List.of(2L, 3L));
        call("n2", "cas", List.of(from, 4L), List.of(from, 4L));
        settle();
        read("n1", 4);

        assertThat(check("eventual").verdict()).isEqualTo(verdict);
    }

    @Test
    void toleratesWriteSkewUnderSnapshotIsolation() {
        writeSkew();
        finalReads();

        CheckResult result = check("read-committed");
        assertThat(result.verdict()).as(result.reason()).isEqualTo(Verdict.VALID);
        assertThat(held(result).describe())
                .startsWith(
                        "Strongest guarantee that held: snapshot-isolation (required: read-committed; tolerated: G2-item × 1");
        assertInvalid("serializable", "G2-item");
        assertThat(held(check("serializable")).strongestHeld()).contains("snapshot-isolation");
    }

    @Test
    void reportsCircularInformationFlowBesideWriteSkew() {
        writeSkew();
        List<?> first = List.of(step("append", 0, 2L), step("r", 1, List.of(1L, 2L)));
        add(0, Type.INVOKE, "n1", "txn", List.of(step("append", 0, 2L), step("r", 1, null)));
        transaction(step("append", 1, 2L), step("r", 0, List.of(1L, 2L)));
        add(0, Type.OK, "n1", "txn", first);
        settle();
        transaction(step("r", 0, List.of(1L, 2L)), step("r", 1, List.of(1L, 2L)));

        assertInvalid("read-committed", "G1c");
        assertThat(held(check("read-committed")).strongestHeld()).contains("read-uncommitted");
    }

    private void writeSkew() {
        workload = "append";
        transaction(step("r", 0, null), step("append", 1, 1L));
        transaction(step("r", 1, null), step("append", 0, 1L));
    }

    private void finalReads() {
        settle();
        transaction(step("r", 0, List.of(1L)), step("r", 1, List.of(1L)));
    }

    private void startWithStaleRead(String name) {
        workload = name;
        write(1);
        write(2);
        read("n2", 1);
    }

    private String weakest() {
        return transactional() ? "read-uncommitted" : "eventual";
    }

    private boolean transactional() {
        return workload.equals("append") || workload.equals("wr");
    }

    private void write(long number) {
        switch (workload) {
            case "register" -> call("n1", "write", number, number);
            case "set" -> call("n1", "add", number, number);
            case "counter" -> call("n1", "add", 1L, 1L);
            default -> transaction(step(workload.equals("wr") ? "w" : "append", 0, number));
        }
    }

    /** Records a read of the state after a number of writes. */
    private void read(String node, long writes) {
        boolean lists = workload.equals("set") || workload.equals("append");
        readValue(node, lists ? List.of(1L, 2L, 3L).subList(0, (int) writes) : writes);
    }

    private void readValue(String node, Object value) {
        if (transactional()) {
            call(node, "txn", List.of(step("r", 0, null)), List.of(step("r", 0, value)));
        } else {
            call(node, "read", null, value);
        }
    }

    private static List<?> step(String f, long key, @Nullable Object value) {
        return Arrays.asList(f, key, value);
    }

    private void transaction(List<?>... steps) {
        List<?> requested = Arrays.stream(steps)
                .map(step -> "r".equals(step.get(0)) ? Arrays.asList("r", step.get(1), null) : step)
                .toList();
        call("n1", "txn", requested, List.of(steps));
    }

    private void call(String node, String f, @Nullable Object argument, Object result) {
        add(++process, Type.INVOKE, node, f, argument);
        add(process, Type.OK, node, f, result);
    }

    private void add(int caller, Type type, String node, String f, @Nullable Object value) {
        history.add(
                new Operation(history.size(), ++time, caller, type, f, transactional() ? null : 0L, value, null, node));
    }

    private void fault(String phase) {
        Map<String, Object> value = Map.of("id", 1L, "phase", phase);
        history.add(
                new Operation(history.size(), ++time, Operation.NEMESIS, Type.INFO, "partition", null, value, null));
    }

    private void settle() {
        time += Convergence.SETTLE_TIME.toNanos();
    }

    private CheckResult check(String... guarantee) {
        return ClientWorkloads.operation(workload, "")
                .checkers(CheckerOptions.ofDefaults()
                        .withConsistency(List.of(guarantee))
                        .withOwnRun(true))
                .get(0)
                .check(History.of(history), Budget.ofDefaults());
    }

    private void assertInvalid(String guarantee, String anomaly) {
        CheckResult result = check(guarantee);
        assertThat(result.verdict()).as(result.reason()).isEqualTo(Verdict.INVALID);
        assertThat(result.allEvidence().findFirst().orElseThrow().anomaly().id())
                .isEqualTo(anomaly);
    }

    private static HeldGuarantee held(CheckResult result) {
        return HeldGuarantee.in(result).orElseThrow();
    }
}
