package io.schism.core.internal.recognition;

import io.schism.api.bugs.KnownBugs.Recognizable;
import io.schism.api.bugs.Symptom;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.CombinedChecker;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.results.Assessment;
import io.schism.results.Failure;
import io.schism.results.RecordedCall;
import io.schism.results.RunRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The history of a run without the claims that one known bug invalidates. Any checker can check it, and the bug explains
 * exactly the violations that disappear. A setting that permits stale reads has them {@linkplain StaleReads#backdated
 * backdated}, and a bug that corrupts a member makes the responses of that member indeterminate.
 *
 * @param relaxed the whole history, changed in that way
 */
record RelaxedHistory(Recognizable bug, RunRecord run, History relaxed) {
    /**
     * Relaxes the history for the first candidate that changes it. Returns empty if there is none, or if the history
     * does not fit in memory. Also returns empty if a setting lets every read be arbitrarily stale, since no check
     * could then detect a lost write.
     */
    static Optional<RelaxedHistory> of(RunRecord run, HistoryArchive archive, List<Recognizable> candidates) {
        return candidates.stream()
                .flatMap(bug -> relax(bug.signature().symptom(), run, archive).stream()
                        .map(relaxed -> new RelaxedHistory(bug, run, relaxed)))
                .findFirst();
    }

    private static Optional<History> relax(Symptom symptom, RunRecord run, HistoryArchive archive) {
        if (symptom.allowsAnyRead()) {
            return Excerpt.wholeHistory(run, archive)
                    .map(history -> new StaleReads(history, symptom.oldestState(run.withHistory(history))))
                    .filter(StaleReads::anyBounded)
                    .map(StaleReads::backdated);
        }
        return symptom.corruptedCalls(run)
                .flatMap(corrupted ->
                        Excerpt.wholeHistory(run, archive).flatMap(history -> indeterminate(history, corrupted)));
    }

    /** Makes calls indeterminate, each in a process of its own; empty if there is no such call. */
    private static Optional<History> indeterminate(History history, Predicate<RecordedCall> corrupted) {
        Map<Long, Operation> replacements = new HashMap<>();
        int process =
                history.operations().stream().mapToInt(Operation::process).max().orElse(0);
        for (RecordedCall call : RecordedCall.of(history)) {
            Operation response = call.completion();
            if (response != null && call.served() && corrupted.test(call)) {
                Operation request = call.invocation().withProcess(++process);
                replacements.put(request.index(), request);
                replacements.put(
                        response.index(),
                        request.withType(Operation.Type.INFO)
                                .withIndex(response.index())
                                .withTime(response.time()));
            }
        }
        if (replacements.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(History.of(history.operations().stream()
                .map(operation -> replacements.getOrDefault(operation.index(), operation))
                .toList()));
    }

    /** Returns whether the relaxation is a weaker guarantee that a setting documents, and not corruption. */
    boolean isSetting() {
        return bug.signature().symptom().allowsAnyRead();
    }

    /**
     * Returns the failures of an invalid checker; empty if it cannot decide whether the guarantee of a setting holds.
     * After corruption it need not decide, because such a run is at best unknown.
     *
     * @param recorded the checker's result on the recorded history
     * @param classify attributes the violations that remain to the other known bugs
     */
    Optional<List<Failure>> attribute(
            CheckResult recorded, Checker checker, Budget budget, Function<RunRecord, List<Failure>> classify) {
        CheckResult weaker = CheckResult.compose("run", List.of(CombinedChecker.checkSafely(checker, relaxed, budget)));
        if (isSetting() && Assessment.of(weaker).completeness().verdict() != Verdict.VALID) {
            return Optional.empty();
        }
        List<Failure> failures = new ArrayList<>();
        List<Failure> remaining = Failure.in(weaker);
        for (Failure all : Failure.of(recorded)) {
            long explained = all.count()
                    - remaining.stream()
                            .filter(failure -> failure.anomaly().equals(all.anomaly()))
                            .mapToLong(Failure::count)
                            .sum();
            if (explained > 0) {
                failures.add(all.causedBy(bug.id()).withCount(explained));
            }
        }
        failures.addAll(classify.apply(new RunRecord(run.info(), relaxed, run.faults(), weaker, List.of(), run.roles())
                .withEvents(run.events())));
        return Optional.of(failures);
    }
}
