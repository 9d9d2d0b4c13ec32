package io.schism.maelstromcli.internal.lab;

import io.schism.api.spi.verdict.Judge;
import io.schism.checkers.Anomaly;
import io.schism.checkers.SystemFailure;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.raft.RaftRule;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The grade of one stage. The nodes' timers decide which cases meet a bug besides the one that aims at it, so neither
 * the grade nor its cause depends on how many cases fail.
 *
 * @param outcomes those of its cases that ran, and the violations that an earlier stage has deferred to it
 * @param undecided whether the stage is left out because the elections are unknown
 */
public record StageGrade(LabStage stage, List<CaseOutcome> outcomes, boolean undecided) {
    /** The rules that one decision of one node breaks. Breaking one can lead to later ones, and to all others. */
    private static final List<Cause> CAUSES = List.of(
            new Cause(RaftRule.ONE_VOTE_PER_TERM.id(), LabCase.SPLIT_VOTE),
            new Cause(RaftRule.ELECTED_BY_QUORUM.id(), LabCase.MINORITY_ELECTION),
            new Cause(TimerRule.TIMEOUT_RANDOM.id(), LabCase.RANDOM_TIMEOUT),
            new Cause(TimerRule.TIMER_RESTARTS.id(), LabCase.TIMER_GRANTED_VOTE),
            new Cause(TimerRule.TIMER_KEEPS_RUNNING.id(), LabCase.TIMER_REFUSED_VOTE),
            new Cause(RaftRule.STORED_LOG_MATCHES.id(), LabCase.CONFLICTING_LOGS),
            new Cause(RaftRule.ACK_KEPT.id(), LabCase.LATE_APPEND),
            new Cause(RaftRule.ELECTION_RESTRICTION.id(), LabCase.ELECTION_RESTRICTION),
            new Cause(RaftRule.COMMIT_BY_QUORUM.id(), LabCase.COMMIT_QUORUM),
            new Cause(RaftRule.COMMIT_IN_OWN_TERM.id(), LabCase.FIGURE_8));

    /** A rule, and the case that shows it best. */
    private record Cause(String rule, LabCase labCase) {}

    /** What a stage can come to. */
    public enum Result {
        PASS,
        FAIL,
        UNKNOWN,
        /** Only some of the cases ran, and they passed. */
        PARTIAL,
        NOT_RUN;

        /** Returns the name in results, such as {@code not-run}. */
        public String id() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** Grades a stage by the outcomes of all cases so far. */
    public static StageGrade of(LabStage stage, List<CaseOutcome> all) {
        Stream<CaseOutcome> own =
                all.stream().filter(outcome -> outcome.labCase().isIn(stage));
        if (stage == LabStage.ELECTIONS) {
            return new StageGrade(stage, own.toList(), false);
        }
        Result elections = of(LabStage.ELECTIONS, all).result();
        Stream<CaseOutcome> deferred = stage == LabStage.REPLICATION && elections != Result.FAIL
                ? all.stream().flatMap(outcome -> outcome.deferredFailure().stream())
                : Stream.empty();
        return new StageGrade(stage, Stream.concat(own, deferred).toList(), elections == Result.UNKNOWN);
    }

    /** Returns whether a stage would only meet the problem of one that it builds on again. */
    public static boolean isBlocked(LabStage stage, List<CaseOutcome> all) {
        return stage.prerequisite()
                .filter(earlier -> of(earlier, all).blocks() || isBlocked(earlier, all))
                .isPresent();
    }

    /**
     * Returns whether the stage failed, or the node's messages were not understood. Unknown elections block too,
     * because every later case would meet their bug and be blamed for it.
     */
    public boolean blocks() {
        return result() == Result.FAIL
                || (result() == Result.UNKNOWN && stage == LabStage.ELECTIONS)
                || outcomes.stream().anyMatch(CaseOutcome::untranslated);
    }

    /** Returns the grade. */
    public Result result() {
        boolean failed = withVerdict(Verdict.INVALID).findAny().isPresent();
        return switch (Judge.verdict(failed, outcomes.isEmpty() ? undecided : cause().isPresent())) {
            case INVALID -> Result.FAIL;
            case UNKNOWN -> Result.UNKNOWN;
            case VALID -> outcomes.isEmpty() ? Result.NOT_RUN : notRun().isEmpty() ? Result.PASS : Result.PARTIAL;
        };
    }

    /** Returns the failure that is likeliest to have caused the others, or else the first unknown case. */
    public Optional<CaseOutcome> cause() {
        return withVerdict(Verdict.INVALID)
                .min(Comparator.comparingInt(StageGrade::rank)
                        .thenComparing(failure ->
                                !CAUSES.contains(new Cause(failure.anomaly().orElse(""), failure.labCase()))))
                .or(() -> withVerdict(Verdict.UNKNOWN).findFirst());
    }

    /** Returns the stage's cases that have no outcome. */
    public List<LabCase> notRun() {
        return stage.cases().stream()
                .filter(labCase -> outcomes.stream().noneMatch(outcome -> outcome.labCase() == labCase))
                .toList();
    }

    private Stream<CaseOutcome> withVerdict(Verdict verdict) {
        return outcomes.stream().filter(outcome -> outcome.verdict() == verdict);
    }

    /** A stall comes last, because any other violation may explain it. */
    private static int rank(CaseOutcome failure) {
        String rule = failure.anomaly().orElse("");
        for (int rank = 0; rank < CAUSES.size(); rank++) {
            if (CAUSES.get(rank).rule().equals(rule)) {
                return rank;
            }
        }
        Optional<SystemFailure> kind = Anomaly.of(rule).systemFailure();
        return CAUSES.size() + (kind.equals(Optional.of(SystemFailure.NO_PROGRESS)) ? 1 : 0);
    }
}
