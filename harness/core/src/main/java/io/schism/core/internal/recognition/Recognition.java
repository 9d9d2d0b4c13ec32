package io.schism.core.internal.recognition;

import io.schism.api.spi.bugs.KnownBugs;
import io.schism.api.spi.bugs.ReleasedPrograms;
import io.schism.api.spi.bugs.Violation;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Evidence;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.IncrementalChecker;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.spi.check.BudgetMeter;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.core.internal.cause.Causes;
import io.schism.results.spi.result.Attribution;
import io.schism.results.spi.run.FirstLoss;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.verdict.BugLabel;
import io.schism.results.spi.verdict.Failure;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Attributes each violation of a run to a known bug, or to none. This includes the violations that a checker counts
 * but does not list. The run's label is confirmed only if known bugs explain all of them.
 */
public final class Recognition {
    /** Further violations of one kind are {@linkplain Failure#notExamined not examined}. */
    private static final int MAX_VIOLATIONS = 10_000;

    private final RunRecord run;
    private final HistoryArchive archive;
    private final ApplicableBugs bugs;
    private final List<Checker> checkers;
    private final Budget budget;
    private final Surroundings surroundings;
    private final Map<String, Optional<CheckResult>> rechecked = new HashMap<>();

    /** Restarts for each check, so that an expensive one does not leave the violations of the others unexamined. */
    private BudgetMeter meter;

    private Recognition(
            RunRecord run, HistoryArchive archive, ApplicableBugs bugs, List<Checker> checkers, Budget budget) {
        this.run = run;
        this.archive = archive;
        this.bugs = bugs;
        this.checkers = checkers;
        this.budget = budget;
        this.meter = BudgetMeter.start(budget);
        this.surroundings = new Surroundings(run, archive, bugs.system());
    }

    /**
     * Attributes the violations of a checked run.
     *
     * @param run the run, whose history may be an excerpt
     * @param archive the whole history
     * @param bugs the known bugs that the run can have
     * @param checkers the checkers of the workload, which are run again to get the violations that they did not list
     * @param budget limits the search in each check; if it runs out, the remaining violations are attributed to no bug
     */
    public static Recognized classify(
            RunRecord run, HistoryArchive archive, ApplicableBugs bugs, List<Checker> checkers, Budget budget) {
        CheckResult result = Objects.requireNonNull(run.result(), "the run has not been checked");
        if (result.verdict() != Verdict.INVALID) {
            return new Recognized(result, Attribution.of(List.of()));
        }
        FirstLoss loss = FirstLoss.of(run);
        Recognition recognition =
                new Recognition(run, cached(run, result, archive), bugs.until(loss), checkers, budget);
        List<Failure> failures = Failure.merge(recognition.attributeAll(result).stream()
                .map(failure -> bugs.behind(failure)
                                .filter(bug -> failure.count() > bug.maxViolations() || loss.mayPrecede(failure.time()))
                                .isPresent()
                        ? failure.causedBy("")
                        : failure)
                .map(failure -> anchored(failure, result)));
        return new Recognized(
                withEvidenceOf(failures, result),
                new Attribution(failures, recognition.label(failures), Causes.ofFirst(run, bugs.system())));
    }

    /**
     * The attributed violations of a run.
     *
     * @param checks the result of the checkers, which lists the evidence of each failure that has any
     */
    public record Recognized(CheckResult checks, Attribution attribution) {}

    /**
     * A repeated check describes a violation anew. Returns the failure with the listed evidence that has its message,
     * or else its time. It keeps its own only if the checker's result can list that too.
     */
    static Failure anchored(Failure failure, CheckResult result) {
        if (failure.candidatesIn(result).anyMatch(listed -> listed.equals(failure.evidence()))) {
            return failure;
        }
        boolean listable = result.parts().stream()
                .anyMatch(part ->
                        part.checker().equals(failure.checker()) && part.parts().isEmpty());
        return failure.withEvidence(failure.candidatesIn(result)
                .filter(listed -> listed.message().equals(failure.message())
                        || (listed.time().equals(failure.time())
                                && (listed.time().isPresent() || failure.evidence() == null)))
                .min(Comparator.comparing((Evidence listed) -> !listed.message().equals(failure.message()))
                        .thenComparing(listed -> !listed.time().equals(failure.time())))
                .orElse(listable ? failure.evidence() : null));
    }

