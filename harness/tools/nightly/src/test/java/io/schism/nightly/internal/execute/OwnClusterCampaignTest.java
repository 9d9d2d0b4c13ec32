package io.schism.nightly.internal.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Anomaly;
import io.schism.checkers.Verdict;
import io.schism.core.spi.verdict.Baseline;
import io.schism.nightly.internal.assess.CauseView;
import io.schism.nightly.internal.assess.FindingCard;
import io.schism.nightly.internal.assess.OwnCause;
import io.schism.nightly.internal.assess.Sighting;
import io.schism.nightly.internal.execute.SimulatedCampaign.Call;
import io.schism.nightly.internal.execute.SimulatedCampaign.Kind;
import io.schism.nightly.internal.report.CampaignReport;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.run.Cause;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.spec.Needs;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.verdict.Diagnosis;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs campaigns on a release that the user has not changed, each with a seeded failure or its control. */
class OwnClusterCampaignTest {
    private static final String NO_FSYNC = "unsafe-no-fsync";
    private static final String NEEDS = "Needs --set unsafe-no-fsync=on";
    private static final Failure LOST = new Failure("replay", Anomaly.LOST_WRITE, "", 1, "A write is gone.");
    private static final Failure STALE = new Failure("replay", Anomaly.STALE_READ, "", 1, "A read is stale.");
    private static final Failure TERM = new Failure("protocol", Anomaly.of("term-synced"), "", 3, "A term.");
    private static final Failure ACK = new Failure("protocol", Anomaly.of("ack-synced"), "", 900, "An entry.");
    private static final Failure CRASH = new Failure("nodes", Anomaly.of("crash"), "", 1, "An assertion failed.");

    private SimulatedCampaign campaign;

    @BeforeEach
    void createRelease(@TempDir(factory = InMemory.class) Path directory) {
        campaign = new SimulatedCampaign(directory);
        campaign.unchanged = true;
    }

    @Test
    void harmFailsTheNightWithoutTrials() {
        campaign.keepsSettings = true;

        assertThat(campaign.run(_ -> List.of(LOST)).status()).isEqualTo("invalid");
        assertThat(campaign.count(Kind.ON_REFERENCE) + campaign.count(Kind.ON_BUILD))
                .isZero();
    }

    @Test
    void knownBugOfTheReleaseIsListed() {
        assertThat(campaign.run(_ -> List.of(STALE.causedBy("etcd-leases-after-partition")))
                        .status())
                .isEqualTo("accepted");
    }

    @Test
    void knownBugDoesNotHideOtherHarm() {
        assertThat(campaign.run(_ -> List.of(STALE.causedBy("etcd-leases-after-partition"), LOST))
                        .status())
                .isEqualTo("invalid");
    }

    @Test
    void defectThatASettingExposesIsAKnownBug() {
        campaign.system = "ratis";
        campaign.version = "3.3.0";
        campaign.settings = Map.of("append", "composed");

        assertThat(campaign.run(_ -> List.of(LOST.causedBy("ratis-composed-appends")))
                        .status())
                .isEqualTo("accepted");
    }

    @Test
    void harmlessRuleThatNeedsNoSettingIsListed() {
        withUnsafeSettings();

        assertThat(campaign.run(_ -> List.of(TERM)).status()).isEqualTo("accepted");
    }

    @Test
    void unsyncedAcknowledgmentCountsAlthoughNoTrialRemovesItsCause() {
        withUnsafeSettings();

        assertThat(campaign.run(_ -> List.of(ACK)).verdict()).isEqualTo(Verdict.INVALID);
    }

    @Test
    void harmThatRecursWithFewerSettingsDoesNotClearThoseThatStayed() {
        withUnsafeSettings();

        CampaignReport report = campaign.run(_ -> List.of(LOST));

        assertThat(report.assessed().regressions()).singleElement().satisfies(card -> {
            assertThat(card.ownCause()).isEmpty();
            assertThat(card.comparison())
                    .contains("with fewer settings", "differ among the members")
                    .doesNotContain("no setting");
        });
        assertThat(campaign.count(Kind.ON_REFERENCE)).isZero();
    }

    @Test
    void brokenRulesThatNeedASettingShareOneCardThatClaimsNoLoss() {
        withUnsafeSettings();

        CampaignReport report = campaign.run(call -> skipsSyncs(call) ? List.of(TERM, ACK) : List.of());

        assertThat(report.status()).isEqualTo("invalid");
        assertThat(report.reason()).startsWith("Data at risk: ").endsWith(NEEDS);
        assertThat(report.assessed().rejected())
                .singleElement()
                .satisfies(card -> assertThat(card.ids()).hasSize(2));
    }

