package io.schism.distribution.bugs;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.bugs.KnownBugs;
import io.schism.api.system.DatabaseProvider;
import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.HistoryArchive;
import io.schism.core.spi.verdict.Baseline;
import io.schism.core.spi.verdict.CheckedRun;
import io.schism.ratis.Ratis;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.verdict.Status;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.junit.jupiter.api.Test;

class ApplicationVerdictTest extends RecognitionFixture {
    private static final DatabaseProvider APPLICATION = Ratis.application(directory -> new BaseStateMachine())
            .command("any", (any, state) -> "")
            .system();

    private final Map<String, String> library = new HashMap<>(RATIS);

    private static CheckResult violation(String checker, String anomaly) {
        Evidence evidence = new Evidence(Anomaly.of(anomaly), anomaly, anomaly, List.of(), Map.of(), null);
        return CheckResult.invalid(checker, anomaly, Map.of(), List.of(evidence));
    }

    private Result verdictOf(CheckResult... results) {
        others = List.of(results);
        RunRecord run = record(APPLICATION.name(), library).with(CheckResult.compose("run", others), List.of());
        return new CheckedRun(run, HistoryArchive.of(run.history()), Optional.of(APPLICATION), List.of(), budget)
                .decide(Baseline.EMPTY, problem -> {});
    }

    @Test
    void listsFailureOfLibraryWithoutFailingRun() {
        Result verdict = verdictOf(violation("application", "stale-read"));
        assertThat(verdict.verdict()).isEqualTo(Verdict.VALID);
        assertThat(verdict.decided()).extracting(decision -> decision.status()).containsExactly(Status.OLD);
    }

    @Test
    void staleReadOfAModifiedLibraryDoesNotPass() {
        library.put(KnownBugs.BUILD, KnownBugs.CUSTOM);
        assertThat(verdictOf(violation("application", "stale-read")).verdict()).isEqualTo(Verdict.UNKNOWN);

        library.remove(KnownBugs.BUILD); // as SOFAJRaft describes itself
        assertThat(verdictOf(violation("application", "stale-read")).verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void leadsWithFailureOfApplicationBesideOneOfLibrary() {
        Result verdict = verdictOf(
                violation("protocol", "election-safety"), violation("application", "application-response-diverged"));
        assertThat(verdict.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(verdict.reason()).isEqualTo("application-response-diverged");
    }

    @Test
    void countsUnexplainedCrashAgainstApplication() {
        assertThat(verdictOf(violation("system", "crash")).verdict()).isEqualTo(Verdict.INVALID);
    }

    @Test
    void isUnknownWhenEitherCanHaveCausedFailure() {
        assertThat(verdictOf(violation("application", "write-applied-twice")).verdict())
                .isEqualTo(Verdict.UNKNOWN);
        assertThat(verdictOf(violation("protocol", "election-safety")).verdict())
                .isEqualTo(Verdict.UNKNOWN);
    }
}
