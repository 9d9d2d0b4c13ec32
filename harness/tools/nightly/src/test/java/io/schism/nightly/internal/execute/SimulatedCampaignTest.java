package io.schism.nightly.internal.execute;

import static io.schism.nightly.internal.execute.SimulatedCampaign.INCONCLUSIVE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.spi.file.ScratchFiles;
import io.schism.api.spi.process.CrashReport;
import io.schism.base.spi.file.DirectoryTree;
import io.schism.checkers.Anomaly;
import io.schism.checkers.SystemFailure;
import io.schism.checkers.Verdict;
import io.schism.core.spi.verdict.Baseline;
import io.schism.core.spi.verdict.Fingerprint;
import io.schism.nightly.internal.budget.CampaignShard;
import io.schism.nightly.internal.execute.SimulatedCampaign.Kind;
import io.schism.nightly.internal.plan.CampaignTarget;
import io.schism.nightly.internal.plan.Regressions;
import io.schism.nightly.internal.report.CampaignReport;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.triage.Triage;
import io.schism.results.spi.run.Cause;
import io.schism.results.spi.spec.Expectation;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.spec.TestFile;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.verdict.Failure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Drives whole campaigns through {@link RunExecutor}, {@link Triage} and {@link Regressions}. */
class SimulatedCampaignTest {
    private static final Failure LOST = new Failure("replay", Anomaly.LOST_WRITE, "", 1, "Lost write.");
    private static final Failure CRASH = new Failure("supervisor", Anomaly.of("crash"), "", 1, "Crash.");
    private static final Failure KNOWN =
            new Failure("replay", Anomaly.of("wrong-response"), "etcd-early-progress", 1, "Wrong response.");
    private static final int CAMPAIGNS = Integer.getInteger("schism.campaigns", 100);
    private static final long SEED = 1;

    @TempDir(factory = InMemory.class)
    Path directory;

    private SimulatedCampaign campaign;

    @BeforeEach
    void createCampaign() {
        campaign = new SimulatedCampaign(directory);
    }

    @Test
    @Tag("ci")
    void tellsEqualRatesFromARiseInAFewCampaigns() throws IOException {
        assertThat(simulate(8, number -> 0.3, number -> 0.3))
                .containsKey("accepted")
                .doesNotContainKey("invalid");
        assertThat(simulate(8, number -> 0.8, number -> 0.05)).containsOnlyKeys("invalid");
    }

    @Test
    @Tag("slow")
    void equalBuildsAreNewAtMostOnePercentOfTheTime() throws IOException {
        // Intermediate rates give the most false alarms.
        List<Double> rates = List.of(0.13, 0.3, 0.5, 0.7);
        Map<String, Integer> results =
                simulate(CAMPAIGNS, number -> rates.get(number % 4), number -> rates.get(number % 4));

        assertThat(results.getOrDefault("invalid", 0))
                .as("seed %d: %s", SEED, results)
                .isLessThanOrEqualTo(CAMPAIGNS / 100);
        assertThat(results.get("accepted")).as("seed %d: %s", SEED, results).isGreaterThan(CAMPAIGNS * 9 / 10);
    }

    @Test
    @Tag("slow")
    void failureThatBecomesFrequentIsOldAtMostOnePercentOfTheTime() throws IOException {
        Map<String, Integer> results = simulate(CAMPAIGNS, number -> 0.8, number -> 0.05);

        assertThat(results.getOrDefault("accepted", 0))
                .as("seed %d: %s", SEED, results)
                .isLessThanOrEqualTo(CAMPAIGNS / 100);
        assertThat(results.get("invalid")).as("seed %d: %s", SEED, results).isGreaterThan(CAMPAIGNS * 95 / 100);
    }

    /** Counts the results of campaigns whose planned run fails, and whose replays fail at the given rates. */
    private static Map<String, Integer> simulate(
            int campaigns, IntFunction<Double> onBuild, IntFunction<Double> onReference) throws IOException {
        SplittableRandom random = new SplittableRandom(SEED);
        Map<String, Integer> results = new TreeMap<>();
        for (int number = 0; number < campaigns; number++) {
            Map<Kind, Double> rates = Map.of(
                    Kind.PLANNED,
                    1.0,
                    Kind.ON_BUILD,
                    onBuild.apply(number),
                    Kind.ON_REFERENCE,
                    onReference.apply(number));
            // On a disk, syncing the files takes half of the time.
            Path scratch = ScratchFiles.directoryInMemory("campaign");
            try {
                CampaignReport report = new SimulatedCampaign(scratch)
                        .run(call -> when(random.nextDouble() < rates.get(call.kind()), LOST));
                results.merge(report.status(), 1, Integer::sum);
            } finally {
                ScratchFiles.remove(scratch);
            }
        }
        System.out.println("simulated campaigns with seed " + SEED + ": " + results);
        return results;
    }

