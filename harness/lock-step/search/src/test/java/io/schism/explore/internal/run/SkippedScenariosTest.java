package io.schism.explore.internal.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.core.spi.verdict.Baseline;
import io.schism.explore.internal.search.SearchFocus;
import io.schism.lockstep.spi.schedule.ExtraSteps;
import io.schism.lockstep.toy.ToyStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SkippedScenariosTest {
    @TempDir
    Path runs;

    @Test
    void listsTheScenariosThatExtraStepsRuleOut() throws IOException {
        assertThat(skipped(3, SearchFocus.NONE, Optional.of(Set.of(ExtraSteps.OUTAGES))))
                .contains("scenarios: not played with --extra-steps");
    }

    @Test
    void listsTheScenariosThatAWorkloadRulesOut() throws IOException {
        assertThat(skipped(3, SearchFocus.of(Optional.of("append")), Optional.empty()))
                .contains("scenarios: not played with --workload");
    }

    @Test
    void listsTheScenariosOnlyIfThereAreTooFewVoters() throws IOException {
        assertThat(skipped(1, SearchFocus.NONE, Optional.empty())).contains("scenarios: they need at least 3 voters");
        assertThat(skipped(3, SearchFocus.NONE, Optional.empty())).noneMatch(entry -> entry.startsWith("scenarios"));
    }

    private List<String> skipped(int voters, SearchFocus focus, Optional<Set<ExtraSteps>> extraSteps)
            throws IOException {
        LockStepTarget target = new LockStepTarget(
                new ToyStore(), Optional.empty(), Map.of(), Optional.empty(), Baseline.EMPTY, runs, List.of());
        Exploration.Options options = new Exploration.Options(
                OptionalInt.of(voters),
                Duration.ZERO,
                Duration.ZERO,
                1,
                focus,
                ReferenceOptions.of(Optional.empty(), true),
                extraSteps);
        return new Exploration(target, options, line -> {})
                .execute()
                .statistics()
                .skipped();
    }
}
