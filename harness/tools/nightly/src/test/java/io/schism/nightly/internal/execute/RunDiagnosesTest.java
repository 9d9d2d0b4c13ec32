package io.schism.nightly.internal.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.spi.format.StoredEffects;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.core.spi.plugin.Plugins;
import io.schism.nightly.internal.store.Diagnoses;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.verdict.Diagnosis;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RunDiagnosesTest {
    private static final List<FaultPeriod> FAULTS = List.of(
            fault("power", 10, 20, true),
            fault("partition", 30, 40, true),
            fault("clock", 35, 60, false),
            fault("kill", 70, 80, true));

    @Test
    void namesTheVerifiedFaultAtTheViolationOrElseTheLastBeforeIt() {
        assertThat(List.of(5L, 15L, 38L, 50L))
                .map(time ->
                        diagnose(Anomaly.STALE_READ, "", time, Map.of()).needs().summarize())
                .containsExactly(
                        "with no fault",
                        "with a power failure",
                        "with lost or delayed messages",
                        "with lost or delayed messages");
    }

    @Test
    void namesAnEarlierPowerFailureForALostWrite() {
        assertThat(diagnose("", 5, Map.of()).needs().summarize()).isEqualTo("with no fault");
        assertThat(diagnose("", 50, Map.of()).needs().summarize())
                .contains("a power failure", "lost or delayed messages");
    }

    @Test
    void namesOnlySettingsThatDifferFromTheUsersCluster() {
        Map<String, String> settings = Map.of(
                "read", "lease", // the user's
                "flush", "safe", // the default
                "append", "composed", // the default of Ratis itself
                "election-timeout", "300ms",
                "snapshot-threshold", "100",
                "pre-vote", "off");

        assertThat(diagnose("", 5, settings).needs().describe()).isEqualTo("a snapshot, pre-vote=off");
    }

    @Test
    void takesOnlyTheFaultsAndSettingsThatAKnownBugNames() {
        Diagnosis diagnosis = diagnose("ratis-unsafe-flush", 38, Map.of("flush", "unsafe", "pre-vote", "off"));

        assertThat(diagnosis.needs().describe()).isEqualTo("a power failure, flush=unsafe");
        assertThat(diagnosis.advice()).contains("flush=unsafe");
    }

    @Test
    void namesWhatAClientSawInANonlinearizableHistory() {
        Evidence evidence = new Evidence(
                Anomaly.NONLINEARIZABLE, "Gone.", "", List.of(), Map.of("anomalyLabel", "Lost write"), null);
        CheckResult result = CheckResult.invalid("linear", "Gone.", Map.of(), List.of(evidence));

        assertThat(diagnoses(Map.of()).of(Failure.in(result), Optional.empty()).values())
                .extracting(Diagnosis::leadsTo)
                .containsExactly(Anomaly.LOST_WRITE);
    }

    private static RunDiagnoses diagnoses(Map<String, String> settings) {
        RunInfo info = new RunInfo(
                "store",
                "ratis",
                "local",
                List.of("n1", "n2", "n3"),
                0,
                1,
                Instant.EPOCH,
                null,
                null,
                List.of(),
                Map.of("set", settings),
                Map.of("version", "3.3.0"));
        return new RunDiagnoses(Plugins.installed().system("ratis"), TestSpec.parse("--set read=lease"), info, FAULTS);
    }

    private static Diagnosis diagnose(String bug, long time, Map<String, String> settings) {
        return diagnose(Anomaly.LOST_WRITE, bug, time, settings);
    }

    private static Diagnosis diagnose(Anomaly anomaly, String bug, long time, Map<String, String> settings) {
        Failure failure = new Failure(
                "store", anomaly, null, bug, 1, "", List.of(), time, false, new ReferenceEvidence.SameBuild(), null);
        return diagnoses(settings).of(List.of(failure), Optional.empty()).get(Diagnoses.keyOf(failure));
    }

    private static FaultPeriod fault(String family, long from, long to, boolean verified) {
        return new FaultPeriod(
                from,
                family,
                "",
                StoredEffects.byName(family, ""),
                family,
                new FaultPeriod.Reach(List.of("n1"), List.of(), List.of()),
                new FaultPeriod.Timing(from, from, to, null, 100),
                new FaultPeriod.MeasuredEffect(verified, "", Map.of()),
                "");
    }
}
