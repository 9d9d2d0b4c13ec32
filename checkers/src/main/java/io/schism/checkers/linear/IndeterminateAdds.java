package io.schism.checkers.linear;

import io.schism.checkers.internal.model.CounterAction;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The indeterminate adds of a counter, and the ways in which they explain a jump of its total. Not thread-safe. */
final class IndeterminateAdds {
    /** The number of distinct amounts, latest first, that are combined to explain one jump. */
    private static final int MAX_COMBINED = 32;

    private static final int STEPS_PER_WAY = 512;

    /** The indeterminate adds that have taken effect in one configuration. */
    abstract class Spent {
        // The sums of the positive and of the negative amounts.
        final long up;
        final long down;

        Spent(long up, long down) {
            this.up = up;
            this.down = down;
        }

        /** Returns how much is spent. After the same {@code ok} calls and at the same total, it orders both sums. */
        final long cost() {
            return up - down;
        }

        /** Returns a bound on the jumps by adds invoked before the given history index. */
        final long highestJump(int before) {
            return rise(before) - up;
        }

        final long lowestJump(int before) {
            return fall(before) - down;
        }

        /** Returns whether this leaves as much choice as another way to the same total, or is likely to. */
        final boolean isAsCheapAs(Spent other) {
            return cost() < other.cost() || (cost() == other.cost() && adds() <= other.adds());
        }

        /** Returns the number of whole adds. */
        abstract int adds();

        /** Returns whether any unspent sum of at least this amount allows a jump by the amount. */
        abstract boolean divides(long amount);

        /** Returns a hash of the adds, whatever their order. */
        abstract long hash();

        /** Returns up to {@code ways} ways to spend a sum within those bounds. */
        abstract List<Spent> jump(long sum, int before, int ways);
    }

    // By add, in invocation order: its history index, the number of its amount, and the sums of the earlier positive
    // and negative amounts.
    private final int[] invoked;
    private final int[] kinds;
    private final long[] rise;
    private final long[] fall;

    private final Map<Long, Integer> kindOfAmount = new HashMap<>();
    private final List<Long> amounts = new ArrayList<>();
    private final long[] hashes;

    /** The greatest common divisor of the amounts. */
    private final long unit;

    /** How many adds of each amount there are among the first {@link #arrived}. */
    private final int[] available;

    private int arrived;

    IndeterminateAdds(Calls calls) {
        int[] adds = IntStream.range(0, calls.size())
                .filter(call -> !calls.ok(call) && ((CounterAction) calls.actionOf(call)).amount() != 0)
                .toArray();
        invoked = Arrays.stream(adds).map(calls::invoked).toArray();
        kinds = new int[adds.length];
        rise = new long[adds.length + 1];
        fall = new long[adds.length + 1];
        for (int i = 0; i < adds.length; i++) {
            long amount = ((CounterAction) calls.actionOf(adds[i])).amount();
            kinds[i] = kindOfAmount.computeIfAbsent(amount, any -> amounts.size());
            if (kinds[i] == amounts.size()) {
                amounts.add(amount);
            }
            rise[i + 1] = rise[i] + Math.max(0, amount);
            fall[i + 1] = fall[i] + Math.min(0, amount);
        }
        unit = amounts.stream()
                .map(BigInteger::valueOf)
                .reduce(BigInteger.ZERO, BigInteger::gcd)
                .max(BigInteger.ONE)
                .longValue();
        hashes = new SplittableRandom(1).longs(amounts.size()).toArray();
        available = new int[amounts.size()];
    }

    /** Returns nothing spent, where adds take effect as they are. Every jump is possible, but some are overlooked. */
    Spent whole() {
        return new Whole(new int[amounts.size()], new int[0], 0, 0, 0, 0);
    }

    /** Returns nothing spent, where adds take effect in parts. No jump is overlooked, but some are impossible. */
    Spent divisible() {
        return new Divisible(0, 0);
    }

    /** Returns the sum of the positive amounts that were invoked before the completion at the given history index. */
    long rise(int before) {
        moveTo(before);
        return rise[arrived];
    }

    /** Returns the same sum of the negative amounts. */
    long fall(int before) {
        moveTo(before);
        return fall[arrived];
    }

    /** Makes the adds that were invoked before the completion at the given history index available. */
    private void moveTo(int index) {
        while (arrived < invoked.length && invoked[arrived] < index) {
            available[kinds[arrived++]]++;
        }
        while (arrived > 0 && invoked[arrived - 1] > index) {
            available[kinds[--arrived]]--;
        }
    }

    private final class Divisible extends Spent {
        Divisible(long up, long down) {
            super(up, down);
        }

        @Override
        int adds() {
            return 0;
        }

        @Override
        boolean divides(long amount) {
            return amount % unit == 0;
        }

