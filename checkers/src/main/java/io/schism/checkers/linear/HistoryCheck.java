package io.schism.checkers.linear;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.model.Model;
import io.schism.checkers.model.NullRead;
import io.schism.checkers.spi.check.BudgetMeter;
import io.schism.checkers.spi.check.BudgetMeter.BudgetExceededException;
import io.schism.checkers.spi.check.Harm;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Checks whole keys of a history that is in memory, and explains their violations. {@link #check} is thread-safe.
 */
final class HistoryCheck {
    private static final long STEPS_TO_CONFIRM = 5_000;

    /** The fraction of the remaining time that building evidence may use. The verdict is already known by then. */
    private static final double EVIDENCE_TIME_FRACTION = 0.5;

    private static final double FIRST_VIOLATION_TIME_FRACTION = 0.1;

    private static final double RANKING_TIME_FRACTION = 0.1;

    /** The result for all calls on one key. */
    record KeyResult(@Nullable Object key, Calls calls, SearchResult result) {}

    private final String checker;
    private final History history;
    private final Model model;
    private final Object initial;
    private final NullRead nullRead;
    private final FirstFailure firstFailure;
    private final Map<@Nullable Object, Keys.Part> parts = new HashMap<>();
    private final Map<@Nullable Object, Long> invocations = new HashMap<>();

    HistoryCheck(String checker, History history, Model model, Object initial, NullRead nullRead) {
        this.checker = checker;
        this.history = history;
        this.model = model;
        this.initial = initial;
        this.nullRead = nullRead;
        this.firstFailure = new FirstFailure(history, model, initial, nullRead);
        Keys.of(history).forEach(part -> parts.put(part.key, part));
        for (Operation operation : history.operations()) {
            if (operation.ofClient() && operation.type() == Operation.Type.INVOKE) {
                invocations.merge(operation.key(), 1L, Long::sum);
            }
        }
    }

    /** Returns whether the history has the expected number of invocations on the key, so that none is missing. */
    boolean covers(@Nullable Object key, long expected) {
        return invocations.getOrDefault(key, 0L) == expected;
    }

    /** Checks all calls on a key. */
    KeyResult check(@Nullable Object key, BudgetMeter meter) {
        meter.checkTime();
        Calls calls = callsOn(key);
        return new KeyResult(key, calls, checkKey(calls, initial, meter));
    }

    /** Returns a result for the same calls that refers to the indexes of this history, without searching again. */
    KeyResult relocate(KeyResult known) {
        Calls calls = callsOn(known.key);
        return new KeyResult(known.key, calls, known.result.relocate(known.calls, calls));
    }

    private Calls callsOn(@Nullable Object key) {
        Keys.Part part = Objects.requireNonNull(parts.get(key));
        return Calls.of(history, part.indexes, part.count, model, nullRead);
    }

    /** Estimates the size of the counterexample of an invalid key, in calls. */
    private static int length(KeyResult keyResult) {
        List<Integer> core = keyResult.result.core();
        return core == null ? keyResult.calls.invokedBefore(keyResult.result.failing()) : core.size();
    }

    /**
     * Returns the key whose first violation does the most {@link Harm}, and among equals the one whose counterexample
     * is estimated to be shortest. If the time runs out, it is the worst of the keys that were examined.
     */
    private KeyResult worst(List<KeyResult> invalid, BudgetMeter meter) {
        List<KeyResult> shortestFirst = invalid.stream()
                .sorted(Comparator.comparingInt(HistoryCheck::length))
                .toList();
        Map<Harm, KeyResult> byHarm = new EnumMap<>(Harm.class);
        for (KeyResult part : invalid.size() == 1 ? List.<KeyResult>of() : shortestFirst) {
            try {
                meter.checkTime();
                int failing = firstFailure.firstFailing(part.calls, part.result, history.size(), meter);
                byHarm.putIfAbsent(Harm.ofLabel(reasonOf(part, failing).anomaly()), part);
            } catch (BudgetExceededException e) {
                break;
            }
        }
        return byHarm.values().stream().findFirst().orElse(shortestFirst.get(0));
    }

    private ViolationReason reasonOf(KeyResult part, int failing) {
        return new ViolationReason.Finder(history, model, initial, part.key, part.calls, failing).find();
    }

    /**
     * Returns the invalid result, with the counterexample of the {@linkplain #worst worst} key.
     *
     * @param invalid the results of keys that were found to be invalid; at least one
     */
    CheckResult explain(List<KeyResult> invalid, BudgetMeter meter) {
        if (!invalid.stream().allMatch(key -> key.result.isInvalid())) {
            return disagreement("the incremental and the complete search disagree");
        }
        KeyResult part = worst(invalid, meter.share(RANKING_TIME_FRACTION));
        List<KeyResult> others = new ArrayList<>(invalid);
        others.remove(part);
        Calls calls = part.calls;
        SearchResult result = part.result;
        BudgetMeter share = meter.share(EVIDENCE_TIME_FRACTION);
        Calls before;
        HistoryShrinker.Counterexample counterexample;
        ViolationReason violationReason;
        int failing;
        long firstTime = -1;
        try {
            failing = firstFailure.firstFailing(calls, result, history.size(), share);
            firstTime = firstViolationTime(failing, others, meter);
            before = calls.upTo(failing, firstFailure::pendingAction);
            SearchResult prefixResult = result.core() == null ? result : checkKey(before, initial, share);
            violationReason = reasonOf(part, failing);
            counterexample = new HistoryShrinker(before, failing, initial, share)
                    .shrink(violationReason, Objects.requireNonNullElse(prefixResult.core(), List.of()));
        } catch (BudgetExceededException e) {
            return dated(withoutCounterexample(part.key, String.valueOf(e.getMessage())), firstTime);
        }
        boolean confirmed;
        try {
            confirmed = ReferenceSearch.run(counterexample.calls(), initial, share.withSteps(STEPS_TO_CONFIRM))
                    .isInvalid();
            if (!confirmed) {
                return disagreement("the optimized and reference searches disagree on "
                        + Formats.count(counterexample.calls().size(), "operation"));
            }
        } catch (BudgetExceededException e) {
            confirmed = false;
        }
        Evidence evidence = new EvidenceBuilder(history, model, initial, part.key)
                .of(counterexample, failing, violationReason, before.size(), confirmed, share);
        return dated(invalid(evidence), firstTime);
    }

    /**
     * Returns the invalid result for a key that cannot be checked as a whole, because it is too long or its oldest
     * operations are gone. This history is the evidence.
     *
     * @param failing the index of the completion at which the search failed, which should end this history
     */
    CheckResult excerpt(@Nullable Object key, long failing) {
        int last = history.size() - 1;
        if (last < 0 || history.get(last).index() != failing) {
            return withoutCounterexample(key, "the key's operations could not be read and checked again");
        }
        return dated(
                invalid(new EvidenceBuilder(history, model, initial, key).ofExcerpt()),
                history.get(last).time());
    }

    private CheckResult withoutCounterexample(@Nullable Object key, String cause) {
        String reason = ViolationReason.NOT_LINEARIZABLE + ": the operations" + (key == null ? "" : " on key " + key)
                + " have no legal order; no counterexample is available because " + cause;
        return CheckResult.invalid(checker, reason, Map.of(), List.of());
    }

    /** Returns an unknown result, because one of two algorithms has a bug and neither verdict can be trusted. */
    private CheckResult disagreement(String what) {
        return CheckResult.unknown(checker, what + "; this is a bug in the checker, please report it with the history");
    }

    /**
     * Returns the time of the earliest violation on any key, or -1 if the time budget runs out.
     *
     * @param failing the history index of the first illegal completion on one invalid key
     * @param others the results of the other invalid keys
     */
    private long firstViolationTime(int failing, List<KeyResult> others, BudgetMeter meter) {
        BudgetMeter share = meter.share(FIRST_VIOLATION_TIME_FRACTION);
        int first = failing;
        try {
            for (KeyResult keyResult : others) {
                first = firstFailure.firstFailing(keyResult.calls, keyResult.result, first, share);
            }
        } catch (BudgetExceededException e) {
            return -1;
        }
        return history.get(first).time();
    }

    private CheckResult invalid(Evidence evidence) {
        return CheckResult.invalid(checker, evidence.message(), Map.of(), List.of(evidence));
    }

    private static CheckResult dated(CheckResult result, long time) {
        return time < 0 ? result : result.withDetails(new CheckResult.FirstViolation(time));
    }

    /**
     * Splits a history by key. A history is linearizable if and only if each key's sub-history is (Herlihy and Wing,
     * TOPLAS 12(3), 1990, theorem 1).
     */
    static final class Keys {
        /** The invocations of one key that may have been applied or observed the state. */
        static final class Part {
            final @Nullable Object key;
            int[] indexes = new int[16];
            int count;

            Part(@Nullable Object key) {
                this.key = key;
            }

            void add(int index) {
                if (count == indexes.length) {
                    indexes = Arrays.copyOf(indexes, count * 2);
                }
                indexes[count++] = index;
            }
        }

        private Keys() {}

        /** Returns one part per key, in order of first appearance. */
        static List<Part> of(History history) {
            Map<@Nullable Object, Part> parts = new HashMap<>();
            List<Part> ordered = new ArrayList<>();
            for (int index = 0; index < history.size(); index++) {
                Operation operation = history.get(index);
                if (operation.type() != Operation.Type.INVOKE || !operation.ofClient()) {
                    continue;
                }
                int pair = history.pairOf(index);
                if (pair != History.NONE
                        && history.get(pair).type() == Operation.Type.FAIL
                        && !history.get(pair).failedPrecondition()) {
                    continue;
                }
                Part part = parts.get(operation.key());
                if (part == null) {
                    part = new Part(operation.key());
                    parts.put(operation.key(), part);
                    ordered.add(part);
                }
                part.add(index);
            }
            return ordered;
        }
    }

    /** Checks the calls on one key with the fastest algorithm that applies to them. */
    static SearchResult checkKey(Calls calls, Object initial, BudgetMeter meter) {
        SearchResult result = checkWithoutSearch(calls, initial, meter);
        return result != null ? result : Portfolio.decide(calls, initial, meter);
    }

    /** Checks the calls on one key if an algorithm that needs no search applies to them, and returns null if not. */
    static @Nullable SearchResult checkWithoutSearch(Calls calls, Object initial, BudgetMeter meter) {
        int impossible = impossible(calls);
        return impossible >= 0
                ? SearchResult.invalidBecauseOf(calls, impossible)
                : trySpecializedChecks(calls, initial, meter);
    }

    /** Returns the first call whose response is illegal in every state, or -1 if there is none. */
    private static int impossible(Calls calls) {
        if (calls.actions().stream().allMatch(action -> action.impossibleReason() == null)) {
            return -1;
        }
        for (int call = 0; call < calls.size(); call++) {
            if (calls.actionOf(call).impossibleReason() != null) {
                return call;
            }
        }
        return -1;
    }

    private static @Nullable SearchResult trySpecializedChecks(Calls calls, Object initial, BudgetMeter meter) {
        SearchResult result = UniqueRegister.check(calls, initial);
        if (result == null) {
            result = QueueMonitor.check(calls, initial);
        }
        if (result == null) {
            result = VersionMonitor.check(calls, initial, meter);
        }
        if (result == null) {
            result = CounterMonitor.check(calls, initial, meter);
        }
        return result != null ? result : SetMonitor.check(calls, initial, meter);
    }
}
