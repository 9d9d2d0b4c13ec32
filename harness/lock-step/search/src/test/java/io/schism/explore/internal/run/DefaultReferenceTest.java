package io.schism.explore.internal.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Verdict;
import io.schism.core.spi.verdict.Baseline;
import io.schism.explore.internal.search.SearchFocus;
import io.schism.lockstep.toy.ToyStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("ci")
class DefaultReferenceTest {
    @ParameterizedTest
    @CsvSource({"target/test-classes, true, VALID", "absent.jar, true, UNKNOWN", "absent.jar, false, VALID"})
    void aSearchThatAcceptsOldFailuresNeedsTheRelease(
            String release, boolean acceptsOld, Verdict verdict, @TempDir Path runs) throws IOException {
        LockStepTarget target = new LockStepTarget(
                new Fork(release), Optional.empty(), Map.of(), Optional.empty(), Baseline.EMPTY, runs, List.of());
        Exploration.Options shortest = new Exploration.Options(
                OptionalInt.of(1),
                Duration.ZERO,
                Duration.ofMinutes(5),
                1,
                SearchFocus.of(Optional.empty()),
                ReferenceOptions.of(Optional.empty(), acceptsOld),
                Optional.empty());

        SearchOutcome result = new Exploration(target, shortest, line -> {}).execute();

        assertThat(result.run().result().verdict()).isEqualTo(verdict);
        assertThat(result.comparison().isPresent()).isEqualTo(Files.exists(Path.of(release)));
    }

    private static final class Fork extends ToyStore {
        private final String release;

        Fork(String release) {
            this.release = release;
        }

        @Override
        public Optional<String> releaseOf(Optional<String> program) {
            return Optional.of(release);
        }
    }
}
