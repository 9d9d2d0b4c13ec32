package io.schism.nightly.internal.execute;

import static io.schism.nemesis.spi.run.Rehearsal.UNDER_FAULTS;
import static io.schism.nemesis.spi.run.Rehearsal.WITHOUT_FAULTS;
import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Verdict;
import io.schism.nightly.internal.assess.Upgrade;
import io.schism.nightly.internal.report.CampaignReport;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.SampleRuns;
import io.schism.results.spi.spec.FaultPlan;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RehearsingCampaignTest {
    @TempDir
    Path runs;

    @Test
    void aShortCampaignOnADeploymentEndsAfterItsRehearsals() {
        CampaignReport report = campaign(Duration.ofMinutes(10), "").run(_ -> List.of());

        assertThat(faults(report)).containsExactly(WITHOUT_FAULTS.id(), UNDER_FAULTS.id());
        // A simulated run injects nothing.
        assertThat(report.verdict()).isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void leavesOutTheRollbackUnderFaultsIfItWouldNotFit() {
        SimulatedCampaign campaign = campaign(Duration.ofSeconds(150), "");

        var _ = campaign.run(_ -> List.of());

        assertThat(campaign.calls)
                .extracting(call -> call.test().get(TestKey.PLAN))
                .containsExactly(
                        new FaultPlan.Reference(TestSpec.BUILTIN + WITHOUT_FAULTS.plan(true)),
                        new FaultPlan.Reference(TestSpec.BUILTIN + UNDER_FAULTS.plan(false)));
    }

    @Test
    void aLongCampaignGoesOnAndRehearsesAgain() {
        CampaignReport report = campaign(Duration.ofHours(1), "").run(_ -> List.of());

        assertThat(faults(report))
                .containsExactly(
                        WITHOUT_FAULTS.id(), UNDER_FAULTS.id(), "kill@one", "kill@one", "kill@one", UNDER_FAULTS.id());
    }

    @Test
    void addsNoFaultsToAnUpgradeThatFailsWithoutThem() {
        CampaignReport report = campaign(Duration.ofMinutes(10), "").run(_ -> List.of(SampleRuns.LOST));

        assertThat(faults(report)).containsExactly(WITHOUT_FAULTS.id());
        assertThat(report.consoleLines()).anyMatch(line -> line.matches("NO-GO .*failed without faults.*"));
    }

    @Test
    void saysNoGoBeforeAnyRunIfThePairIsRuledOut() {
        SimulatedCampaign campaign = campaign(Duration.ofMinutes(10), "first install 3.7.1");

        CampaignReport report = campaign.run(_ -> List.of());

        assertThat(faults(report)).isEmpty();
        assertThat(campaign.lines).contains("no-go: first install 3.7.1");
        assertThat(report.verdict()).isEqualTo(Verdict.INVALID);
    }

    private SimulatedCampaign campaign(Duration budget, String noUpgrade) {
        SimulatedCampaign campaign = new SimulatedCampaign(runs);
        campaign.budget = budget;
        campaign.plannedRuns = 6;
        campaign.keepsSettings = true;
        campaign.upgrade =
                Optional.of(new Upgrade("3.7.0", "3.7.5", "/old/etcd", Map.of(), noUpgrade, "", 0, List.of()));
        return campaign;
    }

    private static List<String> faults(CampaignReport report) {
        return report.assessed().runs().stream()
                .filter(CampaignRun::plannedTest)
                .flatMap(run -> run.request().faults().stream())
                .toList();
    }
}
