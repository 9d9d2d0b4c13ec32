package io.schism.explore.internal.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Verdict;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.run.LockStepService;
import io.schism.core.spi.verdict.Baseline;
import io.schism.explore.internal.search.SearchFocus;
import io.schism.lockstep.toy.ToyStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FailedSetupTest {
    @TempDir
    Path runs;

    private SearchOutcome search(String flaw, boolean withReference) throws IOException {
        LockStepTarget target = new LockStepTarget(
                new ToyStore(),
                Optional.empty(),
                Map.of("flaw", flaw),
                Optional.empty(),
                Baseline.EMPTY,
                runs,
                List.of());
        ReferenceOptions reference =
                ReferenceOptions.of(withReference ? Optional.of("target/test-classes") : Optional.empty(), true);
        Duration limit = Duration.ofMinutes(1);
        Exploration.Options options = new Exploration.Options(
                OptionalInt.of(1), limit, limit, 1, SearchFocus.NONE, reference, Optional.empty());
        return new Exploration(target, options, line -> {}).execute();
    }

    @ParameterizedTest
    @ValueSource(strings = {"uninitialized", "wrapped_assertion"})
    void aBugAtTheFirstStartIsNewIfTheReferenceStarts(String flaw) throws IOException {
        SearchOutcome result = search(flaw, true);

        assertThat(result.run().result().verdict()).isEqualTo(Verdict.INVALID);
        assertThat(result.reproducer().orElseThrow().file()).content().contains("check-setup");
        assertThat(result.investigation().orElseThrow().replays()).containsOnly(true);
        assertThat(result.reproducer().orElseThrow().story().events())
                .containsExactly("A cluster of 1 voter was forming.");
    }

    @Test
    void playChecksTheSetupIfTheScheduleAsksForIt() throws IOException {
        String schedule = "system toy-store\ncluster voters=1 learners=0 disks=off\n\ncheck-setup\n";

        LockStepService.State state = InteractivePlayer.play(
                Plugins.load(getClass().getClassLoader(), List.of(new ToyStore())),
                schedule,
                Optional.empty(),
                Map.of("flaw", "uninitialized"),
                unused -> Optional.empty());

        assertThat(state.verdict()).isEqualTo(Verdict.INVALID);
    }

    @ParameterizedTest
    @CsvSource({"misconfigured, true", "wrapped_rejection, true", "uninitialized, false"})
    void anExitThatTheSettingsOrTheAdapterMayHaveCausedIsUnknown(String flaw, boolean withReference)
            throws IOException {
        SearchOutcome result = search(flaw, withReference);

        assertThat(result.run().result().verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(result.run().result().reason()).contains("the cluster did not start");
    }
}
