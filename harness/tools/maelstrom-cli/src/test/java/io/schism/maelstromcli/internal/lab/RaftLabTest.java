package io.schism.maelstromcli.internal.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.thread.DaemonThread;
import io.schism.checkers.Verdict;
import io.schism.maelstromcli.internal.lab.SampleRaft.Bug;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The cases mostly wait for the nodes' timers, so each test plays several at once. */
class RaftLabTest {
    @TempDir
    Path runs;

    private record Seeded(Bug bug, LabCase labCase, String rule) {}

    @Test
    void passesCorrectNodeInEveryCase() {
        List<LabCase> scripted = Stream.of(LabCase.values())
                .filter(labCase -> labCase != LabCase.SEARCH)
                .toList();

        DaemonThread.forEach("case", scripted, labCase -> {
            Bug none = labCase == LabCase.RANDOM_TIMEOUT ? Bug.NONE_WITH_WIDE_TIMEOUTS : Bug.NONE;
            CaseOutcome outcome = ThreadEnvironment.lab(none, runs).run(labCase);
            assertThat(outcome.verdict())
                    .as("%s: %s", labCase, outcome.reason())
                    .isEqualTo(Verdict.VALID);
        });
    }

    @Test
    void namesTheRuleThatEachSeededBugBreaks() {
        List<Seeded> bugs = List.of(
                new Seeded(Bug.COMMITS_ALONE, LabCase.COMMIT_QUORUM, "commit-by-quorum"),
                new Seeded(Bug.VOTES_TWICE, LabCase.SPLIT_VOTE, "one-vote-per-term"),
                new Seeded(Bug.FORGETS_VOTE, LabCase.VOTE_AFTER_RESTART, "one-vote-per-term"),
                new Seeded(Bug.IGNORES_CANDIDATE_LOG, LabCase.ELECTION_RESTRICTION, "election-restriction"),
                new Seeded(Bug.READS_LOCALLY, LabCase.STALE_READ, "nonlinearizable"));

        DaemonThread.forEach("case", bugs, seeded -> {
            CaseOutcome outcome = ThreadEnvironment.lab(seeded.bug(), runs).run(seeded.labCase());
            assertThat(outcome.verdict()).as("%s: %s", seeded, outcome.reason()).isEqualTo(Verdict.INVALID);
            assertThat(outcome.anomaly()).as("%s: %s", seeded, outcome.reason()).contains(seeded.rule());
            assertThat(outcome.directory().reportFile()).isNotEmptyFile();
        });
    }

    @Test
    void reportsUnknownWhenCaseCannotBeSetUp() {
        CaseOutcome outcome =
                ThreadEnvironment.lab(Bug.NONE, runs, Duration.ZERO).run(LabCase.ELECTION);

        assertThat(outcome.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(outcome.reason()).startsWith("could not be set up");
    }
}
