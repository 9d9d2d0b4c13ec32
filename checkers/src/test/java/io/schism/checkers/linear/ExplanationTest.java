package io.schism.checkers.linear;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.MessageVerifier;
import io.schism.checkers.Verdict;
import io.schism.checkers.catalog.Models;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Verifies that a violation in a long key gets a true message and small evidence, from one reading of the archive. */
class ExplanationTest {
    private static final Budget BUDGET = Budget.ofDefaults().withThreads(1);
    private static final int LONG = FirstFailure.MAX_SEARCHED_CALLS + 500;

    private final List<Operation> operations = new ArrayList<>();
    private @Nullable Object key;

    private void call(String f, @Nullable Object value, Type outcome) {
        call(f, f.equals("read") ? null : value, value, outcome);
    }

    private void call(String f, @Nullable Object argument, @Nullable Object result, Type outcome) {
        int index = operations.size();
        int process = outcome == Type.INFO ? 2 + index : index / 2 % 2;
        operations.add(new Operation(index, index, process, Type.INVOKE, f, key, argument, null));
        operations.add(new Operation(index + 1, index + 1, process, outcome, f, key, result, null));
    }

    private void writes(int count) {
        LongStream.range(0, count).forEach(i -> call("write", (long) operations.size(), Type.OK));
    }

    private void reads(int count, long value) {
        LongStream.range(0, count).forEach(i -> call("read", value, Type.OK));
    }

    private IncrementalCheck feed(String model, HistoryArchive archive) {
        IncrementalCheck check =
                Linearizable.of(Models.named(model)).start(BUDGET, archive, Thresholds.ofSizes(512, 128));
        operations.forEach(check::accept);
        return check;
    }

    private CheckResult explained(String model) {
        History history = History.of(operations);
        AtomicInteger passes = new AtomicInteger();
        CheckResult result = feed(model, (from, to, consumer) -> {
                    passes.incrementAndGet();
                    HistoryArchive.of(history).read(from, to, consumer);
                })
                .finish();

        assertThat(result.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(passes).hasValue(1);
        assertThat(result.evidence().get(0).operations()).hasSizeLessThan(50);
        MessageVerifier.assertRecorded(history, result.evidence().get(0));
        assertThat(result.reason())
                .as("the message of a check without windows")
                .isEqualTo(Linearizable.of(Models.named(model))
                        .check(history, BUDGET)
                        .reason());
        return result;
    }

    @Test
    void showsDistantWriteOfStaleValue() {
        call("write", -1L, Type.OK);
        writes(LONG);
        reads(1, -1);
        writes(1);

        CheckResult result = explained("register");

        assertThat(result.reason()).startsWith("Stale read").endsWith("no operation wrote -1 in between");
        assertThat(result.evidence().get(0).operations()).hasSize(6).contains(operations.get(0));
        assertThat(result.evidence().get(0).details()).containsEntry("operationsBefore", LONG + 2L);
        assertThat(result.firstViolationTime()).hasValue(2L * LONG + 3);
    }

    @Test
    void namesDistantObserverOfIndeterminateWrite() {
        call("write", -1L, Type.INFO);
        reads(1, -1);
        writes(LONG);
        reads(1, -1);

        assertThat(explained("register").reason()).endsWith("because read by process 1 (operation 3) observed it");
    }

    @Test
    void namesDistantFailedWrite() {
        call("write", -1L, Type.FAIL);
        writes(LONG);
        reads(1, -1);

        assertThat(explained("register").reason()).startsWith("Aborted read").endsWith("(operation 1) failed");
    }

    @Test
    void namesDistantFutureWrite() {
        reads(1, -1);
        writes(LONG);
        call("write", -1L, Type.OK);

        assertThat(explained("register").reason()).startsWith("Future read");
    }

    @Test
    void reportsLostWriteOnlyIfEveryLaterReadLacksIt() {
        call("write", -1L, Type.OK);
        call("write", -2L, Type.OK);
        reads(LONG, -1);
        assertThat(explained("register").reason()).startsWith("Lost write");

        reads(1, -2);
        assertThat(explained("register").reason()).startsWith("Stale read");
    }

    @Test
    void showsFewCallsIfOnlyTheWholeKeyFailsOnItsOwn() {
        for (long version = 1; version <= LONG; version++) {
            call("write", Arrays.asList(null, version), List.of(version, version), Type.OK);
        }
        call("read", List.of(LONG - 1L, LONG - 1L), Type.OK);

        assertThat(explained("versioned-register").reason()).startsWith("Stale read");
    }

    @Test
    void namesElementThatLargeReadLacksOrInvents() {
        List<Long> elements = new ArrayList<>(LongStream.range(0, LONG).boxed().toList());
        elements.forEach(element -> call("add", element, Type.OK));
        call("read", List.copyOf(elements.subList(1, LONG)), Type.OK);
        assertThat(explained("set").reason()).endsWith("no operation removed 0 in between");

        operations.subList(2 * LONG, operations.size()).clear();
        elements.add(-1L);
        call("read", elements, Type.OK);
        assertThat(explained("set").reason()).endsWith("-1 was never added");
    }

    @Test
    void reportsFirstOfManyViolations() {
        for (int round = 0; round < 60; round++) {
            long stale = operations.size();
            writes(100);
            reads(1, stale);
        }

        assertThat(explained("register").reason()).contains("(operation 201) returned 0");
    }

    @Test
    void prefersLostWriteOnLaterKey() {
        key = "stale";
        writes(2);
        reads(1, 0);
        key = "lost";
        writes(LONG);
        reads(2, operations.size() - 4);

        CheckResult result = explained("register");

        assertThat(result.reason()).startsWith("Lost write");
        assertThat(result.firstViolationTime()).hasValue(5);
    }

    @Test
    void findsLostWriteBehindMoreStaleKeysThanItExamines() {
        for (long stale = 0; stale < 60; stale++) {
            key = stale;
            long first = operations.size();
            writes(2);
            reads(1, first);
            writes(997);
        }
        assertThat(checkedInWindows().reason())
                .startsWith("Stale read")
                .endsWith("10 other invalid keys went unexamined, and may have lost writes");

        key = "lost";
        writes(1_000);
        reads(2, operations.size() - 4);
        assertThat(checkedInWindows().reason()).startsWith("Lost write").doesNotContain("unexamined");
        assertThat(Linearizable.of(Models.named("register"))
                        .check(History.of(operations), BUDGET)
                        .reason())
                .startsWith("Lost write");
    }

    private CheckResult checkedInWindows() {
        return feed("register", HistoryArchive.of(History.of(operations))).finish();
    }

    @Test
    void staysInvalidIfBudgetEndsInExplanation() {
        writes(2 * LONG);
        reads(1, 0);
        HistoryArchive archive = HistoryArchive.of(History.of(operations));

        CheckResult result = feed("register", (from, to, consumer) -> {
                    Thread.currentThread().interrupt();
                    archive.read(from, to, consumer);
                })
                .finish();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(result.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(result.reason()).contains("at operation " + (operations.size() - 1), "no counterexample");
    }
}