    @Test
    void documentedSettingIsNoExcuseEvenIfTrialsShowNothing() {
        withUnsafeSettings();

        CampaignReport report = campaign.run(
                call -> call.kind() == Kind.PLANNED ? List.of(TERM.causedBy("etcd-unsafe-no-fsync")) : List.of());

        assertThat(report.status()).isEqualTo("invalid");
        assertThat(report.assessed().regressions().getFirst().comparison()).contains("too rarely");
    }

    @Test
    void everyOutputNamesTheWorstHarmAndTheSetting() throws IOException {
        withUnsafeSettings();
        campaign.plannedRuns = 3;

        CampaignReport report = campaign.run(OwnClusterCampaignTest::losesDataInSecondRun);

        assertThat(report.reason()).isEqualTo("Data loss: acknowledged writes are lost in a power failure. " + NEEDS);
        assertThat(report.assessed().rejected()).hasSize(1);
        assertThat(String.join("\n", report.consoleLines())).contains(NEEDS);
        for (String file : List.of("summary.md", "summary.json", "junit.xml", "campaign.html")) {
            assertThat(Files.readString(campaign.directory().path().resolve(file))
                            .replace("\\", "")
                            .replace("&#x3D;", "=")
                            .replace("&#61;", "="))
                    .as(file)
                    .contains(NEEDS);
        }
        assertThat(campaign.count(Kind.ON_BUILD))
                .as("one series, whose first guess is right")
                .isEqualTo(4);
        assertThat(campaign.calls.get(1).kind())
                .as("trials precede further runs")
                .isEqualTo(Kind.ON_BUILD);
    }

    @Test
    void acceptingTheCardAcceptsAllOfItsSymptoms() {
        withUnsafeSettings();
        campaign.plannedRuns = 2;
        FindingCard card = campaign.run(OwnClusterCampaignTest::losesDataInSecondRun)
                .assessed()
                .rejected()
                .getFirst();

        assertThat(card.ids()).hasSize(3).allMatch(card.acceptCommand()::contains);
        assertThat(OwnCause.idsBeside(card.id(), campaign.directory().runs())).hasSameElementsAs(card.ids());

        campaign.name = "next";
        campaign.baseline = new Baseline(
                card.ids().stream().map(id -> KnownBug.of(id, "a cache")).toList());
        assertThat(campaign.run(OwnClusterCampaignTest::losesDataInSecondRun).verdict())
                .isEqualTo(Verdict.VALID);
    }

    @Test
    void unrelatedHarmKeepsItsOwnCard() {
        withUnsafeSettings();

        CampaignReport report = campaign.run(call -> skipsSyncs(call) ? List.of(TERM, STALE) : List.of(STALE));

        assertThat(report.assessed().regressions())
                .extracting(card -> card.ownCause().isPresent())
                .containsExactly(true, false);
    }

    @Test
    void harmlessRuleIsUndecidedIfTheTimeRunsOut() {
        withUnsafeSettings();
        campaign.budget = Duration.ofMinutes(5);
        campaign.duration = _ -> Duration.ofMinutes(4);

        CampaignReport report = campaign.run(call -> skipsSyncs(call) ? List.of(TERM) : List.of());

        assertThat(report.status()).isEqualTo("unknown");
        assertThat(report.assessed().rejected().getFirst().comparison()).startsWith("the time ran out");
    }

    @Test
    void harmThatNeedsASettingOfSchismIsListed() {
        campaign.plannedRuns = 12;

        CampaignReport report = campaign.run(call -> verifies(call) ? List.of(CRASH) : List.of());

        assertThat(report.assessed().rejected()).isEmpty();
        assertThat(report.assessed().survey().causes())
                .extracting(CauseView::exposure)
                .containsExactly(Sighting.Exposure.OTHER_SETTINGS);
    }

    @Test
    void harmBesideASettingOfSchismCountsUnlessTrialsRepeatIt() {
        campaign.plannedRuns = 12;

        assertThat(campaign.run(call -> verifies(call) && call.kind() == Kind.PLANNED ? List.of(CRASH) : List.of())
                        .status())
                .isEqualTo("invalid");
    }

