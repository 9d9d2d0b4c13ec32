package io.schism.checkers.linear;

import io.schism.checkers.internal.model.CounterAction;
import io.schism.checkers.linear.IndeterminateAdds.Spent;
import io.schism.checkers.spi.check.BudgetMeter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Just-in-time linearization, as in {@link Search}, for a counter. Adds commute, so an indeterminate one need only take
 * effect directly before a call that returns the total. The total says by how much the counter must <em>jump</em>
 * there, so the search never tries adds at random. Not thread-safe.
 */
final class CounterSearch {
    private static final int NONE = -1;
    private static final int MAX_CONFIGURATIONS = 1 << 16;

    /** Stands for every response that no sum of the amounts can reach. */
    private static final long UNREACHABLE = 1L << 62;

    /**
     * A total and how it came about.
     *
     * @param applied the slots of the pending calls that have taken effect
     */
    record Configuration(long applied, long total, Spent spent) {}

    /**
     * The state of a search between two events.
     *
     * @param event the number of {@linkplain Calls#events events} that have been processed
     * @param pending the pending {@code ok} call in each slot, or {@link #NONE}
     * @param settled the initial total plus the amounts of the calls that have completed
     */
    record Position(int event, List<Integer> pending, long settled, List<Configuration> configurations) {
        static Position initial(long total, Spent nothing) {
            return new Position(0, List.of(), total, List.of(new Configuration(0, total, nothing)));
        }

        /** Returns whether no configuration allows the last event. */
        boolean failed() {
            return configurations.isEmpty();
        }
    }

    private final Calls calls;
    private final BudgetMeter meter;
    private final int[] events;
    private final long[] amounts;
    private final long[] totals;
    private final boolean[] hasTotal;
    private final boolean growsOnly;

    // The parameters of the current run. The totals of the calls before firstObserver are ignored.
    private int firstObserver;
    private int lead;
    private int width;

    // The call in each slot, and the slots of all calls and of those that leave the total unchanged.
    private final int[] pending = new int[Long.SIZE];
    private long occupied;
    private long reads;

    CounterSearch(Calls calls, BudgetMeter meter) {
        this.calls = calls;
        this.meter = meter;
        this.events = calls.events();
        this.amounts = new long[calls.size()];
        this.totals = new long[calls.size()];
        this.hasTotal = new boolean[calls.size()];
        for (int call = 0; call < calls.size(); call++) {
            CounterAction action = (CounterAction) calls.actionOf(call);
            amounts[call] = action.amount();
            hasTotal[call] = action.total() != null;
            totals[call] = action.total() instanceof Long total && total > -UNREACHABLE && total < UNREACHABLE
                    ? total
                    : UNREACHABLE;
        }
        this.growsOnly = Arrays.stream(amounts).allMatch(amount -> amount >= 0);
    }

    /** Returns the number of events. */
    int events() {
        return events.length;
    }

    /** Returns the invalid result for the completion at which a search failed. */
    SearchResult violation(Position failed) {
        return SearchResult.invalid(calls.returned(events[failed.event - 1] >> 1), List.of(), 0);
    }

    /**
     * Continues some of the linearizations up to the event {@code end} or a failure. Returns null if there are too many
     * pending calls or configurations.
     *
     * @param lead how many more jumps a configuration may have made than the one with the fewest
     * @param width the number of ways to keep in which indeterminate adds reach the same total
     */
    @Nullable Position witness(Position from, int end, int lead, int width) {
        this.firstObserver = 0;
        this.width = width;
        this.lead = lead;
        return advance(from, from.configurations, end);
    }

    /**
     * Returns whether the calls that are invoked from a position on fail by the event {@code end}, whatever the earlier
     * ones returned. Every linearization yields one of those calls: without the earlier totals, the adds that have not
     * completed by that position can take effect after it.
     */
    boolean refutes(Position from, int end, Spent nothing) {
        this.firstObserver = from.pending.stream().reduce(NONE, Math::max) + 1;
        this.width = 1;
        this.lead = Integer.MAX_VALUE;
        Position last = advance(from, List.of(new Configuration(0, from.settled, nothing)), end);
        return last != null && last.failed();
    }

    private @Nullable Position advance(Position from, List<Configuration> start, int end) {
        occupied = 0;
        reads = 0;
        Arrays.fill(pending, NONE);
        for (int slot = 0; slot < from.pending.size(); slot++) {
            if (from.pending.get(slot) != NONE) {
                occupy(slot, from.pending.get(slot));
            }
        }
        List<Configuration> configurations = start;
        long settled = from.settled;
        int event = from.event;
        for (; event < end && !configurations.isEmpty(); event++) {
            int call = events[event] >> 1;
            if ((events[event] & 1) == 1) {
                configurations = complete(call, configurations);
                if (configurations == null) {
                    return null;
                }
                settled += amounts[call];
            } else if (calls.ok(call)) {
                if (occupied == -1) {
                    return null;
                }
                occupy(Long.numberOfTrailingZeros(~occupied), call);
            }
        }
        int slots = Long.SIZE - Long.numberOfLeadingZeros(occupied);
        return new Position(event, IntStream.of(pending).limit(slots).boxed().toList(), settled, configurations);
    }

