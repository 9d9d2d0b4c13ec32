package io.schism.checkers.linear;

import io.schism.checkers.internal.model.CounterAction;
import io.schism.checkers.spi.check.BudgetMeter;
import java.util.Arrays;

/**
 * The {@code ok} calls on a counter, by <em>rank</em>: the number of calls that completed earlier. An <em>observer</em>
 * is a call that returned the total. Immutable; the arrays must not be changed.
 */
final class CounterCalls {
    /** Stands for every response that no sum of the amounts can reach. */
    private static final long UNREACHABLE = 1L << 62;

    final int size;
    final boolean growsOnly;

    /** The mean magnitude of the amounts other than 0. */
    final double meanAmount;

    /** The ranks in invocation order. */
    final int[] arrivals;

    // By rank: the history index of the completion, and the number of calls that completed before the invocation.
    final int[] returned;
    final int[] earlier;

    final long[] amount;
    final long[] total;
    final boolean[] hasTotal;

    /** For each rank, and for {@link #size}, the initial total plus the amounts of the lower ranks. */
    final long[] settled;

    // By rank: the sums of the positive and of the negative amounts that were invoked before the completion.
    final long[] invokedRise;
    final long[] invokedFall;

    CounterCalls(Calls calls, long initial) {
        int[] events = calls.events();
        size = events.length - calls.size();
        growsOnly = calls.actions().stream().noneMatch(GrowthReasons::subtracts);
        arrivals = new int[size];
        returned = new int[size];
        earlier = new int[size];
        amount = new long[size];
        total = new long[size];
        hasTotal = new boolean[size];
        settled = new long[size + 1];
        settled[0] = initial;
        invokedRise = new long[size];
        invokedFall = new long[size];
        long rise = 0;
        long fall = 0;
        int[] arrival = new int[calls.size()];
        int[] completedBefore = new int[calls.size()];
        int arrived = 0;
        int rank = 0;
        for (int event : events) {
            int call = event >> 1;
            CounterAction action = (CounterAction) calls.actionOf(call);
            if ((event & 1) == 0) {
                if (calls.ok(call)) {
                    arrival[call] = arrived++;
                    completedBefore[call] = rank;
                    rise += Math.max(0, action.amount());
                    fall += Math.min(0, action.amount());
                }
                continue;
            }
            invokedRise[rank] = rise;
            invokedFall[rank] = fall;
            arrivals[arrival[call]] = rank;
            returned[rank] = calls.returned(call);
            earlier[rank] = completedBefore[call];
            amount[rank] = action.amount();
            hasTotal[rank] = action.total() != null;
            total[rank] = action.total() instanceof Long number && number > -UNREACHABLE && number < UNREACHABLE
                    ? number
                    : UNREACHABLE;
            settled[rank + 1] = settled[rank] + amount[rank];
            rank++;
        }
        meanAmount = Arrays.stream(amount)
                .filter(each -> each != 0)
                .map(Math::abs)
                .average()
                .orElse(1);
    }

    /**
     * Returns the rank of the first observer whose total is out of bounds, or {@link #size}. The calls up to its
     * completion are not linearizable.
     *
     * <p>The total is the initial one, plus the <em>rise</em> by the positive amounts applied, minus the <em>fall</em> by
     * the negative ones. Both only grow, so each is at least its {@link Floor} at an observer's invocation, and at most
     * the sum of the adds invoked before its completion. Given the total, the floor of one raises that of the other.
     */
    int firstOutOfBounds(IndeterminateAdds indeterminate, BudgetMeter meter) {
        Floor rise = new Floor(size);
        Floor fall = new Floor(size);
        int[] pending = new int[size];
        int count = 0;
        for (int rank = 0, arrived = 0; rank < size; rank++) {
            for (; arrived < size && earlier[arrivals[arrived]] <= rank; arrived++) {
                int call = arrivals[arrived];
                pending[count++] = call;
                rise.invoke(call);
                fall.invoke(call);
            }
            int slot = 0;
            while (pending[slot] != rank) {
                slot++;
            }
            meter.work(count);
            long up = Math.max(0, amount[rank]);
            long down = Math.max(0, -amount[rank]);
            rise.complete(pending, count, slot, up);
            fall.complete(pending, count, slot, down);
            System.arraycopy(pending, slot + 1, pending, slot, --count - slot);
            if (hasTotal[rank]) {
                long change = total[rank] - settled[0];
                rise.now = Math.max(rise.now, fall.atInvocation[rank] + down + change);
                fall.now = Math.max(fall.now, rise.atInvocation[rank] + up - change);
                if (rise.now > invokedRise[rank] + indeterminate.rise(returned[rank])
                        || fall.now > -invokedFall[rank] - indeterminate.fall(returned[rank])) {
                    return rank;
                }
            }
        }
        return size;
    }

    /** A lower bound on a growing sum: its bound at any earlier time, plus the adds that began and ended since. */
    private static final class Floor {
        long now;
        final long[] atInvocation;

        /** For each pending call, the best such bound from the times up to its invocation. */
        private final long[] without;

        Floor(int size) {
            atInvocation = new long[size];
            without = new long[size];
        }

        void invoke(int call) {
            atInvocation[call] = now;
            without[call] = now;
        }

        /** Counts the amount of the call in a slot of the pending ones, which are in invocation order. */
        void complete(int[] pending, int count, int slot, long amount) {
            long with = without[pending[slot]] + amount;
            for (int other = 0; amount > 0 && other < count; other++) {
                int call = pending[other];
                without[call] = other < slot ? without[call] + amount : Math.max(without[call], with);
            }
            now = Math.max(now, with);
        }
    }
}
