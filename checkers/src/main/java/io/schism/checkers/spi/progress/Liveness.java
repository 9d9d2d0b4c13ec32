package io.schism.checkers.spi.progress;

import io.schism.checkers.Anomaly;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.IncrementalChecker;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.check.ViolationCollector;
import io.schism.checkers.spi.liveness.Outages;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks that every kind of operation makes progress, so that successful reads cannot hide failing writes, or the
 * reverse. A system that does nothing violates no safety property, so a history is {@code unknown} if
 *
 * <ul>
 *   <li>no read succeeded, no write succeeded, or a frequent kind of operation never succeeded;
 *   <li>a kind of operation stopped succeeding for the last 5 s or more (3 s if nodes rejected it, or if all
 *       operations stopped), or for more than half of the time; or
 *   <li>nothing succeeded after the first fault began.
 * </ul>
 *
 * <p>Time does not count while clients are idle, a fault is active, or the system recovers from one. A failed
 * precondition, such as that of a compare-and-set, counts as progress. A rare kind of operation that never succeeded is
 * a coverage gap and does not affect the verdict; the detail {@code neverSucceeded} lists such kinds. The reason for a
 * verdict quotes the most frequent error. Immutable and thread-safe; ignores the budget.
 */
public final class Liveness implements IncrementalChecker {
    private static final String NAME = "liveness";
    static final Duration MAX_STALL = Duration.ofSeconds(10);
    private static final Duration GRACE = Duration.ofSeconds(15);

    private final boolean guaranteed;

    private Liveness(boolean guaranteed) {
        this.guaranteed = guaranteed;
    }

    /**
     * Returns the liveness checker that every run uses. It reports a stall (a period without progress) as
     * {@code unknown}, never as a violation, because an overloaded test machine can cause stalls too. The run
     * itself reports a stall that outlasts healing on a machine with spare capacity; see {@link Outages}.
     */
    public static Liveness ofRun() {
        return new Liveness(false);
    }

    /**
     * Returns a checker that treats liveness as a guarantee. In addition to the checks of {@link #ofRun}, it reports
     * every period of more than 10 s without progress as a {@code no-success} violation, not counting faults and the 15
     * s after each.
     */
    public static Liveness asGuarantee() {
        return new Liveness(true);
    }

    /**
     * Turns another checker's {@code valid} into {@code unknown} if the history shows too little progress, or has no
     * read. Stalls that ended are ignored, because a history from another tool may not record its faults.
     *
     * @param result the other checker's result for this history
     * @return that result, or an unknown one with the same checker name and details
     */
    public static CheckResult require(CheckResult result, History history) {
        if (result.verdict() != Verdict.VALID) {
            return result;
        }
        Requirement requirement = new Requirement();
        history.operations().forEach(requirement::accept);
        return requirement.apply(result);
    }

    /** The form of {@link #require} for a history that is not held in memory. Single use; not thread-safe. */
    public static final class Requirement {
        private final Attempts attempts = new Attempts();

        /** Consumes the next operation. */
        public void accept(Operation operation) {
            attempts.accept(operation);
        }

        /** Ends the history, and returns the other checker's result or an unknown one. */
        public CheckResult apply(CheckResult result) {
            if (result.verdict() != Verdict.VALID) {
                return result;
            }
            ProgressRules progress = new ProgressRules(attempts);
            return progress.noSuccess()
                    .or(progress::nothingRead)
                    .or(progress::permanentStall)
                    .map(reason -> result.withVerdict(Verdict.UNKNOWN, reason))
                    .orElse(result);
        }
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public IncrementalCheck start(Budget budget, HistoryArchive archive) {
        Attempts attempts = new Attempts();
        return IncrementalCheck.decidedAtEnd(attempts::accept, () -> result(new ProgressRules(attempts)));
    }

    private CheckResult result(ProgressRules progress) {
        ViolationCollector findings = new ViolationCollector(NAME);
        if (guaranteed) {
            if (!progress.timed()) {
                return CheckResult.unknown(NAME, "some operations have no time, so stalls cannot be measured");
            }
            progress.stallsLongerThan(MAX_STALL, GRACE)
                    .forEach((what, stalls) -> stalls.forEach(stall -> report(what, stall, findings)));
        }
        progress.count(findings.guarantee("seconds-of-progress"));
        Optional<String> problem = progress.totalStall()
                .or(progress::noSuccess)
                .or(progress::permanentStall)
                .or(progress::mostlyStalled)
                .or(progress::noSuccessSinceFirstFault);
        Map<String, List<FailedAttempt>> gaps = progress.neverSucceeded();
        return findings.result(
                new Details(List.copyOf(gaps.keySet())),
                problem.orElse(null),
                gaps.isEmpty() ? "every kind of operation made progress" : describeGaps(gaps));
    }

    private static String describeGaps(Map<String, List<FailedAttempt>> gaps) {
        return gaps.entrySet().stream()
                .map(gap -> "no " + gap.getKey() + " succeeded (" + FailedAttempt.describe(gap.getValue()) + ")")
                .collect(Collectors.joining(", ", "coverage gap: ", ""));
    }

    /**
     * Returns the message that lists the kinds of operations that never succeeded in a run. Returns empty if there are
     * no such kinds, or if the run's liveness check is not valid.
     */
    public static Optional<String> coverageGap(CheckResult run) {
        return run.parts().stream()
                .filter(part -> part.checker().equals(NAME)
                        && part.verdict() == Verdict.VALID
                        && part.details(Details.class)
                                .filter(details -> !details.neverSucceeded().isEmpty())
                                .isPresent())
                .map(CheckResult::reason)
                .findFirst();
    }

    private static void report(String what, Stall stall, ViolationCollector findings) {
        List<Operation> shown = Stream.of(stall.first(), stall.last())
                .flatMap(attempt -> Stream.of(attempt.invocation(), attempt.completion()))
                .filter(Objects::nonNull)
                .distinct()
                .toList();
        findings.add(
                Anomaly.of("no-success"),
                ProgressRules.describe(what, stall),
                shown,
                Map.of("from", stall.from() / 1e9, "to", stall.to() / 1e9));
    }

    private record Details(List<String> neverSucceeded) {}
}
