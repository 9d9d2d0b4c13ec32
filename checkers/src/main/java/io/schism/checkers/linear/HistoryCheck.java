package io.schism.checkers.linear;

import io.schism.checkers.BudgetMeter;
import io.schism.checkers.BudgetMeter.BudgetExceededException;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.Formats;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.model.Model;
import io.schism.checkers.model.NotInModelException;
import io.schism.checkers.model.NullRead;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/** One linearizability check of one history. Checks the keys in parallel and merges their results. */
final class HistoryCheck {
    private static final int MAX_LISTED_KEYS = 16;
    private static final long STEPS_TO_CONFIRM = 5_000;

    /** The fraction of the remaining time that building evidence may use. The verdict is already known by then. */
    private static final double EVIDENCE_TIME_FRACTION = 0.5;

    private static final double FIRST_VIOLATION_TIME_FRACTION = 0.1;

    /** The outcome for one key: a search result, or the reason why the key is undecided. */
    private record KeyResult(
            @Nullable Calls calls, @Nullable SearchResult result, String unknown) {}

    private final String checker;
    private final History history;
    private final Model model;
    private final Object initial;
    private final NullRead nullRead;
    private final BudgetMeter meter;
    private final FirstFailure firstFailure;

    HistoryCheck(String checker, History history, Model model, Object initial, NullRead nullRead, BudgetMeter meter) {
        this.checker = checker;
        this.history = history;
        this.model = model;
        this.initial = initial;
        this.nullRead = nullRead;
        this.meter = meter;
        this.firstFailure = new FirstFailure(history, model, initial, nullRead);
    }

    CheckResult check(int threads) {
        List<Keys.Part> parts = Keys.of(history);
        CheckResult result = merge(parts, checkAll(parts, threads));
        return result.verdict() == Verdict.VALID && noneSucceeded()
                ? CheckResult.of(
                        checker, Verdict.UNKNOWN, "no operation succeeded, so nothing was checked", result.details())
                : result;
    }

    private boolean noneSucceeded() {
        return history.operations().stream()
                .noneMatch(operation -> operation.ofClient() && operation.type() == Operation.Type.OK);
    }

    private AtomicReferenceArray<KeyResult> checkAll(List<Keys.Part> parts, int threads) {
        AtomicReferenceArray<KeyResult> checked = new AtomicReferenceArray<>(parts.size());
        List<Integer> order = new ArrayList<>();
        for (int i = 0; i < parts.size(); i++) {
            order.add(i);
        }
        // Start with the largest keys, so that no thread is still working on one after the others have finished.
        order.sort(Comparator.comparingInt(i -> -parts.get(i).count));
        AtomicInteger next = new AtomicInteger();
        Runnable work = () -> {
            for (int i = next.getAndIncrement(); i < order.size(); i = next.getAndIncrement()) {
                checked.set(order.get(i), checkOne(parts.get(order.get(i))));
            }
        };
        List<Thread> workers = new ArrayList<>();
        for (int i = 1; i < Math.min(threads, parts.size()); i++) {
            Thread worker = new Thread(work, "linearizable-" + i);
            worker.setDaemon(true);
            worker.start();
            workers.add(worker);
        }
        work.run();
        for (Thread worker : workers) {
            join(worker);
        }
        return checked;
    }

