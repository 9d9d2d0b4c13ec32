package io.schism.checkers.linear;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.linear.FirstFailure.Certainty;
import io.schism.checkers.linear.FirstFailure.Failure;
import io.schism.checkers.model.Action;
import io.schism.checkers.model.Model;
import io.schism.checkers.model.NullRead;
import io.schism.checkers.spi.check.BudgetMeter;
import io.schism.checkers.spi.check.BudgetMeter.BudgetExceededException;
import io.schism.checkers.spi.check.Harm;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Turns the invalid keys of a check into a result with evidence. Reads the archive once, starts from the calls that the
 * check named, and bounds the work of every stage. If the budget ends, the result is still invalid. Immutable.
 */
record KeyExplanation(String checker, Model model, Object initial, NullRead nullRead, ArchivedKeys archive) {
    private static final long STEPS_TO_CONFIRM = 5_000;

    /** The fraction of the remaining time that each stage may use. The verdict is already known by then. */
    private static final double TIME_FRACTION = 0.5;

    // The keys that failed first are examined, until they have this many calls or this share of all calls. So are,
    // with as many calls again, those that suggest a lost write.
    private static final long EXAMINED_CALLS = 50_000;
    private static final double EXAMINED_SHARE = 0.125;

    /** How much of a key was read again. */
    private enum Coverage {
        WHOLE,
        NEIGHBORHOOD,
        /** The archive has lost the oldest operations, so nothing can be said about what was never written. */
        TRUNCATED
    }

    /**
     * An invalid key and its first failure.
     *
     * @param omitted the number of calls before the failure that were not kept
     */
    private record Finding(
            IllegalCall illegal, Failure failure, ViolationReason reason, Coverage coverage, long omitted) {
        Operation completion() {
            return illegal.history().get(failure.index());
        }

        /** Estimates the size of the counterexample, in calls. */
        long length() {
            return failure.core().isEmpty()
                    ? omitted + illegal.calls().invokedBefore(failure.index())
                    : failure.core().size();
        }
    }

