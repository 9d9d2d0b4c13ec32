package io.schism.checkers.linear;

import io.schism.checkers.model.Action;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * Drops indeterminate calls whose effect no other call can have observed.
 *
 * <p>A call is <em>needed</em> if it completed with {@code ok}, or if a needed call that returns after its invocation
 * {@linkplain Action#needs needs} a value that it {@linkplain Action#offers offers}. Let U be the indeterminate calls
 * that are {@linkplain Action#omissible omissible} and not needed. <b>The history is linearizable if and only if it is
 * linearizable without U.</b>
 *
 * <p>Proof: a linearization without U is also one of the whole history, in which no call of U took effect. Conversely,
 * take a linearization of the whole history, and let u be its last call from U. A later call that needs what u offers
 * returns after u was invoked. That call is not needed, or u would be needed too; and it is not in U, because u is the
 * last. So no such call exists, and by the contract of {@code omissible} the sequence is legal without u. Repeat until
 * no call of U is left. Removing calls does not affect real-time order.
 *
 * <p>An unobserved indeterminate call that is not omissible, such as a write that increments a version, is replaced by
 * its {@linkplain Action#anonymous anonymous form}, so that the search can treat such calls as equal.
 */
final class UnobservedCalls {
    private static final int[] NO_TOKENS = {};

    private UnobservedCalls() {}

    /** Returns the calls without the unobserved indeterminate ones, or the same instance if nothing changes. */
    static Calls drop(Calls calls) {
        int size = calls.size();
        BitSet dropped = new BitSet();
        for (int call = 0; call < size; call++) {
            if (!calls.ok(call)) {
                dropped.set(call);
            }
        }
        if (dropped.isEmpty()) {
            return calls;
        }
        if (calls.actions().stream().anyMatch(each -> each.effect() != Action.Effect.READS && each.needs() == null)) {
            return calls;
        }
        // Only the values that indeterminate calls offer matter, and they are usually few.
        Map<Object, Integer> tokens = new HashMap<>();
        int[][] offers = new int[calls.actions().size()][];
        int[][] needs = new int[calls.actions().size()][];
        dropped.stream()
                .forEach(call -> offers[calls.action(call)] =
                        numbered(calls.actionOf(call).offers(), tokens));
        // A read that does not say what it needs, such as a failed compare-and-set, may have observed any value.
        int[] offered = IntStream.range(0, tokens.size()).toArray();
        for (int action = 0; action < needs.length; action++) {
            List<Object> needed = calls.actions().get(action).needs();
            needs[action] = needed == null ? offered : known(needed, tokens);
        }
        return keepObserved(calls, dropped, offers, needs, tokens.size());
    }

    private static int[] numbered(List<Object> names, Map<Object, Integer> tokens) {
        return names.stream()
                .mapToInt(name -> tokens.computeIfAbsent(name, any -> tokens.size()))
                .toArray();
    }

    private static int[] known(List<Object> names, Map<Object, Integer> tokens) {
        return Collections.disjoint(tokens.keySet(), names)
                ? NO_TOKENS
                : names.stream()
                        .map(tokens::get)
                        .filter(Objects::nonNull)
                        .mapToInt(Integer::intValue)
                        .toArray();
    }

    private static Calls keepObserved(Calls calls, BitSet dropped, int[][] offers, int[][] needs, int tokens) {
        // For each token (an observable value): the indeterminate calls that write it, in invocation order, and how
        // many of them are kept so far.
        int[][] offering = new int[tokens][];
        int[] counts = new int[tokens];
        dropped.stream().forEach(call -> {
            for (int token : offers[calls.action(call)]) {
                counts[token]++;
            }
        });
        for (int token = 0; token < tokens; token++) {
            offering[token] = new int[counts[token]];
            counts[token] = 0;
        }
        dropped.stream().forEach(call -> {
            for (int token : offers[calls.action(call)]) {
                offering[token][counts[token]++] = call;
            }
        });
        int[] kept = new int[tokens];
        Deque<Integer> work = new ArrayDeque<>();
        for (int call = 0; call < calls.size(); call++) {
            boolean certain = !dropped.get(call);
            if (certain || !calls.actionOf(call).omissible()) {
                work.add(call);
            }
            while (!work.isEmpty()) {
                int needed = work.remove();
                dropped.clear(needed);
                for (int token : needs[calls.action(needed)]) {
                    while (kept[token] < offering[token].length
                            && calls.invoked(offering[token][kept[token]]) < calls.returned(needed)) {
                        work.add(offering[token][kept[token]++]);
                    }
                }
            }
        }
        BitSet rest = new BitSet();
        rest.set(0, calls.size());
        rest.andNot(dropped);
        return anonymized(dropped.isEmpty() ? calls : calls.restricted(rest));
    }

    /**
     * Replaces each indeterminate call whose values no call needs with its {@linkplain Action#anonymous anonymous
     * form}.
     */
    private static Calls anonymized(Calls calls) {
        if (IntStream.range(0, calls.size())
                .filter(call -> !calls.ok(call))
                .mapToObj(calls::actionOf)
                .allMatch(action -> action.anonymous().equals(action))) {
            return calls;
        }
        Map<Object, Integer> needed = new HashMap<>();
        int anyNeeded = -1;
        for (int call = 0; call < calls.size(); call++) {
            List<Object> needs = calls.actionOf(call).needs();
            if (needs == null) {
                anyNeeded = Math.max(anyNeeded, calls.returned(call));
                continue;
            }
            for (Object token : needs) {
                needed.merge(token, calls.returned(call), Math::max);
            }
        }
        Map<Integer, Action> anonymized = new HashMap<>();
        for (int call = 0; call < calls.size(); call++) {
            Action action = calls.actionOf(call);
            int invoked = calls.invoked(call);
            if (!calls.ok(call)
                    && anyNeeded < invoked
                    && !action.anonymous().equals(action)
                    && action.offers().stream().allMatch(token -> needed.getOrDefault(token, -1) < invoked)) {
                anonymized.put(call, action.anonymous());
            }
        }
        return anonymized.isEmpty() ? calls : calls.with(anonymized);
    }
}