    /** Waits for a worker, which enforces the budget itself. An interrupt is forwarded to the worker to stop it. */
    private static void join(Thread worker) {
        boolean interrupted = Thread.currentThread().isInterrupted();
        if (interrupted) {
            worker.interrupt();
        }
        while (true) {
            try {
                worker.join();
                break;
            } catch (InterruptedException e) {
                interrupted = true;
                worker.interrupt();
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private KeyResult checkOne(Keys.Part part) {
        Calls calls = null;
        try {
            meter.checkTime();
            calls = Calls.of(history, part.indexes, part.count, model, nullRead);
            return new KeyResult(calls, checkKey(calls, initial, meter), "");
        } catch (BudgetExceededException | NotInModelException e) {
            return new KeyResult(calls, null, String.valueOf(e.getMessage()));
        } catch (RuntimeException | OutOfMemoryError | StackOverflowError e) {
            // Models can be user code. An exception leaves this key undecided without affecting the other keys.
            return new KeyResult(calls, null, "the check failed: " + e);
        }
    }

    private CheckResult merge(List<Keys.Part> parts, AtomicReferenceArray<KeyResult> checked) {
        List<@Nullable Object> invalid = new ArrayList<>();
        List<@Nullable Object> unknown = new ArrayList<>();
        List<KeyResult> invalidResults = new ArrayList<>();
        int shown = -1;
        int firstUnknown = -1;
        long operations = 0;
        long configurations = 0;
        for (int i = 0; i < parts.size(); i++) {
            KeyResult keyResult = checked.get(i);
            operations += keyResult.calls == null ? 0 : keyResult.calls.size();
            if (keyResult.result == null) {
                firstUnknown = firstUnknown < 0 ? i : firstUnknown;
                unknown.add(parts.get(i).key);
                continue;
            }
            configurations += keyResult.result.configurations();
            if (keyResult.result.isInvalid()) {
                boolean shorter = shown < 0 || length(keyResult) < length(checked.get(shown));
                shown = shorter ? i : shown;
                invalid.add(parts.get(i).key);
                invalidResults.add(keyResult);
            }
        }
        Map<String, @Nullable Object> details = new LinkedHashMap<>();
        details.put("model", model.name());
        details.put("operations", operations);
        details.put("keys", (long) parts.size());
        details.put("configurations", configurations);
        if (!invalid.isEmpty()) {
            details.put("invalidKeyCount", (long) invalid.size());
            details.put("invalidKeys", first(invalid));
        }
        if (!unknown.isEmpty()) {
            details.put("unknownKeyCount", (long) unknown.size());
            details.put("unknownKeys", first(unknown));
        }
        if (shown >= 0) {
            invalidResults.remove(checked.get(shown));
            return invalid(parts.get(shown), checked.get(shown), invalidResults, details);
        }
        if (firstUnknown >= 0) {
            String where = parts.size() == 1 ? "" : "key " + parts.get(firstUnknown).key + ": ";
            return CheckResult.of(checker, Verdict.UNKNOWN, where + checked.get(firstUnknown).unknown, details);
        }
        String keys = parts.size() == 1 ? "" : " on " + Formats.count(parts.size(), "key");
        return CheckResult.of(
                checker,
                Verdict.VALID,
                Formats.count(operations, "operation") + keys + (operations == 1 ? " is" : " are")
                        + " linearizable (model " + model.name() + ")",
                details);
    }

    /** Estimates the size of the counterexample of an invalid key, in calls. */
    private static int length(KeyResult keyResult) {
        SearchResult result = Objects.requireNonNull(keyResult.result);
        List<Integer> core = result.core();
        return core == null ? Objects.requireNonNull(keyResult.calls).invokedBefore(result.failing()) : core.size();
    }

    private CheckResult invalid(
            Keys.Part part, KeyResult checked, List<KeyResult> others, Map<String, @Nullable Object> details) {
        Calls calls = Objects.requireNonNull(checked.calls);
        SearchResult result = Objects.requireNonNull(checked.result);
        BudgetMeter share = meter.share(EVIDENCE_TIME_FRACTION);
        Calls before;
        Shrinker.Counterexample counterexample;
        ViolationReason violationReason;
        int failing;
        try {
            failing = firstFailure.firstFailing(calls, result, history.size(), share);
            recordFirstViolation(failing, others, details);
            before = calls.upTo(failing, firstFailure::pendingAction);
            SearchResult prefixResult = result.core() == null ? result : checkKey(before, initial, share);
            violationReason = new ViolationReason.Finder(history, model, initial, part.key, calls, failing).find();
            counterexample = new Shrinker(before, failing, initial, share)
                    .shrink(violationReason, Objects.requireNonNullElse(prefixResult.core(), List.of()));
        } catch (BudgetExceededException e) {
            String reason = ViolationReason.NOT_LINEARIZABLE + ": the operations"
                    + (part.key == null ? "" : " on key " + part.key)
                    + " have no legal order; no counterexample is available because " + e.getMessage();
            return CheckResult.invalid(checker, reason, details, List.of());
        }
        boolean confirmed;
        try {
            confirmed = ReferenceSearch.run(counterexample.calls(), initial, share.withSteps(STEPS_TO_CONFIRM))
                    .isInvalid();
            if (!confirmed) {
                // The optimized and reference searches disagree, so one has a bug and neither verdict can be trusted.
                return CheckResult.of(
                        checker,
                        Verdict.UNKNOWN,
                        "the optimized and reference searches disagree on "
                                + Formats.count(counterexample.calls().size(), "operation")
                                + "; this is a bug in the checker, please report it with the history",
                        details);
            }
        } catch (BudgetExceededException e) {
            confirmed = false;
        }
        Evidence evidence = new EvidenceBuilder(history, model, initial, part.key)
                .of(counterexample, failing, violationReason, before.size(), confirmed, share);
        return CheckResult.invalid(checker, evidence.message(), details, List.of(evidence));
    }

    /**
     * Adds the time of the earliest violation on any key to the details. Adds nothing if the time budget runs out.
     *
     * @param failing the history index of the first illegal completion on one invalid key
     * @param others the results of the other invalid keys
     */
    private void recordFirstViolation(int failing, List<KeyResult> others, Map<String, @Nullable Object> details) {
        BudgetMeter share = meter.share(FIRST_VIOLATION_TIME_FRACTION);
        int first = failing;
        try {
            for (KeyResult keyResult : others) {
                first = firstFailure.firstFailing(
                        Objects.requireNonNull(keyResult.calls),
                        Objects.requireNonNull(keyResult.result),
                        first,
                        share);
            }
        } catch (BudgetExceededException e) {
            return;
        }
        if (history.get(first).time() >= 0) {
            details.put(CheckResult.FIRST_VIOLATION_NANOS, history.get(first).time());
        }
    }

    private static List<@Nullable Object> first(List<@Nullable Object> keys) {
        return new ArrayList<>(keys.subList(0, Math.min(MAX_LISTED_KEYS, keys.size())));
    }

    /**
     * Splits a history by key. A history is linearizable if and only if each key's sub-history is (Herlihy and Wing,
     * TOPLAS 12(3), 1990, theorem 1).
     */
    static final class Keys {
        /** The invocations of one key that may have taken effect. */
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
                if (pair != History.NONE && history.get(pair).type() == Operation.Type.FAIL) {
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
        int impossible = impossible(calls);
        if (impossible >= 0) {
            return SearchResult.invalidBecauseOf(calls, impossible);
        }
        SearchResult result = trySpecializedChecks(calls, initial, meter);
        return result != null ? result : Search.run(calls, initial, meter);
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
            result = FifoMonitor.check(calls, initial);
        }
        if (result == null) {
            result = BagMonitor.check(calls, initial);
        }
        return result != null ? result : SetMonitor.check(calls, initial, meter);
    }
}
