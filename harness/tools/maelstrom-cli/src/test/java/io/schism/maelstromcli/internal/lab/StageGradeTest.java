package io.schism.maelstromcli.internal.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Verdict;
import io.schism.maelstromcli.internal.lab.SampleRaft.Bug;
import io.schism.maelstromcli.internal.lab.StageGrade.Result;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StageGradeTest {
    @TempDir
    Path runs;

    @Test
    void ranksTheSameCauseFirstInAnyOrder() {
        CaseOutcome commit = run(Bug.COMMITS_ALONE, LabCase.COMMIT_QUORUM);
        CaseOutcome vote = run(Bug.IGNORES_CANDIDATE_LOG, LabCase.ELECTION_RESTRICTION);

        assertThat(StageGrade.of(LabStage.REPLICATION, List.of(commit, vote)).cause())
                .contains(vote);
        assertThat(StageGrade.of(LabStage.REPLICATION, List.of(vote, commit)).cause())
                .contains(vote);
        assertThat(StageGrade.isBlocked(LabStage.READS, List.of(commit))).isTrue();
    }

    @Test
    void doesNotPassStageWithMissingOrUnknownCase() {
        CaseOutcome passed = run(Bug.NONE, LabCase.VOTE_AFTER_RESTART);
        CaseOutcome unknown =
                ThreadEnvironment.lab(Bug.NONE, runs, Duration.ZERO).run(LabCase.LOG_AFTER_RESTART);

        assertThat(passed.verdict()).as(passed.reason()).isEqualTo(Verdict.VALID);
        assertThat(StageGrade.of(LabStage.PERSISTENCE, List.of(passed)).result())
                .isEqualTo(Result.PARTIAL);
        assertThat(StageGrade.of(LabStage.PERSISTENCE, List.of(passed, unknown)).result())
                .isEqualTo(Result.UNKNOWN);
    }

    @Test
    void leavesLaterStagesUnknownWhileTheElectionsAre() {
        List<CaseOutcome> unknown =
                List.of(ThreadEnvironment.lab(Bug.NONE, runs, Duration.ZERO).run(LabCase.ELECTION));

        assertThat(StageGrade.isBlocked(LabStage.READS, unknown)).isTrue();
        assertThat(StageGrade.of(LabStage.READS, unknown).result()).isEqualTo(Result.UNKNOWN);
    }

    private CaseOutcome run(Bug bug, LabCase labCase) {
        return ThreadEnvironment.lab(bug, runs).run(labCase);
    }
}
