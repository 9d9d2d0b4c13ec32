package io.schism.checkers.internal.sequential;

import static io.schism.checkers.internal.sequential.Access.NONE;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Evidence;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.internal.model.RegisterAction;
import io.schism.checkers.model.Action;
import io.schism.checkers.model.Call;
import io.schism.checkers.model.Model;
import io.schism.checkers.model.NotInModelException;
import io.schism.checkers.model.NullRead;
import io.schism.checkers.spi.check.BudgetMeter;
import io.schism.checkers.spi.check.BudgetMeter.BudgetExceededException;
import io.schism.checkers.spi.history.Literal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One check of one history for sequential consistency. Not thread-safe. */
final class SequentialCheck {
    private static final double SUBSET_TIME_FRACTION = 0.25;
    private static final double EVIDENCE_TIME_FRACTION = 0.5;
    /** Limits each search of a sub-history, because a sub-history can be harder to decide than the whole history. */
    private static final long STEPS_PER_ATTEMPT = 100;

    // The operations in all attempts to shrink. A chain of compare-and-sets cannot shrink, and would be quadratic.
    private static final long SHRINK_WORK = 1_000_000;
    private static final long SHRINK_WORK_PER_ACCESS = 32;

    private static final long BYTES_PER_ACCESS = 100;
    private static final int OPERATIONS_IN_SUMMARY = 12;
    private static final int OPERATIONS_IN_EXPLANATION = 200;

    private final History history;
    private final @Nullable Object initial;
    private final Map<List<@Nullable Object>, Integer> values = new HashMap<>();
    private final List<Access> accesses = new ArrayList<>();

    /**
     * Reads the operations of a history.
     *
     * @throws NotInModelException if an operation is not a read, write or compare-and-set of the model
     */
    SequentialCheck(History history, Model model, @Nullable Object initial, NullRead nullRead) {
        this.history = history;
        this.initial = initial;
        for (int i = 0; i < history.size(); i++) {
            if (history.get(i).ofClient() && history.get(i).type() == Operation.Type.INVOKE) {
                try {
                    add(i, model, nullRead);
                } catch (NotInModelException e) {
                    throw new NotInModelException("operation " + history.get(i).index() + ": " + e.getMessage());
                }
            }
        }
    }

    private void add(int index, Model model, NullRead nullRead) {
        Operation invocation = history.get(index);
        int pair = history.pairOf(index);
        Operation.Type outcome =
                pair == History.NONE ? Operation.Type.INFO : history.get(pair).type();
        if (outcome == Operation.Type.FAIL) {
            return;
        }
        boolean ok = outcome == Operation.Type.OK;
        Object result = ok ? history.get(pair).value() : null;
        Action action = model.toAction(
                new Call(invocation.process(), invocation.f(), invocation.value(), result, ok, nullRead));
        Object key = invocation.key();
        int expects = NONE;
        int writes = NONE;
        switch (action) {
            case RegisterAction.Read read -> expects = value(key, read.value());
            case RegisterAction.Write write -> writes = value(key, write.value());
            case RegisterAction.CompareAndSet cas -> {
                expects = value(key, cas.from());
                writes = value(key, cas.to());
            }
            case null -> {
                return;
            }
            default -> throw new NotInModelException("sequential consistency is checked only for read, write and cas");
        }
        accesses.add(new Access(invocation.process(), index, ok ? pair : NONE, value(key, initial), expects, writes));
    }

    private int value(@Nullable Object key, @Nullable Object value) {
        return values.computeIfAbsent(Arrays.asList(key, value), pair -> values.size());
    }

    /**
     * Returns evidence of a violation, or empty if the history is sequentially consistent.
     *
     * @throws BudgetExceededException if the budget is exhausted first
     */
    Optional<Evidence> violation(BudgetMeter meter) {
        return violating(meter).map(violating -> explain(shrink(violating, meter.share(EVIDENCE_TIME_FRACTION))));
    }

    private Optional<List<Access>> violating(BudgetMeter meter) {
        meter.allocate(accesses.size() * BYTES_PER_ACCESS);
        Collection<List<Access>> byKey = withWriters(accesses, Access::ok).stream()
                .collect(Collectors.groupingBy(Access::key))
                .values();
        List<List<Access>> undecided = new ArrayList<>();
        for (List<Access> part : byKey) {
            meter.checkTime();
            ValueOrder order = new ValueOrder(part);
            if (!order.applies()) {
                undecided.add(part);
                continue;
            }
            Optional<Set<Access>> core = order.violation().map(HashSet::new);
            if (core.isPresent()) {
                return Optional.of(withWriters(part, core.get()::contains));
            }
        }
        if (byKey.size() == 1 && undecided.isEmpty()) {
            return Optional.empty();
        }
        return findViolatingSubset(undecided, meter.share(SUBSET_TIME_FRACTION))
                .or(() -> consistent(accesses, meter) ? Optional.empty() : Optional.of(accesses));
    }

    /**
     * Looks for a violation in sub-histories that are cheaper to decide: the operations on values that are written only
     * once, and each key separately. A violation in a sub-history implies one in the whole history, but not vice versa.
     */
    private Optional<List<Access>> findViolatingSubset(List<List<Access>> byKey, BudgetMeter meter) {
        int[] writers = new int[values.size()];
        accesses.stream().filter(access -> access.writes() != NONE).forEach(access -> writers[access.writes()]++);
        List<Access> unique = withWriters(
                accesses, access -> writers[access.expects() == NONE ? access.writes() : access.expects()] <= 1);
        return Stream.concat(Stream.of(unique), byKey.stream())
                .filter(part -> part.size() < accesses.size() && quicklyRefuted(part, meter))
                .findFirst();
    }

