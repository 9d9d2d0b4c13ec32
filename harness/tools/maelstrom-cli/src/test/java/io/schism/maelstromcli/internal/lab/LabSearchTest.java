package io.schism.maelstromcli.internal.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Verdict;
import io.schism.maelstromcli.internal.lab.SampleRaft.Bug;
import io.schism.results.spi.spec.TestFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LabSearchTest {
    /** Of the short episodes on three nodes, one that reads early and has no election before that. */
    private static final long SEED = LongStream.iterate(0, seed -> seed + 2)
            .filter(seed -> {
                List<SearchStep.Kind> kinds = SearchPlan.draw(seed, true).steps().stream()
                        .map(SearchStep::kind)
                        .toList();
                return kinds.size() <= 32 && kinds.indexOf(SearchStep.Kind.READ) == 4;
            })
            .findFirst()
            .orElseThrow();

    @TempDir
    Path runs;

    @Test
    void passesCorrectNode() {
        CaseOutcome outcome = search(ThreadEnvironment.lab(Bug.NONE, runs), 1);

        assertThat(outcome.verdict()).as(outcome.reason()).isEqualTo(Verdict.VALID);
        assertThat(outcome.effort().redelivered()).isPositive();
    }

    @Test
    void stopsAtSeededBugAndKeepsOnlyTheShortestRun() {
        CaseOutcome outcome = search(ThreadEnvironment.lab(Bug.CRASHES_ON_READS_AS_FOLLOWER, runs), 10);

        assertThat(outcome.verdict()).as(outcome.reason()).isEqualTo(Verdict.INVALID);
        assertThat(outcome.reason()).contains("exited");
        assertThat(outcome.notes()).anyMatch(note -> note.startsWith("Searched 1 episode with --seed " + SEED));
        Path run = outcome.directory().path();
        assertThat(SearchPlan.of(TestFile.read(run.resolve("test.yaml"))).steps())
                .containsExactly(SearchStep.of(SearchStep.Kind.READ));
        assertThat(run.resolveSibling(""))
                .isDirectoryNotContaining(other -> !Files.isSymbolicLink(other) && !other.equals(run));
    }

    @Test
    void reportsUnknownWhenStopped() {
        RaftLab lab = ThreadEnvironment.lab(Bug.NONE, runs);
        lab.stop();

        assertThat(search(lab, 10).verdict()).isEqualTo(Verdict.UNKNOWN);
    }

    private static CaseOutcome search(RaftLab lab, int episodes) {
        return new LabSearch(lab, Runnable::run, line -> {})
                .run(new LabSearch.Options(episodes, SEED, true, Duration.ofMinutes(2)));
    }
}
