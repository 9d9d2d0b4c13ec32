package io.schism.nightly.internal.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Anomaly;
import io.schism.checkers.Evidence;
import io.schism.checkers.SystemFailure;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.Operation;
import io.schism.core.spi.options.Jobs;
import io.schism.core.spi.plugin.Plugins;
import io.schism.nightly.internal.budget.TimeBudget;
import io.schism.nightly.internal.execute.SimulatedCampaign.Kind;
import io.schism.nightly.internal.process.MachineCapacity;
import io.schism.nightly.internal.process.SharingRules;
import io.schism.nightly.internal.report.CampaignReport;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.verdict.Failure;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Phaser;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
@Tag("ci")
class JobSchedulerTest {
    private static final int JOBS = 3;

    /** When the pressure is sampled, on the clock of the runs. */
    private static final int SAMPLED_SECOND = 60;

    private static final Failure STALL =
            new Failure("replay", SystemFailure.NO_PROGRESS.anomaly(), "", 1, "No progress.");
    private static final Failure STALE_READ = new Failure("replay", Anomaly.STALE_READ, "", 1, "Stale read.");

    @TempDir(factory = InMemory.class)
    Path runs;

    private SimulatedCampaign campaign;
    private volatile double pressure;

    @BeforeEach
    void allowThreeJobs() {
        campaign = new SimulatedCampaign(runs);
        campaign.plannedRuns = JOBS;
        campaign.capacity = new MachineCapacity(
                new Jobs(JOBS, JOBS), () -> pressure, Duration.ZERO, () -> Instant.ofEpochSecond(SAMPLED_SECOND));
        campaign.evidence = List.of(seenAt(SAMPLED_SECOND + 10, STALL), seenAt(SAMPLED_SECOND, STALE_READ));
    }

    private static Evidence seenAt(int second, Failure failure) {
        Operation response =
                new Operation(0, Duration.ofSeconds(second).toNanos(), 0, Operation.Type.OK, "read", null, null, null);
        return new Evidence(failure.anomaly(), failure.message(), "", List.of(response), Map.of(), null);
    }

    /** Lets the first attempts meet, raise the pressure and fail. Later runs of the build must be alone. */
    private CampaignReport runTogether(double pressureTogether, Failure together, List<Failure> alone) {
        Phaser meeting = new Phaser(JOBS);
        return campaign.run(call -> {
            if (call.kind() == Kind.PLANNED && call.number() <= JOBS) {
                meeting.arriveAndAwaitAdvance();
                pressure = pressureTogether;
                return List.of(together);
            }
            assertThat(recorded()).hasSize((int) campaign.count(Kind.PLANNED) - (call.kind() == Kind.PLANNED ? 1 : 0));
            return call.kind() == Kind.ON_REFERENCE ? List.of() : alone;
        });
    }

    private List<CampaignRun> recorded() {
        return campaign.directory().runs();
    }

    @Test
    void repeatsAloneARunThatStalledOnAnOverloadedMachine() {
        CampaignReport report = runTogether(1, STALL, List.of());

        assertThat(report.verdict()).isNotEqualTo(Verdict.INVALID);
        assertThat(recorded()).hasSize(2 * JOBS).noneMatch(CampaignRun::hasFailure);
        assertThat(recorded())
                .filteredOn(CampaignRun::inconclusive)
                .hasSize(JOBS)
                .allMatch(run -> run.doubts().starved().size() == 1);
        assertThat(report.result().assessment().completeness().reason()).contains("3 stalls set aside");
    }

    @Test
    void keepsAStallBeforeTheOverload() {
        assertKept(STALL, seenAt(SAMPLED_SECOND - 11, STALL));
    }

    @Test
    void keepsALaterStallBesideOneDuringTheOverload() {
        assertKept(STALL.withCount(2), seenAt(SAMPLED_SECOND, STALL), seenAt(SAMPLED_SECOND + 11, STALL));
    }

    @Test
    void keepsAStallWhoseTimeIsUnknown() {
        assertKept(STALL.withCount(2), seenAt(SAMPLED_SECOND, STALL));
    }

    @Test
    void keepsAStallForWhichTheSupervisorHasRuledOutTheLoad() {
        Evidence polled = new Evidence(STALL.anomaly(), STALL.message(), "", List.of(), Map.of(), null);

        assertKept(STALL, polled.withTime(Duration.ofSeconds(SAMPLED_SECOND).toNanos()));
    }

    /** Asserts that a stall on an overloaded machine counts, although a retry would pass. */
    private void assertKept(Failure stall, Evidence... violations) {
        campaign.evidence = List.of(violations);
        campaign.budget = Duration.ofMinutes(10);

        assertThat(runTogether(1, stall, List.of()).verdict()).isNotEqualTo(Verdict.VALID);
        assertThat(recorded()).hasSize(JOBS).allMatch(CampaignRun::hasFailure);
    }

    @Test
    void reportsAStallThatRecursAlone() {
        assertThat(runTogether(1, STALL, List.of(STALL)).verdict()).isEqualTo(Verdict.INVALID);
    }

    @Test
    void keepsAStallIfTheMachineKeptUp() {
        assertThat(runTogether(0, STALL, List.of(STALL)).verdict()).isEqualTo(Verdict.INVALID);
        assertThat(recorded()).hasSize(JOBS).allMatch(CampaignRun::hasFailure);
    }

    @Test
    void keepsAViolationOnAnOverloadedMachineAndComparesItOnce() {
        assertThat(runTogether(1, STALE_READ, List.of(STALE_READ)).verdict()).isEqualTo(Verdict.INVALID);

        assertThat(recorded()).hasSize(JOBS).allMatch(CampaignRun::hasFailure);
        assertThat(campaign.lines)
                .filteredOn(line -> line.contains("replaying it on both builds"))
                .hasSize(1);
        assertThat(TimeBudget.timeWithRuns(List.of(recorded().get(0), recorded().get(0))))
                .isEqualTo(recorded().get(0).duration());
    }

    @Test
    void startsNoSecondRunOnABusyMachine() {
        pressure = 0.5;

        var unused = campaign.run(call -> List.of());

        assertThat(recorded()).hasSize(JOBS);
        assertThat(campaign.directory().path().resolve("jobs")).doesNotExist();
    }

    @Test
    void aTestWithALimitOrWithHostsRunsAlone() {
        assertThat(List.of("--system etcd", "--max-p99 1s", "--hosts a,b,c"))
                .filteredOn(test -> SharingRules.allowsNeighbors(Plugins.installed(), TestSpec.parse(test)))
                .containsExactly("--system etcd");
    }
}
