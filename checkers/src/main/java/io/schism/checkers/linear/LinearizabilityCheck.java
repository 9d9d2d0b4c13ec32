package io.schism.checkers.linear;

import io.schism.base.spi.linkage.Linkage;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Guarantee;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.Unchecked;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.PendingInvocations;
import io.schism.checkers.history.PendingInvocations.Pending;
import io.schism.checkers.linear.Frontier.Call;
import io.schism.checkers.linear.KeyCheck.Status;
import io.schism.checkers.model.Action;
import io.schism.checkers.model.Model;
import io.schism.checkers.model.NotInModelException;
import io.schism.checkers.model.NullRead;
import io.schism.checkers.spi.Records;
import io.schism.checkers.spi.check.BudgetMeter;
import io.schism.checkers.spi.check.BudgetMeter.BudgetExceededException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One linearizability check in progress. Distributes the calls to a {@link KeyCheck} per key, advances the keys in
 * parallel whenever a batch of calls has accumulated, and merges their results. Not thread-safe.
 */
final class LinearizabilityCheck implements IncrementalCheck {
    private static final int MAX_LISTED_KEYS = 16;

    private final String checker;
    private final Model model;
    private final NullRead nullRead;
    private final Budget budget;
    private final ArchivedKeys archive;
    private final int batchCalls;
    private final KeyCheck.Shared shared;

    private final PendingInvocations open = new PendingInvocations();
    private final CallBatch batch = new CallBatch();
    private final Map<@Nullable Object, KeyCheck> keys = new HashMap<>();
    private final List<KeyCheck> queue = new ArrayList<>();
    private final List<KeyCheck> unreported = new ArrayList<>();
    private final Set<KeyCheck> deferredKeys = new LinkedHashSet<>();

    /** The positions of the open invocations that are treated as indeterminate; see {@link #stopWaitingFor}. */
    private final Set<Long> overdue = new HashSet<>();

    /** Whether an index identifies an operation. It does not in the concatenated logs of several clients. */
    private boolean ascending = true;

    private long lastIndex = Long.MIN_VALUE;
    private boolean undecided;
    private int batched;
    private boolean succeeded;
    private boolean violated;
    private Duration spent = Duration.ZERO;

    LinearizabilityCheck(
            String checker,
            Model model,
            Object initial,
            NullRead nullRead,
            Budget budget,
            HistoryArchive archive,
            Thresholds thresholds) {
        this.checker = checker;
        this.model = model;
        this.nullRead = nullRead;
        this.budget = budget;
        this.archive = new ArchivedKeys(archive, budget.bytes());
        this.batchCalls = thresholds.batchCalls();
        this.shared = new KeyCheck.Shared(initial, thresholds, new ConcurrentHashMap<>());
    }

    @Override
    public void accept(Operation operation) {
        if (!operation.ofClient()) {
            return;
        }
        ascending &= operation.index() > lastIndex;
        lastIndex = operation.index();
        Operation invocation = open.pair(operation);
        if (operation.type() == Operation.Type.INVOKE) {
            return;
        }
        add(invocation, open.pairedPosition(), operation);
        if (++batched + batch.extraWeight() >= batchCalls) {
            advance(false);
        }
    }

    /**
     * Adds a call.
     *
     * @param invoked the position of the invocation
     * @param last the completion, or the invocation itself if it never completed
     */
    private void add(Operation invocation, long invoked, Operation last) {
        KeyCheck key = keys.get(invocation.key());
        if (key == null) {
            key = new KeyCheck(invocation.key());
            keys.put(key.key, key);
        }
        key.count(invocation, last);
        if (!key.queued) {
            key.queued = true;
            queue.add(key);
        }
        if (!overdue.isEmpty() && overdue.remove(invoked)) {
            if (last.type() != Operation.Type.OK && last.type() != Operation.Type.FAIL) {
                return;
            }
            key.defer();
        }
        if (last.type() == Operation.Type.FAIL && !last.failedPrecondition()) {
            return;
        }
        succeeded |= last.type() == Operation.Type.OK;
        boolean ok = last.type() == Operation.Type.OK || last.failedPrecondition();
        key.first = Math.min(key.first, invoked);
        try {
            Action action = Calls.toAction(invocation, ok ? last : null, model, nullRead);
            if (action != null) {
                key.add(batch, action, invoked, ok ? open.position() : Call.NEVER, last.index());
            }
        } catch (RuntimeException | StackOverflowError e) {
            key.undecided(invoked, describe(e));
        }
    }

    @Override
    public boolean violated() {
        if (!violated) {
            advance(true);
            unreported.forEach(key -> violated |= key.report());
            unreported.clear();
        }
        return violated;
    }

