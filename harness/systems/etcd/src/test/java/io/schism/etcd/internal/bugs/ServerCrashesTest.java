package io.schism.etcd.internal.bugs;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.bugs.Violation;
import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.SystemFailure;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.format.StoredEffects;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.results.spi.run.Incident;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what a known crash does and does not explain. */
class ServerCrashesTest {
    @ParameterizedTest
    @CsvSource({"nil map in toy.Read, true", "nil map in toy.Write, false", "bad index in toy.Read, false"})
    void recognizesACrashByItsErrorAndItsFunction(String signature, boolean expected) {
        Predicate<Violation> matcher = EtcdMatchers.crash("nil map in toy.Read".hashCode(), Set.of());

        assertThat(matcher.test(afterPowerFailure(crash(signature, "n1", 11)))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "toy.(*Cache).Fill(0x1f, {0x2a, 0x6}) | true",
                "toy.(*Cache).Fill(...) | true",
                "toy.(*Cache).Drop(0x1f) | false"
            })
    void tellsTheCallersOfAFunctionApart(String frame, boolean expected) {
        Predicate<Violation> matcher = EtcdMatchers.crash(
                "nil map in toy.Read".hashCode(), Set.of("toy.Fill".hashCode(), "toy.(*Cache).Fill".hashCode()));

        assertThat(matcher.test(afterPowerFailure(crash("nil map in toy.Read", "n1", 11, "toy.Read(...)", frame))))
                .isEqualTo(expected);
    }

    @Test
    void knownBugsOfKineDoNotExplainAnotherNilPointer() {
        Violation crash = afterPowerFailure(
                crash("panic: runtime error: invalid memory address or nil pointer dereference in toy.Read", "n1", 11));

        assertThat(EtcdMatchers.OF_KINE.get("withheld-crash")).rejects(crash);
    }

    private static Evidence crash(String signature, String node, long time, String... log) {
        return new Incident.Failed(
                        time, SystemFailure.CRASH, signature, List.of(node), "", Incident.NodeFacts.NONE, List.of(log))
                .evidence();
    }

    private static Violation afterPowerFailure(Evidence evidence) {
        CheckResult result = CheckResult.invalid(
                "replay", "invalid", Map.of(), List.of(evidence(Anomaly.REVISION_REUSED.id(), 20), evidence));
        FaultPeriod power = new FaultPeriod(
                1,
                "power",
                "all",
                StoredEffects.byName("power", "all"),
                "power n1",
                new FaultPeriod.Reach(List.of("n1"), List.of(), List.of()),
                new FaultPeriod.Timing(10L, 10L, 15L, null, 0),
                new FaultPeriod.MeasuredEffect(true, "", Map.of()),
                "");
        RunInfo info = new RunInfo(
                "store",
                "kine",
                "local",
                List.of("n1"),
                1,
                1,
                Instant.EPOCH,
                null,
                null,
                List.of(),
                Map.of(),
                Map.of());
        RunRecord run = new RunRecord(info, History.of(List.of()), List.of(power), result, List.of(), List.of());

        return new Violation(run, evidence, Optional::empty);
    }

    private static Evidence evidence(String anomaly, long time) {
        Operation completion = new Operation(0, time, 0, Operation.Type.OK, "put", null, null, null);
        return new Evidence(Anomaly.of(anomaly), anomaly, "", List.of(completion), Map.of(), null);
    }
}