    @Test
    void namesUnavailableFaultsAtTheStartAndInTheResult() {
        campaign.leftOut = Map.of("power@all", "no FUSE", "pause@one", CampaignTarget.NOT_SELECTED);

        CampaignReport report = campaign.run(call -> List.of());

        assertStatus("valid", report);
        assertThat(campaign.lines)
                .containsOnlyOnce("not available: disk faults on " + SimulatedCampaign.TARGET + " (no FUSE)");
        assertThat(report.consoleLines())
                .anyMatch(line -> line.contains("disk faults could not be tested (no FUSE)"))
                .first()
                .asString()
                .startsWith("VALID without disk faults  ");
        assertThat(report.html()).contains("no FUSE");
    }

    @Test
    void rejectsAnUnavailableFaultThatTheMatrixListsBeforeAnyRun() throws IOException {
        campaign.matrix = Optional.of(Files.writeString(directory.resolve("nightly.yaml"), "faults: [kill, disk]"));

        assertThatThrownBy(() -> campaign.run(call -> List.of())).hasMessageStartingWith("the matrix lists disk,");
        assertThat(campaign.directory().runs()).isEmpty();
    }

    @Test
    void healthyBuildNeedsNoTrials() {
        assertStatus("valid", campaign.run(call -> List.of()));
        assertThat(campaign.calls).hasSize(1);
    }

    @Test
    void failureOfTheUsersSettingIsNewAndComparedOnce() {
        campaign.plannedRuns = 3;
        campaign.settings = Map.of("read", "serializable");

        assertStatus(
                "invalid",
                campaign.run(call -> when(call.test().get(TestKey.SET).containsKey("read"), LOST)));
        assertThat(campaign.count(Kind.ON_REFERENCE)).isEqualTo(5);
    }

    @Test
    void eachReplayCountsForEveryFailureAndTheRunAgreesWithTheCampaign() {
        assertStatus("accepted", campaign.run(call -> List.of(LOST, CRASH)));

        assertThat(campaign.count(Kind.ON_REFERENCE)).isEqualTo(2);
        Path run = plannedRun();
        assertThat(run.resolve("verdict.json"))
                .content(StandardCharsets.UTF_8)
                .contains("\"status\" : \"accepted\"", "\"status\" : \"old\"");
        assertThat(run.resolve("report.html"))
                .content(StandardCharsets.UTF_8)
                .contains("</span> ACCEPTED")
                .doesNotContain("Worst new violation");
    }

    @Test
    void newFailureBesideAnOldOneIsDetected() {
        assertStatus(
                "invalid",
                campaign.run(call -> call.kind() == Kind.ON_REFERENCE ? List.of(LOST) : List.of(LOST, CRASH)));
    }

    @Test
    void failureThatOnlyAReplayShowsCounts() {
        CampaignReport report =
                campaign.run(call -> call.kind() == Kind.ON_BUILD ? List.of(LOST, CRASH) : List.of(LOST));

        assertStatus("invalid", report);
        assertThat(report.reason()).contains("Crash. (in the replay ");
    }

    @Test
    void oldFailureDoesNotAbsorbANewOneWithTheSameId() {
        campaign.plannedRuns = 2;

        assertStatus(
                "invalid",
                campaign.run(
                        call -> when(call.kind() != Kind.ON_REFERENCE || campaign.count(Kind.PLANNED) == 1, LOST)));
    }

    @Test
    void undecidedFailureGetsTheRestOfTheBudgetAfterThePlan() {
        campaign.plannedRuns = 2;

        assertStatus(
                "accepted",
                campaign.run(call -> when(
                        call.number() == (call.kind() == Kind.PLANNED ? 1 : 12) && call.kind() != Kind.ON_BUILD,
                        LOST)));
        assertThat(campaign.calls.get(11).kind()).isEqualTo(Kind.PLANNED);
    }

    @Test
    void failureThatNeverRepeatsIsUnknownWhenTheBudgetIsSpent() {
        campaign.budget = Duration.ofMinutes(30);

        assertStatus("unknown", campaign.run(call -> when(call.kind() == Kind.PLANNED, LOST)));
        assertThat(campaign.calls).hasSizeBetween(25, 30);
    }

    @Test
    void inconclusiveReferenceDecidesNothing() {
        assertStatus("unknown", campaign.run(call -> List.of(call.kind() == Kind.ON_REFERENCE ? INCONCLUSIVE : LOST)));
        assertThat(campaign.count(Kind.ON_REFERENCE)).as("the trials give up").isEqualTo(4);
    }