    @Override
    public Unchecked unchecked() {
        return new Unchecked(
                undecided,
                deferredKeys.stream()
                        .filter(key -> key.is(Status.DEFERRED))
                        .map(key -> new Unchecked.Range(key.firstIndex, key.lastIndex + 1))
                        .toList());
    }

    /** Advances every key that has new calls, up to its oldest open invocation. */
    private void advance(boolean probe) {
        Map<@Nullable Object, List<Pending>> openByKey = new HashMap<>();
        for (Pending call : open.pending()) {
            if (!stopWaitingFor(call)) {
                openByKey
                        .computeIfAbsent(call.invocation().key(), key -> new ArrayList<>())
                        .add(call);
            }
        }
        // Some keys are much faster to check as a whole, so half of the time is left for that.
        BudgetMeter windows =
                BudgetMeter.start(budget.withTime(budget.time().dividedBy(2).plusNanos(1)), spent);
        forEach(queue, (key, meter) -> {
            key.take(batch);
            List<Pending> calls = openByKey.getOrDefault(key.key, List.of());
            long cut = Call.NEVER;
            for (Pending call : calls) {
                cut = Math.min(cut, call.position());
            }
            if (probe || !key.canWait(cut)) {
                key.advance(cut, shared, windows);
            }
            if (probe && key.is(Status.BUFFERED)) {
                probe(key, calls, meter);
            }
        });
        for (KeyCheck key : queue) {
            key.queued = false;
            if (key.is(Status.INVALID) && unreported.size() < MAX_LISTED_KEYS) {
                unreported.add(key);
            } else if (key.is(Status.DEFERRED)) {
                deferredKeys.add(key);
            }
            undecided |= key.problem() != null;
        }
        queue.clear();
        batch.clear();
        batched = 0;
    }

    /**
     * Treats an open invocation as indeterminate once the calls that wait for its outcome could fill the heap, and
     * returns whether it is treated so. That allows every outcome, so it causes no false alarm. If the call succeeds or
     * fails after all, its key is checked again from the archive.
     */
    private boolean stopWaitingFor(Pending call) {
        KeyCheck key = keys.get(call.invocation().key());
        if (overdue.contains(call.position())) {
            return true;
        }
        if (open.position() - call.position() < archive.capacity() || key == null || !key.queued || !key.waiting()) {
            return false;
        }
        Optional<List<Call>> indeterminate = asIndeterminate(List.of(call));
        for (Call assumed : indeterminate.orElse(List.of())) {
            key.add(batch, assumed.action(), call.position(), Call.NEVER, -1);
        }
        return indeterminate.isPresent() && overdue.add(call.position());
    }

    private void probe(KeyCheck key, List<Pending> calls, BudgetMeter meter) {
        asIndeterminate(calls).ifPresent(indeterminate -> key.probe(indeterminate, shared, meter));
    }

    /** Returns the open calls that matter to the model, as if they never completed; empty if it rejects one. */
    private Optional<List<Call>> asIndeterminate(List<Pending> calls) {
        List<Call> indeterminate = new ArrayList<>();
        for (Pending call : calls) {
            try {
                Action action = Calls.toAction(call.invocation(), null, model, nullRead);
                if (action != null) {
                    indeterminate.add(new Call(action, call.position(), Call.NEVER, -1));
                }
            } catch (NotInModelException e) {
                return Optional.empty(); // The call may still fail, and then the model need not support it.
            }
        }
        return Optional.of(indeterminate);
    }

    /** Runs a task for each key in parallel, and charges the time to the budget. */
    private void forEach(List<KeyCheck> selected, BiConsumer<KeyCheck, BudgetMeter> task) {
        long start = System.nanoTime();
        BudgetMeter meter = BudgetMeter.start(budget, spent);
        ParallelTasks.forEach(selected, budget.threads(), key -> {
            try {
                task.accept(key, meter);
            } catch (Throwable e) {
                // Models can be user code. Whatever they throw leaves this key undecided, and must not end the worker:
                // a key that was never checked would count as valid.
                key.undecided(Call.NEVER, describe(e));
            }
        });
        spent = spent.plusNanos(System.nanoTime() - start);
    }

    private static String describe(Throwable problem) {
        return problem instanceof BudgetExceededException || problem instanceof NotInModelException
                ? String.valueOf(problem.getMessage())
                : "the check failed: " + Linkage.describe(problem);
    }

