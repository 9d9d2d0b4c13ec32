package io.schism.results.spi.store;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.Records;
import io.schism.results.spi.format.StoredFormat;
import io.schism.results.spi.format.StoredScopeItem;
import io.schism.results.spi.result.MeasuredLimits;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.result.Omission;
import io.schism.results.spi.result.Problem;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.result.Scope;
import io.schism.results.spi.result.ScopeItem;
import io.schism.results.spi.result.ScopeItem.Kind;
import io.schism.results.spi.result.ScopeText;
import io.schism.results.spi.verdict.Assessment;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Converts what a run has observed to and from the list of checkers that its files and outputs promise. That list also
 * has an entry for each problem, for the scope and for the limits. Stateless.
 */
public final class CheckerList {
    private record Items(List<StoredScopeItem> items) {}

    private record Exceeded(Map<String, String> exceeded) {}

    private CheckerList() {}

    /** Returns the list as one result, in which accepted failures count. */
    public static CheckResult combined(Result result) {
        Observed run = result.observed();
        List<CheckResult> listed = of(run);
        return listed.equals(run.checkers())
                ? run.checks()
                : CheckResult.of(
                                run.checks().checker(),
                                result.withoutBaseline(),
                                run.describe(),
                                run.checks().details())
                        .withParts(listed);
    }

    /** Returns the list. */
    public static List<CheckResult> of(Observed run) {
        return Stream.of(
                        run.inOrder(Problem::entry, checker -> checker),
                        run.declared().map(declared -> entry(declared, run)).stream(),
                        run.limits().map(CheckerList::entry).stream(),
                        run.unwritten().map(Problem::entry).stream())
                .flatMap(entries -> entries)
                .toList();
    }

    private static CheckResult entry(Scope declared, Observed run) {
        Scope whole = run.scope();
        CheckResult complete = CheckResult.valid(Scope.NAME, "everything that was requested has been checked")
                .withDetails(new Items(
                        declared.items().stream().map(CheckerList::stored).toList()))
                .withGuarantees(run.avoided());
        return whole.obstacle()
                .map(item -> complete.withVerdict(Verdict.UNKNOWN, ScopeText.obstacle(item))
                        .withDetails(new Assessment.Obstacles(whole.obstacleIds())))
                .orElse(complete);
    }

    private static CheckResult entry(MeasuredLimits limits) {
        return limits.exceeded().isEmpty()
                ? CheckResult.of(
                        Assessment.LIMITS,
                        limits.unmeasured() ? Verdict.UNKNOWN : Verdict.VALID,
                        limits.summary(),
                        Map.of())
                : CheckResult.of(Assessment.LIMITS, Verdict.INVALID, limits.summary(), new Exceeded(limits.exceeded()));
    }

    /** Returns a whole scope as values for JSON. */
    public static List<?> json(Scope scope) {
        return scope.items().stream()
                .map(CheckerList::stored)
                .map(Records::toJson)
                .toList();
    }

    private static StoredScopeItem stored(ScopeItem item) {
        Optional<Omission> omission = item.omission().filter(_ -> item.isGap());
        return new StoredScopeItem(
                item.kind().id(),
                item.id(),
                item.needed(),
                item.checked(),
                item.excused(),
                omission.map(why -> why.cause().id()),
                omission.map(Omission::detail));
    }

    /**
     * Takes a stored list apart.
     *
     * @param stated the verdict and the reason of the file. They stand for the checkers unless an entry explains them.
     */
    static Observed read(CheckResult stated, List<CheckResult> listed, boolean failedFast) {
        List<CheckResult> checkers = new ArrayList<>();
        List<Problem> problems = new ArrayList<>();
        Optional<CheckResult> scope = Optional.empty();
        Optional<MeasuredLimits> limits = Optional.empty();
        List<String> names = listed.stream().map(CheckResult::checker).toList();
        for (int i = 0; i < listed.size(); i++) {
            CheckResult entry = listed.get(i);
            // These two follow the checkers, one of which may have the same name. A scope is never invalid.
            if (i == names.lastIndexOf(Scope.NAME) && entry.verdict() != Verdict.INVALID) {
                scope = Optional.of(entry);
            } else if (i == names.lastIndexOf(Assessment.LIMITS)) {
                limits = Optional.of(limitsIn(entry));
            } else {
                Problem.listedAs(entry, checkers).ifPresentOrElse(problems::add, () -> checkers.add(entry));
            }
        }
        CheckResult composed = checkers.isEmpty() ? Observed.NO_CHECKS : CheckResult.compose("run", checkers);
        Verdict worst = listed.stream().map(CheckResult::verdict).reduce(Verdict.VALID, Verdict::and);
        // A file states less than its worst entry if a baseline applied, and its reason is then about the baseline.
        boolean explained =
                worst == stated.verdict() ? composed.verdict() != worst : worst.compareTo(stated.verdict()) > 0;
        Observed run = new Observed(
                explained ? composed : stated.withParts(checkers),
                problems,
                limits,
                scope.map(CheckerList::scopeIn),
                scope.map(CheckResult::guarantees).orElse(List.of()),
                failedFast);
        // An obstacle stands even if only another version knows its kind.
        scope.filter(entry -> entry.verdict() != Verdict.VALID
                        && run.scope().obstacle().isEmpty())
                .ifPresent(entry -> problems.add(Problem.shortfall(entry.reason())));
        return run.withProblems(problems);
    }

    private static MeasuredLimits limitsIn(CheckResult entry) {
        Map<String, String> exceeded = entry.details(Exceeded.class)
                .map(Exceeded::exceeded)
                .filter(all -> !all.isEmpty())
                .orElse(entry.verdict() == Verdict.INVALID ? Map.of("", entry.reason()) : Map.of());
        return new MeasuredLimits(entry.reason(), exceeded, entry.verdict() == Verdict.UNKNOWN);
    }

    private static Scope scopeIn(CheckResult entry) {
        return new Scope(entry.details(Items.class).stream()
                .flatMap(details -> details.items().stream())
                .flatMap(item -> read(item).stream())
                .toList());
    }

    private static Optional<ScopeItem> read(StoredScopeItem item) {
        Optional<Omission> omission = item.leftOut()
                .map(cause -> new Omission(
                        StoredFormat.knownConstant(Omission.Cause.class, cause).orElse(Omission.Cause.NOT_REACHED),
                        item.reason().orElse("")));
        return StoredFormat.knownConstant(Kind.class, item.kind())
                .map(kind ->
                        new ScopeItem(kind, item.id(), "", item.needed(), item.checked(), item.excused(), omission));
    }
}
