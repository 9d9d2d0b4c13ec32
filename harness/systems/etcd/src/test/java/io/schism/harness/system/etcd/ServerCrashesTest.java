package io.schism.harness.system.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.PowerFailures;
import io.schism.harness.bugs.Violation;
import io.schism.nemesis.target.Node;
import io.schism.results.FaultWindow;
import io.schism.results.RunInfo;
import io.schism.results.RunRecord;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what a disk fault or a power failure does and does not explain. */
class ServerCrashesTest {
    @ParameterizedTest
    @CsvSource({"disk, n1, VALID", "corrupt-file, n1, VALID", "disk, n2, INVALID", "kill, n1, INVALID"})
    void excusesAPanicOnlyOnANodeWithADiskFault(String fault, String target, Verdict expected) {
        Operation begun = new Operation(
                0,
                0,
                Operation.NEMESIS,
                Operation.Type.INFO,
                fault,
                null,
                Map.of("phase", "begun", "targets", List.of(target)),
                null);
        PanicRestarts.Report report =
                new PanicRestarts.Report(List.of(new PanicRestarts.Panic(new Node("n1"), "error")));

        assertThat(report.check(History.of(List.of(begun)), Budget.ofDefaults()).verdict())
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "lost-write, 11, true",
        "lost-write, 9, false",
        "server-panicked, 11, false",
        "revision-reused, 11, true"
    })
    void attributesOnlyLaterViolationsOfClientsToARollback(String anomaly, long time, boolean expected) {
        Evidence evidence = evidence(anomaly, time);
        CheckResult result = CheckResult.invalid(
                "replay", "invalid", Map.of(), List.of(evidence(PowerFailures.REVISION_REUSED, 20), evidence));
        FaultWindow power = new FaultWindow(
                1, "power", "all", "power n1", List.of("n1"), 10L, 10L, 15L, true, "", "", null, List.of(), List.of());
        RunInfo info = new RunInfo(
                "store", "kine", "local", List.of("n1"), 1, 1, Instant.EPOCH, null, List.of(), Map.of(), Map.of());
        RunRecord run = new RunRecord(info, History.of(List.of()), List.of(power), result, List.of(), List.of());

        assertThat(ServerSymptom.ROLLBACK.resembles(new Violation(run, evidence)))
                .isEqualTo(expected);
    }

    private static Evidence evidence(String anomaly, long time) {
        Operation completion = new Operation(0, time, 0, Operation.Type.OK, "put", null, null, null);
        return new Evidence(anomaly, anomaly, "", List.of(completion), Map.of(), null);
    }
}
