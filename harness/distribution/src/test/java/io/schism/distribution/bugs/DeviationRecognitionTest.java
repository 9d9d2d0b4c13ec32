package io.schism.distribution.bugs;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.SystemFailure;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.raft.ProtocolMode;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.checkers.spi.raft.ProtocolReport.Finding;
import io.schism.checkers.spi.raft.ProtocolReport.Harm;
import io.schism.checkers.spi.raft.SequenceDiagram.Step;
import io.schism.core.spi.verdict.Baseline;
import io.schism.core.spi.verdict.CheckedRun;
import io.schism.core.spi.verdict.RunVerdict;
import io.schism.results.Failure;
import io.schism.results.Incident;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a baseline can accept of broken Raft rules and of their consequences, and up to which ceiling. */
final class DeviationRecognitionTest extends RecognitionFixture {
    private static final String BUG = "ratis-linearizable-reads";

    private Map<String, Long> cases = Map.of();
    private List<Harm> harms = List.of();

    @Test
    void attributesEveryViolationOfASuspectedDeviationInAnAffectedVersion() {
        report(unconfirmedReads(Optional.of(BUG), 30));

        assertThat(failures("ratis", RATIS)).containsExactly("30 read-index-confirmed " + BUG);
        assertThat(failures("ratis", Map.of("version", "3.4.0", "read", "linearizable")))
                .containsExactly("30 read-index-confirmed");
    }

    @Test
    void leavesOtherViolationsOfTheSameRuleUnexplained() {
        report(unconfirmedReads(Optional.of(BUG), 30), unconfirmedReads(Optional.empty(), 100));

        assertThat(failures("ratis", RATIS))
                .containsExactlyInAnyOrder("30 read-index-confirmed " + BUG, "100 read-index-confirmed");
    }

    @Test
    void aLeaderThatNeverConfirmsAReadIndexFailsUnderTheShippedBaseline() {
        staleRead("a", 2);
        report(unconfirmedReads(Optional.of(BUG), 30));
        assertThat(verdict("ratis", RATIS, shippedBaseline()).verdict()).isEqualTo(Verdict.VALID);

        report(unconfirmedReads(Optional.of(BUG), 30), unconfirmedReads(Optional.empty(), 1));
        assertThat(verdict("ratis", RATIS, shippedBaseline()).verdict()).isEqualTo(Verdict.INVALID);
    }

    @ParameterizedTest
    @CsvSource({"150, 100, true", "151, 100, false", "1500, 13370, true", "1501, 13370, false"})
    void attributesNoMoreThanTenTimesTheMeasuredRate(int violations, long cases, boolean attributed) {
        this.cases = Map.of("term-synced", cases);
        report(finding("term-synced", Optional.of("etcd-unsynced-recovery"), violations));

        assertThat(outcome("etcd", ETCD)).isEqualTo((attributed ? "" : "resembles ") + "etcd-unsynced-recovery");
        assertThat(verdict("etcd", ETCD, shippedBaseline()).rejected().isEmpty())
                .isEqualTo(attributed);
    }

    @ParameterizedTest
    @CsvSource({"37, ratis-linearizable-reads", "39, resembles ratis-linearizable-reads"})
    void attributesNothingLongAfterTheLastFaultOrElection(double second, String expected) {
        roles.removeIf(change -> change.time() == nanos(22.1));
        call("a", 0, 10, "write", 3L, 3L);
        call("a", 0, 20, "write", 4L, 4L);
        call("a", 2, second, "read", null, 3L);

        assertThat(outcome("ratis", RATIS)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"25, ratis-forgotten-vote", "35, ''"})
    void aDeviationThatDecidedAnElectionExplainsOnlyLaterViolations(double second, String expected) {
        call("a", 0, 10, "write", 3L, 3L);
        call("a", 0, 30, "read", null, 99L);
        harms = List.of(new Harm("ratis-forgotten-vote", Optional.empty(), nanos(second), Long.MAX_VALUE));
        report();

        assertThat(classify("ratis", RATIS).failures()).extracting(Failure::bug).containsExactly(expected);
    }

    @ParameterizedTest
    @CsvSource({"true, UNKNOWN", "false, VALID"})
    void aBaselineCannotMakeTheViolationsAfterADecidedElectionValid(boolean decided, Verdict expected) {
        if (decided) {
            call("a", 0, 10, "write", 3L, 3L);
            call("a", 0, 30, "read", null, 99L);
            harms = List.of(new Harm("ratis-forgotten-vote", Optional.empty(), nanos(25), Long.MAX_VALUE));
        } else {
            staleRead("a", 2);
        }
        report();
        CheckedRun run = checkedRun("ratis", RATIS);

        RunVerdict verdict = run.verdict(shippedBaseline(), problem -> {});

        assertThat(verdict.rejected()).isEmpty();
        assertThat(verdict.verdict()).as(verdict.reason()).isEqualTo(expected);
        assertThat(run.verdict(Baseline.EMPTY, problem -> {}).verdict()).isEqualTo(Verdict.INVALID);
    }

    @ParameterizedTest
    @CsvSource({"n2, 21, etcd-unsynced-recovery", "n1, 21, ''", "n2, 19, ''", "n2, 30, ''"})
    void aLostEntryExplainsOnlyThePromptExitOfItsMember(String node, double second, String expected) {
        harms = List.of(new Harm("etcd-unsynced-recovery", Optional.of("n2"), nanos(20), nanos(20)));
        Evidence exit = new Incident.Failed(
                        nanos(second),
                        SystemFailure.CRASH,
                        "panic",
                        List.of(node),
                        "exited",
                        Incident.NodeFacts.exited(2),
                        List.of())
                .evidence();
        others = List.of(
                report().result(ProtocolMode.AUTO),
                CheckResult.invalid("supervisor", "exited", Map.of(), List.of(exit))
                        .withDetails(
                                new CheckResult.Counts(Map.of(exit.anomaly().id(), 1L))));

        assertThat(classify("etcd", ETCD).failures()).extracting(Failure::bug).containsExactly(expected);
    }

    private Finding unconfirmedReads(Optional<String> deviation, int count) {
        return finding("read-index-confirmed", deviation, count);
    }

    private Finding finding(String rule, Optional<String> deviation, int count) {
        List<Step> steps = List.of(new Step(nanos(20), "n3", "n2", "message"));
        return new Finding(rule, "", deviation, false, count, "n3 broke the rule", steps);
    }

    private ProtocolReport report(Finding... findings) {
        ProtocolReport report =
                new ProtocolReport(9, 9, 1, 0, cases, 0, List.of(findings), harms, List.of(), List.of());
        others = List.of(report.result(ProtocolMode.AUTO));
        return report;
    }
}
