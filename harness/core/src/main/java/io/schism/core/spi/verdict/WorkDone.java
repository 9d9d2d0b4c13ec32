package io.schism.core.spi.verdict;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Guarantee;
import io.schism.checkers.spi.availability.AvailabilityMetrics;
import io.schism.checkers.spi.stats.StatisticsMetrics;
import io.schism.results.spi.result.Omission.Cause;
import io.schism.results.spi.result.Scope;
import io.schism.results.spi.result.ScopeItem;
import io.schism.results.spi.result.ScopeItem.Kind;
import io.schism.results.spi.run.RunInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Measures whether the clients of a run in real time did enough for its claim. Stateless. */
public final class WorkDone {
    private static final long MIN_CALLS = 10;

    /** A run needs one success for this many calls that told it nothing. */
    private static final long UNANSWERED_PER_SUCCESS = 3;

    /** The successes that suffice, however many other calls were lost. */
    private static final long ENOUGH_SUCCESSES = 1_000;

    /** Beyond this share of unserved calls outside faults, the faults do not explain the failed calls. */
    private static final double MAX_ERRORS_WITHOUT_FAULT = 0.8;

    private static final Set<String> OF_EVERY_RUN = Set.of("statistics", "availability", "liveness");

    private WorkDone() {}

    /**
     * Returns the amounts of work, with their minimums. Calls that fail during faults do not raise those, because a
     * stopped node refuses any number of them.
     *
     * @param ofCommand whether the run is a command's. A test in code decides itself how many calls it makes.
     */
    public static Scope of(CheckResult run, String workload, boolean ofCommand) {
        StatisticsMetrics statistics = StatisticsMetrics.in(run).orElse(null);
        if (statistics == null || workload.equals(RunInfo.NO_WORKLOAD)) {
            return Scope.EMPTY;
        }
        List<ScopeItem> items = new ArrayList<>();
        if (ofCommand) {
            items.add(ScopeItem.checked(Kind.WORK, "calls", statistics.operations() + statistics.bookkeeping())
                    .needing(MIN_CALLS)
                    .because(Cause.NOT_REACHED, "raise --time-limit or --rate"));
        }
        StatisticsMetrics.Outcomes all = statistics.all();
        Double errors = AvailabilityMetrics.in(run).errorsWithoutFault();
        long refused = errors != null && errors > MAX_ERRORS_WITHOUT_FAULT ? all.fail() : 0;
        long indeterminate = all.info() + all.open();
        String ofAll = " of " + Formats.count(statistics.operations(), "call");
        String cause = refused > indeterminate
                ? Formats.count(refused) + ofAll + " failed, also without a fault; see the errors and the nodes' logs"
                : Formats.count(indeterminate) + ofAll + " were indeterminate; if the system is just slow, raise "
                        + (ofCommand ? "--call-timeout" : "callTimeout");
        items.add(ScopeItem.checked(Kind.WORK, "successful calls", all.ok())
                .needing(Math.min(ENOUGH_SUCCESSES, (indeterminate + refused) / UNANSWERED_PER_SUCCESS))
                .because(Cause.NOT_REACHED, cause));
        return new Scope(items);
    }

    /**
     * Returns the cases of a workload's own checkers. The workload exists to test their guarantees, so exemptions must
     * leave a case of at least one.
     */
    public static Scope ofGuarantees(CheckResult run, String workload, List<Checker> checkers) {
        List<List<Guarantee>> own = checkers.stream()
                .map(Checker::name)
                .filter(name -> !OF_EVERY_RUN.contains(name))
                .flatMap(name -> run.find(name).stream())
                .map(CheckResult::allGuarantees)
                .toList();
        if (own.stream().anyMatch(List::isEmpty)) {
            return Scope.EMPTY; // a checker that counts no cases has no exemptions
        }
        List<Guarantee> guarantees = own.stream().flatMap(List::stream).toList();
        long excused = guarantees.stream().mapToLong(Guarantee::excusedCases).sum();
        if (excused == 0 || guarantees.stream().anyMatch(Guarantee::tested)) {
            return Scope.EMPTY;
        }
        String rules = guarantees.stream()
                .flatMap(guarantee -> guarantee.excused().stream())
                .map(group -> group.rule().id())
                .distinct()
                .collect(Collectors.joining(", "));
        return Scope.of(ScopeItem.leftOut(Kind.WORKLOAD, workload, Cause.EXCUSED, "every case was excused by " + rules)
                .excusing(excused)
                .requested());
    }
}
