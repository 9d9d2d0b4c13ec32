package io.schism.checkers.linear;

import io.schism.checkers.linear.IndeterminateAdds.Spent;
import io.schism.checkers.spi.check.BudgetMeter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * A breadth-first search that linearizes a counter's {@linkplain CounterCalls observers} one by one. Adds commute, so a
 * step only chooses the next observer, and a set of adds whose sum leads to its total. What the {@code ok} adds leave of
 * that sum is a <em>jump</em>, for the indeterminate ones. These rules lose no linearization:
 *
 * <ul>
 *   <li>A step takes effect as late as it can: at the <em>horizon</em>, the first completion of a call that it leaves
 *       out. No later step has to be earlier, and no time offers more calls.
 *   <li>Of equal adds, the one that completes first goes first. The other can take its place later.
 *   <li>A read takes effect as soon as the total is right, because it changes nothing.
 *   <li>The remaining adds must be able to lead from the next observer's total to that of every other. So if no call
 *       subtracts, the lowest total is next.
 * </ul>
 *
 * <p>Calls are given by rank. Single use; not thread-safe.
 */
final class CounterSearch {
    private static final int NONE = -1;

    // The limits of the narrowest search for a linearization: the observers that it tries after a configuration, and
    // the steps in which it chooses adds for each. Trying an add is one step.
    private static final int NEAREST = 4;
    private static final int STEPS_PER_CHOICE = 1_000;
    private static final int STEPS_PER_JUMP = 64;
    private static final int STEPS_PER_CONFIGURATION = 32;

    /** How many times the width a level keeps, in case its likeliest configurations have few successors. */
    private static final int RESERVE = 8;

    // What a configuration loses, in log odds, for each add that it has used, and for each mean amount.
    private static final double PER_ADD = 3;
    private static final double PER_AMOUNT = 4;
    private static final double PER_INDETERMINATE_AMOUNT = 5;

    /** The logarithms of distances in ranks, each a little longer so that none is 0. */
    private static final double[] LOG =
            IntStream.range(3, 1_000).mapToDouble(Math::log).toArray();

    /**
     * The calls that have taken effect: all that were invoked before the horizon, except the open ones.
     *
     * @param open the ranks of those, ascending; the first is the horizon
     * @param arrived the number of calls that were invoked before the horizon
     * @param level the number of observers that have taken effect
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared or changed.
    record Configuration(int[] open, int arrived, int level, long total, Spent spent) {
        int horizon() {
            return open.length == 0 ? arrived : open[0];
        }
    }

    private record Scored(Configuration configuration, double penalty) {}

    private final CounterCalls calls;
    private final BudgetMeter meter;

    // The totals that count are those of the calls that were invoked after `from` completions and have a rank below
    // `end`.
    private final int from;
    private final int end;

    /** The number of configurations to go on with in each level, or 0 for all. */
    private final int width;

    /** The number of ways to keep in which indeterminate adds make the same jump, or 0 for no jumps. */
    private final int ways;

    private final TreeMap<Integer, Map<Long, List<Configuration>>> levels = new TreeMap<>();

    /** The steps that are left: for the current choice, or for the whole search if it keeps all configurations. */
    private long steps;

    /** The number of configurations that were added. */
    private long kept;

    // The highest horizon so far, and the highest rank of an observer that the search has looked at.
    private int reached;
    private int lastSeen;

    private CounterSearch(CounterCalls calls, int from, int end, int width, int ways, BudgetMeter meter) {
        this.calls = calls;
        this.from = from;
        this.end = end;
        this.width = width;
        this.ways = ways;
        this.meter = meter;
    }

    /**
     * The result of a search for a linearization.
     *
     * @param reached a rank such that the history before its completion is linearizable
     * @param configurations where the search can go on; empty if it is stuck
     */
    record Witness(int reached, List<Configuration> configurations) {
        static Witness initial(CounterCalls calls, Spent nothing) {
            return new Witness(0, List.of(new Configuration(new int[0], 0, 0, calls.settled[0], nothing)));
        }
    }

