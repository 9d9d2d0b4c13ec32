package io.schism.checkers.txn;

import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides by brute force whether a history satisfies the axioms of a consistency model: tries every outcome of the
 * indeterminate transactions, every commit order and every set of visible transactions, and executes the reads. Shares
 * no code with the checkers.
 */
final class BruteForceIsolation {
    private record Txn(int process, int invoked, int completed, boolean ok, List<?> mops) {
        boolean writes(@Nullable Object key) {
            return mops.stream()
                    .map(List.class::cast)
                    .anyMatch(mop -> isWrite(mop) && mop.get(1).equals(key));
        }

        boolean conflictsWith(Txn other) {
            return mops.stream().map(List.class::cast).anyMatch(mop -> isWrite(mop) && other.writes(mop.get(1)));
        }
    }

    private final String model;
    private final boolean lists;
    private final List<Txn> order = new ArrayList<>();
    private final List<Integer> visible = new ArrayList<>();

    private BruteForceIsolation(String model, boolean lists) {
        this.model = model;
        this.lists = lists;
    }

    static boolean holds(String model, History history, boolean lists) {
        List<Txn> all = new ArrayList<>();
        for (int i = 0; i < history.size(); i++) {
            int end = history.pairOf(i);
            Operation last = history.get(end == History.NONE ? i : end);
            if (history.get(i).type() == Operation.Type.INVOKE && last.type() != Operation.Type.FAIL) {
                List<?> mops = (List<?>) Objects.requireNonNull(last.value());
                all.add(new Txn(last.process(), i, end, last.type() == Operation.Type.OK, mops));
            }
        }
        return new BruteForceIsolation(model, lists).extend(all);
    }

    private boolean extend(List<Txn> remaining) {
        if (remaining.stream().noneMatch(Txn::ok)) {
            return true;
        }
        for (Txn next : remaining) {
            List<Txn> rest = new ArrayList<>(remaining);
            rest.remove(next);
            if (rest.stream().anyMatch(other -> mustPrecede(other, next))) {
                continue;
            }
            for (int sees = 0; sees < 1 << order.size(); sees++) {
                if (maySee(next, sees) && (!next.ok() || explains(next, sees))) {
                    order.add(next);
                    visible.add(sees);
                    if (extend(rest)) {
                        return true;
                    }
                    order.remove(order.size() - 1);
                    visible.remove(visible.size() - 1);
                }
            }
        }
        return false;
    }

    private boolean mustPrecede(Txn a, Txn b) {
        boolean ordered = model.startsWith("strong-session") ? a.process() == b.process() : model.startsWith("str");
        return ordered && a.ok() && a.completed() < b.invoked();
    }

    private boolean maySee(Txn txn, int sees) {
        boolean noConflict = model.endsWith("snapshot-isolation") || model.equals("update-atomic");
        boolean transitive = model.startsWith("parallel") || model.startsWith("causal");
        boolean prefix = model.equals("prefix") || (model.endsWith("snapshot-isolation") && !transitive);
        for (int i = 0; i < order.size(); i++) {
            Txn earlier = order.get(i);
            if ((sees >> i & 1) == 1) {
                if (transitive && (visible.get(i) & ~sees) != 0) {
                    return false;
                }
            } else if (model.endsWith("serializable")
                    || mustPrecede(earlier, txn)
                    || (noConflict && txn.conflictsWith(earlier))
                    || (prefix && sees >> i != 0)) {
                return false;
            }
        }
        return true;
    }

    private boolean explains(Txn txn, int sees) {
        return model.startsWith("monotonic") ? sees == 0 && explainsWithGrowingView(txn, 0, 0) : readsMatch(txn, sees);
    }

    /**
     * Returns whether the transaction's reads are legal if the set of transactions visible to it may grow, but not
     * shrink, from one micro-operation to the next.
     */
    private boolean explainsWithGrowingView(Txn txn, int index, int sees) {
        if (index == txn.mops().size()) {
            return true;
        }
        Txn single = new Txn(
                txn.process(), txn.invoked(), txn.completed(), true, txn.mops().subList(index, index + 1));
        for (int more = sees; more < 1 << order.size(); more = (more + 1) | sees) {
            if (readsMatch(single, more) && explainsWithGrowingView(txn, index + 1, more)) {
                return true;
            }
        }
        return false;
    }

    private boolean readsMatch(Txn txn, int sees) {
        Map<Object, List<Object>> state = new HashMap<>();
        Map<Object, List<Object>> committed = new HashMap<>();
        for (int i = 0; i < order.size(); i++) {
            for (Object mop : order.get(i).mops()) {
                apply((List<?>) mop, committed);
                if ((sees >> i & 1) == 1) {
                    apply((List<?>) mop, state);
                }
            }
        }
        for (Object each : txn.mops()) {
            List<?> mop = (List<?>) each;
            apply(mop, state);
            apply(mop, committed);
            List<Object> values = state.getOrDefault(mop.get(1), List.of());
            Object expected = lists ? values : values.isEmpty() ? null : values.get(values.size() - 1);
            // As in Elle, a list that is read must be a prefix of all appends to its key.
            boolean isVersion = !lists
                    || committed
                            .getOrDefault(mop.get(1), List.of())
                            .subList(0, values.size())
                            .equals(values);
            if (!isWrite(mop) && !(isVersion && Objects.equals(expected, mop.get(2)))) {
                return false;
            }
        }
        return true;
    }

    private static void apply(List<?> mop, Map<Object, List<Object>> state) {
        if (isWrite(mop)) {
            state.computeIfAbsent(mop.get(1), key -> new ArrayList<>()).add(mop.get(2));
        }
    }

    private static boolean isWrite(List<?> mop) {
        return !"r".equals(mop.get(0));
    }
}
