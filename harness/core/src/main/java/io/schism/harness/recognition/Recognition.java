package io.schism.harness.recognition;

import io.schism.checkers.Budget;
import io.schism.checkers.BudgetMeter;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.IncrementalChecker;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.HistoryOptions;
import io.schism.checkers.history.HistoryReader;
import io.schism.checkers.history.Operation;
import io.schism.harness.bugs.KnownBugs;
import io.schism.harness.bugs.Signature;
import io.schism.harness.bugs.Symptom;
import io.schism.harness.bugs.Violation;
import io.schism.results.BugLabel;
import io.schism.results.RunInfo;
import io.schism.results.RunRecord;
import io.schism.results.campaign.CampaignRun.Explanation;
import io.schism.results.cluster.Cause;
import io.schism.results.metrics.RecordedCall;
import io.schism.results.store.Excerpt;
import io.schism.results.store.HistoryFiles;
import io.schism.results.store.RunDirectory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides whether an invalid run shows a known bug, and labels the run with that bug. A label is confirmed only if the
 * version is affected, the settings match, and every violation of the run has the bug's {@link Symptom}, including the
 * violations that the report counts but does not list. A run that meets some of these conditions only resembles the
 * bug.
 */
public final class Recognition {
    /** A run with more violations of one kind is never confirmed as a known bug. */
    private static final int MAX_VIOLATIONS = 2_000;

    private final RunRecord run;
    private final HistoryArchive archive;
    private final List<Checker> checkers;
    private final Budget budget;
    private final BudgetMeter meter;

    private Recognition(RunRecord run, HistoryArchive archive, List<Checker> checkers, Budget budget) {
        this.run = run;
        this.archive = archive;
        this.checkers = checkers;
        this.budget = budget;
        this.meter = BudgetMeter.start(budget);
    }

    /**
     * Returns the known bug that a run shows or resembles; empty if there is none or the run is not invalid.
     *
     * @param bugs the known bugs of the run's system
     * @param checkers the checkers of the workload, which are run again to get the violations that they did not list
     * @param budget limits the search; if it runs out, the label is not confirmed
     */
    public static Optional<BugLabel> label(RunRecord run, KnownBugs bugs, List<Checker> checkers, Budget budget) {
        return label(run, HistoryArchive.of(run.history()), bugs, checkers, budget);
    }

    /**
     * Returns the label like {@link #label(RunRecord, KnownBugs, List, Budget)}, for a run whose record may be an
     * excerpt.
     *
     * @param archive the whole history
     */
    public static Optional<BugLabel> label(
            RunRecord run, HistoryArchive archive, KnownBugs bugs, List<Checker> checkers, Budget budget) {
        CheckResult result = run.result();
        if (result == null || result.verdict() != Verdict.INVALID) {
            return Optional.empty();
        }
        Recognition recognition = new Recognition(run, archive, checkers, budget);
        Optional<BugLabel> resembled = Optional.empty();
        for (KnownBugs.Recognizable bug : bugs.recognizableBugs()) {
            Optional<BugLabel> label =
                    bug.signature().matchesSettings(run.info()) ? recognition.match(bug, result) : Optional.empty();
            if (label.filter(BugLabel::confirmed).isPresent()) {
                return label;
            }
            if (label.isPresent() && (resembled.isEmpty() || bug.signature().affects(run.info()))) {
                resembled = label;
            }
        }
        return resembled;
    }

    /**
     * Returns the likely cause of a run's failure and its stored known-bug label, for a campaign's report. Only a
     * confirmed label names a bug, so the {@code accept} list of {@code nightly.yaml} never hides a run that merely
     * resembles a known bug.
     */
    public static Explanation of(RunDirectory run) {
        String cause = cause(run).map(Cause::description).orElse("");
        return run.readBugLabel()
                .map(label -> label.confirmed()
                        ? new Explanation(cause, label.id(), label.reason(), label.workaround())
                        : new Explanation((cause + " " + label.describe()).strip(), "", "", ""))
                .orElseGet(() -> new Explanation(cause, "", "", ""));
    }

    private static Optional<Cause> cause(RunDirectory run) {
        Optional<RunInfo> info = run.readInfo();
        Optional<CheckResult> result = run.readVerdict().filter(found -> found.verdict() == Verdict.INVALID);
        if (info.isEmpty() || result.isEmpty()) {
            return Optional.empty();
        }
        try {
            HistoryFiles files = run.history();
            History history = files.segmented()
                    ? Excerpt.of(files, Long.MAX_VALUE, List.of(), result.get())
                    : HistoryReader.read(
                                    run.historyFile(),
                                    HistoryOptions.ofDefaults().withTolerateTornEnd(true))
                            .history();
            RunRecord record =
                    new RunRecord(info.get(), history, run.readFaults(), result.get(), List.of(), run.readRoles());
            return violations(record, result.get())
                    .map(Violation::cause)
                    .flatMap(Optional::stream)
                    .findFirst();
        } catch (IOException | RuntimeException unreadable) {
            // The failure counts even if its cause is unknown.
            return Optional.empty();
        }
    }

