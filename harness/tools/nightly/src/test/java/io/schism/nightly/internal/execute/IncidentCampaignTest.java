package io.schism.nightly.internal.execute;

import static io.schism.nemesis.spi.run.OrdinaryIncident.CRASH_OF_ALL;
import static io.schism.nemesis.spi.run.OrdinaryIncident.LEADER_LOSS;
import static io.schism.nemesis.spi.run.OrdinaryIncident.POWER_FAILURE;
import static io.schism.nemesis.spi.run.OrdinaryIncident.REPLACED_CONTAINER;
import static io.schism.nemesis.spi.run.OrdinaryIncident.ROLLING_RESTART;
import static io.schism.nightly.internal.execute.SimulatedCampaign.INCONCLUSIVE;
import static org.assertj.core.api.Assertions.assertThat;

import io.schism.core.spi.plugin.Plugins;
import io.schism.nemesis.spi.run.OrdinaryIncident;
import io.schism.nightly.internal.assess.IncidentAnswer;
import io.schism.nightly.internal.assess.Upgrade;
import io.schism.nightly.internal.budget.StoredRuns;
import io.schism.nightly.internal.execute.SimulatedCampaign.Call;
import io.schism.nightly.internal.execute.SimulatedCampaign.Kind;
import io.schism.nightly.internal.plan.CampaignTarget;
import io.schism.nightly.internal.report.CampaignReport;
import io.schism.nightly.internal.shard.MergedCampaign;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.SampleRuns;
import io.schism.results.spi.result.Omission.Cause;
import io.schism.results.spi.result.ScopeItem;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.store.RunStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that simulated campaigns begin with the ordinary incidents, and depend on them. */
class IncidentCampaignTest {
    @TempDir(factory = InMemory.class)
    Path directory;

    private SimulatedCampaign campaign;

    @BeforeEach
    void createCampaign() {
        campaign = campaign(directory);
    }

    private static SimulatedCampaign campaign(Path runs) {
        SimulatedCampaign campaign = new SimulatedCampaign(runs);
        campaign.budget = Duration.ofMinutes(5);
        campaign.plannedRuns = Integer.MAX_VALUE;
        campaign.workloads = List.of("store", "set");
        campaign.faults = List.of("power@all", "kill@all", "kill@leader", "replace@one", "terminate@one");
        campaign.duration = test -> SimulatedIncidents.of(test).isEmpty()
                ? test.get(TestKey.TIME_LIMIT).plusSeconds(10)
                : Duration.ofSeconds(50);
        return campaign;
    }

    @Test
    void beginsWithAllIncidentsInOneRunOnTheUsersSettings() {
        campaign.settings = Map.of("pre-vote", "off");

        CampaignReport report = runHealthy();

        Call first = campaign.calls.getFirst();
        assertThat(SimulatedIncidents.of(first.test()))
                .containsExactly(POWER_FAILURE, LEADER_LOSS, REPLACED_CONTAINER, ROLLING_RESTART);
        assertThat(first.test().get(TestKey.SET)).isEqualTo(campaign.settings);
        assertThat(first.test().get(TestKey.WORKLOAD)).isEqualTo("set");
        assertThat(report.status()).isEqualTo("valid");
        assertThat(incidents(report).survived()).isEqualTo(SimulatedIncidents.of(first.test()));
        assertThat(incidents(report).longestOutage())
                .contains(new IncidentAnswer.Outage(ROLLING_RESTART, Duration.ofSeconds(6)));
    }

    @Test
    void keepsAnUnchangedClusterUnderLoadForHalfOfAShortBudget() {
        campaign.explores = true;
        campaign.unchanged = true;

        var _ = runHealthy();

        assertThat(campaign.count(Kind.SEARCH)).isOne();
        assertThat(campaign.calls.stream()
                        .skip(1)
                        .filter(call -> call.kind() == Kind.PLANNED)
                        .map(call -> call.test().get(TestKey.TIME_LIMIT))
                        .reduce(Duration.ZERO, Duration::plus))
                .isGreaterThanOrEqualTo(campaign.budget.dividedBy(2));
    }