    @Test
    void ownSettingIsNotBlamedForWhatAlsoNeedsOneOfSchism() {
        campaign.settings = Map.of("etcd.max-wals", "3");
        campaign.plannedRuns = 12;

        CampaignReport report = campaign.run(
                call -> verifies(call) && call.test().get(TestKey.SET).containsKey("etcd.max-wals")
                        ? List.of(TERM)
                        : List.of());

        assertThat(campaign.count(Kind.ON_BUILD)).isPositive();
        assertThat(report.assessed().rejected()).isEmpty();
    }

    @Test
    void dataThatIsNotKeptGivesOneCardWithoutTrials() {
        withUnsafeSettings();

        CampaignReport report = campaign.run(_ -> Stream.of(TERM, LOST)
                .map(failure -> failure.withCause(Cause.Rule.DATA_NOT_KEPT))
                .toList());

        assertThat(report.assessed().rejected()).hasSize(1);
        assertThat(report.reason()).startsWith("Data loss: ").contains("The data directory is not kept");
        assertThat(campaign.count(Kind.ON_BUILD)).isZero();
    }

    @Test
    void runsGoOnPastTheirFirstFailure() {
        withUnsafeSettings();

        var _ = campaign.run(_ -> List.of());

        assertThat(campaign.calls)
                .isNotEmpty()
                .allMatch(call -> call.test().find(TestKey.FAIL_FAST).equals(Optional.of(false)));
    }

    @Test
    void harmInASearchFailsTheNightAndLinksItsSchedule() {
        CampaignReport report = searchListing(LOST, new Needs(List.of(), Map.of(), true));

        assertThat(report.status()).isEqualTo("invalid");
        assertThat(report.assessed().regressions().getFirst().card().command()).contains("old-1.schedule");
        assertThat(campaign.directory().runs())
                .allMatch(run -> run.oldFindings().isEmpty());
    }

    @Test
    void searchExcusesHarmOnlyIfShrinkingShowsThatItNeedsAnotherSetting() {
        Map<String, String> varied = Map.of("pre-vote", "off");

        assertThat(searchListing(LOST, new Needs(List.of(), varied, true))
                        .assessed()
                        .rejected())
                .isEmpty();
        campaign.name = "unshrunk";
        assertThat(searchListing(LOST, new Needs(List.of(), varied, false)).status())
                .isEqualTo("invalid");
    }

    @Test
    void searchListsHarmlessRulesAndKnownBugsButNotDocumentedSettings() {
        Needs none = new Needs(List.of(), Map.of(), true);

        assertThat(searchListing(TERM, none).assessed().rejected()).isEmpty();
        campaign.name = "known";
        assertThat(searchListing(STALE.causedBy("etcd-leases-after-partition"), none)
                        .assessed()
                        .rejected())
                .isEmpty();
        campaign.name = "documented";
        assertThat(searchListing(TERM.causedBy("etcd-unsafe-no-fsync"), none).status())
                .isEqualTo("invalid");
    }

    @Test
    void searchGivesTheUsersSettingsToBothSides() {
        withUnsafeSettings();

        var _ = searchListing(TERM, new Needs(List.of(), Map.of(), true));

        assertThat(campaign.calls)
                .filteredOn(call -> call.kind() == Kind.SEARCH)
                .isNotEmpty()
                .allMatch(call -> call.test().get(TestKey.SET_BOTH).equals(campaign.settings)
                        && !call.test().has(TestKey.SET));
    }

    private CampaignReport searchListing(Failure failure, Needs needs) {
        campaign.explores = true;
        campaign.plannedRuns = 8;
        campaign.listed = List.of(Finding.passedOver(
                Status.OLD,
                failure.withComparison(new ReferenceEvidence.SameBuild()),
                List.of(),
                Optional.of(Path.of("old-1.schedule")),
                5,
                "",
                Diagnosis.of(failure.anomaly(), Optional.empty(), "", needs)));
        return campaign.run(_ -> List.of());
    }

    private void withUnsafeSettings() {
        campaign.settings = Map.of("pre-vote", "off", "snapshot-threshold", "5000", NO_FSYNC, "on");
        campaign.keepsSettings = true;
    }

    private static List<Failure> losesDataInSecondRun(Call call) {
        if (!skipsSyncs(call)) {
            return List.of();
        }
        return call.kind() == Kind.PLANNED && call.number() > 1
                ? List.of(TERM, ACK, LOST.withCause(Cause.Rule.POWER_LOSS))
                : List.of(TERM, ACK);
    }

    private static boolean skipsSyncs(Call call) {
        return call.test().get(TestKey.SET).containsKey(NO_FSYNC);
    }

    private static boolean verifies(Call call) {
        return call.test().get(TestKey.SET).containsKey("verify");
    }
}
