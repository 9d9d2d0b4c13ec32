package io.schism.nightly.internal.plan;

import static io.schism.nemesis.spi.run.Rehearsal.UNDER_FAULTS;
import static io.schism.nemesis.spi.run.Rehearsal.WITHOUT_FAULTS;
import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.system.UpgradePaths.RejectedFlag;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.availability.AvailabilityMetrics;
import io.schism.checkers.spi.format.StoredEffects;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.core.spi.options.PlanSources;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Baseline;
import io.schism.nemesis.spi.run.Rehearsal;
import io.schism.nemesis.spi.upgrade.Rollout;
import io.schism.nightly.internal.assess.EarlierCampaigns;
import io.schism.nightly.internal.assess.Gate;
import io.schism.nightly.internal.assess.Upgrade;
import io.schism.nightly.internal.assess.UpgradeAnswer;
import io.schism.nightly.internal.assess.UpgradeAnswer.Outcome;
import io.schism.nightly.internal.plan.PinnedBuilds.Build;
import io.schism.nightly.internal.report.CampaignReport;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.Rollouts;
import io.schism.nightly.internal.store.RunExecution;
import io.schism.nightly.internal.store.RunRequest;
import io.schism.nightly.internal.store.SampleRuns;
import io.schism.results.spi.spec.FaultPlan;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.verdict.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RehearsalTest {
    private static final Plugins PLUGINS = Plugins.installed();
    private static final String OLD = "3.6.5";
    private static final String NEW = "3.7.5";
    private static final Map<String, Double> BOTH_WAYS = Map.of("rollouts." + NEW, 1.0, "rollouts." + OLD, 1.0);

    @TempDir
    Path runs;

    private int rehearsals;

    @Test
    void testsTheNewerOfTwoImagesInEitherOrder() {
        Function<TestSpec, String> version = test -> test.get(TestKey.IMAGE).equals("a/next:1") ? NEW : OLD;
        TestSpec etcd = TestSpec.parse("--system etcd");

        BuildPair usual = BuildPair.ofImages(etcd.with(TestKey.IMAGE, "a/next:1"), "a/today:1", version);
        BuildPair reversed = BuildPair.ofImages(etcd.with(TestKey.IMAGE, "a/today:1"), "a/next:1", version);

        assertThat(reversed.builds()).isEqualTo(usual.builds());
        assertThat(reversed.builds().against()).isEqualTo("a/today:1");
        assertThat(reversed.test().get(TestKey.IMAGE)).isEqualTo("a/next:1");
    }

    @Test
    void takesTheReferenceForTheOlderImageIfTheVersionsDoNotTell() {
        BuildPair pair = BuildPair.ofImages(TestSpec.parse("--system ratis --image a/next:1"), "a/today:1", _ -> "");

        assertThat(pair.builds().against()).isEqualTo("a/today:1");
        assertThat(pair.builds().tested().description()).isEqualTo("ratis (a/next:1)");
    }

    @Test
    void listsTheRehearsalsWithoutRunningEitherBuild() {
        Function<String, Optional<String>> listed =
                options -> BuildPair.assumed(Plugins.installed(), TestSpec.parse(options), line -> {})
                        .map(PinnedBuilds::upgrade)
                        .map(Upgrade::describe);

        assertThat(listed.apply("--binary 3.6 --against 3.5")).contains("from 3.5 to 3.6");
        assertThat(listed.apply("--binary 3.5 --against 3.6")).contains("from 3.5 to 3.6");
        assertThat(listed.apply("--compose c.yaml --against a:2")).contains("from the file's build to a:2");
        assertThat(listed.apply("--binary 3.6 --against 3.6")).isEmpty();
        assertThat(listed.apply("--compose c.yaml --against none")).isEmpty();
    }

    @Test
    void storedPlanStartsOnTheOlderBuildWithoutFaultsAndThenAddsThem() throws IOException {
        StoredPlan plan = plan(target("", ""));
        StoredPlan read = StoredPlan.read(Files.writeString(runs.resolve("plan.json"), plan.json()));

        List<PlannedRun> first =
                Stream.generate(new CampaignPlan(PLUGINS, read)::next).limit(3).toList();

        assertThat(read.digest()).isEqualTo(plan.digest());
        assertThat(first)
                .extracting(run -> Rehearsal.among(run.faults()))
                .containsExactly(Optional.of(WITHOUT_FAULTS), Optional.of(UNDER_FAULTS), Optional.empty());
        TestSpec test = first.getFirst().test();
        assertThat(test.get(TestKey.NODES)).isEqualTo(3);
        assertThat(test.get(TestKey.BINARY)).isEqualTo("3.6");
        assertThat(test.get(TestKey.SET)).isEqualTo(Map.of("tls", "mutual", "upgrade-to", "3.7"));
    }

    @Test
    void saysGoInEveryOutputIfBothRehearsalsHeld() throws IOException {
        CampaignReport report = report(target("", ""), passed(WITHOUT_FAULTS), passed(UNDER_FAULTS));

        assertThat(report.verdict()).isEqualTo(Verdict.VALID);
        assertOpensWith("GO", report);
        assertThat(outputs(report))
                .allSatisfy(text -> assertThat(text)
                        .contains(
                                "Without faults: 1 rolling upgrade and 1 rollback held; the longest outage was 2.1",
                                "Under faults: 1 rolling upgrade and 1 rollback held; the longest outage was 9",
                                "Not rehearsed: your cluster",
                                "v2 data",
                                "Known bugs that go"));
        assertThat(answer(report).gone()).extracting(KnownBug::id).contains("etcd-stale-linearizable-reads");
        assertThat(campaign().path().resolve("summary.json"))
                .content()
                .containsPattern("\"rollback\" ?: \"held\"")
                .containsPattern("\"answer\" ?: \"go\"");
    }

    @Test
    void aFailureInARehearsalIsNoGoWhateverHasPassed() throws IOException {
        CampaignReport report = report(
                target("", ""),
                passed(WITHOUT_FAULTS),
                passed(UNDER_FAULTS),
                rehearsal(UNDER_FAULTS, BOTH_WAYS, "", SampleRuns.LOST));

        assertOpensWith("NO-GO", report);
        assertThat(report.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(report.reason()).isEqualTo("the upgrade from 3.6.5 to 3.7.5 failed under faults: Lost write.");
        assertThat(answer(report).upgradeOutcome()).isEqualTo(Outcome.FAILED);
    }

    @Test
    void aFailureThatOnlyTheNewerBuildHasIsNoGo() {
        CampaignReport report = report(
                target("", ""), passed(WITHOUT_FAULTS), passed(UNDER_FAULTS), SampleRuns.run(9, "", SampleRuns.LOST));

        assertThat(report.consoleLines()).contains("NO-GO  3.7.5 has a failure that 3.6.5 lacks: Lost write.");
    }

    @Test
    void aPairThatTheVendorRulesOutIsNoGoWithoutARehearsal() throws IOException {
        CampaignTarget target = target("first install 3.6.11", "");
        CampaignReport report = report(target, SampleRuns.run(1, ""));

        assertThat(Stream.generate(new CampaignPlan(PLUGINS, plan(target))::next)
                        .limit(10))
                .noneMatch(PlannedRun::rehearsal);
        assertOpensWith("NO-GO", report);
        assertThat(report.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(report.reason()).isEqualTo("first install 3.6.11");
        assertThat(campaign().path().resolve("junit.xml")).content().contains("<failure message=\"first install");
    }

    @Test
    void aRejectedFlagIsNoGoAlthoughTheRehearsalsHoldWithoutIt() {
        CampaignReport report = report(
                target("", "", new RejectedFlag(NEW, "--gone", "")), passed(WITHOUT_FAULTS), passed(UNDER_FAULTS));

        assertThat(report.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(report.consoleLines())
                .contains("NO-GO  3.7.5 rejects --gone; change your configuration before you upgrade");
    }

    @Test
    void aRenamedFlagIsAnObstacleOnlyIfTheUsersServersHaveIt() {
        Upgrade upgrade = Objects.requireNonNull(
                target("", "", new RejectedFlag(NEW, "--old", "--new")).builds().upgrade());

        assertThat(upgrade.obstacles(true)).singleElement().asString().contains("rejects --old (now --new)");
        assertThat(upgrade.obstacles(false)).isEmpty();
    }

    @Test
    void isUnknownAndSaysWhatItNeedsUntilBothRehearsalsHaveHeld() throws IOException {
        CampaignReport half = report(target("", ""), passed(WITHOUT_FAULTS));

        assertOpensWith("UNKNOWN", half);
        assertThat(half.reason()).contains("rehearsals under faults", "increase --budget");

        CampaignReport inconclusive =
                report(target("", ""), rehearsal(UNDER_FAULTS, BOTH_WAYS, "a fault was not healed"));

        assertThat(inconclusive.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(inconclusive.consoleLines())
                .contains("  Under faults: the last one was inconclusive: a fault was not healed.");
    }

    @Test
    void anIncompleteCampaignIsNeverGo() throws IOException {
        CampaignReport report =
                report(target("", ""), passed(WITHOUT_FAULTS), passed(UNDER_FAULTS), SampleRuns.run(9, "it hung"));

        assertOpensWith("UNKNOWN", report);
        assertThat(campaign().path().resolve("summary.json")).content().containsPattern("\"answer\" ?: \"unknown\"");
    }

    @Test
    void aRollbackIsRequiredOnlyIfTheVersionsSupportIt() {
        Map<String, Double> oneWay = Map.of("rollouts." + NEW, 1.0);
        CampaignReport reversible =
                report(target("", ""), rehearsal(WITHOUT_FAULTS, oneWay, ""), rehearsal(UNDER_FAULTS, oneWay, ""));
        CampaignReport irreversible = report(target("", "no way back"));

        assertThat(reversible.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(irreversible.verdict()).isEqualTo(Verdict.VALID);
        assertThat(irreversible.reason()).contains("it has no rollback");
        assertThat(answer(irreversible).notRehearsed()).contains("the rollback (no way back)");
        assertThat(new CampaignPlan(PLUGINS, plan(target("", "no way back")))
                        .next()
                        .arguments())
                .anyMatch(argument -> argument.endsWith(WITHOUT_FAULTS.plan(false)));
    }

    @Test
    void saysIfTheRollbackWasRehearsedOnlyWithoutFaults() {
        CampaignReport report = report(
                target("", ""), passed(WITHOUT_FAULTS), rehearsal(UNDER_FAULTS, Map.of("rollouts." + NEW, 1.0), ""));

        assertThat(report.verdict()).isEqualTo(Verdict.VALID);
        assertThat(answer(report).notRehearsed()).contains("the rollback under faults (increase --budget)");
    }

    @Test
    void countsOnlyVerifiedAndCompleteChanges() {
        List<FaultPeriod> faults = List.of(
                rollout(false, Rollout.Outcome.INCOMPLETE, ""),
                rollout(false, Rollout.Outcome.COMPLETED, ""),
                rollout(true, Rollout.Outcome.COMPLETED, "the downgrade was not cancelled"),
                rollout(true, Rollout.Outcome.FAILED, ""));

        assertThat(Rollouts.metrics(OLD, NEW, faults, AvailabilityMetrics.in(null)))
                .containsOnlyKeys("rollouts." + NEW, "unchangedUntilMs")
                .containsEntry("rollouts." + NEW, 1.0);
    }

    @Test
    void anUpgradeThatStoppedNoMemberHasChangedNothing() {
        List<FaultPeriod> faults = List.of(rollout(false, Rollout.Outcome.INCOMPLETE, ""));

        assertThat(Rollouts.metrics(OLD, NEW, faults, AvailabilityMetrics.in(null)))
                .isEqualTo(Map.of("unchangedUntilMs", Double.MAX_VALUE));
    }

    @Test
    void testsThePatchedImageOfAComposeFileAgainstItsRelease() {
        TestSpec etcd = TestSpec.parse("--system etcd");

        assertThat(BuildPair.ofFileImage(etcd, "a/patched", "a/release", _ -> OLD)
                        .builds()
                        .against())
                .isEqualTo("a/release");
        assertThat(BuildPair.ofFileImage(etcd, "a/today", "a/next", _ -> "")
                        .builds()
                        .against())
                .isEqualTo("a/today");
    }

    @Test
    void asksOnceForTheVersionOfEachImage() {
        List<String> asked = new ArrayList<>();

        var _ = BuildPair.ofFileImage(TestSpec.parse("--system etcd"), "a/patched", "a/release", test -> {
            asked.add(test.get(TestKey.IMAGE));
            return OLD;
        });

        assertThat(asked).containsExactlyInAnyOrder("a/patched", "a/release");
    }

    @Test
    void twoTagsAreOneImageOnlyIfTheirIdsAreKnownAndEqual() {
        BuildPair pair = BuildPair.ofImages(TestSpec.parse("--system ratis --image a:2"), "a:1", _ -> "");

        assertThat(pair.withImagesCompared(_ -> Optional.of("id")).builds().identical())
                .isTrue();
        assertThat(pair.withImagesCompared(Optional::of).builds().identical()).isFalse();
        assertThat(pair.withImagesCompared(_ -> Optional.empty()).builds().identical())
                .isFalse();
    }

    @Test
    void theAnswerNamesFlagsThatWereNotChecked() {
        String unchecked = "whether the newer version accepts your flags (no such file)";
        Upgrade upgrade =
                new Upgrade(OLD, NEW, "3.6", Map.of(), "", "", 0, List.of(), List.of(unchecked)).withFixedFlags();

        assertThat(answer(report(target(upgrade))).notRehearsed()).contains(unchecked);
    }

    @Test
    void ordersImagesWithoutVersionsByTheirTags() {
        TestSpec test = TestSpec.parse("--system ratis --image host:5000/store:9");

        assertThat(BuildPair.ofImages(test, "store:10", _ -> "").builds().against())
                .isEqualTo("host:5000/store:9");
        assertThat(BuildPair.ofImages(test, "store:8.1", _ -> "").builds().against())
                .isEqualTo("store:8.1");
        assertThat(BuildPair.ofImages(test, "store:main", _ -> "").builds().against())
                .isEqualTo("store:main");
    }

    @Test
    void aRejectedFlagOfAComposeFileRulesThePairOut() {
        List<RejectedFlag> rejected = List.of(
                new RejectedFlag(NEW, "--gone", ""),
                new RejectedFlag(NEW, "--misread", ""),
                new RejectedFlag(OLD, "--misread", ""));
        Upgrade upgrade = new Upgrade(OLD, NEW, "", Map.of(), "", "", 2, rejected).withFixedFlags();

        assertThat(upgrade.obstacles(true))
                .containsExactly("3.7.5 rejects --gone; change your configuration before you upgrade");
        assertThat(upgrade.describeFlags()).isEmpty();
    }

    @Test
    void aFailureBeforeTheFirstMemberStopsFailsTheCampaignButIsNotTheUpgrades() {
        Failure lost = SampleRuns.LOST;
        Failure timed = new Failure(
                lost.checker(),
                lost.anomaly(),
                null,
                "",
                1,
                lost.message(),
                List.of(),
                2_000_000_000L,
                false,
                lost.comparison(),
                null);

        CampaignReport before =
                report(target("", ""), rehearsal(WITHOUT_FAULTS, Map.of("unchangedUntilMs", 3000.0), "", timed));

        assertThat(before.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(answer(before).verdict(true)).isEqualTo(Verdict.UNKNOWN);
        assertThat(answer(before).quiet().doubt().orElseThrow()).contains("before the upgrade");

        CampaignReport after =
                report(target("", ""), rehearsal(WITHOUT_FAULTS, Map.of("unchangedUntilMs", 1000.0), "", timed));

        assertThat(answer(after).verdict(true)).isEqualTo(Verdict.INVALID);
    }

    @Test
    void aRehearsalHasRoomToEndByItself() {
        TestSpec test = TestSpec.EMPTY.withPlan(new FaultPlan.Reference(TestSpec.BUILTIN + WITHOUT_FAULTS.plan(true)));

        assertThat(PlanSources.withRoomForPlan(PLUGINS, test).get(TestKey.TIME_LIMIT))
                .hasHours(1);
    }

    private static FaultPeriod rollout(boolean rollback, Rollout.Outcome outcome, String problem) {
        return new FaultPeriod(
                1,
                "upgrade",
                "rolling",
                StoredEffects.byName("upgrade", "rolling"),
                "",
                new FaultPeriod.Reach(List.of(), List.of(), List.of()),
                new FaultPeriod.Timing(1L, 1L, 1L, null, 1L),
                new FaultPeriod.MeasuredEffect(
                        outcome != Rollout.Outcome.INCOMPLETE,
                        "",
                        new Rollout(rollback, "a", "b", outcome, List.of()).measurements()),
                problem);
    }

    private List<String> outputs(CampaignReport report) throws IOException {
        report.write();
        return List.of(
                String.join("\n", report.consoleLines()),
                report.html(),
                Files.readString(campaign().path().resolve("summary.md")));
    }

    private void assertOpensWith(String title, CampaignReport report) throws IOException {
        List<String> outputs = outputs(report);
        assertThat(report.consoleLines()).anyMatch(line -> line.startsWith(title + " "));
        assertThat(outputs.get(1)).containsIgnoringCase("tonight: " + title + "<");
        assertThat(outputs.get(2).lines().findFirst().orElseThrow().replace("\\", ""))
                .contains(" " + title + ":");
    }

    private static CampaignTarget target(String noUpgrade, String noRollback) {
        return target(noUpgrade, noRollback, new RejectedFlag(OLD, "--new", ""));
    }

    private static CampaignTarget target(String noUpgrade, String noRollback, RejectedFlag flag) {
        return target(
                new Upgrade(OLD, NEW, "3.6", Map.of("upgrade-to", "3.7"), noUpgrade, noRollback, 1, List.of(flag)));
    }

    private static CampaignTarget target(Upgrade upgrade) {
        TestSpec options = TestSpec.parse("--system etcd --binary 3.7 --against 3.6 --set tls=mutual");
        return Plans.target(
                        SampleRuns.ETCD, options, List.of("store"), List.of("kill@one"), 1, Map.of(), "etcd, lock-step")
                .with(new PinnedBuilds(
                        new Build("new", NEW, ""), new Build("old", OLD, ""), "3.6", false, false, "", upgrade));
    }

    private StoredPlan plan(CampaignTarget target) {
        return StoredPlan.of(
                campaign(),
                EarlierCampaigns.NONE,
                List.of(target),
                Optional.of(1L),
                Plans.matrix(PLUGINS).gate(Baseline.EMPTY));
    }

    private CampaignRun passed(Rehearsal kind) {
        Map<String, Double> metrics = new HashMap<>(BOTH_WAYS);
        metrics.put("rolloutOutageMs", kind == WITHOUT_FAULTS ? 2100.0 : 9000.0);
        return rehearsal(kind, metrics, "");
    }

    private CampaignRun rehearsal(Rehearsal kind, Map<String, Double> metrics, String incomplete, Failure... failures) {
        CampaignRun run = SampleRuns.run(++rehearsals, incomplete, failures);
        return new CampaignRun(
                run.purpose(),
                new RunRequest(run.target(), "store", List.of(kind.id()), List.of(), "", TestSpec.EMPTY),
                new RunExecution(run.started(), 1, false, run.directory(), metrics, List.of("upgrade:rolling")),
                run.result(),
                run.explanation());
    }

    /** Adds runs to the campaign, and reports on it from the stored files alone, as a merge does. */
    private CampaignReport report(CampaignTarget target, CampaignRun... added) {
        CampaignTarget.write(List.of(target), campaign());
        Stream.of(added).forEach(campaign()::add);
        CampaignDirectory stored = campaign();
        Matrix matrix = Plans.matrix(PLUGINS);
        Gate gate = matrix.gate(Baseline.EMPTY);
        return new CampaignReport(
                stored,
                EarlierCampaigns.before(stored),
                new ScopeAssembler(matrix, gate, stored, true)
                        .of(CampaignTarget.read(stored.path()), stored.runs(), "", true, false),
                gate);
    }

    private CampaignDirectory campaign() {
        return CampaignDirectory.named(runs, "tonight");
    }

    private static UpgradeAnswer answer(CampaignReport report) {
        return report.assessed().scope().upgrades().get(0);
    }
}