    /**
     * Continues some linearizations until one has all ranks below {@code goal}. Each step is legal, so dropping
     * configurations can only make this search fail.
     *
     * @param end the rank from which on totals are ignored, as they are by a history that ends before it
     */
    static Witness extend(
            CounterCalls calls, Witness start, int goal, int end, int width, int ways, BudgetMeter meter) {
        CounterSearch search = new CounterSearch(calls, 0, end, width, ways, meter);
        start.configurations.forEach(search::keep);
        List<Configuration> last = search.advance(goal);
        return new Witness(search.reached, last);
    }

    /**
     * Returns a rank below {@code end} with whose completion the history is not linearizable, or {@code end} if that
     * cannot be shown in the given number of steps or before a configuration has all ranks below {@code goal}.
     *
     * <p>Drops no configuration that it might need, and solves an easier problem: indeterminate adds are divisible, and
     * the calls invoked before the first {@code from} had completed return no total. Without those totals, every other
     * add can be moved behind these first calls, so one configuration stands for all that came before.
     */
    static int refute(CounterCalls calls, Spent divisible, int from, int goal, int end, long steps, BudgetMeter meter) {
        CounterSearch search = new CounterSearch(calls, from, end, 0, 1, meter);
        search.steps = steps;
        int arrived = 0;
        while (arrived < calls.size && calls.earlier[calls.arrivals[arrived]] < from) {
            arrived++;
        }
        int[] open = Arrays.stream(calls.arrivals, 0, arrived)
                .filter(call -> call >= from)
                .sorted()
                .toArray();
        search.keep(search.settle(open, open.length, arrived, 0, calls.settled[from], divisible, true));
        return search.advance(goal).isEmpty() && search.steps > 0 ? search.lastSeen : end;
    }

    private List<Configuration> advance(int goal) {
        while (!levels.isEmpty() && reached < goal && (width > 0 || steps > 0)) {
            List<Configuration> level = select(levels.pollFirstEntry().getValue());
            long before = kept;
            for (int i = 0; i < level.size() && (width == 0 || i < width || kept - before < width); i++) {
                expand(level.get(i), false);
            }
            // Jumps multiply the configurations, so the narrowest searches make them only if they run short.
            if (ways > 0 && (width == 0 || kept - before < 1L << (3 * (ways - 1)))) {
                level.stream().limit(width == 0 ? level.size() : width).forEach(each -> expand(each, true));
            }
        }
        List<Configuration> last = new ArrayList<>();
        if (reached >= goal) {
            levels.values().forEach(level -> last.addAll(select(level)));
        }
        return last;
    }

    private boolean observes(int call) {
        return calls.hasTotal[call] && call < end && calls.earlier[call] >= from;
    }

    /** Returns the total that an observer found. */
    private long found(int call) {
        return calls.total[call] - calls.amount[call];
    }

    /** Adds the successors of a configuration, for each horizon up to the first completion of an observer. */
    private void expand(Configuration start, boolean jumping) {
        Configuration at = settle(
                start.open.clone(), start.open.length, start.arrived, start.level, start.total, start.spent, false);
        long[] next = candidates(at);
        while (at.horizon() < end) {
            Step step = null;
            for (long candidate : next) {
                int observer = (int) candidate;
                if (calls.earlier[observer] <= at.horizon() && (found(observer) >= at.total || !calls.growsOnly)) {
                    step = step == null ? new Step(at, jumping) : step;
                    step.observe(observer);
                }
            }
            int first = at.horizon();
            if (observes(first)) {
                return;
            }
            int[] rest = Arrays.copyOfRange(at.open, 1, at.open.length + 1);
            at = settle(rest, rest.length - 1, at.arrived, at.level, at.total + calls.amount[first], at.spent, false);
        }
        keep(at);
    }