    /** Adds the evidence of each failure that only a repeated check has described, so that reports can show it. */
    private static CheckResult withEvidenceOf(List<Failure> failures, CheckResult result) {
        return result.withParts(result.parts().stream()
                .map(part -> part.withEvidence(Stream.concat(
                                part.evidence().stream(),
                                failures.stream()
                                        .filter(failure -> failure.checker().equals(part.checker()))
                                        .flatMap(failure -> Stream.ofNullable(failure.evidence()))
                                        .filter(found -> result.allEvidence().noneMatch(found::equals))
                                        .distinct())
                        .toList()))
                .toList());
    }

    /**
     * Loads a long history if a checker has not listed all of its violations. It would otherwise be parsed once to list
     * them, and again around each.
     */
    private static HistoryArchive cached(RunRecord run, CheckResult result, HistoryArchive archive) {
        boolean unlisted = InvalidCheck.in(result).stream()
                .anyMatch(check -> check.counts().isPresent() && !check.listsAllViolations());
        return run.isExcerpt() && unlisted
                ? Excerpt.wholeHistory(run, archive).map(HistoryArchive::of).orElse(archive)
                : archive;
    }

    /** Names every known bug among the failures. If a violation remains unexplained, the label describes that one. */
    private Optional<BugLabel> label(List<Failure> violations) {
        List<KnownBug> found = violations.stream()
                .flatMap(failure -> bugs.behind(failure).stream())
                .distinct()
                .sorted(Comparator.comparing(bug -> !bug.builtin()))
                .toList();
        // A label links to the documentation, which does not have the bugs that a baseline defines.
        if (found.isEmpty() || !found.get(0).builtin()) {
            return Optional.empty();
        }
        KnownBug first = found.get(0);
        String version = run.info().softwareVersion();
        String others = found.stream()
                .skip(1)
                .map(bug -> bug.withCaveat(bug.id(), version))
                .collect(Collectors.joining(", "))
                .replaceFirst(", ([^,]*)$", " and $1");
        String together = others.isEmpty() ? "" : " together with " + others;
        Failure principal = Failure.principal(violations);
        if (!principal.bug().isEmpty()) {
            String software = run.info().software();
            String subject = first.caveat(version)
                    .map(caveat -> "it is " + caveat + ", and in " + software + " it")
                    .orElse(software + (first.documented() ? " documents it, and it" : " is affected, and the bug"));
            String reason = subject + " explains every violation" + together;
            if (run.faults().stream().anyMatch(fault -> fault.family().equals(FaultPeriod.UPGRADE))) {
                reason += "; the run changed the members' versions, so the violations may come from the other one";
            }
            if (!first.documented() && !KnownBugs.isRelease(run.info().versions())) {
                reason += "; but this build is not known to be a release, so it may have another bug with these"
                        + " symptoms"
                        + Optional.ofNullable(run.info().versions().get(ReleasedPrograms.WHY_CUSTOM))
                                .map(why -> " (" + why + ")")
                                .orElse("")
                        + ". To accept it, pass --baseline a file with the line \"- {id: " + first.id()
                        + ", reason: WHY}\"";
            }
            return Optional.of(
                    new BugLabel(first.id(), true, reason, first.workaround(), first.standalone(), first.documented()));
        }
        long total = violations.stream().mapToLong(Failure::count).sum();
        long explained = violations.stream()
                .filter(failure -> !failure.bug().isEmpty())
                .mapToLong(Failure::count)
                .sum();
        String reason = first.withCaveat("it", version) + " explains only " + Formats.count(explained) + " of "
                + Formats.count(total, "violation") + together + ", and no known bug explains this one: "
                + principal.message();
        return Optional.of(
                new BugLabel(first.id(), false, reason, first.workaround(), first.standalone(), first.documented()));
    }

    private List<Failure> attributeAll(CheckResult result) {
        Optional<RelaxedHistory> relaxed = RelaxedHistory.of(run, archive, bugs);
        return Failure.merge(Failure.invalidParts(result).stream()
                .flatMap(part -> relaxed.flatMap(history -> attributeWith(history, part))
                        .map(List::stream)
                        .orElseGet(() -> InvalidCheck.of(part).flatMap(check -> attribute(check).stream()))));
    }

    private Optional<List<Failure>> attributeWith(RelaxedHistory history, CheckResult part) {
        InvalidCheck first = InvalidCheck.of(part).findFirst().orElseThrow();
        if (first.isLinearizability() && !run.isExcerpt()) {
            return Optional.empty(); // attributed key by key, which keeps the recorded operations in the messages
        }
        ApplicableBugs others = bugs.only(bug -> !bug.equals(history.bug()));
        return checkerOf(first)
                .flatMap(checker -> history.attribute(
                        part,
                        checker,
                        budget,
                        rest -> new Recognition(rest, HistoryArchive.of(rest.history()), others, checkers, budget)
                                .attributeAll(Objects.requireNonNull(rest.result()))));
    }

