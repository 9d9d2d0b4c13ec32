package io.schism.core.spi.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Anomaly;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Evidence;
import io.schism.checkers.catalog.Models;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.linear.Linearizable;
import io.schism.checkers.spi.check.CombinedChecker;
import io.schism.checkers.spi.set.SetFull;
import io.schism.results.spi.cluster.ViolationCalls;
import io.schism.results.spi.report.ConsoleSummary;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that all outputs of a run with several violations lead with the same one. */
class WorstFirstTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3");

    @TempDir
    Path runs;

    private final List<Operation> operations = new ArrayList<>();

    @Test
    void leadsWithTheLostElementAlthoughMilderViolationsCameEarlier() throws IOException {
        RunOutcome outcome = brokenSet(Baseline.EMPTY);

        assertThat(outcome.result().decided())
                .extracting(decision -> decision.failure().anomaly().id())
                .containsExactly("lost", "duplicated", "stale", "crash", "ack-synced");
        assertAllLeadWith(outcome, "Lost element: ");
    }

    @Test
    void leadsWithTheWorstViolationThatTheBaselineDoesNotAccept() throws IOException {
        Finding lost = brokenSet(Baseline.EMPTY).result().decided().get(0);
        operations.clear();

        RunOutcome outcome = brokenSet(new Baseline(List.of(KnownBug.of(lost.id(), "a test"))));

        assertAllLeadWith(outcome, "Duplicate element: ");
    }

    @Test
    void leadsWithTheSameKeyEverywhere() throws IOException {
        // The checker shows the last key, whose counterexample is the shortest.
        for (int key = 0; key < 3; key++) {
            for (long value = 3; value <= 4; value++) {
                call(0, "write", "k" + key, value, value);
            }
            call(key, "read", "k" + key, null, key == 2 ? 9L : 3L);
        }

        RunOutcome outcome = conclude(Linearizable.of(Models.named("cas-register")), List.of(), Baseline.EMPTY);

        assertAllLeadWith(outcome, "Not linearizable: ");
        assertThat(outcome.result().reason()).contains("k2");
    }

    private RunOutcome brokenSet(Baseline baseline) {
        call(0, "add", null, 1L, 1L);
        call(1, "read", null, null, List.of());
        call(2, "read", null, null, List.of(1L, 1L));
        call(0, "add", null, 2L, 2L);
        call(1, "read", null, null, List.of(1L));
        return conclude(new SetFull(true), List.of(finding("ack-synced"), finding("crash")), baseline);
    }

    private static CheckResult finding(String anomaly) {
        String message = anomaly + " on n3";
        Evidence evidence = new Evidence(Anomaly.of(anomaly), message, message, List.of(), Map.of(), null)
                .withNodes(List.of("n3"))
                .withTime(1);
        return CheckResult.invalid(anomaly, message, Map.of(), List.of(evidence));
    }

    private void call(int process, String f, @Nullable String key, @Nullable Object sent, Object returned) {
        for (Operation.Type type : List.of(Operation.Type.INVOKE, Operation.Type.OK)) {
            long index = operations.size();
            Object value = type == Operation.Type.OK ? returned : sent;
            operations.add(new Operation(
                    index, (index + 1) * 1_000_000_000, process, type, f, key, value, null, NODES.get(process)));
        }
    }

    private RunOutcome conclude(Checker checker, List<CheckResult> findings, Baseline baseline) {
        History history = History.of(operations);
        CheckResult result = new CombinedChecker("run", List.of(checker), findings).check(history, Budget.ofDefaults());
        RunInfo info = new RunInfo(
                "test",
                "store",
                "local",
                NODES,
                3,
                baseline.entries().size(),
                Instant.EPOCH,
                null,
                Instant.EPOCH,
                List.of(),
                Map.of(),
                Map.of());
        RunDirectory directory = RunStore.at(runs).create(info);
        return new CheckedRun(
                        new RunRecord(info, history, List.of(), result, List.of(), List.of()),
                        HistoryArchive.of(history),
                        Optional.empty(),
                        List.of(checker),
                        Budget.ofDefaults())
                .conclude(directory, baseline, line -> {});
    }

    private static void assertAllLeadWith(RunOutcome outcome, String start) throws IOException {
        String lead = RunStore.open(outcome.directory()).readCards().get(0).violation();
        String report = Files.readString(outcome.directory().resolve("report.html"));
        String banner = report.substring(report.indexOf("<header class=\"verdict"), report.indexOf("</header>"));

        assertThat(lead).startsWith(start);
        assertThat(outcome.result().reason()).startsWith(lead);
        assertThat(Files.readString(outcome.directory().resolve("verdict.json")).lines())
                .element(2)
                .asString()
                .contains("\"reason\"", lead);
        assertThat(banner).contains("<p class=\"reason\">" + lead).doesNotContain("first at");
        assertThat(ViolationCalls.of(outcome.record()).orElseThrow().evidence().message())
                .isEqualTo(lead);
        for (String summary : List.of(
                ConsoleSummary.of(outcome.record(), outcome.result(), "run", false),
                ConsoleSummary.ofFailure(outcome.record(), outcome.result(), "run"))) {
            assertThat(summary.substring(summary.indexOf('\n')).strip().replaceAll("\\s+", " "))
                    .startsWith(lead);
        }
    }
}
