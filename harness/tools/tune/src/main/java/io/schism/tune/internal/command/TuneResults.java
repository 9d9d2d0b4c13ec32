package io.schism.tune.internal.command;

import io.schism.api.spi.verdict.Judge;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.check.Harm;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.result.Opening;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.result.Scope;
import io.schism.results.spi.result.TestTarget;
import io.schism.results.spi.verdict.Assessment;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.Status;
import io.schism.tune.internal.Evaluation;
import io.schism.tune.internal.observation.Observations;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Builds the {@link Result} of every form of {@code tune}. Stateless. */
final class TuneResults {
    /** A tuning has one target, which its outputs name themselves. */
    private static final TestTarget TARGET = TestTarget.NONE;

    private TuneResults() {}

    /**
     * Returns a result whose findings are the unmet requirements and the problems of the user's cluster. Those rank
     * above a limit, but do not change the verdict on a setting.
     */
    static Result of(Verdict verdict, String reason, List<Finding> unmet, Observations observed, Scope scope) {
        Stream<Finding> unhealthy = observed.isEmpty()
                ? Stream.empty()
                : Health.of(observed).serious().stream()
                        .map(problem -> finding("health", problem.id(), problem.message(), Harm.OUTAGE));
        return Judge.ofAdvice(
                verdict, reason, Stream.concat(unmet.stream(), unhealthy).toList(), scope);
    }

    /**
     * Returns the requirements that a setting does not meet.
     *
     * @param violated whether the tested servers violated consistency
     */
    static List<Finding> unmet(Evaluation evaluation, boolean violated) {
        return evaluation.rows().stream()
                .filter(row -> row.verdict() == Verdict.INVALID)
                .map(row -> violated
                        ? finding("consistency", row.name(), row.finding(), Harm.WRONG_RESULT)
                        : finding(Assessment.LIMITS, row.name(), row.finding(), Harm.OUTAGE))
                .toList();
    }

    /** Returns the sentences that keep the advice to change nothing from reading as a clean bill of health. */
    static Optional<String> caveat(Result result) {
        return Opening.of(result)
                .finding()
                .filter(any -> result.verdict() == Verdict.VALID)
                .map(problem -> "The cluster is unhealthy nonetheless. " + problem);
    }

    private static Finding finding(String checker, String id, String message, Harm harm) {
        Failure failure = new Failure(checker, Anomaly.of(id), "", 1, message);
        return new Finding(id, TARGET, Status.NEW, harm, List.of(failure), Optional.empty());
    }
}