    /** Thrown if two algorithms disagree. One of them has a bug, so neither verdict can be trusted. */
    private static final class DisagreementException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        DisagreementException(String message) {
            super(message, null, false, false);
        }
    }

    /**
     * Returns the invalid result. Its evidence is for the examined key whose first violation does the most {@link Harm},
     * and among equals for the one whose counterexample is estimated to be shortest.
     *
     * @param invalid the invalid keys; at least one
     * @param calls the number of calls on all keys
     */
    CheckResult of(List<KeyCheck> invalid, long calls, BudgetMeter meter) {
        List<KeyCheck> earliest = new ArrayList<>(invalid);
        earliest.sort(Comparator.comparingLong(KeyCheck::earliestFailure));
        Map<KeyCheck, Finding> findings = new HashMap<>();
        try {
            examine(select(earliest, calls), findings, meter);
            Finding worst = invalid.stream()
                    .filter(findings::containsKey)
                    .map(findings::get)
                    .min(Comparator.comparing((Finding each) -> Harm.ofLabel(each.reason.anomaly()))
                            .thenComparingLong(Finding::length))
                    .orElse(null);
            if (worst == null) {
                return withoutCounterexample(
                        earliest.get(0), "the key's operations could not be read and checked again");
            }
            Evidence evidence = evidence(worst, meter.share(TIME_FRACTION));
            if (findings.size() < invalid.size() && Harm.of(evidence) != Harm.DATA_LOSS) {
                evidence = withCaveat(evidence, invalid.size() - findings.size());
            }
            return dated(
                    CheckResult.invalid(checker, evidence.message(), Map.of(), List.of(evidence)), invalid, findings);
        } catch (BudgetExceededException e) {
            return withoutCounterexample(earliest.get(0), String.valueOf(e.getMessage()));
        } catch (DisagreementException e) {
            return CheckResult.unknown(
                    checker, e.getMessage() + "; this is a bug in the checker, please report it with the history");
        }
    }

    private static Evidence withCaveat(Evidence shown, int unexamined) {
        String message = shown.message() + "; " + Formats.count(unexamined, "other invalid key")
                + " went unexamined, and may have lost writes";
        return new Evidence(
                shown.anomaly(), message, shown.explanation(), shown.operations(), shown.details(), shown.drawing());
    }

    /** Returns the keys to examine, each with what collects its operations. */
    private List<Reading> select(List<KeyCheck> earliest, long calls) {
        List<Reading> readings = new ArrayList<>();
        long share = Math.max(EXAMINED_CALLS, (long) (EXAMINED_SHARE * calls));
        long used = 0;
        for (KeyCheck key : earliest) {
            Action failing = key.violation().action();
            boolean isLong = key.invocations > FirstFailure.MAX_SEARCHED_CALLS || !archive.fits(key);
            Neighborhood neighborhood = isLong && failing != null
                    ? new Neighborhood(model, nullRead, key.violation().index(), failing)
                    : null;
            long size = neighborhood == null ? key.invocations : FirstFailure.MAX_SEARCHED_CALLS;
            long room = Math.min(archive.capacity(), used + size > share && key.suggestsLoss() ? 2 * share : share);
            if ((neighborhood != null || archive.fits(key)) && (used + size <= room || readings.isEmpty())) {
                readings.add(new Reading(key, neighborhood));
                used += size;
            }
        }
        return readings;
    }

    private void examine(List<Reading> readings, Map<KeyCheck, Finding> findings, BudgetMeter meter) {
        Map<KeyCheck, Consumer<Operation>> consumers = new HashMap<>();
        readings.forEach(reading -> consumers.put(reading.key, reading));
        try {
            archive.read(consumers, meter);
        } catch (RuntimeException e) {
            meter.checkTime(); // An interrupt can end the reading with any exception.
            throw e;
        }
        BudgetMeter share = meter.share(TIME_FRACTION);
        for (Reading reading : readings) {
            if (!findings.isEmpty() && share.exhausted()) {
                return;
            }
            try {
                Finding finding = finding(reading, share);
                if (finding != null) {
                    findings.put(reading.key, finding);
                }
            } catch (DisagreementException e) {
                throw e;
            } catch (RuntimeException | OutOfMemoryError | StackOverflowError e) {
                // The key stays invalid, but cannot supply the counterexample.
            }
        }
    }

    /** Returns the first failure of a key, or null if the archive no longer has it. */
    private @Nullable Finding finding(Reading reading, BudgetMeter meter) {
        KeyCheck key = reading.key;
        Neighborhood neighborhood = reading.neighborhood;
        History history = neighborhood == null ? History.of(reading.operations) : neighborhood.finish();
        Coverage coverage = reading.invocations != key.invocations
                ? Coverage.TRUNCATED
                : neighborhood == null ? Coverage.WHOLE : Coverage.NEIGHBORHOOD;
        HistoryCheck.KeyResult known = key.violation().whole();
        Calls calls;
        SearchResult result;
        int reported = key.violation().action() == null
                ? -1
                : positionOf(key.violation().index(), history);
        if (coverage == Coverage.WHOLE && known != null) {
            calls = known.callsIn(history);
            result = known.result().relocate(known.calls(), calls);
        } else if (reported >= 0 || coverage == Coverage.WHOLE) {
            calls = new HistoryCheck(history, model, initial, nullRead).callsOn(key.key);
            result = reported >= 0
                    ? SearchResult.invalid(reported, List.of(), 0)
                    : HistoryCheck.checkKey(calls, initial, meter.share(1));
            result = key.violation().mayBeLater() ? result.perhapsNotFirst() : result;
        } else {
            return null;
        }
        if (!result.isInvalid()) {
            throw new DisagreementException("the incremental and the complete search disagree");
        }
        Failure failure = coverage == Coverage.WHOLE
                ? new FirstFailure(history, model, initial, nullRead).find(calls, result, meter)
                : Failure.of(calls, result);
        IllegalCall illegal =
                new IllegalCall(history, model, initial, key.key, calls, calls.returnedAt(failure.index()));
        long omitted = neighborhood == null ? 0 : neighborhood.callsBefore() - calls.invokedBefore(failure.index());
        return new Finding(illegal, failure, reason(illegal, coverage, meter), coverage, omitted);
    }

    private static int positionOf(long index, History history) {
        return IntStream.range(0, history.size())
                .filter(position -> history.get(position).index() == index)
                .findFirst()
                .orElse(-1);
    }

    private static ViolationReason reason(IllegalCall illegal, Coverage coverage, BudgetMeter meter) {
        try {
            return coverage == Coverage.TRUNCATED
                    ? ViolationReason.unexplained(List.of())
                    : new ReasonFinder(illegal, meter).find();
        } catch (BudgetExceededException e) {
            return ViolationReason.unexplained(List.of());
        }
    }

    private Evidence evidence(Finding finding, BudgetMeter meter) {
        History history = finding.illegal.history();
        Failure failure = finding.failure;
        EvidenceBuilder builder = new EvidenceBuilder(history, model, initial, finding.illegal.key());
        if (finding.coverage == Coverage.TRUNCATED || meter.exhausted()) {
            return builder.ofExcerpt(finding.illegal, failure, finding.reason);
        }
        Calls before = new FirstFailure(history, model, initial, nullRead).upTo(finding.illegal.calls(), failure);
        HistoryShrinker.Counterexample counterexample = new HistoryShrinker(
                        before, failure.index(), failure.certainty() == Certainty.SHORTEST, initial, meter)
                .shrink(finding.reason, failure.core());
        if (counterexample == null) {
            return builder.ofExcerpt(finding.illegal, failure, finding.reason);
        }
        return builder.of(
                counterexample,
                failure,
                finding.reason,
                finding.omitted + before.size(),
                confirm(counterexample.calls(), meter),
                meter);
    }

    /** Returns whether the reference search finishes and finds the calls invalid. */
    private boolean confirm(Calls calls, BudgetMeter meter) {
        try {
            if (ReferenceSearch.run(calls, initial, meter.withSteps(STEPS_TO_CONFIRM))
                    .isInvalid()) {
                return true;
            }
        } catch (BudgetExceededException e) {
            return false;
        }
        throw new DisagreementException(
                "the optimized and reference searches disagree on " + Formats.count(calls.size(), "operation"));
    }

    /** Adds the time of the earliest violation on any key, if it is known. */
    private static CheckResult dated(CheckResult result, List<KeyCheck> invalid, Map<KeyCheck, Finding> findings) {
        Operation first = findings.values().stream()
                .map(Finding::completion)
                .min(Comparator.comparingLong(Operation::time).thenComparingLong(Operation::index))
                .orElseThrow();
        boolean known = invalid.stream().allMatch(key -> {
            Finding finding = findings.get(key);
            return (finding != null && finding.failure.earliest()) || key.earliestFailure() >= first.index();
        });
        return known && first.time() >= 0 ? result.withDetails(new CheckResult.FirstViolation(first.time())) : result;
    }

    private CheckResult withoutCounterexample(KeyCheck key, String cause) {
        long index = key.violation().index();
        String reason = ViolationReason.NOT_LINEARIZABLE + ": the operations"
                + (key.key == null ? "" : " on key " + key.key) + " have no legal order"
                + (index < 0 ? "" : " at operation " + index) + "; no counterexample is available because " + cause;
        return CheckResult.invalid(checker, reason, Map.of(), List.of());
    }

    /** Collects the operations on a key: all of them, or a neighborhood. */
    private static final class Reading implements Consumer<Operation> {
        final KeyCheck key;
        final @Nullable Neighborhood neighborhood;
        final List<Operation> operations = new ArrayList<>();
        long invocations;

        Reading(KeyCheck key, @Nullable Neighborhood neighborhood) {
            this.key = key;
            this.neighborhood = neighborhood;
        }

        @Override
        public void accept(Operation operation) {
            invocations += operation.type() == Operation.Type.INVOKE ? 1 : 0;
            if (neighborhood == null) {
                operations.add(operation);
            } else {
                neighborhood.accept(operation);
            }
        }
    }
}
