package io.schism.nightly.internal.assess;

import static io.schism.nightly.internal.store.SampleRuns.CRASH;
import static io.schism.nightly.internal.store.SampleRuns.LEASE;
import static io.schism.nightly.internal.store.SampleRuns.LOST;
import static io.schism.nightly.internal.store.SampleRuns.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.verdict.Judge;
import io.schism.checkers.Anomaly;
import io.schism.core.spi.verdict.Baseline;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.Status;
import java.time.LocalDate;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how the gate treats one run. {@code GateTest} covers whole campaigns. */
class GateDecisionTest {
    private final Gate gate = new Gate(
            new Baseline(List.of(
                    KnownBug.of("lease-bug", "reported").with("faults", "kill").with("max-violations", 5),
                    KnownBug.of("power-bug", "reported").with("faults", "power"),
                    KnownBug.of("crash-bug", "reported"))),
            LocalDate.EPOCH,
            0);

    @Test
    void decidesOnEachFailureOfARun() {
        assertThat(gate.decide(run(1, "", LEASE, LOST)))
                .containsExactly(
                        Finding.of(
                                "lease-bug", run(1, "").tested(), Status.ACCEPTED, "reported", List.of(LEASE), false),
                        Finding.of(
                                "ceeb4b8d",
                                run(1, "").tested(),
                                Status.NEW,
                                "not in the baseline",
                                List.of(LOST),
                                false));
    }

    @Test
    void addsUpTheViolationsOfABugOverItsAnomalies() {
        Failure other = new Failure("lease", Anomaly.of("early"), "lease-bug", 3, "");

        assertThat(gate.decide(run(1, "", LEASE, other)))
                .containsExactly(Finding.of(
                        "lease-bug",
                        run(1, "").tested(),
                        Status.NEW,
                        "the baseline accepts this only up to 5 violations per run",
                        List.of(LEASE, other),
                        false));
    }

    @Test
    void unverifiedFaultDoesNotSatisfyAnEntry() {
        assertThat(gate.rejects(run(1, "", LOST.causedBy("power-bug")))).isTrue();
    }

    @Test
    void runIsAcceptedOnlyIfItIsCompleteAndHasNothingNew() {
        assertThat(gate.status(run(1, "", LEASE))).isEqualTo("accepted");
        assertThat(gate.status(run(1, ""))).isEqualTo("valid");
        assertThat(gate.status(run(1, "", LEASE, LOST))).isEqualTo("invalid");
        assertThat(gate.status(run(1, "no memory", LEASE))).isEqualTo("unknown");
        assertThat(gate.status(run(1, "", true, LEASE))).isEqualTo("unknown");
    }

    @Test
    void failingFastMattersOnlyAtAnAcceptedFailure() {
        assertThat(gate.assess(run(1, "", true, LEASE)).incomplete()).isEqualTo(Judge.STOPPED_AT_ACCEPTED);
        assertThat(List.of(run(1, "", true, LOST), run(1, "no memory", true, LEASE)))
                .allMatch(run -> gate.assess(run).equals(run));
    }

    @Test
    void retriesOnlyTroubleOfTheHarness() {
        assertThat(List.of(run(1, "no memory"), run(1, "no memory", LEASE), run(1, "", true, CRASH)))
                .allMatch(gate::retries);
        assertThat(List.of(run(1, ""), run(1, "", LEASE), run(1, "no memory", LOST), run(1, "no final read", CRASH)))
                .noneMatch(gate::retries);
    }

    @Test
    void lapsedEntryAcceptsNothingEvenIfTheReferenceHasItsBug() {
        CampaignRun lapsed =
                run(1, "", LEASE).withComparison(List.of(LEASE), new ReferenceEvidence.Regression("passed"));
        CampaignRun old = run(2, "", LEASE).withComparison(List.of(LEASE), new ReferenceEvidence.KnownInReference());

        assertThat(gate.rejects(old)).isFalse();
        assertThat(gate.rejects(lapsed)).isTrue();
    }
}
