package io.schism.core.internal.recognition;

import io.schism.api.bugs.KnownBugs;
import io.schism.api.bugs.KnownBugs.Recognizable;
import io.schism.api.bugs.Signature;
import io.schism.api.bugs.Symptom;
import io.schism.api.bugs.Violation;
import io.schism.checkers.Budget;
import io.schism.checkers.BudgetMeter;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Evidence;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.IncrementalChecker;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.linear.Linearizable;
import io.schism.checkers.spi.Formats;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.core.internal.cause.Causes;
import io.schism.results.Assessment;
import io.schism.results.BugLabel;
import io.schism.results.Cause;
import io.schism.results.Classification;
import io.schism.results.Failure;
import io.schism.results.RunRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Attributes each violation of a run to a known bug, or to none. A violation is attributed only if the version is
 * affected, the settings match, and the bug's {@link BugMatcher} explains it. This includes the violations that a
 * checker counts but does not list. The run's label is confirmed only if known bugs explain all of them; otherwise the
 * run at most resembles a bug.
 */
public final class Recognition {
    /** Further violations of one kind are {@linkplain Failure#notExamined not examined}. */
    private static final int MAX_VIOLATIONS = 10_000;

    private final RunRecord run;
    private final HistoryArchive archive;
    private final KnownBugs system;
    private final List<Checker> checkers;
    private final Budget budget;
    private final Surroundings surroundings;
    private final Map<String, Optional<CheckResult>> rechecked = new HashMap<>();
    private final Map<String, BugMatcher> matchers = new HashMap<>();

    /** Restarts for each check, so that an expensive one does not leave the violations of the others unexamined. */
    private BudgetMeter meter;

    private Recognition(
            RunRecord run, HistoryArchive archive, KnownBugs system, List<Checker> checkers, Budget budget) {
        this.run = run;
        this.archive = archive;
        this.system = system;
        this.checkers = checkers;
        this.budget = budget;
        this.meter = BudgetMeter.start(budget);
        this.surroundings = new Surroundings(run, archive, system);
    }