    /** Returns the observers that can be next, because no other one precedes them or is out of reach from their total.
     * Each has its distance from the current total in the upper 32 bits, and the nearest is first. */
    private long[] candidates(Configuration at) {
        if (at.horizon() >= end) {
            return new long[0];
        }
        long risen = calls.invokedRise[at.horizon()];
        long fallen = calls.invokedFall[at.horizon()];
        for (int call : at.open) {
            risen -= Math.max(0, calls.amount[call]);
            fallen -= Math.min(0, calls.amount[call]);
        }
        long floor = Long.MIN_VALUE;
        long ceiling = Long.MAX_VALUE;
        long[] next = new long[at.open.length];
        int count = 0;
        int first = end - 1;
        for (int i = 0; i < at.open.length + calls.size - at.arrived; i++) {
            int call = unapplied(at, i);
            if (calls.earlier[call] > first) {
                break;
            }
            if (observes(call)) {
                first = Math.min(first, call);
                lastSeen = Math.max(lastSeen, call);
                int time = calls.returned[call];
                long rise = calls.invokedRise[call] - risen + (ways > 0 ? at.spent.highestJump(time) : 0);
                long fall = calls.invokedFall[call] - fallen + (ways > 0 ? at.spent.lowestJump(time) : 0);
                floor = Math.max(floor, found(call) - rise);
                ceiling = Math.min(ceiling, found(call) - fall);
                next = count < next.length ? next : Arrays.copyOf(next, 2 * count);
                next[count++] = call;
            }
        }
        int kept = 0;
        for (int i = 0; i < count; i++) {
            long found = found((int) next[i]);
            if (found >= floor && found <= ceiling) {
                next[kept++] = (Math.min(Math.abs(found - at.total), Integer.MAX_VALUE) << 32) | next[i];
            }
        }
        Arrays.sort(next, 0, kept);
        return Arrays.copyOf(next, width > 0 ? Math.min(kept, NEAREST * (ways + 1)) : kept);
    }

    /**
     * Returns the configuration with the first {@code count} of the given calls open, and those that are invoked before
     * its horizon. Leaves out the calls that neither add nor observe. Overwrites the array.
     *
     * @param reading whether to apply the reads of the total
     */
    private Configuration settle(
            int[] buffer, int count, int before, int level, long total, Spent spent, boolean reading) {
        int[] open = buffer;
        int size = 0;
        int arrived = before;
        int reads = 0;
        for (int i = 0;
                i < count || (arrived < calls.size && (size == 0 || calls.earlier[calls.arrivals[arrived]] <= open[0]));
                i++) {
            int call = i < count ? open[i] : calls.arrivals[arrived++];
            boolean observes = observes(call);
            lastSeen = observes ? Math.max(lastSeen, call) : lastSeen;
            if (calls.amount[call] == 0 && (!observes || (reading && calls.total[call] == total))) {
                reads += observes ? 1 : 0;
                continue;
            }
            open = size < open.length ? open : Arrays.copyOf(open, size + 8);
            int slot = size++;
            for (; slot > 0 && open[slot - 1] > call; slot--) {
                open[slot] = open[slot - 1];
            }
            open[slot] = call;
        }
        meter.work(size + arrived - before);
        return new Configuration(
                size == open.length ? open : Arrays.copyOf(open, size), arrived, level + reads, total, spent);
    }

    /** Adds a configuration, unless enough others differ from it only by spending as much or more. */
    private void keep(Configuration added) {
        reached = Math.max(reached, added.horizon());
        long hash = Arrays.hashCode(added.open) * 0x9E3779B97F4A7C15L + added.total;
        List<Configuration> alike = levels.computeIfAbsent(added.level, _ -> new HashMap<>())
                .computeIfAbsent(hash, _ -> new ArrayList<>(1));
        int better = 0;
        for (Configuration other : alike) {
            if (covers(other, added) && (++better >= ways || other.spent.hash() == added.spent.hash())) {
                return;
            }
        }
        alike.removeIf(other -> ways <= 1 && covers(added, other));
        alike.add(added);
        kept++;
    }

    private static boolean covers(Configuration one, Configuration other) {
        return one.total == other.total && one.spent.isAsCheapAs(other.spent) && Arrays.equals(one.open, other.open);
    }

