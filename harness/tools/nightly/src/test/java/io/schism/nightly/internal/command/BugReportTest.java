package io.schism.nightly.internal.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.bugs.KnownBug;
import io.schism.api.bugs.KnownBug.Expected;
import io.schism.api.bugs.KnownBug.Measured;
import io.schism.api.bugs.Signature;
import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.results.Classification;
import io.schism.results.Failure;
import io.schism.results.RunInfo;
import io.schism.results.spec.TestSpec;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStore;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BugReportTest {
    @ParameterizedTest
    @CsvSource({
        // Columns: expected outcome, exit codes of the attempts, exit code of the control run, result of asExpected().
        "REPRODUCED, 1,     0, true",
        "REPRODUCED, 0 0 1, 0, true",
        "REPRODUCED, 2 1,   0, true",
        "REPRODUCED, 0 0,   0, false",
        "REPRODUCED, 2,     0, false",
        "REPRODUCED, 70,    0, false",
        "REPRODUCED, 1,     1, false",
        "REPRODUCED, 1,     2, false",
        "REPRODUCED, 1,     70, false",
        "SUSPECTED,  0,     0, true",
        "SUSPECTED,  1,     0, true",
        "SUSPECTED,  70,    0, false",
        "SUSPECTED,  0,     1, false",
    })
    void comparesRunsWithExpectedOutcome(Expected expected, String attemptExits, int controlExit, boolean asExpected) {
        BugReport report = report(expected, attemptExits, controlExit);

        assertThat(report.asExpected()).isEqualTo(asExpected);
    }

    @ParameterizedTest
    @CsvSource({"1, 0, false", "1, 2, false", "2 2, 0, false", "70, 0, false", "2 0, 0, true", "1, 1, true"})
    void isUnexpectedOnlyForDefiniteVerdicts(String attemptExits, int controlExit, boolean unexpected) {
        assertThat(report(Expected.REPRODUCED, attemptExits, controlExit).unexpected())
                .isEqualTo(unexpected);
    }

    @ParameterizedTest
    @CsvSource({"1, 0, false", "0, 0, false", "2, 1, false", "70, 0, true", "1, 70, true", "64, 0, true"})
    void isBrokenWhenARunCouldNotStart(String attemptExits, int controlExit, boolean hasError) {
        assertThat(report(Expected.REPRODUCED, attemptExits, controlExit).hasError())
                .isEqualTo(hasError);
    }

    @ParameterizedTest
    @CsvSource({
        "0,       0 of 1 runs invalid",
        "1,       '1 of 1 runs invalid, 10 s'",
        "0 1 1 1, '3 of 4 runs invalid, 30 s'",
    })
    void reportsMedianTimeOfInvalidRuns(String attemptExits, String description) {
        assertThat(report(Expected.REPRODUCED, attemptExits, 0).measured().describe())
                .isEqualTo(description);
    }

    @Test
    void reportsTimeOfFirstViolation() {
        assertThat(report(Expected.REPRODUCED, "0 1 1 1", 0).secondsToFirstViolation())
                .contains("3.0");
        assertThat(report(Expected.REPRODUCED, "0 0", 0).secondsToFirstViolation())
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"name, true", "'', true", "other, false"})
    void doesNotCountARunThatShowsOnlyOtherKnownBugs(String attributed, boolean shown, @TempDir Path runs) {
        RunDirectory run = RunStore.at(runs)
                .create(new RunInfo(
                        "w",
                        "s",
                        "local",
                        List.of("n1"),
                        1,
                        1,
                        Instant.EPOCH,
                        null,
                        null,
                        List.of(),
                        Map.of(),
                        Map.of()));
        run.writeVerdict(
                CheckResult.invalid("run", "reason", Map.of(), List.of()),
                List.of(),
                new Classification(
                        List.of(new Failure("checker", Anomaly.of("anomaly"), attributed, 1, "message")),
                        Optional.empty(),
                        Optional.empty()),
                false);
        KnownBug bug = KnownBug.entry("name", "software", "fault")
                .recognizedBy(Signature.of(violation -> true, Map.of()))
                .reproduced(1, 1, 1);

        assertThat(new BugReport.Trial(1, "reason", run.path().toString(), 1, OptionalLong.empty()).shows(bug))
                .isEqualTo(shown);
    }

    /** Returns a report in which the first attempt takes 10 s, the next 20 s, and so on. */
    private static BugReport report(Expected expected, String attemptExits, int controlExit) {
        KnownBug bug = new KnownBug(
                "name",
                "software",
                KnownBug.Requirement.SYSTEM,
                "fault",
                "guarantee",
                "explanation",
                List.of(),
                expected,
                3,
                TestSpec.EMPTY,
                TestSpec.EMPTY,
                new Measured(1, 1, 1),
                null,
                false);
        String[] exits = attemptExits.split(" ");
        List<BugReport.Trial> trials = IntStream.range(0, exits.length)
                .mapToObj(run -> trial(Integer.parseInt(exits[run]), run + 1L))
                .toList();
        return new BugReport(bug, trials, trial(controlExit, 1));
    }

    private static BugReport.Trial trial(int exit, long number) {
        OptionalLong firstViolationNanos = exit == 1 ? OptionalLong.of(number * 1_000_000_000) : OptionalLong.empty();
        return new BugReport.Trial(exit, "reason", "", 10 * number, firstViolationNanos);
    }
}