    @Test
    void searchesAChangedBuildForMostOfTheBudgetAfterItsIncidents() {
        campaign.explores = true;

        assertThat(runHealthy().status()).isEqualTo("valid");

        assertThat(campaign.calls).extracting(Call::kind).containsExactly(Kind.PLANNED, Kind.SEARCH);
        assertThat(campaign.calls.getLast().test().get(TestKey.TIME_LIMIT)).hasSeconds(225);
    }

    @Test
    void killsAllMembersWithoutPowerFailuresAndSaysWhatItLeftOut() {
        campaign.faults = List.of("kill@all", "kill@leader");
        campaign.leftOut = Map.of("power@all", "no /dev/fuse", "terminate@one", CampaignTarget.NOT_SELECTED);
        campaign.causes = Map.of("power@all", Cause.MACHINE, "terminate@one", Cause.NOT_REACHED);

        CampaignReport report = runHealthy();

        assertThat(report.status()).isEqualTo("valid");
        assertThat(incidents(report).survived()).containsExactly(CRASH_OF_ALL, LEADER_LOSS);
        assertThat(incidents(report).notTried())
                .extracting(each -> each.why().detail())
                .containsExactly(
                        "no /dev/fuse; all members are killed instead",
                        "replace@one is not available",
                        "terminate@one is " + CampaignTarget.NOT_SELECTED);
    }

    @Test
    void countsOnlyIncidentsThatWereVerifiedAndCompleteAndAfterWhichClientsWereServed() {
        campaign.incidents.unverified = Set.of(POWER_FAILURE);
        campaign.incidents.unserved = Set.of(LEADER_LOSS);
        campaign.incidents.maxFaults = 5;

        CampaignReport report = runHealthy();

        assertThat(incidents(report).survived()).containsExactly(REPLACED_CONTAINER);
        assertThat(report.status()).isEqualTo("unknown");
        assertThat(report.reason()).contains("not checked: a power failure of all members");
    }

    @Test
    void endsAtOnceIfTheBudgetIsTooShortAndAdvisesOneThatSuffices() {
        campaign.budget = Duration.ofSeconds(25);

        CampaignReport report = runHealthy();

        assertThat(campaign.calls).isEmpty();
        assertThat(report.status()).isEqualTo("unknown");
        assertThat(report.reason()).contains("the ordinary incidents need about 1 min per target; use --budget 1m");

        campaign.budget = Duration.ofMinutes(1);
        assertThat(runHealthy().status()).isEqualTo("valid");
    }

    @Test
    void cleansUpAfterAKilledRunEvenIfNoTimeIsLeftForThem() throws IOException {
        campaign.budget = Duration.ofSeconds(25);
        Path killed = campaign.directory().path().resolve("runs/set/killed");
        Path log = StoredRuns.write(killed.resolve("data/n1/wal"), "");
        StoredRuns.write(killed.resolve("data/.inventory"), String.join("\0", "./n1", "./n1/wal"));
        RunStore.open(StoredRuns.killed(killed))
                .writeInfo(new RunInfo(
                        "set",
                        "etcd",
                        "",
                        List.of("n1"),
                        0,
                        0,
                        Instant.EPOCH,
                        Instant.EPOCH,
                        null,
                        List.of(),
                        Map.of(),
                        Map.of()));

        assertThat(runHealthy().status()).isEqualTo("unknown");

        assertThat(campaign.calls).isEmpty();
        assertThat(log).as("%s", campaign.lines).doesNotExist();
    }

    @Test
    void retriesInconclusiveIncidentsBeforeAnyOtherRun() {
        CampaignReport report = campaign.run(call -> call.number() == 1 ? List.of(INCONCLUSIVE) : List.of());

        assertThat(report.assessed().runs()).extracting(CampaignRun::incidents).startsWith(true, true, false);
        assertThat(report.status()).isEqualTo("valid");
    }

    @Test
    void inconclusiveIncidentsAreNotChecked() {
        CampaignReport report =
                campaign.run(call -> SimulatedIncidents.of(call.test()).isEmpty() ? List.of() : List.of(INCONCLUSIVE));

        assertThat(incidents(report).survived()).isEmpty();
        assertThat(report.reason()).contains("its run was inconclusive");
    }

