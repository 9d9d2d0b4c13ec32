package io.schism.api.spi.verdict.old;

import io.schism.api.spi.verdict.old.Assessment.Result;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.results.spi.run.Cause;
import io.schism.results.spi.verdict.BugLabel;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.Status;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The verdict of a run, which the console, the report, {@code verdict.json} and the exit code all show. It is valid
 * only if every failure is accepted or old, and the whole run was checked. Immutable.
 *
 * @param result the combined result of the checkers, which ignores the baseline and the reference
 * @param failures every violation and exceeded limit, grouped by anomaly and known bug
 * @param decisions the status of each id among them, starting with the one that leads every output; empty until they
 *     are decided, in which case all count as new
 * @param label the known bug that the run as a whole shows or resembles
 * @param cause the likely cause of the violation that reports draw
 * @param failedFast whether {@code --fail-fast} ended the run
 */
public record RunVerdict(
        CheckResult result,
        List<Failure> failures,
        List<Decision> decisions,
        Optional<BugLabel> label,
        Optional<Cause> cause,
        boolean failedFast) {
    /** Why a run that {@linkplain #stoppedAtAccepted stopped at an accepted failure} is inconclusive. */
    public static final String STOPPED_AT_ACCEPTED =
            "--fail-fast ended the run at a violation that the baseline accepts";

    public RunVerdict {
        failures = List.copyOf(failures);
        decisions = List.copyOf(decisions);
    }

    /** Returns the verdict of a result that no baseline and no known bug applies to. */
    public static RunVerdict of(CheckResult result) {
        return of(result, List.of(), false);
    }

    /** Returns the verdict of a result with these decisions, without a label or a cause. */
    public static RunVerdict of(CheckResult result, List<Decision> decisions, boolean failedFast) {
        return new RunVerdict(result, Failure.in(result), decisions, Optional.empty(), Optional.empty(), failedFast);
    }

    /** Returns whether an accepted failure ended the run, which then has not looked for others. */
    public boolean stoppedAtAccepted() {
        return failedFast && onlyAccepted();
    }

    /** Returns why a run whose failures are all accepted may still have a new one; empty if it cannot. */
    public Optional<String> doubt() {
        if (stoppedAtAccepted()) {
            return Optional.of(STOPPED_AT_ACCEPTED);
        }
        return accepted().stream()
                .map(Decision::failure)
                .filter(Failure::unexamined)
                .findFirst()
                .map(rest -> Formats.count(rest.count(), "violation")
                        + " could not be compared with the known bugs; raise --check-budget, or use shorter runs")
                .or(this::uncheckedConsequences);
    }

    private Optional<String> undecided() {
        return decisions.stream()
                .filter(decision -> decision.status() == Status.UNDECIDED)
                .findFirst()
                .map(decision ->
                        "undecided whether " + decision.failure().name() + " is old or new: " + decision.reason());
    }

    /**
     * Nothing proves that the anomalies after a divergence follow from it, so neither its entry nor its trials cover
     * them.
     */
    private Optional<String> uncheckedConsequences() {
        if (!onlyAccepted()) {
            return Optional.empty();
        }
        return decisions.stream()
                .filter(Decision::hasConsequences)
                .filter(decision -> decision.status() == Status.ACCEPTED
                        || decision.failure().comparison() instanceof ReferenceEvidence.Sampled)
                .findFirst()
                .map(decision ->
                        "the anomalies that followed the " + decision.status().id() + " "
                                + decision.failure().anomaly() + " are unchecked, and may hide another bug");
    }

    /** Returns the three results, in which accepted failures do not count. */
    public Assessment assessment() {
        Assessment plain = Assessment.of(result);
        Result completeness = undecided()
                .or(this::doubt)
                .map(reason -> new Result(Verdict.UNKNOWN, reason))
                .orElse(plain.completeness());
        List<Decision> limits = decisions.stream()
                .filter(decision -> decision.failure().exceedsLimit())
                .toList();
        List<Decision> violations = decisions.stream()
                .filter(decision -> !limits.contains(decision))
                .toList();
        return new Assessment(
                noneNew(violations)
                        ? new Result(
                                completeness.verdict(),
                                allAccepted(violations) ? "only accepted violations" : "no violation known to be new")
                        : plain.safety(),
                allAccepted(limits) ? new Result(Verdict.VALID, "only accepted limits were exceeded") : plain.limits(),
                completeness);
    }

    /** Returns the verdict that decides the exit code. */
    public Verdict verdict() {
        return noneNew(decisions) ? assessment().verdict() : result.verdict();
    }

    /**
     * Returns the id of the verdict, or {@code accepted} if it is valid only because its failures are accepted or old.
     */
    public String status() {
        return onlyAccepted() && verdict() == Verdict.VALID
                ? "accepted"
                : verdict().id();
    }

    /** Returns the reason for the verdict, in one line. It describes the first of the {@link #rejected} failures. */
    public String reason() {
        if (decisions.isEmpty()) {
            return result.reason();
        }
        if (!noneNew(decisions)) {
            Failure lead = rejected().get(0).failure();
            // The checkers' reason describes their first failure, and may add its extent.
            boolean describedByResult = decisions.size() == 1
                    || (rejected().size() == decisions.size() && result.reason().contains(lead.message()));
            return describedByResult ? result.reason() : lead.message();
        }
        Assessment results = assessment();
        if (!onlyAccepted()) {
            return results.completeness().reason();
        }
        if (decisions.stream()
                .allMatch(decision -> decision.failure().comparison() instanceof ReferenceEvidence.OfLibrary)) {
            return "only the Raft library failed, not the application" + caveat(results.completeness());
        }
        if (decisions.stream().anyMatch(decision -> decision.status() == Status.OLD)) {
            boolean repeats = results.completeness().reason().contains(result.reason());
            return result.reason() + (repeats ? "" : caveat(results.completeness()));
        }
        return "the baseline accepts every failure: "
                + decisions.stream()
                        .map(decision -> decision.id() + " ("
                                + Formats.count(decision.failure().count(), "violation") + ")")
                        .collect(Collectors.joining(", "))
                + caveat(results.completeness()) + caveat(results.limits());
    }

    /** Returns the failures that are accepted or old. */
    public List<Decision> accepted() {
        return decisions.stream().filter(Decision::passes).toList();
    }

    /** Returns the new failures, followed by the undecided ones. */
    public List<Decision> rejected() {
        return decisions.stream()
                .filter(decision -> !decision.passes())
                .sorted(Comparator.comparing(Decision::status).reversed())
                .toList();
    }

    private static String caveat(Result result) {
        return result.verdict() == Verdict.VALID ? "" : "; but " + result.reason();
    }

    private boolean onlyAccepted() {
        return allAccepted(decisions);
    }

    private static boolean noneNew(List<Decision> decisions) {
        return !decisions.isEmpty() && decisions.stream().noneMatch(decision -> decision.status() == Status.NEW);
    }

    private static boolean allAccepted(List<Decision> decisions) {
        return !decisions.isEmpty() && decisions.stream().allMatch(Decision::passes);
    }
}