    @Override
    public CheckResult finish() {
        open.pending().forEach(call -> add(call.invocation(), call.position(), call.invocation()));
        List<KeyCheck> all = new ArrayList<>(keys.values());
        all.removeIf(key -> key.first == Call.NEVER);
        // Start with the largest keys, so that no thread is still working on one after the others have finished.
        all.sort(Comparator.comparingLong(key -> -key.calls));
        forEach(all, (key, meter) -> {
            key.take(batch);
            key.conclude(shared, meter);
        });
        batch.clear();
        all.sort(Comparator.comparingLong(key -> key.first));
        checkDeferred(having(Status.DEFERRED, all));
        return merge(all);
    }

    private static List<KeyCheck> having(Status status, List<KeyCheck> all) {
        return all.stream().filter(key -> key.is(status)).toList();
    }

    /** Reads keys again, as many at a time as fit into memory, and checks each as a whole. */
    private void checkDeferred(List<KeyCheck> deferred) {
        for (List<KeyCheck> group : archive.groups(deferred)) {
            HistoryCheck whole;
            try {
                whole = reread(group);
            } catch (BudgetExceededException e) {
                group.forEach(key -> key.undecided(Call.NEVER, describe(e)));
                continue;
            }
            forEach(group, (key, meter) -> {
                if (whole.covers(key.key, key.invocations)) {
                    key.conclude(whole.check(key.key, shared.thresholds(), meter));
                }
            });
        }
        having(Status.DEFERRED, deferred)
                .forEach(key -> key.undecided(
                        Call.NEVER,
                        "too many concurrent or indeterminate operations to check incrementally, and "
                                + (archive.fits(key)
                                        ? "the oldest operations are no longer stored"
                                        : "too many operations to check at once; use a larger heap")));
    }

    private HistoryCheck reread(List<KeyCheck> group) {
        long start = System.nanoTime();
        try {
            History history = archive.read(group, BudgetMeter.start(budget, spent));
            return new HistoryCheck(history, model, shared.initial(), nullRead);
        } finally {
            spent = spent.plusNanos(System.nanoTime() - start);
        }
    }

    private CheckResult merge(List<KeyCheck> all) {
        List<KeyCheck> invalid = having(Status.INVALID, all);
        List<KeyCheck> unknown =
                all.stream().filter(key -> key.problem() != null).toList();
        long operations = all.stream().mapToLong(key -> key.calls).sum();
        Linearizable.Details details = new Linearizable.Details(
                model.name(), operations, all.size(), count(invalid), names(invalid), count(unknown), names(unknown));
        Guarantee guarantee = Guarantee.of(
                "linearizability",
                operations - unknown.stream().mapToLong(key -> key.calls).sum());
        if (!invalid.isEmpty()) {
            return explain(invalid, operations)
                    .withDetails(details)
                    .withGuarantees(List.of(guarantee))
                    .withUnchecked(unknown.stream()
                            .limit(MAX_LISTED_KEYS)
                            .map(key -> "key " + key.key + ": " + key.problem())
                            .toList());
        }
        if (!unknown.isEmpty()) {
            String where = all.size() == 1 ? "" : "key " + unknown.get(0).key + ": ";
            return CheckResult.of(
                            checker, Verdict.UNKNOWN, where + unknown.get(0).problem(), details)
                    .withGuarantees(List.of(guarantee));
        }
        if (!succeeded) {
            return CheckResult.of(checker, Verdict.UNKNOWN, "no operation succeeded, so nothing was checked", details);
        }
        String onKeys = all.size() == 1 ? "" : " on " + Formats.count(all.size(), "key");
        return CheckResult.of(
                        checker,
                        Verdict.VALID,
                        Formats.count(operations, "operation") + onKeys + (operations == 1 ? " is" : " are")
                                + " linearizable (model " + model.name() + ")",
                        details)
                .withGuarantees(List.of(guarantee));
    }

    private static Optional<Long> count(List<KeyCheck> keys) {
        return keys.isEmpty() ? Optional.empty() : Optional.of((long) keys.size());
    }

    private static Optional<List<@Nullable Object>> names(List<KeyCheck> keys) {
        List<@Nullable Object> names = new ArrayList<>();
        keys.stream().limit(MAX_LISTED_KEYS).forEach(key -> names.add(Records.toJsonValue(key.key)));
        return keys.isEmpty() ? Optional.empty() : Optional.of(names);
    }

    private CheckResult explain(List<KeyCheck> invalid, long calls) {
        if (!ascending) {
            invalid.forEach(KeyCheck::forgetLocation);
        }
        return new KeyExplanation(checker, model, shared.initial(), nullRead, archive)
                .of(invalid, calls, BudgetMeter.start(budget, spent));
    }
}
