package io.schism.nightly.internal.triage;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Anomaly;
import io.schism.checkers.Verdict;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Baseline;
import io.schism.core.spi.verdict.StatusRule;
import io.schism.nightly.internal.assess.Gate;
import io.schism.nightly.internal.execute.InMemory;
import io.schism.nightly.internal.execute.SimulatedCampaign;
import io.schism.nightly.internal.execute.SimulatedCampaign.Kind;
import io.schism.nightly.internal.report.CampaignReport;
import io.schism.nightly.internal.shard.MergedCampaign;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.Explanation;
import io.schism.nightly.internal.store.Purpose;
import io.schism.nightly.internal.store.RunExecution;
import io.schism.nightly.internal.store.RunRequest;
import io.schism.nightly.internal.store.SampleRuns;
import io.schism.results.spi.comparison.ReferenceComparison;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.spec.Needs;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.verdict.Diagnosis;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.ReferenceEvidence.Sampled;
import io.schism.results.spi.verdict.Status;
import io.schism.results.spi.verdict.Trials;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs two simulated shards, of which the second receives the findings of the first. */
class CampaignFindingsTest {
    private static final Failure LOST = new Failure("replay", Anomaly.LOST_WRITE, "", 1, "Lost write.");
    private static final Failure CRASH = new Failure("supervisor", Anomaly.of("crash"), "", 1, "Crash.");
    private static final Gate GATE = new Gate(Baseline.EMPTY, LocalDate.EPOCH, 0);
    private static final Sampled PROOF = new Sampled(new Trials(9, 9), new Trials(0, 9), false, 2);

    private SimulatedCampaign first;
    private SimulatedCampaign second;

    @BeforeEach
    void createShards(@TempDir(factory = InMemory.class) Path directory) {
        first = new SimulatedCampaign(directory.resolve("1"));
        second = new SimulatedCampaign(directory.resolve("2"));
    }

    @Test
    void newFailureIsComparedAndShrunkOnce() {
        first.run(CampaignFindingsTest::losesWrites);
        share(first, second);

        CampaignReport report = second.run(CampaignFindingsTest::losesWrites);
        share(second, first);

        assertThat(report.status()).isEqualTo("invalid");
        assertThat(second.calls).hasSize(1);
        String id = report.assessed().toShrink().keySet().iterator().next();
        assertThat(isShrunkElsewhere(first, id)).isFalse();
        assertThat(isShrunkElsewhere(second, id)).isTrue();
    }

    @Test
    void trialsEndWhenAnotherShardHasDecided() {
        first.run(CampaignFindingsTest::losesWrites);

        CampaignReport report = second.run(call -> {
            if (call.kind() == Kind.ON_REFERENCE) {
                share(first, second);
            }
            return losesWrites(call);
        });

        assertThat(report.status()).isEqualTo("invalid");
        assertThat(second.count(Kind.ON_REFERENCE)).isEqualTo(1);
    }

    @Test
    void oldFailureOfAnotherShardHidesNoNewOne() {
        first.run(call -> List.of(LOST));
        share(first, second);

        assertThat(second.run(CampaignFindingsTest::losesWrites).status()).isEqualTo("invalid");
    }

    @Test
    void anotherFailureGetsItsOwnTrials() {
        first.run(CampaignFindingsTest::losesWrites);
        share(first, second);

        assertThat(second.run(call -> List.of(CRASH)).status()).isEqualTo("accepted");
    }

    @Test
    void oldFailureOfAnotherShardGetsOnlyASpotCheck() {
        first.run(call -> List.of(LOST));
        share(first, second);

        CampaignReport report = second.run(call -> call.kind() == Kind.PLANNED ? List.of(LOST) : List.of());

        assertThat(report.status()).isEqualTo("accepted");
        assertThat(second.count(Kind.ON_BUILD)).as("two probes and two trials").isEqualTo(4);
        assertThat(second.count(Kind.ON_REFERENCE)).isZero();
    }

    @Test
    void oldKnownBugOfAnotherShardGetsNoTrials() {
        Failure known = new Failure("replay", Anomaly.LOST_WRITE, "our-bug", 1, "Lost write.");
        first.run(call -> List.of(known));
        share(first, second);

        assertThat(second.run(call -> List.of(known)).status()).isEqualTo("accepted");
        assertThat(second.calls).hasSize(1);
    }

