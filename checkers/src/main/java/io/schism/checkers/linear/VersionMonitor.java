package io.schism.checkers.linear;

import io.schism.checkers.internal.model.VersionedRegister;
import io.schism.checkers.internal.model.VersionedRegister.State;
import io.schism.checkers.model.Action;
import io.schism.checkers.model.Action.Effect;
import io.schism.checkers.spi.check.BudgetMeter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Checks a versioned register in linear time. The versions give the order of the writes and the write that each read
 * saw, which makes the problem easy (Gibbons and Korach, <i>Testing shared memories</i>, SIAM J. Comput. 26(4),
 * 1997). A linearization exists if and only if:
 *
 * <ol>
 *   <li>no version is written twice or seen with two values;
 *   <li>no call returned before the invocation of one that the versions put before it;
 *   <li>each <em>gap</em>, a version that no call reports as its own, can be given an indeterminate write that has the
 *       value seen there, if any, and was invoked before the first completion with that version or a later one.
 * </ol>
 *
 * <p>A gap with a value takes the last suitable write, which leaves the earliest ones to the gaps that can take any.
 *
 * <p>That is exact if all {@code ok} calls have a version and all indeterminate ones are plain writes. Otherwise the
 * other writes count as indeterminate plain ones and the other reads are left out, so only a violation stands. The
 * calls are then valid if there is a {@link Witness}, and the general {@link Search} decides the rest.
 */
final class VersionMonitor {
    private static final int NONE = -1;

    private final Calls calls;
    private final long firstVersion;

    // By version, counted from the initial one: the call that wrote it, its value, and the call that showed the value.
    private final int[] writer;
    private final @Nullable Object[] values;
    private final int[] shownBy;

    /** The writes without a version, in invocation order. */
    private final List<Integer> unversioned = new ArrayList<>();

    /** For each version, the first call to complete with that version or a later one. */
    private final List<Integer> reachedBy = new ArrayList<>();

    private boolean exact = true;

    /** The call whose completion was examined last. */
    private int current;

    private VersionMonitor(Calls calls, State initial) {
        this.calls = calls;
        this.firstVersion = initial.version();
        this.writer = new int[calls.size() + 1];
        this.values = new Object[calls.size() + 1];
        this.shownBy = new int[calls.size() + 1];
        Arrays.fill(writer, NONE);
        Arrays.fill(shownBy, NONE);
        values[0] = Optional.ofNullable(initial.value());
    }

    /** Returns the result, or null if this algorithm does not apply and the general search must decide. */
    static @Nullable SearchResult check(Calls calls, Object initial, BudgetMeter meter) {
        if (!(initial instanceof State start)) {
            return null;
        }
        VersionMonitor monitor = new VersionMonitor(calls, start);
        int[] conflict = monitor.findConflict();
        if (conflict != null) {
            return monitor.isFirstViolation()
                    ? SearchResult.invalid(calls.returned(monitor.current), List.of(), 0)
                    : SearchResult.invalidBecauseOf(calls, conflict);
        }
        int[] gap = monitor.findUnfilledGap();
        if (gap != null) {
            return SearchResult.invalidBecauseOf(calls, gap);
        }
        return monitor.exact || Witness.exists(calls, initial, meter) ? SearchResult.valid(calls.size()) : null;
    }

    private @Nullable VersionClaim claim(int call) {
        return calls.ok(call) ? VersionClaim.of(calls.actionOf(call), firstVersion) : null;
    }

    /** Returns whether the calls are known to be linearizable before the completion that showed a conflict. */
    private boolean isFirstViolation() {
        int end = calls.returned(current);
        for (int call = calls.invokedBefore(end) - 1; call >= 0; call--) {
            VersionClaim pending = calls.returned(call) < end ? null : claim(call);
            if (pending != null && pending.writes()) {
                exact &= calls.actionOf(call) instanceof VersionedRegister.Write;
                unversioned.add(call);
            }
        }
        unversioned.sort(null);
        return exact && findUnfilledGap() == null;
    }

    /** Returns the calls of the first violation of the first two conditions, or null if there is none. */
    private int @Nullable [] findConflict() {
        // For each call, the one that the versions put last among those that completed before its invocation.
        int[] follows = new int[calls.size()];
        int highest = NONE;
        for (int event : calls.events()) {
            int call = event >> 1;
            VersionClaim claim = claim(call);
            if (claim == null) {
                if ((event & 1) == 0) {
                    addUnversioned(call);
                }
                continue;
            }
            if ((event & 1) == 0) {
                follows[call] = highest;
                continue;
            }
            current = call;
            if (claim.version() < (claim.writes() ? 1 : 0) || claim.version() > calls.size()) {
                return new int[] {call};
            }
            int version = (int) claim.version();
            if (follows[call] != NONE
                    && Objects.requireNonNull(claim(follows[call])).follows(claim)) {
                return callsOf(follows[call], call);
            }
            if (claim.writes() && writer[version] != NONE) {
                return callsOf(writer[version], call);
            }
            if (!show(version, claim.after(), call)) {
                return callsOf(shownBy[version], call);
            }
            if (claim.writes() && !show(version - 1, claim.before(), call)) {
                return callsOf(shownBy[version - 1], call);
            }
            writer[version] = claim.writes() ? call : writer[version];
            highest = highest == NONE || claim.follows(Objects.requireNonNull(claim(highest))) ? call : highest;
            while (reachedBy.size() <= version) {
                reachedBy.add(call);
            }
        }
        return null;
    }

    private void addUnversioned(int call) {
        Action action = calls.actionOf(call);
        exact &= !calls.ok(call) && action instanceof VersionedRegister.Write write && write.version() == null;
        if (action.effect() != Effect.READS) {
            unversioned.add(call);
        }
    }

    /** Records the value, if any, that a call saw at a version. Returns false if the version has another one. */
    private boolean show(int version, @Nullable Object value, int call) {
        if (value != null && values[version] == null) {
            values[version] = value;
            shownBy[version] = call;
        }
        return value == null || value.equals(values[version]);
    }

    /** Returns the calls that show a gap for which no write is left, or null if every gap has one. */
    private int @Nullable [] findUnfilledGap() {
        Map<Object, Deque<Integer>> available = new HashMap<>();
        BitSet taken = new BitSet();
        int next = 0;
        for (int version = 1; version < reachedBy.size(); version++) {
            if (writer[version] != NONE || values[version] == null) {
                continue;
            }
            for (; isInTime(next, version); next++) {
                Object value = calls.actionOf(unversioned.get(next)).offers().get(0);
                available.computeIfAbsent(value, any -> new ArrayDeque<>()).push(next);
            }
            Deque<Integer> suitable = available.get(values[version]);
            if (suitable == null || suitable.isEmpty()) {
                return callsOf(reachedBy.get(version), shownBy[version]);
            }
            taken.set(suitable.pop());
        }
        int earliest = NONE;
        for (int version = 1; version < reachedBy.size(); version++) {
            if (writer[version] == NONE && values[version] == null) {
                earliest = taken.nextClearBit(earliest + 1);
                if (!isInTime(earliest, version)) {
                    return callsOf(reachedBy.get(version));
                }
            }
        }
        return null;
    }

    /** Returns whether there is a write with this number in {@link #unversioned} that can have written the version. */
    private boolean isInTime(int number, int version) {
        return number < unversioned.size()
                && calls.invoked(unversioned.get(number)) < calls.returned(reachedBy.get(version));
    }

    private static int[] callsOf(int... involved) {
        return Arrays.stream(involved).filter(call -> call != NONE).distinct().toArray();
    }
}