    /**
     * Classifies the violations of a run.
     *
     * @param run the run, whose history may be an excerpt
     * @param archive the whole history
     * @param bugs the known bugs of the run's system
     * @param checkers the checkers of the workload, which are run again to get the violations that they did not list
     * @param budget limits the search in each check; if it runs out, the remaining violations are attributed to no bug
     */
    public static Classification classify(
            RunRecord run, HistoryArchive archive, KnownBugs bugs, List<Checker> checkers, Budget budget) {
        CheckResult result = run.result();
        if (result == null || result.verdict() != Verdict.INVALID) {
            return Classification.NONE;
        }
        Recognition recognition = new Recognition(run, cached(run, result, archive), bugs, checkers, budget);
        List<Recognizable> configured = bugs.recognizableBugs().stream()
                .filter(bug -> bug.signature().matchesSettings(run.info()))
                .toList();
        List<Recognizable> candidates = configured.stream()
                .filter(bug -> bug.signature().affects(run.info()))
                .toList();
        List<Failure> failures = new ArrayList<>();
        Optional<BugLabel> tooOften = Optional.empty();
        for (Failure failure : recognition.attributeAll(result, candidates)) {
            Optional<BugLabel> exceeded = recognition.exceededCeiling(failure, candidates);
            failures.add(exceeded.isPresent() ? failure.causedBy("") : failure);
            tooOften = tooOften.or(() -> exceeded);
        }
        return new Classification(
                Failure.merge(failures.stream()),
                tooOften.or(() -> recognition.label(failures, configured, result))
                        .map(bugs::withStandaloneReproduction),
                Causes.ofFirst(run, bugs));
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

    /** Returns the label of a failure that is too frequent for the bug that it was attributed to. */
    private Optional<BugLabel> exceededCeiling(Failure failure, List<Recognizable> candidates) {
        return candidates.stream()
                .filter(bug -> bug.id().equals(failure.bug()))
                .findFirst()
                .flatMap(bug -> matcher(bug)
                        .tooOften(failure)
                        .map(reason -> new BugLabel(bug.id(), false, reason, bug.workaround(), "", bug.documented())));
    }

    private BugMatcher matcher(Recognizable bug) {
        return matchers.computeIfAbsent(bug.id(), id -> new BugMatcher(bug, run));
    }

    /** Names every known bug among the failures. If a violation remains unexplained, the label describes that one. */
    private Optional<BugLabel> label(List<Failure> failures, List<Recognizable> bugs, CheckResult result) {
        List<Failure> violations =
                failures.stream().filter(failure -> !failure.exceedsLimit()).toList();
        List<Recognizable> found = violations.stream()
                .flatMap(failure -> bugs.stream().filter(bug -> bug.id().equals(failure.bug())))
                .distinct()
                .toList();
        if (found.isEmpty()) {
            return resembled(bugs, result);
        }
        Recognizable first = found.get(0);
        String others = found.stream()
                .skip(1)
                .map(Recognizable::id)
                .collect(Collectors.joining(", "))
                .replaceFirst(", ([^,]*)$", " and $1");
        String together = others.isEmpty() ? "" : " together with " + others;
        Failure principal = Failure.principal(violations);
        if (!principal.bug().isEmpty()) {
            String reason = first.signature().describe(run.info())
                    + (first.documented() ? "" : " is affected, and the bug") + " explains every violation";
            return Optional.of(
                    new BugLabel(first.id(), true, reason + together, first.workaround(), "", first.documented()));
        }
        long total = violations.stream().mapToLong(Failure::count).sum();
        long explained = violations.stream()
                .filter(failure -> !failure.bug().isEmpty())
                .mapToLong(Failure::count)
                .sum();
        String reason = "it explains only " + Formats.count(explained) + " of " + Formats.count(total, "violation")
                + together + ", and no known bug explains this one: " + principal.message();
        return Optional.of(new BugLabel(first.id(), false, reason, first.workaround(), "", first.documented()));
    }

    private List<Failure> attributeAll(CheckResult result, List<Recognizable> candidates) {
        Optional<RelaxedHistory> relaxed = RelaxedHistory.of(run, archive, candidates);
        return Failure.merge(Failure.invalidParts(result).stream()
                .flatMap(part -> relaxed.flatMap(history -> attributeWith(history, part, candidates))
                        .map(List::stream)
                        .orElseGet(
                                () -> InvalidCheck.of(part).flatMap(check -> attribute(check, candidates).stream()))));
    }

    private Optional<List<Failure>> attributeWith(
            RelaxedHistory history, CheckResult part, List<Recognizable> candidates) {
        InvalidCheck first = InvalidCheck.of(part).findFirst().orElseThrow();
        if (history.isSetting() && first.isLinearizability() && !run.isExcerpt()) {
            return Optional.empty(); // attributed key by key, which keeps the recorded operations in the messages
        }
        List<Recognizable> others = candidates.stream()
                .filter(bug -> !history.isSetting() || !bug.equals(history.bug()))
                .toList();
        return checkerOf(first)
                .flatMap(checker -> history.attribute(
                        part,
                        checker,
                        budget,
                        rest -> new Recognition(rest, HistoryArchive.of(rest.history()), system, checkers, budget)
                                .attributeAll(Objects.requireNonNull(rest.result()), others)));
    }

    /** Returns the failures that one check found, each attributed to the first candidate that explains it. */
    private List<Failure> attribute(InvalidCheck part, List<Recognizable> candidates) {
        meter = BudgetMeter.start(budget);
        List<Failure> unexplained = part.failures();
        for (Recognizable bug : candidates) {
            if (matcher(bug).precedesAll(part.result())) {
                return unexplained.stream()
                        .map(failure -> failure.causedBy(bug.id()))
                        .toList();
            }
        }
        if (part.isLinearizability()) {
            try {
                return explained(part, run.history(), candidates).orElseGet(() -> attributeKeys(part, candidates));
            } catch (BudgetMeter.BudgetExceededException e) {
                return unexplained;
            }
        }
        if (part.counts().isEmpty()) {
            // The checker may have found more than it lists. In lock-step, other episodes show that on its own.
            return run.info().inLockStep() ? attributeEach(part, unexplained, candidates) : unexplained;
        }
        List<Failure> listed = attributeEach(part, unexplained, candidates);
        if (part.listsAllViolations()
                || listed.stream().allMatch(failure -> failure.bug().isEmpty())) {
            return listed;
        }
        try {
            return withAllEvidence(part)
                    .filter(all -> all.counts().equals(part.counts()) && inTime())
                    .map(all -> attributeEach(all, unexplained, candidates))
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
    private List<Failure> attributeEach(InvalidCheck part, List<Failure> totals, List<Recognizable> candidates) {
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
                Optional<ProtocolReport.Details> finding = evidence.details(ProtocolReport.Details.class);
                // The protocol check has matched each violation of a finding with its deviation.
                Optional<String> deviation = finding.flatMap(ProtocolReport.Details::deviation);
                long count = deviation.isPresent() ? finding.orElseThrow().count() : 1;
                examined += count;
                String bug = candidates.stream()
                        .filter(each -> matcher(each)
                                .missingEvidence(violation, (int) Math.min(total.count(), Integer.MAX_VALUE))
                                .isEmpty())
                        .map(Recognizable::id)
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

    /** Attributes the linearizability violations of a history to a candidate, if one explains them all. */
    private Optional<List<Failure>> explained(InvalidCheck part, History history, List<Recognizable> candidates) {
        long keys = part.invalidKeyCount();
        return candidates.stream()
                .filter(bug ->
                        missingInLinearizability(matcher(bug), part, history).isEmpty())
                .findFirst()
                .map(bug -> part.failures().stream()
                        .map(failure -> failure.causedBy(bug.id()).withCount(keys))
                        .toList());
    }

    /** Classifies each key that is not linearizable on its own, because the checker shows only one of them. */
    private List<Failure> attributeKeys(InvalidCheck part, List<Recognizable> candidates) {
        long invalid = part.invalidKeyCount();
        List<@Nullable Object> keys = part.linearizability()
                .flatMap(Linearizable.Details::invalidKeys)
                .orElse(List.of());
        if (invalid == 1 || run.isExcerpt() || keys.isEmpty()) {
            return part.withUnexamined(
                    invalid == 1 ? behindKnownBug(part, run.history(), candidates) : byCause(part), invalid - 1);
        }
        List<Failure> failures = new ArrayList<>();
        long examined = 0;
        for (Object key : keys) {
            meter.checkTime();
            History history = History.of(run.history().operations().stream()
                    .filter(operation -> !operation.ofClient() || Objects.equals(operation.key(), key))
                    .toList());
            Optional<InvalidCheck> alone = recheck(part, history, budget).flatMap(part::within);
            if (alone.isPresent()) {
                examined++;
                failures.addAll(explained(alone.get(), history, candidates)
                        .orElseGet(() -> behindKnownBug(alone.get(), history, candidates)));
            }
        }
        return part.withUnexamined(failures, invalid - examined);
    }

    /**
     * Returns the failures of a key that no known bug explains entirely. If one explains the first violation, at which
     * the checker stopped, the next violation is reported as well, as it would be without that bug.
     */
    private List<Failure> behindKnownBug(InvalidCheck part, History history, List<Recognizable> candidates) {
        for (Recognizable bug : candidates) {
            Symptom symptom = matcher(bug);
            if (run.isExcerpt() || missingInEach(symptom, part).isPresent()) {
                continue;
            }
            StaleReads reads = new StaleReads(history, symptom.oldestState(run));
            Optional<InvalidCheck> next = recheck(part, reads.backdated(), budget)
                    .flatMap(backdated -> recheck(part, reads.keeping(backdated), budget))
                    .flatMap(part::within)
                    .filter(other -> !other.result()
                            .firstViolationTime()
                            .equals(part.result().firstViolationTime()));
            if (next.isPresent()) {
                return Stream.concat(
                                part.failures().stream().map(first -> first.causedBy(bug.id())),
                                byCause(next.get()).stream())
                        .toList();
            }
        }
        return byCause(part);
    }

    /**
     * Adds the cause to the failure of a linearizability violation. They all have the same anomaly, which would make
     * a stale read and a lost write look alike.
     */
    private List<Failure> byCause(InvalidCheck part) {
        Optional<Cause.Rule> rule =
                violations(part.result()).findFirst().flatMap(Violation::cause).map(Cause::rule);
        return part.failures().stream()
                .map(failure -> rule.map(failure::withCause).orElse(failure))
                .toList();
    }

    /** Returns the bug that a run with an unexplained violation resembles, preferring one that affects its version. */
    private Optional<BugLabel> resembled(List<Recognizable> bugs, CheckResult result) {
        Optional<BugLabel> resembled = Optional.empty();
        for (Recognizable bug : bugs) {
            if ((resembled.isEmpty() || bug.signature().affects(run.info()))
                    && violations(result).anyMatch(matcher(bug)::resembles)) {
                String reason = whyNot(bug, result);
                resembled = Optional.of(new BugLabel(bug.id(), false, reason, bug.workaround(), "", bug.documented()));
            }
        }
        return resembled;
    }

    /** Returns why a bug does not explain all violations of the run. */
    private String whyNot(Recognizable bug, CheckResult result) {
        Signature signature = bug.signature();
        if (!signature.affects(run.info())) {
            return signature.describe(run.info()) + " is not known to be affected";
        }
        Symptom symptom = matcher(bug);
        try {
            return InvalidCheck.in(result).stream()
                    .filter(part -> !part.checker().equals(Assessment.LIMITS))
                    .map(part -> part.isLinearizability()
                            ? missingInLinearizability(symptom, part, run.history())
                            : missingInEach(symptom, part))
                    .flatMap(Optional::stream)
                    .findFirst()
                    .orElse("not every violation could be examined");
        } catch (BudgetMeter.BudgetExceededException e) {
            return "the time budget ran out before every violation was examined";
        }
    }

    private Optional<String> missingInEach(Symptom symptom, InvalidCheck part) {
        List<Evidence> violations = part.result().allEvidence().toList();
        if (violations.isEmpty()) {
            return Optional.of("that bug does not explain the verdict of the " + part.checker() + " checker");
        }
        for (Evidence evidence : violations) {
            meter.checkTime();
            Optional<String> missing = symptom.missingEvidence(surroundings.of(evidence), violations.size());
            if (missing.isPresent()) {
                return missing;
            }
        }
        return Optional.empty();
    }

    /** Runs a checker again, once, so that it lists up to {@link #MAX_VIOLATIONS} violations of each anomaly. */
    private Optional<InvalidCheck> withAllEvidence(InvalidCheck part) {
        Budget limits = budget.withEvidence(MAX_VIOLATIONS);
        return rechecked
                .computeIfAbsent(
                        part.checker(),
                        name -> run.isExcerpt() ? recheckArchive(part, limits) : recheck(part, run.history(), limits))
                .flatMap(part::within);
    }

    /**
     * Returns why a linearizability violation cannot be attributed to the bug; empty if it can. The checker stops at
     * the first violation, and a later one could have another cause, so the history is rechecked with the staleness
     * that the bug allows.
     */
    private Optional<String> missingInLinearizability(Symptom symptom, InvalidCheck part, History history) {
        Optional<String> missing = symptom.allowsAnyRead() ? Optional.empty() : missingInEach(symptom, part);
        if (missing.isPresent()) {
            return missing;
        }
        if (run.isExcerpt()) {
            return Optional.of("the history is too long to be checked again for other violations");
        }
        meter.checkTime();
        StaleReads reads = new StaleReads(history, symptom.oldestState(run));
        if (symptom.allowsAnyRead()
                && !reads.anyBounded()
                && missingInEach(symptom, part).isPresent()) {
            return Optional.of("no read after the faults shows that the writes survived");
        }
        return recheck(part, reads.backdated(), budget)
                        .filter(rest -> rest.verdict() == Verdict.VALID)
                        .isPresent()
                ? Optional.empty()
                : Optional.of(
                        "the history could not be verified as linearizable apart from the stale reads of that bug");
    }

    private Optional<CheckResult> recheck(InvalidCheck part, History history, Budget limits) {
        return checkerOf(part).map(checker -> checker.check(history, limits));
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

    private Stream<Violation> violations(CheckResult result) {
        return result.allEvidence().map(evidence -> surroundings.violation(run, evidence));
    }
}