    private Optional<BugLabel> match(KnownBugs.Recognizable bug, CheckResult result) {
        Signature signature = bug.signature();
        if (!signature.symptom().allowsAnyRead() && violations(run, result).noneMatch(signature.symptom()::resembles)) {
            return Optional.empty();
        }
        Optional<String> missing;
        try {
            missing = signature.affects(run.info())
                    ? missingEvidence(signature.symptom(), result)
                    : Optional.of(signature.describe(run.info()) + " is not known to be affected");
        } catch (BudgetMeter.BudgetExceededException e) {
            missing = Optional.of("the time budget ran out before every violation was examined");
        }
        if (missing.isPresent() && violations(run, result).noneMatch(signature.symptom()::resembles)) {
            return Optional.empty();
        }
        String confirmation = signature.describe(run.info()) + " is affected, and the bug explains every violation";
        return Optional.of(new BugLabel(bug.id(), missing.isEmpty(), missing.orElse(confirmation), bug.workaround()));
    }

    private Optional<String> missingEvidence(Symptom symptom, CheckResult result) {
        return (result.parts().isEmpty() ? Stream.of(result) : result.parts().stream())
                .filter(part -> part.verdict() == Verdict.INVALID)
                .map(part -> part.details().containsKey("model")
                        ? missingInLinearizability(symptom, part)
                        : missingInEach(symptom, part).or(() -> missingInHidden(symptom, part)))
                .flatMap(Optional::stream)
                .findFirst();
    }

    private Optional<String> missingInEach(Symptom symptom, CheckResult part) {
        List<Violation> violations = violations(run, part).toList();
        if (violations.isEmpty()) {
            return Optional.of("that bug does not explain the verdict of the " + part.checker() + " checker");
        }
        for (Violation violation : violations) {
            meter.checkTime();
            Optional<String> missing = symptom.missingEvidence(violation, violations.size());
            if (missing.isPresent()) {
                return missing;
            }
        }
        return Optional.empty();
    }

    /**
     * Returns why the violations that a checker counted but did not list cannot all be attributed to the bug; empty if
     * they can. A checker lists only the first few of each kind, so it is rerun to ensure that no other bug hides among
     * the rest.
     */
    private Optional<String> missingInHidden(Symptom symptom, CheckResult part) {
        if (showsAll(part)) {
            return Optional.empty();
        }
        Budget limits = budget.withEvidence(MAX_VIOLATIONS);
        return (run.isExcerpt() ? recheckArchive(part, limits) : recheck(part, run.history(), limits))
                .filter(Recognition::showsAll)
                .map(all -> missingInEach(symptom, all))
                .orElse(Optional.of(
                        "not every violation that the " + part.checker() + " checker found could be examined"));
    }

    private static boolean showsAll(CheckResult part) {
        return part.details().get("anomalies") instanceof Map<?, ?> counts
                && counts.values().stream()
                                .mapToLong(count -> count instanceof Long number ? number : 0)
                                .sum()
                        == part.evidence().size();
    }

    /**
     * Returns why a linearizability violation cannot be attributed to the bug; empty if it can. The checker stops at
     * the first violation, and a later one could have another cause, so the history is rechecked without the reads that
     * the bug can make stale.
     */
    private Optional<String> missingInLinearizability(Symptom symptom, CheckResult part) {
        Optional<String> missing = symptom.allowsAnyRead() ? Optional.empty() : missingInEach(symptom, part);
        if (missing.isPresent()) {
            return missing;
        }
        if (run.isExcerpt()) {
            return Optional.of("the history is too long to be checked again without the affected reads");
        }
        Predicate<RecordedCall> affected = symptom.affectedReads(run);
        List<Operation> others = new ArrayList<>();
        for (RecordedCall call : RecordedCall.of(run.history())) {
            meter.work(1);
            if (!call.invocation().f().equals("read") || !affected.test(call)) {
                others.add(call.invocation());
                Optional.ofNullable(call.completion()).ifPresent(others::add);
            }
        }
        others.sort(Comparator.comparingLong(Operation::index));
        boolean readsRemain =
                others.stream().anyMatch(each -> each.f().equals("read") && each.type() == Operation.Type.OK);
        if (symptom.allowsAnyRead()
                && !readsRemain
                && missingInEach(symptom, part).isPresent()) {
            return Optional.of("no read after the faults shows that the writes survived");
        }
        return recheck(part, History.of(others), budget)
                        .filter(rest -> rest.verdict() == Verdict.VALID)
                        .isPresent()
                ? Optional.empty()
                : Optional.of("the history could not be verified as linearizable after removing the affected reads");
    }

    private Optional<CheckResult> recheck(CheckResult part, History history, Budget limits) {
        return checkerOf(part).map(checker -> checker.check(history, limits));
    }

    /**
     * Checks the whole history again without loading it. Returns empty if the checker or the archive cannot do that.
     */
    private Optional<CheckResult> recheckArchive(CheckResult part, Budget limits) {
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

    private Optional<Checker> checkerOf(CheckResult part) {
        return checkers.stream()
                .filter(checker -> checker.name().equals(part.checker()))
                .findFirst();
    }

    private static Stream<Violation> violations(RunRecord run, CheckResult result) {
        return Stream.concat(
                result.evidence().stream().map(evidence -> new Violation(run, evidence)),
                result.parts().stream().flatMap(part -> violations(run, part)));
    }
}