    private void occupy(int slot, int call) {
        pending[slot] = call;
        occupied |= 1L << slot;
        reads |= amounts[call] == 0 ? 1L << slot : 0;
    }

    private boolean observes(int call) {
        return hasTotal[call] && call >= firstObserver;
    }

    /** Returns the configurations in which the call has taken effect, or null if there are too many. */
    private @Nullable List<Configuration> complete(int call, List<Configuration> before) {
        int slot = 0;
        while (pending[slot] != call) {
            slot++;
        }
        long bit = 1L << slot;
        int fewestJumps = Integer.MAX_VALUE;
        for (Configuration each : before) {
            fewestJumps = Math.min(fewestJumps, each.spent.jumps());
        }
        Step step = new Step(call, bit, fewestJumps);
        before.forEach(each -> step.add(each.applied, each.total, each.spent, true));
        for (int i = 0; i < step.work.size(); i++) {
            meter.work(Long.SIZE * width);
            if (step.work.size() > MAX_CONFIGURATIONS) {
                return null;
            }
            step.expand(step.work.get(i));
        }
        pending[slot] = NONE;
        occupied &= ~bit;
        reads &= ~bit;
        List<Configuration> after = new ArrayList<>();
        step.finished.values().forEach(after::addAll);
        return after;
    }

    /** The search for the configurations that allow one completion. */
    private final class Step {
        private final int returning;
        private final long bit;
        private final int fewestJumps;
        private final Map<Long, List<Configuration>> finished = new HashMap<>();
        private final Map<Long, List<Configuration>> seen = new HashMap<>();
        private final List<Configuration> work = new ArrayList<>();

        /** For each slot, the slots of the equal adds that return earlier, which are applied first. */
        private final long[] earlier = new long[Long.SIZE - Long.numberOfLeadingZeros(occupied)];

        Step(int returning, long bit, int fewestJumps) {
            this.fewestJumps = fewestJumps;
            this.returning = returning;
            this.bit = bit;
            for (long slots = occupied & ~reads; slots != 0; slots &= slots - 1) {
                int slot = Long.numberOfTrailingZeros(slots);
                for (long others = occupied & ~reads; others != 0; others &= others - 1) {
                    int other = pending[Long.numberOfTrailingZeros(others)];
                    if (!observes(pending[slot])
                            && !observes(other)
                            && amounts[other] == amounts[pending[slot]]
                            && calls.returned(other) < calls.returned(pending[slot])) {
                        earlier[slot] |= Long.lowestOneBit(others);
                    }
                }
            }
        }

        void expand(Configuration from) {
            long open = occupied & ~from.applied;
            for (long slots = open; slots != 0; slots &= slots - 1) {
                int slot = Long.numberOfTrailingZeros(slots);
                int call = pending[slot];
                long applied = from.applied | 1L << slot;
                long total = from.total + amounts[call];
                if (!observes(call)) {
                    if (call != returning && (earlier[slot] & open) == 0) {
                        add(applied, total, from.spent, false);
                    }
                } else if (totals[call] == total) {
                    add(applied, total, from.spent, true);
                } else if (from.spent.jumps() - fewestJumps < lead) {
                    for (Spent spent : from.spent.jump(totals[call] - total, calls.returned(returning), width)) {
                        add(applied, totals[call], spent, true);
                    }
                }
            }
        }

        /**
         * Adds a configuration, after applying the reads that its total allows.
         *
         * @param observed false if the last step was a plain add; unless a read sees it, it can follow a returning add
         */
        void add(long withoutReads, long total, Spent spent, boolean observed) {
            long applied = withoutReads;
            for (long slots = reads & ~applied; slots != 0; slots &= slots - 1) {
                int read = pending[Long.numberOfTrailingZeros(slots)];
                if (!observes(read) || totals[read] == total) {
                    applied |= Long.lowestOneBit(slots);
                }
            }
            if ((applied & bit) != 0) {
                keep(finished, new Configuration(applied & ~bit, total, spent));
                return;
            }
            Configuration configuration = new Configuration(applied, total, spent);
            if ((growsOnly && observes(returning) && total > totals[returning]) || !keep(seen, configuration)) {
                return;
            }
            work.add(configuration);
            if (!observes(returning) && (observed || applied != withoutReads)) {
                add(applied | bit, total + amounts[returning], spent, true);
            }
        }

        /** Adds a configuration unless enough others are as good, and removes those that it makes redundant. */
        private boolean keep(Map<Long, List<Configuration>> all, Configuration added) {
            long hash = (added.applied & ~reads) * 0x9E3779B97F4A7C15L + added.total;
            List<Configuration> alike = all.computeIfAbsent(hash, any -> new ArrayList<>(2));
            int better = 0;
            for (Configuration other : alike) {
                if (covers(other, added) && (++better == width || other.spent.hash() == added.spent.hash())) {
                    return false;
                }
            }
            alike.removeIf(other -> covers(added, other) && (width == 1 || other.spent.hash() == added.spent.hash()));
            return alike.add(added);
        }

        /** Returns whether a configuration has the same total and adds as another, more reads, and no higher cost. */
        private boolean covers(Configuration one, Configuration other) {
            return one.total == other.total
                    && ((one.applied ^ other.applied) & (other.applied | ~reads)) == 0
                    && one.spent.cost() <= other.spent.cost();
        }
    }
}
