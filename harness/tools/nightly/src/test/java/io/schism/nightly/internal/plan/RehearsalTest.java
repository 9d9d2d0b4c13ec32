package io.schism.nightly.internal.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.system.UpgradePaths.RejectedFlag;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.availability.AvailabilityMetrics;
import io.schism.checkers.spi.format.StoredEffects;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Baseline;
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
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.verdict.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RehearsalTest {
    private static final Plugins PLUGINS = Plugins.installed();
    private static final String OLD = "3.6.5";
    private static final String NEW = "3.7.5";
    private static final Map<String, Double> BOTH_WAYS =
            Map.of("rollouts." + NEW, 1.0, "rollouts." + OLD, 1.0, "rolloutOutageMs", 2100.0);

    @TempDir
    Path runs;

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
    void readsAComposeFileAsAConfigurationOnlyToCompareImages() {
        Function<String, Boolean> standsIn =
                options -> FromTarget.standsInForCompose(TestSpec.parse("--compose c.yaml " + options), PLUGINS);

        assertThat(standsIn.apply("--system etcd --against a/next:1")).isTrue();
        assertThat(standsIn.apply("--system etcd --against none")).isFalse();
        assertThat(standsIn.apply("--system etcd")).isFalse();
        assertThat(standsIn.apply("--system ratis --against a/next:1")).isFalse();
    }

    @Test
    void storedPlanStartsWithARehearsalOnTheOlderBuild() throws IOException {
        StoredPlan plan = plan(target("", ""));
        StoredPlan read = StoredPlan.read(Files.writeString(runs.resolve("plan.json"), plan.json()));

        PlannedRun first = new CampaignPlan(PLUGINS, read).next();

        assertThat(read.digest()).isEqualTo(plan.digest());
        assertThat(first.rehearsal()).isTrue();
        assertThat(first.test().get(TestKey.NODES)).isEqualTo(3);
        assertThat(first.test().get(TestKey.BINARY)).isEqualTo("3.6");
        assertThat(first.test().get(TestKey.SET)).isEqualTo(Map.of("tls", "mutual", "upgrade-to", "3.7"));
    }

    @Test
    void plansNoRehearsalBetweenIncompatibleVersions() {
        CampaignPlan plan = new CampaignPlan(PLUGINS, plan(target("too far apart", "too far apart")));

        assertThat(Stream.generate(plan::next).limit(10)).noneMatch(PlannedRun::rehearsal);
        assertThat(report(target("too far apart", "too far apart")).consoleLines())
                .contains("  Not rehearsed: too far apart.");
    }

    @Test
    void saysInEveryOutputThatVerifiedChangesHeld() throws IOException {
        CampaignReport report = report(target("", ""), rehearsal(BOTH_WAYS, ""));
        report.write();

        assertThat(List.of(
                        String.join("\n", report.consoleLines()),
                        report.html(),
                        Files.readString(campaign().path().resolve("summary.md"))))
                .allSatisfy(text -> assertThat(text)
                        .contains(
                                "Yes: 1 rolling upgrade and 1 rollback held",
                                "The longest outage",
                                "Known bugs that go"));
        assertThat(answer(report).gone()).extracting(KnownBug::id).contains("etcd-stale-linearizable-reads");
        assertThat(answer(report).scope()).isEmpty();
        assertThat(campaign().path().resolve("summary.json")).content().containsPattern("\"rollback\" ?: \"held\"");
    }

    @Test
    void aFailureInARehearsalOutweighsThoseThatPassed() {
        CampaignReport report =
                report(target("", ""), rehearsal(BOTH_WAYS, ""), rehearsal(BOTH_WAYS, "", SampleRuns.LOST));

        assertThat(answer(report).upgradeOutcome()).isEqualTo(Outcome.FAILED);
        assertThat(answer(report).upgrades()).isEqualTo(1);
        assertThat(report.verdict()).isEqualTo(Verdict.INVALID);
    }

    @Test
    void anInconclusiveRehearsalProvesNothing() {
        CampaignReport report = report(target("", ""), rehearsal(BOTH_WAYS, "a fault was not healed"));

        assertThat(answer(report).upgradeOutcome()).isEqualTo(Outcome.UNKNOWN);
        assertThat(report.assessed().scope().tested().obstacle()).isPresent();
    }

    @Test
    void aRollbackIsRequiredOnlyIfTheVersionsSupportIt() {
        CampaignRun oneWay = rehearsal(Map.of("rollouts." + NEW, 1.0), "");

        assertThat(answer(report(target("", ""), oneWay)).scope()).hasSize(1);
        UpgradeAnswer irreversible = answer(report(target("", "no way back")));
        assertThat(irreversible.scope()).isEmpty();
        assertThat(irreversible.clauses()).contains("there is no rollback: no way back");
    }

    @Test
    void countsOnlyVerifiedAndCompleteChangesOfTheVersion() {
        List<FaultPeriod> faults = List.of(
                rollout(1, NEW, false, ""),
                rollout(2, OLD, true, ""),
                rollout(3, NEW, true, ""),
                rollout(4, NEW, true, ""),
                rollout(5, OLD, true, "n2 did not start"));

        assertThat(Rollouts.metrics(OLD, faults, AvailabilityMetrics.in(null)))
                .isEqualTo(Map.of("rollouts." + NEW, 1.0, "rollouts." + OLD, 1.0));
    }

    private static FaultPeriod rollout(long id, String version, boolean verified, String problem) {
        return new FaultPeriod(
                id,
                "upgrade",
                "rolling",
                StoredEffects.byName("upgrade", "rolling"),
                "",
                new FaultPeriod.Reach(List.of(), List.of(), List.of()),
                new FaultPeriod.Timing(id, id, id, null, id),
                new FaultPeriod.MeasuredEffect(verified, "", Map.of("n1", "unknown", "n2", version)),
                problem);
    }

    private static CampaignTarget target(String noUpgrade, String noRollback) {
        Upgrade upgrade = new Upgrade(
                OLD,
                NEW,
                "3.6",
                Map.of("upgrade-to", "3.7"),
                noUpgrade,
                noRollback,
                1,
                List.of(new RejectedFlag(OLD, "--new", "")));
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

    private CampaignRun rehearsal(Map<String, Double> metrics, String incomplete, Failure... failures) {
        CampaignRun run = SampleRuns.run(1 + failures.length, incomplete, failures);
        return new CampaignRun(
                run.purpose(),
                new RunRequest(run.target(), "store", List.of(CampaignRun.REHEARSAL), List.of(), "", TestSpec.EMPTY),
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
                new ScopeAssembler(matrix, gate, stored)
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
