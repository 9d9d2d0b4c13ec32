package io.schism.checkers.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.Trials;
import io.schism.checkers.Unchecked;
import io.schism.checkers.Verdict;
import io.schism.checkers.bench.GeneratedHistories;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.check.BudgetMeter;
import io.schism.checkers.txn.TransactionReader.Source;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares the incremental list-append check with the analysis of the whole graph. */
class RetirementTest {
    private static final Budget BUDGET = Budget.ofDefaults();
    private static final ListAppend STRICT =
            new ListAppend(IsolationOptions.builder().emptyAtStart(true).build());
    private static final HistoryArchive NO_ARCHIVE = (from, to, consumer) -> {
        throw new AssertionError("the history was read again");
    };

    /** Each row has an anomaly, the start of a history, an end that shows the anomaly, and a valid end. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            G0                     | ax1 ay1 & ax2 ay2            | rx[1,2] ; ry[2,1] | rx[2,1] ; ry[2,1]
            G0-realtime            | ax1 ; ax2                    | rx[2,1]           | rx[1,2]
            G0-realtime            | ?ax1 ay1 ; ry[1] ; ax2 ; ax3 | rx[1,3,2]         | rx[1,2,3]
            G1c-realtime           | ?ax1 ay1 ; ry[1] ; ax2       | rx[2,1]           | rx[1,2]
            G1c                    | ax1 ay1 & ry[1] az1 & rz[1] ax2 | rx[2,1]        | rx[1,2]
            G-single-item          | ax1 ay1 & ry[1] rz & az1 ax2 | rx[2,1]           | rx[1,2]
            G-single-item          | ?ax1 ay1 ; rx                | rx[1] ry          | rx[1] ry[1]
            G-single-item-realtime | ax1 ; ax2 ; rx[1,2]          | rx[1]             | rx[1,2]
            G-single-item-realtime | ax1                          | rx                | rx[1]
            G-single-item-realtime | ?ax1 ; rx                    | rx[1] ; rx        | rx ; rx[1]
            G-nonadjacent-item     | ?ax1 ; ?ay1                  | rx[1] ry & rx ry[1] | rx[1] ry & rx[1] ry[1]
            G2-item                | ax1 ry & ay1 rz & az1 ax2 ; ry[1] rz[1] | rx[2,1] | rx[1,2]
            G1a                    | -ax1                         | rx[1]             | rx
            G1b                    | ax1 ax2 ; rx[1,2]            | rx[1]             | rx[1,2]
            dirty-update           | -ax1 ; ax2                   | rx[1,2]           | rx[2]
            lost-update            | rx ax1 ; rx[1]               | rx ax2            | rx[1] ax2
            incompatible-order     | ax1 & ax2 ; rx[1,2]          | rx[2,1]           | rx[1,2]
            duplicate-elements     | ax1 ; rx[1]                  | rx[1,1]           | rx[1]
            unwritten-read         | ax1 ; rx[1]                  | rx[1,7]           | rx[1]
            cyclic-versions        | ax1 ax2                      | rx[2,1]           | rx[1,2]
            internal               | ax1 ; rx[1]                  | ax2 rx[1]         | ax2 rx[1,2]
            future-read            | ax1 ; rx[1]                  | rx[1,2] ax2       | rx[1] ax2
            """)
    void detectsAnomalyLongAfterItsStart(String anomaly, String start, String end, String validEnd) {
        History history = separated(start, "append-1k", end);
        IncrementalCheck check = consume(history, BUDGET, HistoryArchive.of(history));
        IncrementalCheck control = consume(separated(start, "append-1k", validEnd), BUDGET, NO_ARCHIVE);

        assertThat(check.violated()).isTrue();
        CheckResult result = check.finish();
        assertThat(result).isEqualTo(wholeGraph(STRICT, history));
        assertThat(result.evidence()).extracting(found -> found.anomaly().id()).contains(anomaly);
        assertThat(control.violated()).isFalse();
        assertThat(control.finish().verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    @Tag(Trials.TAG)
    @Tag("slow")
    void monitorProvesExactlyTheValidHistories() {
        int trials = Trials.of(20_000);
        int valid = 0;
        for (int seed = 0; seed < trials; seed++) {
            History history = FaultyLists.generate(seed);
            boolean expected = wholeGraph(STRICT, history).verdict() == Verdict.VALID;
            valid += expected ? 1 : 0;

            assertThat(proves(history, AppendMonitor.MAX_WAITING))
                    .as("seed %d", seed)
                    .isEqualTo(expected);
            assertThat(!expected && proves(history, seed % 12))
                    .as("seed %d", seed)
                    .isFalse();
        }
        assertThat(valid).isBetween(trials / 5, trials * 4 / 5);
    }

    @ParameterizedTest
    @Tag(Trials.TAG)
    @CsvSource({"strict-serializable", "serializable", "strong-snapshot-isolation", "read-committed"})
    void returnsTheResultOfTheWholeGraph(String model) {
        ListAppend checker = new ListAppend(
                IsolationOptions.builder().consistencyModels(model).build());
        for (int seed = 0; seed < Trials.of(1_000); seed++) {
            History history = FaultyLists.generate(seed);
            IncrementalCheck check = checker.start(BUDGET, HistoryArchive.of(history));
            history.operations().forEach(check::accept);
            boolean violated = check.violated();
            CheckResult result = check.finish();

            assertThat(result).as("seed %d", seed).isEqualTo(wholeGraph(checker, history));
            assertThat(violated && result.verdict() == Verdict.VALID)
                    .as("seed %d", seed)
                    .isFalse();
        }
    }

    @ParameterizedTest
    @CsvSource({"ax1 ; rx[1]", "-ax1", "?ax1"})
    void reportsUnknownWhenOldValueIsAppendedAgain(String start) {
        CheckResult result = STRICT.check(separated(start, "append-1k", "ax1"), BUDGET);

        assertThat(result.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(result.reason()).contains("more than once");
    }

    @Test
    void retiresPastTransactionThatNeverCompletes() {
        List<Operation> operations =
                new ArrayList<>(TxnHistory.of("9999 > ax1 ry").operations());
        GeneratedHistories.generate("append-10k", operations::add);
        AppendMonitor bounded = new AppendMonitor(600_000, 500);
        AppendMonitor unbounded = new AppendMonitor(600_000, Integer.MAX_VALUE);

        assertThat(operations.stream().allMatch(each -> bounded.accept(each) == null))
                .isTrue();
        assertThat(operations.stream().allMatch(each -> unbounded.accept(each) == null))
                .isFalse();
    }

    @Test
    @Tag("slow")
    void reportsFirstViolationWhenWholeGraphExceedsMemory() {
        History history = separated("ax1 ; rx[1]", "append-60k-info1-fail5", "rx");

        CheckResult result = consume(history, BUDGET.withBytes(12_000_000), HistoryArchive.of(history))
                .finish();

        assertThat(result.evidence())
                .extracting(found -> found.anomaly().id())
                .containsExactly("G-single-item-realtime");
        assertThat(result.reason()).contains("the check stopped at operation 120005", "memory limit");
    }

    @ParameterizedTest
    @CsvSource({"0, UNKNOWN", "100, INVALID"})
    void reportsOnlyWhatRemainsOnDisk(long firstDeleted, Verdict expected) {
        History history = separated("ax1 ; ax2 ; rx[1,2]", "append-1k", "rx[1]");
        IncrementalCheck check = consume(history, BUDGET, new HistoryArchive() {
            @Override
            public void read(long from, long to, Consumer<Operation> consumer) {
                HistoryArchive.of(history).read(from, Math.min(to, firstDeleted), consumer);
                HistoryArchive.of(history).read(Math.max(from, 500), to, consumer);
            }

            @Override
            public boolean deleted(long index) {
                return index >= firstDeleted && index < 500;
            }
        });

        assertThat(check.violated()).isEqualTo(expected == Verdict.INVALID);
        assertThat(check.unchecked()).isNotEqualTo(Unchecked.NOTHING);
        CheckResult result = check.finish();
        assertThat(result.verdict()).isEqualTo(expected);
        assertThat(result.reason()).contains("deleted from disk").doesNotContain("unwritten-read");
    }

    private static boolean proves(History history, int maxWaiting) {
        AppendMonitor monitor = new AppendMonitor(Long.MAX_VALUE, maxWaiting);
        return history.operations().stream().allMatch(operation -> monitor.accept(operation) == null);
    }

    private static CheckResult wholeGraph(ListAppend checker, History history) {
        return checker.analyze(Source.of(history), history.invocations(), null, BudgetMeter.start(BUDGET));
    }

    private static IncrementalCheck consume(History history, Budget budget, HistoryArchive archive) {
        IncrementalCheck check = STRICT.start(budget, archive);
        history.operations().forEach(check::accept);
        return check;
    }

    /** Puts a generated history on other keys between two scripts. */
    private static History separated(String start, String generated, String end) {
        List<Operation> operations = new ArrayList<>();
        Consumer<Operation> add = operation -> operations.add(operation.withIndex(operations.size()));
        script(start, 1_000_000).forEach(add);
        GeneratedHistories.generate(generated, add);
        script(end, 2_000_000).forEach(add);
        return History.of(operations);
    }

    /** {@code &} joins concurrent transactions and {@code ;} sequential ones. The rest is as in {@link TxnHistory}. */
    private static List<Operation> script(String script, int firstProcess) {
        List<String> lines = new ArrayList<>();
        int process = firstProcess;
        for (String stage : script.split(" ; ")) {
            List<String> completions = new ArrayList<>();
            for (String transaction : stage.split(" & ")) {
                String steps = transaction.replaceFirst("^[-?]", "");
                lines.add(++process + " > " + steps.replaceAll("\\[\\S*", ""));
                completions.add(
                        process + " " + (steps.equals(transaction) ? '+' : transaction.charAt(0)) + " " + steps);
            }
            lines.addAll(completions);
        }
        return TxnHistory.of(lines.toArray(String[]::new)).operations();
    }
}