    @Test
    void comparisonContinuesAfterTheCampaignWasKilled() {
        assertThatThrownBy(() -> campaign.run(call -> {
                    if (call.number() == 3) {
                        throw new IllegalStateException("killed");
                    }
                    return when(call.kind() != Kind.ON_REFERENCE, LOST);
                }))
                .hasMessage("killed");

        assertStatus("invalid", campaign.run(call -> when(call.kind() != Kind.ON_REFERENCE, LOST)));
        assertThat(campaign.count(Kind.PLANNED)).isEqualTo(1);
        assertThat(campaign.count(Kind.ON_REFERENCE)).as("no trial is lost").isEqualTo(5);
    }

    @Test
    void resumedCampaignRetriesTheTestThatWasInconclusive() throws IOException {
        campaign.budget = Duration.ofSeconds(50);
        assertStatus("unknown", campaign.run(call -> List.of(INCONCLUSIVE)));
        // Another seed stands for a run that steering had changed.
        long planned = campaign.calls.get(0).test().get(TestKey.SEED);
        Path record = campaign.directory().runsFile();
        Files.writeString(record, Files.readString(record).replace("\"seed\":" + planned, "\"seed\":" + (planned + 1)));
        CampaignShard.read(campaign.directory().path()).orElseThrow().write(campaign.directory());

        campaign.budget = Duration.ofHours(1);
        assertStatus("valid", campaign.run(call -> List.of()));
        assertThat(campaign.calls.get(1).test().get(TestKey.SEED)).isEqualTo(planned + 1);
    }

    @Test
    void likelyRegressionInTheLastRunIsDecidedInOvertime() {
        campaign.budget = Duration.ofMinutes(4);

        assertStatus("invalid", campaign.run(call -> when(call.kind() != Kind.ON_REFERENCE, LOST)));
    }

    @Test
    void oldFailureDoesNotHideANewOneWithTheSameGuarantee() {
        Failure other = LOST.withCause(Cause.Rule.POWER_LOSS);

        assertStatus(
                "invalid",
                campaign.run(call -> call.kind() == Kind.ON_REFERENCE ? List.of(LOST) : List.of(LOST, other)));
    }

    @ParameterizedTest
    @CsvSource({"1, accepted", "2, unknown"})
    void fewRunsThatAnOldCrashLeftInconclusiveAreTolerated(int runs, String status) {
        campaign.plannedRuns = 5;

        assertStatus(
                status,
                campaign.run(call -> campaign.count(Kind.PLANNED) <= runs ? List.of(CRASH, INCONCLUSIVE) : List.of()));
    }

    @ParameterizedTest
    @CsvSource({"3.7.0, accepted, 0", "3.1.0, invalid, 5"})
    void namedReferenceKeepsTheKnownBugsOfItsVersion(String version, String status, int trials) {
        campaign.referenceVersion = version;

        assertStatus(status, campaign.run(call -> when(call.kind() != Kind.ON_REFERENCE, KNOWN)));
        assertThat(campaign.count(Kind.ON_REFERENCE)).isEqualTo(trials);
    }

    @Test
    void knownBugOfTheReferenceDoesNotStandInForAnotherWithItsAnomaly() {
        assertStatus(
                "invalid",
                campaign.run(call -> List.of(call.kind() == Kind.ON_REFERENCE ? KNOWN : KNOWN.causedBy(""))));
    }

    @ParameterizedTest
    @CsvSource({"true, invalid", "false, unknown"})
    void oneCrashDoesNotVouchForAnotherInTheSameFunction(boolean repeats, String status) {
        Failure known = prepareRatisCrash();
        Failure other = logWorkerCrash("seeded");
        campaign.budget = Duration.ofMinutes(40);

        assertStatus(
                status,
                campaign.run(call -> call.kind() == Kind.PLANNED
                        ? List.of(known, other)
                        : when(repeats && call.kind() == Kind.ON_BUILD, other)));
    }

    /** Switches the campaign to Ratis, and returns a crash of its log worker. */
    private Failure prepareRatisCrash() {
        campaign.system = "ratis";
        campaign.version = "3.3.0";
        campaign.referenceVersion = "3.3.0";
        campaign.nodeLog = Optional.of("1970-01-01T00:00:00.000Z INFO started\n");
        return logWorkerCrash("lastWrittenIndex == 1, entry == term: 1");
    }

    private static Failure logWorkerCrash(String message) {
        CrashReport report = CrashReport.in(
                        List.of(
                                "Terminating due to java.lang.IllegalStateException: " + message,
                                "\tat org.apache.ratis.util.Preconditions.assertTrue(Unknown Source)",
                                "\tat org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogWorker$WriteLog.execute(Unknown Source)"))
                .orElseThrow();
        return new Failure("supervisor", SystemFailure.CRASH.anomaly(report.signature()), "", 1, report.message());
    }