    @Test
    void mergeDecidesWhatAShardAloneCouldNot(@TempDir(factory = InMemory.class) Path merged) {
        first.shards = 2;
        second.shards = 2;
        second.shard = 2;
        first.plannedRuns = 2;
        second.plannedRuns = 2;
        first.run(call -> List.of(LOST));
        assertThat(second.run(call -> call.kind() == Kind.PLANNED ? List.of(LOST) : List.of())
                        .status())
                .isEqualTo("unknown");

        CampaignReport report = MergedCampaign.of(
                Plugins.installed(),
                List.of(first.directory().path(), second.directory().path()),
                CampaignDirectory.named(merged, "all"));

        assertThat(report.status()).as(report.reason()).isEqualTo("accepted");
    }

    @Test
    void trialsOfSeveralRunsAddUp() {
        assertThat(statuses(compared(1, 4, 4, 0, 4), compared(2, 4, 4, 0, 4))).containsOnly(Status.NEW);
        assertThat(statuses(compared(1, 4, 4, 0, 4))).containsOnly(Status.UNDECIDED);
    }

    @Test
    void failuresThatTheReferenceHasNotHadItsTurnForProveNothing() {
        CampaignRun[] runs = IntStream.rangeClosed(1, 50)
                .mapToObj(number -> number == 1 ? compared(1, 0, 30, 0, 30) : compared(number, 1, 1, 0, 0))
                .toArray(CampaignRun[]::new);

        assertThat(statuses(runs)).containsOnly(Status.UNDECIDED);
    }

    @Test
    void runWhoseTrialsContradictAnOldFailureStaysUndecided() {
        assertThat(statuses(compared(1, 5, 9, 5, 9), compared(2, 4, 4, 0, 4), compared(3, 1, 2, 0, 1)))
                .containsExactly(Status.OLD, Status.UNDECIDED, Status.OLD);
    }

    @Test
    void runWithoutItsSpotChecksStaysUndecided() {
        assertThat(statuses(compared(1, 5, 9, 5, 9), compared(2, 0, 0, 0, 0), compared(3, 0, 2, 0, 0)))
                .containsExactly(Status.OLD, Status.UNDECIDED, Status.OLD);
    }

    @Test
    void sumThatContradictsAnOldFailureReopensIt() {
        CampaignRun[] runs = IntStream.rangeClosed(1, 12)
                .mapToObj(number -> number == 1 ? compared(1, 1, 9, 1, 9) : compared(number, 1, 2, 0, 2))
                .toArray(CampaignRun[]::new);

        assertThat(statuses(runs).skip(1)).containsOnly(Status.UNDECIDED);
        assertThat(statuses(runs[0], runs[1], runs[2])).containsOnly(Status.OLD);
    }

    @Test
    void ruleThatLockStepHasProvedNewNeedsNoTrialsAndHasOneCard() {
        Failure broken = new Failure("protocol", Anomaly.of("ack-synced"), "", 1, "Not synced.");
        first.explores = true;
        first.plannedRuns = 3;

        CampaignReport report = first.run(call -> call.kind() == Kind.SEARCH
                ? List.of(broken.withComparison(PROOF))
                : call.number() == 1 ? List.of() : List.of(broken));

        assertThat(first.calls)
                .extracting(SimulatedCampaign.Call::kind)
                .containsExactly(Kind.PLANNED, Kind.SEARCH, Kind.PLANNED);
        assertThat(report.consoleLines())
                .filteredOn(line -> line.startsWith("NEW"))
                .hasSize(1);
        assertThat(report.consoleLines()).anyMatch(line -> line.contains(", and on " + SimulatedCampaign.TARGET));
    }

    @Test
    void searchesAddUpTheirEpisodes() {
        String tooFew = "search/" + ReferenceComparison.TOO_FEW_EPISODES;

        assertThat(conclusive(search(1, 3, ""), search(2, 0, tooFew))).containsExactly(true, true);
        assertThat(conclusive(search(1, 0.5, tooFew), search(2, 0.5, tooFew))).containsExactly(true, true);
        assertThat(conclusive(search(1, 0.5, tooFew), search(2, 0.25, tooFew))).containsExactly(false, false);
        assertThat(conclusive(search(1, 3, "search"), search(2, 0, tooFew))).containsExactly(false, false);
    }

