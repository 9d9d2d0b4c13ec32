package io.schism.core.internal.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.CombinedChecker;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.core.internal.event.EventBus;
import io.schism.nemesis.internal.run.NemesisSummary;
import io.schism.nemesis.internal.run.NemesisSummary.Missed;
import io.schism.nemesis.internal.run.Problem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests when a requested fault that was never injected makes the verdict unknown. */
class MissingFaultsTest {
    private static final Missed NOTHING_TO_CORRUPT =
            new Missed("corrupt-file", "corrupt-file:flip-snapshot", false, "there is no snapshot yet");

    @Test
    void reportsUnknownWhenRequestedFaultIsNeverInjected() {
        RunOptions explicitFaults = run().faults("kill,corrupt-file");

        assertThat(resultOf(explicitFaults, Set.of("kill"), NOTHING_TO_CORRUPT).reason())
                .startsWith("nemesis: corrupt-file was never injected: there is no snapshot yet; ");
        assertThat(resultOf(explicitFaults, Set.of("kill", "corrupt-file")).verdict())
                .isEqualTo(Verdict.VALID);
        assertThat(resultOf(explicitFaults, Set.of("kill")).reason())
                .contains("corrupt-file was never injected: the run was too short; increase --time-limit");
    }

    @Test
    void reportsValidWhenOptionalFaultIsSkipped() {
        for (RunOptions options : List.of(
                run(), run().faults("all"), run().faults("kill,corrupt-file").optionalFaults())) {
            assertThat(resultOf(options, Set.of("kill"), NOTHING_TO_CORRUPT).verdict())
                    .isEqualTo(Verdict.VALID);
        }
    }

    @Test
    void reportsUnknownWhenNoFaultIsInjected() {
        assertThat(resultOf(run(), Set.of(), new Missed("kill", "kill@one", false, "the run ended first"))
                        .reason())
                .startsWith("nemesis: no fault was injected: the run ended first; ");
        assertThat(resultOf(run().faults("none"), Set.of()).verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void reportsFaultScheduledAfterTimeLimit(@TempDir Path directory) throws IOException {
        String fault =
                "{\"event\":\"planned\",\"id\":%d,\"at\":\"%ds\",\"hold\":\"1s\",\"fault\":\"kill\",\"variant\":\"one\",\"seed\":1}\n";
        Path plan = Files.writeString(directory.resolve("plan.jsonl"), fault.formatted(1, 5) + fault.formatted(2, 40));
        RunOptions early = run().plan(plan);

        assertThat(resultOf(early, Set.of("kill")).reason())
                .contains("kill@one is scheduled at 40s, after the end of the run; increase --time-limit");
        assertThat(resultOf(run().plan(plan).timeLimit(Duration.ofSeconds(50)), Set.of("kill"))
                        .verdict())
                .isEqualTo(Verdict.VALID);
    }

    private static RunOptions run() {
        return ScriptedRun.options().timeLimit(Duration.ofSeconds(30));
    }

    /** Returns the result of a run without violations in which only these fault families were injected. */
    private static CheckResult resultOf(RunOptions run, Set<String> injectedFamilies, Missed... missed) {
        NemesisSummary summary =
                new NemesisSummary(3, 1, 1, 1, List.of(missed), injectedFamilies, List.<Problem>of(), Map.of());
        RunProblems verdict = new RunProblems(new EventBus(Duration.ZERO));
        verdict.faults(summary, new FaultPlanning(run.build()).missing(summary));
        return new CombinedChecker("run", List.of(new AlwaysValid()), verdict.results())
                .check(History.of(List.of()), Budget.ofDefaults());
    }

    private record AlwaysValid() implements Checker {
        @Override
        public String name() {
            return "content";
        }

        @Override
        public CheckResult check(History history, Budget budget) {
            return CheckResult.of(name(), Verdict.VALID, "fine", Map.of());
        }
    }
}