    /** Each letter is an attempt on the tested build: I is inconclusive, and C, like all later ones, is conclusive. */
    @ParameterizedTest
    @CsvSource({
        "II, true, valid",
        "IIII, true, unknown",
        "IIC, false, valid",
        "IIII, false, unknown",
        "IICIIC, false, unknown"
    })
    void fewInconclusiveRunsAreToleratedUnlessOnlyTheTestedBuildKeepsHavingThem(
            String attempts, boolean onReference, String status) {
        campaign.plannedRuns = 5;

        assertStatus(
                status,
                campaign.run(call -> when(
                        call.kind() == Kind.PLANNED ? attempts.startsWith("I", (int) call.number() - 1) : onReference,
                        INCONCLUSIVE)));
    }

    @ParameterizedTest
    @CsvSource({"nothing, valid", "its bug, invalid", "an old bug, accepted", "no conclusion, unknown"})
    void bugOfARegressionFileCountsDespiteTheBaselineAndTheReference(String found, String status) throws IOException {
        Path files = Files.createDirectory(directory.resolve("regressions"));
        Files.writeString(
                files.resolve("lost.yaml"),
                TestFile.format(TestSpec.parse("--system etcd --workload register --faults none --time-limit 5s")
                        .with(TestKey.EXPECT, Expectation.of("durability"))));
        campaign.regressions = Optional.of(files);
        campaign.baseline =
                new Baseline(List.of(KnownBug.of(Fingerprint.of(SimulatedCampaign.TARGET, LOST), "reported")));
        List<Failure> failures = Map.of(
                        "its bug", List.of(LOST), "an old bug", List.of(CRASH), "no conclusion", List.of(INCONCLUSIVE))
                .getOrDefault(found, List.of());

        assertStatus(status, campaign.run(call -> call.kind() == Kind.PLANNED ? List.of() : failures));
    }

    @Test
    void violationThatAReplayAnnouncedBeforeItDiedCounts() {
        CampaignReport report = campaign.run(call ->
                List.of(call.kind() == Kind.ON_BUILD && call.number() == 1 ? SimulatedCampaign.ANNOUNCED : LOST));

        assertStatus("unknown", report);
        assertThat(campaign.lines).anyMatch(line -> line.matches(" *also .*: replay reported a violation"));
        assertThat(campaign.directory().runs()).anyMatch(CampaignRun::lostResult);
    }

    @Test
    void referenceThatIsInconclusiveForAnotherReasonExcusesNothing() {
        campaign.plannedRuns = 5;

        assertStatus(
                "unknown",
                campaign.run(call -> call.kind() == Kind.PLANNED
                        ? when(call.number() <= 4, INCONCLUSIVE)
                        : List.of(SimulatedCampaign.UNCHECKED)));
        assertThat(campaign.directory().runs()).noneMatch(CampaignRun::inconclusiveOnReference);
    }

    @Test
    void reportOfARunWithOnlyKnownBugsIsNotRenderedAgain() {
        assertStatus("accepted", campaign.run(call -> List.of(KNOWN)));

        assertThat(plannedRun().resolve("report.html")).doesNotExist();
    }

    @Test
    void onlyTrialsThatPassedAreReducedToTheirSummaries() throws IOException {
        campaign.run(call -> call.kind() == Kind.ON_REFERENCE ? when(call.number() == 1, INCONCLUSIVE) : List.of(LOST));

        Map<Verdict, Set<Boolean>> hasHistory = DirectoryTree.entries(
                        plannedRun().resolve("trials/runs"))
                .stream()
                .collect(Collectors.groupingBy(
                        trial -> RunStore.open(trial).readChecks().orElseThrow().verdict(),
                        Collectors.mapping(trial -> Files.exists(trial.resolve("history.jsonl")), Collectors.toSet())));
        assertThat(hasHistory)
                .isEqualTo(Map.of(
                        Verdict.VALID, Set.of(false), Verdict.UNKNOWN, Set.of(true), Verdict.INVALID, Set.of(true)));
    }

    private Path plannedRun() {
        return campaign.directory()
                .path()
                .resolve(campaign.directory().runs().getFirst().directory());
    }

    private void assertStatus(String expected, CampaignReport report) {
        assertThat(report.status())
                .as("%s%n%s", report.reason(), String.join("\n", campaign.lines))
                .isEqualTo(expected);
    }

    private static List<Failure> when(boolean condition, Failure failure) {
        return condition ? List.of(failure) : List.of();
    }
}