    private boolean consistent(List<Access> subset, BudgetMeter meter) {
        // Number the subset's own values, so that a small subset of a long history is cheap.
        Map<Integer, Integer> ids = new HashMap<>();
        IntUnaryOperator id = value -> value == NONE ? NONE : ids.computeIfAbsent(value, any -> ids.size());
        subset.forEach(access -> ids.putIfAbsent(access.key(), ids.size()));
        int keyCount = ids.size();
        List<Access> renumbered = subset.stream()
                .map(access -> new Access(
                        access.process(),
                        access.invocation(),
                        access.completion(),
                        id.applyAsInt(access.key()),
                        id.applyAsInt(access.expects()),
                        id.applyAsInt(access.writes())))
                .toList();
        return new Interleavings(renumbered, keyCount, ids.size(), meter).exists();
    }

    private boolean quicklyRefuted(List<Access> subset, BudgetMeter meter) {
        try {
            meter.checkTime();
            return !consistent(subset, meter.withSteps(STEPS_PER_ATTEMPT));
        } catch (BudgetExceededException e) {
            return false;
        }
    }

    /** Shrinks a counterexample by removing ever smaller chunks of operations while the rest has no legal order. */
    private List<Access> shrink(List<Access> violating, BudgetMeter meter) {
        List<Access> core = violating;
        long work = SHRINK_WORK + SHRINK_WORK_PER_ACCESS * core.size();
        try {
            int size = core.size();
            int before;
            do {
                before = size > 1 ? Integer.MAX_VALUE : core.size();
                size = (Math.min(size, core.size()) + 1) / 2;
                for (int end = core.size(); end > 0; end = Math.min(end - size, core.size())) {
                    meter.checkTime();
                    work -= core.size();
                    if (work < 0) {
                        return core;
                    }
                    BitSet kept = new BitSet();
                    kept.set(0, Math.max(0, end - size));
                    kept.set(end, core.size());
                    List<Access> rest = withWriters(core, kept);
                    if (rest.size() < core.size() && quicklyRefuted(rest, meter)) {
                        core = rest;
                    }
                }
            } while (core.size() < before);
        } catch (BudgetExceededException e) {
            // Out of budget: the violation stands, but its counterexample may not be minimal.
        }
        return core;
    }

    private static List<Access> withWriters(List<Access> all, Predicate<Access> filter) {
        BitSet kept = new BitSet();
        IntStream.range(0, all.size()).filter(i -> filter.test(all.get(i))).forEach(kept::set);
        return withWriters(all, kept);
    }

    /**
     * Returns the kept operations plus, transitively, all operations that write a value that a kept operation reads or
     * compares. A legal order of the whole history is also legal for such a subset, so a violation in the subset is a
     * real violation.
     */
    private static List<Access> withWriters(List<Access> all, BitSet kept) {
        Map<Integer, List<Integer>> writers = IntStream.range(0, all.size())
                .filter(i -> !kept.get(i) && all.get(i).writes() != NONE)
                .boxed()
                .collect(Collectors.groupingBy(i -> all.get(i).writes(), HashMap::new, Collectors.toList()));
        Deque<Integer> queue = new ArrayDeque<>(kept.stream().boxed().toList());
        while (!queue.isEmpty()) {
            List<Integer> needed = writers.remove(all.get(queue.remove()).expects());
            if (needed != null) {
                needed.forEach(kept::set);
                queue.addAll(needed);
            }
        }
        return kept.stream().mapToObj(all::get).toList();
    }

    private Evidence explain(List<Access> core) {
        String headline = "Not sequentially consistent: no order of " + Formats.count(core.size(), "operation")
                + " preserves process order and explains the values read (initial value " + Literal.of(initial) + ")";
        List<String> processes = new ArrayList<>();
        core.stream()
                .limit(OPERATIONS_IN_EXPLANATION)
                .collect(Collectors.groupingBy(
                        Access::process,
                        TreeMap::new,
                        Collectors.mapping(this::describe, Collectors.joining(", then "))))
                .forEach((process, operations) -> processes.add("process " + process + ": " + operations));
        String explanation = headline + ".\n  " + String.join("\n  ", processes)
                + (core.size() > OPERATIONS_IN_EXPLANATION ? "\n  …" : "")
                + "\nNo other operation in the history can have written a value that these operations observed.\n";
        List<Operation> operations = core.stream()
                .flatMapToInt(access -> IntStream.of(access.invocation(), history.pairOf(access.invocation())))
                .filter(index -> index != History.NONE)
                .sorted()
                .mapToObj(history::get)
                .toList();
        record Details(@Nullable Object initial) {}
        String summary =
                core.size() > OPERATIONS_IN_SUMMARY ? headline : headline + ": " + String.join("; ", processes);
        return new Evidence(
                Anomaly.of("not-sequentially-consistent"),
                summary,
                explanation,
                operations,
                new Details(initial),
                null);
    }

    private String describe(Access access) {
        Operation operation = history.get(access.writes() == NONE ? access.completion() : access.invocation());
        return operation.f() + " " + (operation.key() == null ? "" : Literal.of(operation.key()) + "=")
                + Literal.of(operation.value()) + " (operation " + operation.index()
                + (access.ok() ? ")" : ", indeterminate)");
    }
}