    /** Returns the configurations of a level that the search goes on with. */
    private List<Configuration> select(Map<Long, List<Configuration>> level) {
        List<Configuration> all = new ArrayList<>();
        level.values().forEach(all::addAll);
        return width == 0 ? undominated(all) : all.size() <= width ? all : likeliest(all);
    }

    /**
     * Returns the configurations that are likeliest if each call takes effect at a uniformly random time, and that leave
     * the most adds to choose from. This order decides only how soon a linearization is found.
     */
    private List<Configuration> likeliest(List<Configuration> all) {
        int now = 0;
        int arrived = 0;
        for (Configuration each : all) {
            now = Math.max(now, each.horizon());
            arrived = Math.max(arrived, each.arrived);
        }
        List<Scored> scored = new ArrayList<>(all.size());
        for (Configuration each : all) {
            double penalty =
                    PER_ADD * each.spent.adds() + PER_INDETERMINATE_AMOUNT * each.spent.cost() / calls.meanAmount;
            for (int i = 0; i < each.open.length + arrived - each.arrived; i++) {
                int call = unapplied(each, i);
                penalty += log(now - calls.earlier[call]) - log(call - now);
                if (calls.amount[call] != 0) {
                    penalty -= PER_ADD + PER_AMOUNT * Math.abs(calls.amount[call]) / calls.meanAmount;
                }
            }
            scored.add(new Scored(each, penalty));
        }
        scored.sort(Comparator.comparingDouble(Scored::penalty));
        return scored.stream()
                .limit((long) RESERVE * width)
                .map(Scored::configuration)
                .toList();
    }

    private static double log(int distance) {
        return LOG[Math.clamp(distance, 0, LOG.length - 1)];
    }

    /** Returns a call that has not taken effect: the open ones come first, and then the others in invocation order. */
    private int unapplied(Configuration at, int index) {
        return index < at.open.length ? at.open[index] : calls.arrivals[at.arrived + index - at.open.length];
    }

    /**
     * Drops each configuration for which another has reached the same total with further {@code ok} adds in place of
     * divisible ones. If no call subtracts, the other can jump by the amount of such an add where this one applies it.
     */
    private List<Configuration> undominated(List<Configuration> all) {
        if (!calls.growsOnly) {
            return all;
        }
        all.sort(Comparator.comparingLong(each -> each.spent.cost()));
        List<Configuration> kept = new ArrayList<>();
        for (Configuration each : all) {
            boolean dominated = false;
            for (int i = 0;
                    !dominated && i < kept.size() && kept.get(i).spent.cost() < each.spent.cost() && steps-- > 0;
                    i++) {
                dominated = dominates(kept.get(i), each);
            }
            if (!dominated) {
                kept.add(each);
            }
        }
        return kept;
    }

    private boolean dominates(Configuration one, Configuration other) {
        if (one.total != other.total || one.arrived < other.arrived) {
            return false;
        }
        int shared = 0;
        for (int call : one.open) {
            if (calls.earlier[call] <= other.horizon()) {
                while (shared < other.open.length && other.open[shared] < call) {
                    shared++;
                }
                if (shared == other.open.length || other.open[shared] != call) {
                    return false;
                }
            }
        }
        for (int i = 0; i < other.open.length + one.arrived - other.arrived; i++) {
            int call = unapplied(other, i);
            if ((observes(call) || !one.spent.divides(calls.amount[call])) && Arrays.binarySearch(one.open, call) < 0) {
                return false;
            }
        }
        return true;
    }

    /** The choice among the open adds of a configuration, other than the one at the horizon. */
    private final class Step {
        private final Configuration at;
        private final int time;

        /** The slots in {@code open} of the adds, and for each the slot of the last equal one before it, or NONE. */
        private final int[] adds;

        private final int[] equal;
        private int count;

        // The highest and lowest sums of the adds from an index on, and as bits, all their sums modulo 64.
        private final long[] highest;
        private final long[] lowest;
        private final long[] residues;

        private final boolean[] chosen;
        private int observer;

        // Whether the choice must leave a jump, and its bounds.
        private final boolean jumping;
        private final long least;
        private final long most;

        /** How many more adds are to be chosen; negative for any number. */
        private int wanted;