        @Override
        long hash() {
            return up;
        }

        @Override
        List<Spent> jump(long sum, int before, int ways) {
            return divides(sum) ? List.of(new Divisible(up + Math.max(0, sum), down + Math.min(0, sum))) : List.of();
        }
    }

    /** The number of adds spent of each amount. Most instances are dropped before they need these counts. */
    private final class Whole extends Spent {
        private final int[] earlierCounts;
        private final int[] latestKinds;
        private final int adds;
        private final long hash;
        private @Nullable Remainder remainder;

        Whole(int[] earlierCounts, int[] latestKinds, int adds, long up, long down, long hash) {
            super(up, down);
            this.earlierCounts = earlierCounts;
            this.latestKinds = latestKinds;
            this.adds = adds;
            this.hash = hash;
        }

        @Override
        int adds() {
            return adds;
        }

        @Override
        boolean divides(long amount) {
            return false;
        }

        @Override
        long hash() {
            return hash;
        }

        @Override
        List<Spent> jump(long sum, int before, int ways) {
            moveTo(before);
            if (sum % unit != 0) {
                return List.of();
            }
            if (remainder == null || remainder.arrivedAdds != arrived || remainder.ways != ways) {
                remainder = new Remainder(this, ways);
            }
            return remainder.jumps.computeIfAbsent(sum, remainder::explain);
        }
    }

    /** The available adds that a configuration has not spent, and the jumps that they have been asked to explain. */
    private final class Remainder {
        final int arrivedAdds = arrived;
        final int ways;
        final Map<Long, List<Spent>> jumps = new HashMap<>();

        private final Whole from;
        private final int[] spent;

        // The amounts to combine, latest first, and the highest and lowest sums of the first so many of them.
        private final int[] latest = new int[MAX_COMBINED];
        private final long[] highest = new long[MAX_COMBINED + 1];
        private final long[] lowest = new long[MAX_COMBINED + 1];
        private int count;

        private final int[] chosen = new int[MAX_COMBINED];
        private int steps;

        Remainder(Whole from, int ways) {
            this.from = from;
            this.ways = ways;
            this.spent = from.earlierCounts.clone();
            for (int kind : from.latestKinds) {
                spent[kind]++;
            }
            BitSet listed = new BitSet();
            for (int add = arrived - 1; add >= 0 && count < Math.min(MAX_COMBINED, amounts.size()); add--) {
                int kind = kinds[add];
                if (left(kind) > 0 && !listed.get(kind)) {
                    listed.set(kind);
                    highest[count + 1] = highest[count] + Math.max(0, amounts.get(kind) * left(kind));
                    lowest[count + 1] = lowest[count] + Math.min(0, amounts.get(kind) * left(kind));
                    latest[count++] = kind;
                }
            }
        }

        private int left(int kind) {
            return available[kind] - spent[kind];
        }

        /** Returns the ways with the fewest adds: one add of any age, or several of the latest. */
        List<Spent> explain(long sum) {
            List<int[]> found = new ArrayList<>();
            Integer single = kindOfAmount.get(sum);
            if (single != null && left(single) > 0) {
                found.add(new int[] {single});
            }
            if (found.size() < ways) {
                steps = STEPS_PER_WAY * ways;
                combine(count, sum, found);
            }
            return found.stream()
                    .sorted(Comparator.comparingInt(way -> way.length))
                    .limit(ways)
                    .map(this::spend)
                    .toList();
        }

        private Spent spend(int[] way) {
            long up = from.up;
            long down = from.down;
            long hash = from.hash;
            for (int kind : way) {
                up += Math.max(0, amounts.get(kind));
                down += Math.min(0, amounts.get(kind));
                hash += hashes[kind];
            }
            return new Whole(spent, way, from.adds + way.length, up, down, hash);
        }

        /** Completes the chosen adds with a sum of the first {@code size} amounts, the latest ones first. */
        private void combine(int size, long sum, List<int[]> found) {
            if (sum == 0) {
                int[] way = IntStream.range(size, count)
                        .flatMap(i -> IntStream.range(0, chosen[i]).map(copy -> latest[i]))
                        .toArray();
                steps -= way.length;
                if (way.length > 1) {
                    found.add(way);
                }
                return;
            }
            if (sum > highest[size] || sum < lowest[size]) {
                return;
            }
            int last = size - 1;
            long amount = amounts.get(latest[last]);
            long least = (sum - (amount > 0 ? highest[last] : lowest[last])) / amount;
            long most = (sum - (amount > 0 ? lowest[last] : highest[last])) / amount;
            for (long copies = Math.max(0, least);
                    copies <= Math.min(most, left(latest[last])) && steps-- > 0;
                    copies++) {
                chosen[last] = (int) copies;
                combine(last, sum - copies * amount, found);
            }
        }
    }
}
