package io.schism.learn.internal.lessons;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.learn.internal.lessons.Experiment.ClusterRun;
import io.schism.learn.internal.lessons.Experiment.ExperimentOutcome;
import io.schism.learn.internal.lessons.Experiment.RequiredEvent;
import io.schism.results.RoleChange;
import io.schism.results.RoleChange.Role;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.verdict.RunVerdict;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class InspectionTest {
    private static final long SECOND = 1_000_000_000;
    private static final RoleChange ELECTED = new RoleChange("n2", 4 * SECOND, 4 * SECOND, Role.LEADER, 2);

    private final List<Operation> operations = new ArrayList<>();

    @ParameterizedTest
    @EnumSource(names = "FAULTS", mode = EnumSource.Mode.EXCLUDE)
    void validRunIsInconclusiveWithoutRequiredEvent(RequiredEvent requiredEvent) {
        call(0, "write", 1, 1, Operation.Type.OK);

        assertThat(inspect(requiredEvent, CheckResult.valid("linearizable", "fine"), true)
                        .outcome())
                .isEqualTo(ExperimentOutcome.INCONCLUSIVE);
    }

    @Test
    void runIsInconclusiveWhenFaultIsUnverified() {
        assertThat(inspect(RequiredEvent.NEW_LEADER, CheckResult.valid("linearizable", "fine"), false, ELECTED)
                        .outcome())
                .isEqualTo(ExperimentOutcome.INCONCLUSIVE);
    }

    @Test
    void validRunIsValidWithRequiredEvent() {
        assertThat(inspect(RequiredEvent.NEW_LEADER, CheckResult.valid("linearizable", "fine"), true, ELECTED)
                        .outcome())
                .isEqualTo(ExperimentOutcome.VALID);
    }

    @Test
    void describesStaleReadByObservedVersions() {
        call(1, "write", 5, 8, Operation.Type.OK);
        call(0, "read", 6, 7, Operation.Type.OK);
        CheckResult stale = CheckResult.invalid(
                "linearizable",
                "stale",
                Map.of(),
                List.of(new Evidence(Anomaly.NONLINEARIZABLE, "stale", "stale", operations, Map.of(), null)));

        LessonResult lessonResult = inspect(RequiredEvent.NEW_LEADER, stale, true, ELECTED);

        assertThat(lessonResult.outcome()).isEqualTo(ExperimentOutcome.INVALID);
        assertThat(lessonResult.timeline().stream().map(Phrases.in("en")::format))
                .containsExactly(
                        "  3.0 s  n1 is partitioned from the other servers.",
                        "  4.0 s  n2 is elected leader.",
                        "  5.1 s  Client 1 changes note 9, through n2. Response: done, now version 8.",
                        "  6.0 s  Client 0 asks n1 for note 9. Response: version 7.");
    }

    /** Records a call that takes 100 ms and returns the given version. */
    private void call(int process, String f, int second, long version, Operation.Type outcome) {
        long invokedAt = second * SECOND;
        operations.add(new Operation(
                operations.size(), invokedAt, process, Operation.Type.INVOKE, f, 9L, Arrays.asList(null, 3L), null));
        operations.add(new Operation(
                operations.size(), invokedAt + SECOND / 10, process, outcome, f, 9L, Arrays.asList(version, 3L), null));
    }

    private LessonResult inspect(
            RequiredEvent requiredEvent, CheckResult result, boolean verified, RoleChange... roles) {
        RunInfo info = new RunInfo(
                "versioned-register",
                "ratis",
                "local",
                List.of("n1", "n2", "n3"),
                3,
                1,
                Instant.EPOCH,
                null,
                Instant.EPOCH,
                List.of(),
                Map.of(),
                Map.of());
        FaultPeriod partition = new FaultPeriod(
                1,
                "partition",
                "leader",
                "partition n1 | n2,n3",
                new FaultPeriod.Reach(List.of("n1"), List.of(), List.of()),
                new FaultPeriod.Timing(3 * SECOND, 3 * SECOND, 8 * SECOND, 1.0, 0),
                new FaultPeriod.MeasuredEffect(verified, "", Map.of()),
                "");
        RunRecord record =
                new RunRecord(info, History.of(operations), List.of(partition), result, List.of(), List.of(roles));
        ExperimentOutcome expected =
                result.verdict() == Verdict.VALID ? ExperimentOutcome.VALID : ExperimentOutcome.INVALID;
        return Inspection.of(
                new ClusterRun(TestSpec.EMPTY, List.of(), requiredEvent, expected),
                new RunOutcome(Path.of("run"), RunVerdict.of(result), record));
    }
}