    @Test
    void makesUpForTheIncidentsThatAFailureHasCutOffAndSurvivesNone() {
        campaign.unchanged = true;
        campaign.budget = Duration.ofMinutes(19);
        campaign.plannedRuns = 3;
        campaign.incidents.maxFaults = 3;

        CampaignReport report = campaign.run(
                call -> call.kind() == Kind.PLANNED && call.number() == 1 ? List.of(SampleRuns.LOST) : List.of());

        assertThat(campaign.calls.stream().filter(call -> call.kind() == Kind.PLANNED))
                .extracting(call -> SimulatedIncidents.of(call.test()))
                .endsWith(List.of(ROLLING_RESTART), List.of());
        assertThat(incidents(report).survived()).isEmpty();
        assertThat(incidents(report).withFailure()).hasSize(4);
    }

    @Test
    void replaysFailedIncidentsOnlyForAsLongAsTheyTook() {
        campaign.plannedRuns = 1;

        var _ = campaign.run(call -> call.kind() == Kind.ON_REFERENCE ? List.of() : List.of(SampleRuns.LOST));

        assertThat(campaign.calls)
                .filteredOn(call -> call.kind() == Kind.ON_REFERENCE)
                .isNotEmpty()
                .allSatisfy(
                        call -> assertThat(call.test().get(TestKey.TIME_LIMIT)).isLessThan(Duration.ofMinutes(2)));
    }

    @Test
    void resumesWithoutRepeatingThem() {
        campaign.plannedRuns = 1;
        var _ = runHealthy();
        campaign.plannedRuns = 2;

        CampaignReport report = runHealthy();

        assertThat(report.assessed().runs()).extracting(CampaignRun::incidents).containsExactly(true, false);
        assertThat(report.status()).isEqualTo("valid");
    }

    @Test
    void onlyTheMergeOfShardsNeedsThem() {
        SimulatedCampaign second = campaign(directory.resolve("second"));
        campaign.shards = 2;
        second.shards = 2;
        second.shard = 2;
        campaign.incidents.unverified = Set.of(LEADER_LOSS);

        assertThat(second.run(_ -> List.of()).status()).isEqualTo("valid");
        assertThat(runHealthy().status()).isEqualTo("valid");
        CampaignReport merged = MergedCampaign.of(
                Plugins.installed(),
                List.of(campaign.directory().path(), second.directory().path()),
                CampaignDirectory.named(directory, "merged"));

        assertThat(incidents(merged).survived()).containsExactly(POWER_FAILURE, REPLACED_CONTAINER, ROLLING_RESTART);
        assertThat(merged.reason()).contains("not checked: the loss of the leader");
    }

    @Test
    void shortRehearsalOfAnUpgradeNeitherRunsNorNeedsThem() {
        CampaignReport report = rehearse(Duration.ofMinutes(10));

        assertThat(report.assessed().runs()).hasSize(2).allMatch(CampaignRun::rehearsal);
        assertThat(report.assessed().scope().tested().items())
                .filteredOn(item -> item.kind() == ScopeItem.Kind.INCIDENT)
                .isNotEmpty()
                .noneMatch(ScopeItem::preventsValid);
    }

    @Test
    void longCampaignOnAnUpgradeHasThemAfterItsRehearsals() {
        assertThat(rehearse(Duration.ofHours(1)).assessed().runs())
                .extracting(run -> run.request().faults().contains(OrdinaryIncident.ID))
                .containsExactly(false, false, true, false);
    }

    private CampaignReport rehearse(Duration budget) {
        campaign.budget = budget;
        campaign.plannedRuns = 4;
        campaign.keepsSettings = true;
        campaign.duration = _ -> Duration.ofMinutes(1);
        campaign.upgrade = Optional.of(new Upgrade("3.7.0", "3.7.5", "/old/etcd", Map.of(), "", "", 0, List.of()));
        return runHealthy();
    }

    private CampaignReport runHealthy() {
        return campaign.run(_ -> List.of());
    }

    private static IncidentAnswer incidents(CampaignReport report) {
        return IncidentAnswer.of(
                        report.assessed().scope().tested(), report.assessed().runs())
                .getFirst();
    }
}
