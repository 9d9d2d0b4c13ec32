package io.schism.results.spi.result;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Guarantee;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.results.spi.CoverageSummary;
import io.schism.results.spi.result.ScopeItem.Kind;
import io.schism.results.spi.verdict.Assessment;
import io.schism.results.spi.verdict.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * What a run has shown, before any baseline or reference applies. The {@code Judge} makes a {@link Result} of it.
 * Immutable.
 *
 * @param checks the combined result of the checkers. A part that reports a cutoff or a stuck episode moves to the
 *     problems.
 * @param problems the most fundamental first
 * @param limits empty if the user has set none
 * @param declared the part of the {@link #scope} that only the harness knows; empty if it has declared none
 * @param avoided the guarantees that the workload has left out on this server
 * @param failedFast whether {@code --fail-fast} ended the run
 */
public record Observed(
        CheckResult checks,
        List<Problem> problems,
        Optional<MeasuredLimits> limits,
        Optional<Scope> declared,
        List<Guarantee> avoided,
        boolean failedFast) {
    /** The {@link #checks} of what has no checkers. */
    public static final CheckResult NO_CHECKS = CheckResult.valid("run", "");

    public Observed {
        List<Problem> all = new ArrayList<>(problems);
        List<CheckResult> checkers = new ArrayList<>();
        for (CheckResult part : checks.parts()) {
            Problem.listedAs(part, checkers)
                    .filter(found -> found.kind() == Problem.Kind.CUTOFF || found.kind() == Problem.Kind.LOCK_STEP)
                    .ifPresentOrElse(
                            found -> {
                                all.removeIf(ofEarlierCheck -> ofEarlierCheck.kind() == found.kind());
                                all.add(found);
                            },
                            () -> checkers.add(part));
        }
        if (!checks.parts().isEmpty()) {
            checks = checkers.isEmpty() ? NO_CHECKS : checks.withParts(checkers);
        }
        problems = List.copyOf(all);
        avoided = List.copyOf(avoided);
    }

    /** Returns the result of some checkers, and nothing else. */
    public static Observed of(CheckResult checks) {
        return of(checks, List.of(), false);
    }

    /** Returns a problem that has kept every checker from starting. */
    public static Observed of(Problem problem) {
        return of(NO_CHECKS, List.of(problem), false);
    }

    /** Returns a run without limits or a declared scope. */
    public static Observed of(CheckResult checks, List<Problem> problems, boolean failedFast) {
        return new Observed(checks, problems, Optional.empty(), Optional.empty(), List.of(), failedFast);
    }

    /** Returns a copy with another result of the checkers. */
    public Observed withChecks(CheckResult other) {
        return new Observed(other, problems, limits, declared, avoided, failedFast);
    }

    /** Returns a copy with other problems. */
    public Observed withProblems(List<Problem> others) {
        return new Observed(checks, others, limits, declared, avoided, failedFast);
    }

    /** Returns a copy with a problem that is more fundamental than its own. */
    public Observed withFirst(Problem problem) {
        return withProblems(Stream.concat(Stream.of(problem), problems.stream()).toList());
    }

    /** Returns a copy with the measurements of limits. */
    public Observed withLimits(MeasuredLimits measured) {
        return new Observed(checks, problems, Optional.of(measured), declared, avoided, failedFast);
    }

    /** Returns a copy with other guarantees that the workload has left out. */
    public Observed withAvoided(List<Guarantee> guarantees) {
        return new Observed(checks, problems, limits, declared, guarantees, failedFast);
    }

    /** Returns a copy with a declared scope. */
    public Observed withScope(Scope scope) {
        return new Observed(checks, problems, limits, Optional.of(scope), avoided, failedFast);
    }

    /** Returns a copy in which a file could not be written. Only the first is kept, because others follow from it. */
    public Observed withUnwritten(String reason) {
        return unwritten().isPresent()
                ? this
                : withProblems(Stream.concat(problems.stream(), Stream.of(new Problem(Problem.Kind.STORAGE, reason)))
                        .toList());
    }

    /** Returns the problem of a file that could not be written. */
    public Optional<Problem> unwritten() {
        return problems.stream()
                .filter(problem -> problem.kind() == Problem.Kind.STORAGE)
                .findFirst();
    }

    /** Returns the results of the individual checkers. */
    public List<CheckResult> checkers() {
        if (checks.parts().isEmpty()) {
            return checks.equals(NO_CHECKS) ? List.of() : List.of(checks);
        }
        return checks.parts();
    }

    /**
     * Maps the checkers and the problems in the order of all outputs, in which each may explain those that follow.
     * Leaves out {@link #unwritten}, which explains nothing.
     */
    public <T> Stream<T> inOrder(Function<Problem, T> ofProblem, Function<CheckResult, T> ofChecker) {
        List<CheckResult> checkers = checkers();
        List<String> names = checkers.stream().map(CheckResult::checker).toList();
        List<T> all = new ArrayList<>();
        for (int i = -1; i < checkers.size(); i++) {
            if (i >= 0) {
                all.add(ofChecker.apply(checkers.get(i)));
            }
            for (Problem problem : problems) {
                if (problem.kind() != Problem.Kind.STORAGE
                        && problem.after().map(names::indexOf).orElse(-1) == i) {
                    all.add(ofProblem.apply(problem));
                }
            }
        }
        return all.stream();
    }

    /** Returns the violations and then the exceeded limits, without attributing any to a known bug. */
    public List<Failure> failures() {
        return Stream.concat(Failure.in(checks).stream(), exceededLimits().stream())
                .toList();
    }

    /** Returns whether a guarantee was violated or a limit exceeded. */
    public boolean failed() {
        return checks.verdict() == Verdict.INVALID || !exceededLimits().isEmpty();
    }

    /** Returns the guarantees of the checkers, and those that were avoided. */
    public List<Guarantee> guarantees() {
        return Guarantee.merge(
                Stream.concat(checks.allGuarantees().stream(), avoided.stream()).toList());
    }

    /** Returns a failure for each exceeded limit. */
    public List<Failure> exceededLimits() {
        return limits.map(MeasuredLimits::failures).orElse(List.of());
    }

    /** Returns the whole scope: what is declared, and the guarantees, conditions and rules that checkers count. */
    public Scope scope() {
        List<ScopeItem> items = new ArrayList<>(declared.orElse(Scope.EMPTY).items());
        Optional<ProtocolReport> protocol =
                checks.find(ProtocolReport.NAME).flatMap(part -> part.details(ProtocolReport.class));
        if (items.isEmpty()) {
            // A run that was killed, or is of an earlier version, has declared none.
            protocol.filter(report -> !report.notChecked().isEmpty())
                    .ifPresent(report -> items.add(ScopeItem.raftRules(report)));
        }

        guarantees().forEach(guarantee -> items.add(ScopeItem.of(guarantee)));
        CoverageSummary.counts(checks).forEach((condition, count) -> {
            if (count != null) {
                items.add(ScopeItem.checked(Kind.CONDITION, condition.id(), count));
            }
        });
        protocol.filter(report -> report.elections() > 0).ifPresent(report -> {
            report.cases().forEach((rule, cases) -> items.add(ScopeItem.checked(Kind.RULE, rule, cases)));
            report.notApplicable()
                    .orElse(List.of())
                    .forEach(rule -> items.add(ScopeItem.leftOut(
                            Kind.RULE, rule, Omission.Cause.TARGET, "not applicable to this protocol")));
        });
        return new Scope(items);
    }

    /** Returns what a checker and its parts left undecided, which an invalid verdict does not show. */
    public static Stream<String> unchecked(CheckResult result) {
        return result.verdict() == Verdict.UNKNOWN
                ? Stream.of(result.reason())
                : Stream.concat(
                        result.unchecked().stream(), result.parts().stream().flatMap(Observed::unchecked));
    }

    /**
     * Returns the sorted ids of what left the run incomplete, for comparing runs; empty if it is complete. An id names
     * a problem, a gap in the scope, or a checker and one of its {@link Assessment.Obstacles} if it lists any.
     */
    public List<String> obstacles() {
        return Stream.of(
                        problems.stream().map(problem -> problem.kind().id()),
                        scope().obstacleIds().stream().map(id -> Scope.NAME + "/" + id),
                        checkers().stream()
                                .filter(part -> part.verdict() != Verdict.VALID)
                                .filter(part -> unchecked(part).findAny().isPresent())
                                .flatMap(Observed::obstaclesOf))
                .flatMap(ids -> ids)
                .distinct()
                .sorted()
                .toList();
    }

    private static Stream<String> obstaclesOf(CheckResult part) {
        List<String> listed = part.details(Assessment.Obstacles.class)
                .map(Assessment.Obstacles::obstacles)
                .orElse(List.of());
        return listed.isEmpty() ? Stream.of(part.checker()) : listed.stream().map(id -> part.checker() + "/" + id);
    }

    /** Returns whether all that keeps the run from being complete is that some of its limits have no measurement. */
    public boolean lacksOnlyMeasurements() {
        List<ScopeItem> lacking =
                scope().items().stream().filter(ScopeItem::preventsValid).toList();
        return !lacking.isEmpty()
                && lacking.stream().allMatch(item -> item.kind() == Kind.LIMIT)
                && obstacles().size() == lacking.size();
    }

    /** Describes the first problem or undecided checker {@linkplain #inOrder in order}; empty if there is none. */
    public Optional<String> firstUndecided(Function<CheckResult, String> ofChecker) {
        return inOrder(
                        problem -> Optional.of(problem.describe()),
                        checker -> Optional.of(checker)
                                .filter(_ -> checker.verdict() == Verdict.UNKNOWN)
                                .map(ofChecker))
                .flatMap(Optional::stream)
                .findFirst()
                .or(() -> Optional.of(checks.reason()).filter(_ -> checks.verdict() == Verdict.UNKNOWN));
    }

    /** Describes in one line the first violation, or else the first gap and any exceeded limit, or else the checks. */
    public String describe() {
        if (checks.verdict() == Verdict.INVALID) {
            return checks.reason();
        }
        Optional<String> gap =
                firstUndecided(_ -> checks.reason()).or(() -> scope().obstacle().map(ScopeText::obstacle));
        if (!exceededLimits().isEmpty()) {
            return gap.map(first -> first + "; ").orElse("")
                    + limits.orElseThrow().summary();
        }
        return gap.or(() -> limits.filter(MeasuredLimits::unmeasured).map(MeasuredLimits::summary))
                .or(() -> unwritten().map(Problem::describe))
                .orElse(checks.reason());
    }
}
