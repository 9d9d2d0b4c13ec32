package io.schism.checkers.linear;

import io.schism.checkers.internal.model.CounterAction;
import io.schism.checkers.model.Action;
import io.schism.checkers.model.Action.Effect;
import java.util.Comparator;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Finds the reasons that rest on a number which only grows: a version, or a total from which nothing subtracts. */
final class GrowthReasons {
    private GrowthReasons() {}

    /** Explains a version or a total that contradicts an earlier one, or returns null. */
    static @Nullable ViolationReason find(IllegalCall illegal) {
        if (illegal.action() instanceof CounterAction action && action.total() instanceof Long total) {
            return lowTotal(illegal, total - action.amount());
        }
        VersionClaim claim = VersionClaim.of(illegal.action(), 0);
        return claim == null ? null : conflictingVersion(illegal, claim);
    }

    static boolean subtracts(Action action) {
        return action instanceof CounterAction add && add.amount() < 0;
    }

    private static @Nullable ViolationReason conflictingVersion(IllegalCall illegal, VersionClaim claim) {
        Calls calls = illegal.calls();
        int[] earlier = illegal.otherCalls(call -> calls.returned(call) < calls.returned(illegal.target()));
        for (int i = earlier.length - 1; i >= 0; i--) {
            VersionClaim other = VersionClaim.of(calls.actionOf(earlier[i]), 0);
            if (other == null) {
                continue;
            }
            int invocation = calls.invoked(earlier[i]);
            if (precedes(illegal, earlier[i]) && other.follows(claim)) {
                String rule = claim.writes() ? "each write increases the version" : "the version never decreases";
                return ViolationReason.of(
                        stale(illegal), illegal.formatter().completed(invocation) + ", and " + rule, invocation);
            }
            boolean differs = other.after() != null
                    && claim.after() != null
                    && !other.after().equals(claim.after());
            if (other.version() == claim.version() && (differs || (other.writes() && claim.writes()))) {
                return ViolationReason.of(
                        ViolationReason.NOT_LINEARIZABLE,
                        illegal.formatter().completed(invocation) + ", and each version is written only once",
                        invocation);
            }
        }
        return null;
    }

    /** Explains that the total was higher than {@code found} before the illegal call was invoked, or returns null. */
    private static @Nullable ViolationReason lowTotal(IllegalCall illegal, long found) {
        Calls calls = illegal.calls();
        if (calls.actions().stream().anyMatch(GrowthReasons::subtracts)) {
            return null;
        }
        int[] earlier = illegal.otherCalls(call -> precedes(illegal, call));
        Integer highest = IntStream.of(earlier)
                .filter(call -> calls.actionOf(call).resultingState() != null)
                .boxed()
                .max(Comparator.comparingLong(call -> total(calls, call)))
                .orElse(null);
        if (highest == null) {
            return null;
        }
        long seen = total(calls, highest);
        long added = 0;
        IntStream.Builder deciding = IntStream.builder().add(calls.invoked(highest));
        for (int call : earlier) {
            long amount = ((CounterAction) calls.actionOf(call)).amount();
            if (seen + added <= found && amount > 0 && calls.invoked(call) > calls.returned(highest)) {
                added += amount;
                deciding.add(calls.invoked(call));
            }
        }
        if (seen + added <= found) {
            return null;
        }
        return ViolationReason.of(
                stale(illegal),
                illegal.formatter().completed(calls.invoked(highest))
                        + (added == 0 ? "" : ", at least " + added + " was added in between")
                        + ", and no operation subtracts",
                deciding.build().toArray());
    }

    private static long total(Calls calls, int call) {
        return (Long) Objects.requireNonNull(calls.actionOf(call).resultingState());
    }

    private static boolean precedes(IllegalCall illegal, int call) {
        return illegal.calls().returned(call) < illegal.calls().invoked(illegal.target());
    }

    private static String stale(IllegalCall illegal) {
        return illegal.action().effect() == Effect.READS
                ? ViolationReason.STALE_READ
                : ViolationReason.NOT_LINEARIZABLE;
    }
}