        Step(Configuration at, boolean jumping) {
            this.at = at;
            int[] open = at.open;
            time = calls.returned[open[0]];
            this.jumping = jumping;
            least = jumping ? at.spent.lowestJump(time) : 0;
            most = jumping ? at.spent.highestJump(time) : 0;
            meter.work(open.length);
            adds = new int[open.length];
            equal = new int[open.length];
            chosen = new boolean[open.length];
            for (int slot = 1; slot < open.length; slot++) {
                if (!observes(open[slot])) {
                    int other = slot - 1;
                    while (other >= 0
                            && (calls.amount[open[other]] != calls.amount[open[slot]] || observes(open[other]))) {
                        other--;
                    }
                    equal[count] = other;
                    adds[count++] = slot;
                }
            }
            highest = new long[count + 1];
            lowest = new long[count + 1];
            residues = new long[count + 1];
            residues[count] = 1;
            for (int i = count - 1; i >= 0; i--) {
                long amount = calls.amount[open[adds[i]]];
                highest[i] = highest[i + 1] + Math.max(0, amount);
                lowest[i] = lowest[i + 1] + Math.min(0, amount);
                residues[i] = residues[i + 1] | Long.rotateLeft(residues[i + 1], (int) amount);
            }
        }

        /** Adds the configurations in which an open observer is next. */
        void observe(int next) {
            int slot = Arrays.binarySearch(at.open, next);
            long sum = found(next) - at.total;
            observer = next;
            chosen[slot] = true;
            wanted = -1;
            if (width > 0) {
                steps = (jumping ? STEPS_PER_JUMP * ways : STEPS_PER_CHOICE) * (ways + 1L) * (ways + 1);
            }
            if (!jumping) {
                choose(0, sum, 0);
            } else if (least < most && width == 0) {
                choose(0, sum, observes(at.horizon()) ? most : without(at.horizon(), most));
            } else if (least < most) {
                // Nearly every choice leaves some jump, so a narrow search spends its steps on those of few adds.
                for (wanted = 0; wanted <= count && steps > 0; wanted++) {
                    choose(0, sum, most);
                }
            }
            chosen[slot] = false;
        }

        /** Lowers the highest jump if an add is left out: a jump that includes its amount is {@link #undominated dominated}. */
        private long without(int add, long limit) {
            long amount = calls.amount[add];
            return calls.growsOnly && at.spent.divides(amount) ? Math.min(limit, amount - 1) : limit;
        }

        /** Chooses among the adds from an index on, so that they leave a jump of at most {@code limit} of the sum. */
        private void choose(int index, long sum, long limit) {
            long left = limit;
            for (int i = wanted == 0 ? count : index; count - i >= wanted; i++) {
                if (sum - highest[i] > left
                        || sum - lowest[i] < least
                        || (!jumping && (residues[i] >>> sum & 1) == 0)) {
                    return;
                }
                if (i == count) {
                    finish(sum);
                    return;
                }
                int add = at.open[adds[i]];
                long rest = sum - calls.amount[add];
                if ((equal[i] == NONE || chosen[equal[i]]) && rest - lowest[i + 1] >= least) {
                    meter.work(count);
                    if (steps-- <= 0) {
                        return;
                    }
                    chosen[adds[i]] = true;
                    wanted--;
                    choose(i + 1, rest, left);
                    wanted++;
                    chosen[adds[i]] = false;
                }
                left = jumping ? without(add, left) : left;
            }
        }

        private void finish(long jump) {
            if (jumping && jump == 0) {
                return;
            }
            for (Spent spent : jumping ? at.spent.jump(jump, time, ways) : List.of(at.spent)) {
                int[] open = new int[at.open.length];
                int size = 0;
                for (int slot = 0; slot < open.length; slot++) {
                    if (!chosen[slot]) {
                        open[size++] = at.open[slot];
                    }
                }
                steps -= STEPS_PER_CONFIGURATION;
                keep(settle(open, size, at.arrived, at.level + 1, calls.total[observer], spent, true));
            }
        }
    }
}
