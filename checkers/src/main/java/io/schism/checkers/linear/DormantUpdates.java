package io.schism.checkers.linear;

import io.schism.checkers.internal.model.TransactionAction;
import io.schism.checkers.linear.Frontier.Call;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The indeterminate transactions, or the indeterminate writes and appends of a text, that stay out of the search until
 * a window has a read that can observe them. Not thread-safe.
 *
 * <p>A window that passes without them has a linearization in which they took no effect. But unlike {@link
 * DormantCalls}, such an update cannot always be postponed until it is observed: it would overwrite its other
 * registers too late, or the appends that followed it. So a window that fails proves a violation only while this
 * {@link #isExact}.
 */
final class DormantUpdates {
    /** The calls by their {@link #tokens}. */
    private final Map<Object, Set<Call>> byToken = new HashMap<>();

    /** The lengths of the tokens that are text. */
    private final BitSet lengths = new BitSet();

    /** The calls that the previous search had available, and did not use. */
    private List<Call> unused;

    private boolean exact = true;

    /** Starts with calls that lose nothing by taking effect after the current frontier. */
    DormantUpdates(List<Call> unused) {
        this.unused = unused;
    }

    /** Returns whether no linearization has been lost by leaving calls out. */
    boolean isExact() {
        return exact;
    }

    /**
     * Returns the new calls of a window, in invocation order: the {@code ok} calls among {@code added}, and the
     * indeterminate calls, old or new, that a read in the window may observe.
     *
     * @param cut the position before which no invocation is missing
     */
    List<Call> select(List<Call> pending, List<Call> added, long cut) {
        List<Call> selected = new ArrayList<>(added.size());
        Set<Call> recent = new HashSet<>(unused);
        for (Call call : added) {
            (call.ok() ? selected : recent).add(call);
        }
        recent.forEach(this::add);
        unused = List.of();
        List<Call> woken = new ArrayList<>();
        wakeFor(pending, woken);
        wakeFor(selected, woken);
        for (Call call : woken) {
            exact &= recent.contains(call) || canBePostponed(call, pending, selected, cut);
        }
        selected.addAll(woken);
        selected.sort(Comparator.comparingLong(Call::invoked));
        return selected;
    }

    /**
     * Ends a window that has passed.
     *
     * @param left the selected calls that were left out of the frontier without having taken effect
     * @param overlap the added calls that the next window adds again
     */
    void passed(List<Call> left, List<Call> overlap) {
        unused = left;
        overlap.stream().filter(call -> !call.ok()).forEach(this::remove);
    }

    /** Returns the values that a transaction writes, or the text of a write or an append. */
    private static List<Object> tokens(Call update) {
        return update.action() instanceof TransactionAction transaction
                ? transaction.offers()
                : List.of(Objects.requireNonNullElse(accesses(update).getFirst().written(), ""));
    }

    private static List<RegisterAccess> accesses(Call call) {
        return Objects.requireNonNull(RegisterAccess.of(call.action()));
    }

    private void add(Call call) {
        for (Object token : tokens(call)) {
            byToken.computeIfAbsent(token, any -> HashSet.newHashSet(1)).add(call);
            if (token instanceof String text) {
                lengths.set(text.length());
            }
        }
    }

    private void remove(Call call) {
        for (Object token : tokens(call)) {
            Set<Call> calls = byToken.get(token);
            if (calls != null && calls.remove(call) && calls.isEmpty()) {
                byToken.remove(token);
            }
        }
    }

    private void wakeFor(List<Call> calls, List<Call> woken) {
        char[] previous = {};
        for (int i = 0; i < calls.size() && !byToken.isEmpty(); i++) {
            if (calls.get(i).action() instanceof TransactionAction transaction) {
                transaction.needs().forEach(token -> wake(token, woken));
                continue;
            }
            RegisterAccess access = accesses(calls.get(i)).getFirst();
            if (access.reads()) {
                String text = (String) Objects.requireNonNullElse(access.read(), "");
                char[] current = text.toCharArray();
                int common = Arrays.mismatch(previous, current);
                wakeParts(text, common < 0 ? text.length() : common, woken);
                previous = current;
            }
        }
    }

    /** Wakes the calls whose text occurs in a value. Skips a prefix that has been looked at already. */
    private void wakeParts(String value, int skipped, List<Call> woken) {
        for (int length = lengths.nextSetBit(0); length >= 0; length = lengths.nextSetBit(length + 1)) {
            for (int end = Math.max(length, skipped); end <= value.length(); end++) {
                wake(value.substring(end - length, end), woken);
            }
        }
    }

    private void wake(Object token, List<Call> woken) {
        Set<Call> calls = byToken.remove(token);
        if (calls != null) {
            calls.forEach(this::remove);
            woken.addAll(calls);
        }
    }

    /**
     * Returns true only if a call that was left out of the previous window loses nothing by taking effect in this one
     * or later. A transaction on one register can be postponed until it is observed. Any other call would have been
     * useless earlier if no call of this or a later window could have observed it then; no earlier window had a read
     * that could.
     */
    private static boolean canBePostponed(Call call, List<Call> pending, List<Call> added, long cut) {
        List<RegisterAccess> updates = accesses(call);
        return (updates.size() == 1 && call.action() instanceof TransactionAction)
                || updates.stream().allMatch(update -> isGoneUnobserved(update, pending, added, cut));
    }

    /** Returns whether an update before the window would be overwritten before any read could observe it. */
    private static boolean isGoneUnobserved(RegisterAccess update, List<Call> pending, List<Call> added, long cut) {
        for (Call call : pending) {
            RegisterAccess access = accessTo(update, call);
            if (access != null && access.canObserve(update)) {
                return false;
            }
        }
        long deadline = Call.NEVER;
        for (int i = 0; i < added.size() && added.get(i).invoked() < deadline; i++) {
            RegisterAccess access = accessTo(update, added.get(i));
            if (access != null && access.canObserve(update)) {
                return false;
            }
            if (access != null && access.outlives(update)) {
                deadline = Math.min(deadline, added.get(i).returned());
            }
        }
        return deadline < cut;
    }

    /** Returns the access of a call to the register of an update, or null if it has none. */
    private static @Nullable RegisterAccess accessTo(RegisterAccess update, Call call) {
        for (RegisterAccess access : accesses(call)) {
            if (Objects.equals(access.register(), update.register())) {
                return access;
            }
        }
        return null;
    }
}