    @Test
    void searchesWithoutAReferenceAddUpOnlyTheirEpisodes() {
        String tooFew = "scope/" + ReferenceComparison.TOO_FEW_EPISODES;

        assertThat(conclusive(alone(1, 0.6, tooFew), alone(2, 0.4, tooFew))).containsExactly(true, true);
        assertThat(conclusive(alone(1, 0.6, tooFew), alone(2, 0.2, tooFew))).containsExactly(false, false);
        assertThat(conclusive(alone(1, 2, ""), alone(2, 2, "scope/disk-faults")))
                .containsExactly(true, false);
    }

    @Test
    void searchLearnsFromAnotherThatTheReferenceHasItsFailure() {
        String open = "search/" + ReferenceComparison.UNDECIDED_FAILURE;
        Sampled rare = new Sampled(new Trials(0, 8), new Trials(0, 8), false, 2);
        CampaignRun undecided = search(1, 1, open, found(Anomaly.LOST_WRITE, rare));
        ReferenceEvidence old = new ReferenceEvidence.Reproduced();

        assertThat(conclusive(undecided, search(2, 1, "", found(Anomaly.LOST_WRITE, old))))
                .containsOnly(true);
        assertThat(conclusive(undecided, search(2, 1, "", found(Anomaly.STALE_READ, old))))
                .containsExactly(false, true);
    }

    private static CampaignRun compared(int number, int failed, int played, int referenceFailed, int referencePlayed) {
        return SampleRuns.run(
                number,
                "",
                LOST.withComparison(new Sampled(
                        new Trials(failed, played), new Trials(referenceFailed, referencePlayed), false, number)));
    }

    private static Finding found(Anomaly anomaly, ReferenceEvidence evidence) {
        Diagnosis diagnosis = Diagnosis.of(anomaly, Optional.empty(), "", new Needs(List.of(), Map.of(), false));
        return Finding.passedOver(
                StatusRule.of(evidence),
                new Failure("", anomaly, "", 1, "").withComparison(evidence),
                List.of(),
                Optional.empty(),
                1,
                "",
                diagnosis);
    }

    private static CampaignRun alone(int number, double sufficiency, String obstacle) {
        boolean complete = obstacle.isEmpty();
        return new CampaignRun(
                new Purpose.Planned(number),
                new RunRequest("etcd, lock-step", CampaignRun.EXPLORE, List.of(), List.of(), "", TestSpec.EMPTY),
                new RunExecution(Instant.EPOCH, 1, false, "", Map.of("sufficiency", sufficiency), List.of()),
                SampleRuns.result(complete ? Verdict.VALID : Verdict.UNKNOWN, obstacle, List.of(), ""),
                Explanation.NONE.withObstacles(complete ? List.of() : List.of(obstacle)));
    }

    private static CampaignRun search(int number, double sufficiency, String obstacle, Finding... findings) {
        boolean complete = obstacle.isEmpty();
        return alone(number, sufficiency, obstacle)
                .withSearch(new ReferenceComparison(
                        new ReferenceComparison.Build("etcd", "", false, ""),
                        1,
                        0,
                        0,
                        0,
                        complete ? List.of(findings) : List.of(),
                        complete ? List.of() : List.of(findings)));
    }

    private static Stream<CampaignRun> decided(CampaignRun... runs) {
        CampaignFindings findings = CampaignFindings.of(List.of(runs), GATE);
        return Stream.of(runs).map(run -> findings.appliedTo(run, GATE));
    }

    private static Stream<Status> statuses(CampaignRun... runs) {
        return decided(runs).map(run -> GATE.decide(run).get(0).status());
    }

    private static Stream<Boolean> conclusive(CampaignRun... runs) {
        return decided(runs).map(run -> !run.inconclusive() && !GATE.rejects(run));
    }

    private static List<Failure> losesWrites(SimulatedCampaign.Call call) {
        return call.kind() == Kind.ON_REFERENCE ? List.of() : List.of(LOST);
    }

    private static boolean isShrunkElsewhere(SimulatedCampaign shard, String id) {
        return CampaignFindings.knownTo(shard.directory(), GATE)
                .isShrunkElsewhere(id, shard.directory().runs(), GATE);
    }

    private static void share(SimulatedCampaign from, SimulatedCampaign to) {
        to.directory()
                .write(
                        CampaignFindings.FILE,
                        CampaignFindings.of(from.directory().runs(), GATE).json());
    }
}
