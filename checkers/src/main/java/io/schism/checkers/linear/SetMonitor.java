package io.schism.checkers.linear;

import io.schism.checkers.internal.model.SetAction;
import io.schism.checkers.model.Action;
import io.schism.checkers.spi.check.BudgetMeter;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.carrotsearch.hppc.IntArrayList;

/**
 * Checks sets. If no call reads the whole set, the elements are independent and each is checked separately (Abdulla et
 * al., PLDI 2025, on sets). Each element is checked by the general {@link Search}, which handles indeterminate calls
 * and repeated adds and removes.
 *
 * <p>A grow-only set with whole-set reads is checked in O(n log n) time, where n includes the elements of all reads.
 * The results of the reads must form a chain under inclusion, which assigns each call a <em>level</em>. A read that
 * returned the k-th set of the chain has level 2k. The adds of an element that first appears in the k-th set have level
 * 2k-1 or higher, and one of them exactly 2k-1; elements that are never read come after the last set. A linearization
 * is an order in which levels never decrease, and calls of the same level can be in any order. Such an order exists if
 * and only if no call returned before a call of a lower level was invoked.
 *
 * <p>If an element is added more than once, the add that was invoked first gets the element's level, because it is the
 * least constrained. Every other add is raised to the highest level that completed before its invocation, which is the
 * lowest level it can have. An indeterminate add counts only if it was invoked first, and is treated as never
 * returning.
 */
final class SetMonitor {
    private final Calls calls;
    private final int[] level;
    private final Map<Object, Integer> elementLevels = new HashMap<>();

    /** One read for each set of the chain. */
    private final IntArrayList chain = new IntArrayList();

    private SetMonitor(Calls calls) {
        this.calls = calls;
        this.level = new int[calls.size()];
    }

    /** Returns the result, or null if this algorithm does not apply and the general search must decide. */
    static @Nullable SearchResult check(Calls all, Object initial, BudgetMeter meter) {
        boolean reads = false;
        boolean others = false;
        for (Action action : all.actions()) {
            if (!(action instanceof SetAction)) {
                return null;
            }
            reads |= action instanceof SetAction.ReadAll;
            others |= action instanceof SetAction.Remove || action instanceof SetAction.Contains;
        }
        if (!(initial instanceof Set<?> start) || (reads && others)) {
            return null;
        }
        return reads ? new SetMonitor(all).checkGrowOnly(start) : checkEachElement(all, start, meter);
    }

    private static SearchResult checkEachElement(Calls all, Set<?> initial, BudgetMeter meter) {
        Map<Object, IntArrayList> byElement = new LinkedHashMap<>();
        for (int call = 0; call < all.size(); call++) {
            byElement
                    .computeIfAbsent(all.actionOf(call).group(), any -> new IntArrayList())
                    .add(call);
        }
        long explored = 0;
        int failing = Calls.NEVER;
        int[] core = {};
        for (Map.Entry<Object, IntArrayList> entry : byElement.entrySet()) {
            meter.checkTime();
            Set<?> start = initial.contains(entry.getKey()) ? Set.of(entry.getKey()) : Set.of();
            int[] own = entry.getValue().toArray();
            SearchResult result = Search.start(all.select(own), start, Indeterminacy.EXACT, meter.share(1))
                    .runUntil(failing, Long.MAX_VALUE);
            explored += result.configurations();
            if (result.isInvalid()) {
                failing = result.failing();
                core = own;
            }
        }
        if (failing == Calls.NEVER) {
            return SearchResult.valid(explored);
        }
        int invoked = all.invokedBefore(failing);
        return SearchResult.invalidBecauseOf(
                        all, IntStream.of(core).filter(call -> call < invoked).toArray())
                .failingAt(failing);
    }

    private SearchResult checkGrowOnly(Set<?> initial) {
        int[] reads = IntStream.range(0, calls.size())
                .filter(call -> calls.actionOf(call) instanceof SetAction.ReadAll)
                .boxed()
                .sorted(Comparator.comparingInt(call -> elements(call).size()))
                .mapToInt(Integer::intValue)
                .toArray();
        initial.forEach(element -> elementLevels.put(element, 0));
        int previous = -1;
        for (int read : reads) {
            int known = elementLevels.size();
            if (elements(read).size() > known || previous < 0) {
                chain.add(read);
            }
            level[read] = 2 * chain.size();
            Integer added = level[read] - 1;
            elements(read).forEach(element -> elementLevels.putIfAbsent(element, added));
            if (elementLevels.size() > elements(read).size()) {
                return SearchResult.invalidBecauseOf(
                        calls, previous < 0 ? new int[] {read} : new int[] {previous, read});
            }
            previous = read;
        }
        int[] violation = assignLevels();
        return violation == null ? SearchResult.valid(calls.size()) : SearchResult.invalidBecauseOf(calls, violation);
    }

    private Set<Object> elements(int call) {
        return ((SetAction.ReadAll) calls.actionOf(call)).elements();
    }

    /**
     * Assigns each add its level, which is its position relative to the whole-set reads (see the class comment).
     * Returns the calls involved in a violation, or null if there is none.
     */
    private int @Nullable [] assignLevels() {
        Set<Object> added = new HashSet<>();
        BitSet repeatedAdds = new BitSet();
        BitSet ignoredAdds = new BitSet();
        for (int call = 0; call < calls.size(); call++) {
            if (!(calls.actionOf(call) instanceof SetAction.Add add)) {
                continue;
            }
            level[call] = elementLevels.getOrDefault(add.element(), 2 * chain.size() + 1);
            if (!added.add(add.element()) || level[call] == 0) {
                repeatedAdds.set(call);
                if (!calls.ok(call)) {
                    ignoredAdds.set(call);
                }
            }
        }
        for (Map.Entry<Object, Integer> element : elementLevels.entrySet()) {
            if (element.getValue() != 0 && !added.contains(element.getKey())) {
                return new int[] {chain.get(element.getValue() / 2)};
            }
        }
        return findDecreasingLevel(repeatedAdds, ignoredAdds);
    }

    private int @Nullable [] findDecreasingLevel(BitSet repeatedAdds, BitSet ignoredAdds) {
        int highest = 0;
        int highestCall = -1;
        for (int event : calls.events()) {
            int call = event >> 1;
            if (ignoredAdds.get(call)) {
                continue;
            }
            if ((event & 1) == 0) {
                if (repeatedAdds.get(call)) {
                    level[call] = Math.max(level[call], highest);
                }
                if (level[call] < highest) {
                    // The level of an add is due to the first read that has its element.
                    return level[call] % 2 == 0
                            ? new int[] {highestCall, call}
                            : new int[] {highestCall, call, chain.get(level[call] / 2)};
                }
                continue;
            }
            if (level[call] > highest) {
                highest = level[call];
                highestCall = call;
            }
        }
        return null;
    }
}