    /** Returns the failures that one check found, each attributed to the first bug that explains it. */
    private List<Failure> attribute(InvalidCheck part) {
        meter = BudgetMeter.start(budget);
        List<Failure> unexplained = part.failures();

        if (part.isLinearizability()) {
            try {
                return checkerOf(part)
                        .map(checker -> new NonlinearizableKeys(run, bugs, surroundings, checker, budget, meter)
                                .attribute(part))
                        .orElse(unexplained);
            } catch (BudgetMeter.BudgetExceededException e) {
                // A baseline that accepts the first key says nothing about the others.
                long others = part.invalidKeyCount() - 1;
                Failure first = unexplained.get(0);
                return others == 0 ? unexplained : List.of(first, first.notExamined(others));
            }
        }
        if (part.counts().isEmpty()) {
            return unexplained; // the checker may have found more than it lists
        }
        List<Failure> listed = attributeEach(part, unexplained);
        if (part.listsAllViolations()
                || listed.stream().allMatch(failure -> failure.bug().isEmpty())) {
            return listed;
        }
        try {
            return withAllEvidence(part)
                    .filter(all -> all.counts().equals(part.counts()) && inTime())
                    .map(all -> attributeEach(all, unexplained))
                    .orElse(listed);
        } catch (BudgetMeter.BudgetExceededException e) {
            return listed;
        }
    }

    private boolean inTime() {
        try {
            meter.checkTime();
            return true;
        } catch (BudgetMeter.BudgetExceededException e) {
            return false;
        }
    }

    /** Attributes the listed violations one by one. Those that are only counted, or out of time, remain unexplained. */
    private List<Failure> attributeEach(InvalidCheck part, List<Failure> totals) {
        List<Failure> failures = new ArrayList<>();
        for (Failure total : totals) {
            List<Evidence> violations = part.result()
                    .allEvidence()
                    .filter(evidence -> evidence.anomaly().equals(total.anomaly()))
                    .toList();
            Map<String, Failure> byBug = new LinkedHashMap<>();
            long examined = 0;
            for (Evidence evidence : violations) {
                if (!inTime()) {
                    break;
                }

                Violation violation = surroundings.of(evidence);
                long count = evidence.details(ProtocolReport.Details.class)
                        .map(ProtocolReport.Details::count)
                        .orElse(1L);
                examined += count;
                String bug = bugs.list().stream()
                        .filter(each -> bugs.explains(each, violation))
                        .map(KnownBug::id)
                        .findFirst()
                        .orElse("");
                byBug.merge(bug, total.shownBy(evidence).causedBy(bug).withCount(count), Failure::plus);
            }
            long hidden = total.count() - examined;
            if (hidden > 0 && !byBug.isEmpty() && !byBug.containsKey("")) {
                byBug.put("", total.notExamined(hidden));
            } else if (hidden > 0) {
                byBug.merge("", total.withCount(hidden), Failure::plus);
            }
            failures.addAll(byBug.values());
        }
        return failures;
    }

    /** Runs a checker again, once, so that it lists up to {@link #MAX_VIOLATIONS} violations of each anomaly. */
    private Optional<InvalidCheck> withAllEvidence(InvalidCheck part) {
        Budget limits = budget.withEvidence(MAX_VIOLATIONS);
        return rechecked
                .computeIfAbsent(
                        part.checker(),
                        name -> run.isExcerpt()
                                ? recheckArchive(part, limits)
                                : checkerOf(part).map(checker -> checker.check(run.history(), limits)))
                .flatMap(part::within);
    }

    /**
     * Checks the whole history again without loading it. Returns empty if the checker or the archive cannot do that.
     */
    private Optional<CheckResult> recheckArchive(InvalidCheck part, Budget limits) {
        if (!(checkerOf(part).orElse(null) instanceof IncrementalChecker checker)) {
            return Optional.empty();
        }
        IncrementalCheck check = checker.start(limits, archive);
        AtomicLong next = new AtomicLong();
        archive.read(0, run.activity().size(), operation -> {
            meter.checkTime();
            if (next.compareAndSet(operation.index(), operation.index() + 1)) {
                check.accept(operation);
            }
        });
        return next.get() == run.activity().size() ? Optional.of(check.finish()) : Optional.empty();
    }

    private Optional<Checker> checkerOf(InvalidCheck part) {
        return checkers.stream()
                .filter(checker -> checker.name().equals(part.checker()))
                .findFirst();
    }
}
