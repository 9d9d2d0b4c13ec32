package io.schism.core.spi.verdict;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.Formats;
import io.schism.core.spi.verdict.Baseline.Decision;
import io.schism.results.Assessment;
import io.schism.results.Assessment.Result;
import io.schism.results.Classification;
import io.schism.results.Failure;
import io.schism.results.ReferenceComparison;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The verdict of a run under a baseline. It is valid only if every failure is accepted and the whole run was
 * checked. Immutable.
 *
 * @param result the combined result of the checkers, which ignores the baseline
 * @param classification the failures, and what explains them
 * @param decisions the {@linkplain Baseline#decide decisions} on all failures of the run
 * @param failedFast whether {@code --fail-fast} ended the run
 */
public record RunVerdict(
        CheckResult result, Classification classification, List<Decision> decisions, boolean failedFast) {
    /** Why a run that {@linkplain #stoppedAtAccepted stopped at an accepted failure} is inconclusive. */
    public static final String STOPPED_AT_ACCEPTED =
            "--fail-fast ended the run at a violation that the baseline accepts";

    public RunVerdict {
        decisions = List.copyOf(decisions);
    }

    /** Returns the verdict of a result that no baseline and no known bug applies to. */
    public static RunVerdict of(CheckResult result) {
        return new RunVerdict(result, Classification.of(Failure.in(result)), List.of(), false);
    }

    /** Returns all failures that share the id of a decision, which itself shows only the first. */
    public List<Failure> failuresOf(Decision decision) {
        String id = Fingerprint.of("", decision.failure());
        return Fingerprint.group("", classification.failures()).getOrDefault(id, List.of(decision.failure()));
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

    /** Nothing proves that the anomalies after a divergence follow from it, so its entry cannot make them pass. */
    private Optional<String> uncheckedConsequences() {
        if (!onlyAccepted()) {
            return Optional.empty();
        }
        return Fingerprint.group("", Failure.chronological(classification.failures())).entrySet().stream()
                .filter(group -> group.getValue().stream()
                        .anyMatch(failure -> !Fingerprint.of("", failure).equals(group.getKey())))
                .findFirst()
                .map(group -> "the anomalies that followed the accepted "
                        + group.getValue().get(0).anomaly() + " are unchecked, and may hide another bug");
    }

    /** Returns the three results, in which accepted failures do not count. */
    public Assessment assessment() {
        Assessment plain = Assessment.of(result);
        Result completeness =
                doubt().map(reason -> new Result(Verdict.UNKNOWN, reason)).orElse(plain.completeness());
        List<Decision> limits = decisions.stream()
                .filter(decision -> decision.failure().exceedsLimit())
                .toList();
        List<Decision> violations = decisions.stream()
                .filter(decision -> !limits.contains(decision))
                .toList();
        return new Assessment(
                allAccepted(violations)
                        ? new Result(completeness.verdict(), "only accepted violations")
                        : plain.safety(),
                allAccepted(limits) ? new Result(Verdict.VALID, "only accepted limits were exceeded") : plain.limits(),
                completeness);
    }

    /** Returns the verdict that decides the exit code. */
    public Verdict verdict() {
        return onlyAccepted() ? assessment().verdict() : result.verdict();
    }

    /** Returns the id of the verdict, or {@code accepted} if it is valid only because of the baseline. */
    public String status() {
        return onlyAccepted() && verdict() == Verdict.VALID
                ? "accepted"
                : verdict().id();
    }

    /** Returns the reason for the verdict, in one line. It describes the earliest new failure. */
    public String reason() {
        boolean leadsWithEarliest = rejected().size() < 2
                || result.reason().contains(rejected().get(0).failure().message());
        if (accepted().isEmpty() && leadsWithEarliest) {
            return result.reason();
        }
        if (!onlyAccepted()) {
            return rejected().get(0).failure().message();
        }
        if (decisions.stream().allMatch(decision -> decision.id().equals(ReferenceComparison.OLD))) {
            return result.reason();
        }
        Assessment results = assessment();
        return "the baseline accepts every failure: "
                + decisions.stream()
                        .map(decision -> decision.id() + " ("
                                + Formats.count(decision.failure().count(), "violation") + ")")
                        .collect(Collectors.joining(", "))
                + caveat(results.completeness()) + caveat(results.limits());
    }

    /** Returns the failures that the baseline accepts. */
    public List<Decision> accepted() {
        return decisions.stream().filter(Decision::accepted).toList();
    }

    /** Returns the failures that the baseline does not accept. */
    public List<Decision> rejected() {
        return decisions.stream().filter(decision -> !decision.accepted()).toList();
    }

    private static String caveat(Result result) {
        return result.verdict() == Verdict.VALID ? "" : "; but " + result.reason();
    }

    private boolean onlyAccepted() {
        return allAccepted(decisions);
    }

    private static boolean allAccepted(List<Decision> decisions) {
        return !decisions.isEmpty() && decisions.stream().allMatch(Decision::accepted);
    }
}
