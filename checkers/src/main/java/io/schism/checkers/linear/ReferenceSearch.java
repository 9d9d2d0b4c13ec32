package io.schism.checkers.linear;

import io.schism.checkers.model.Action;
import io.schism.checkers.spi.check.BudgetMeter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A direct implementation of just-in-time linearization (Lowe, <i>Testing for linearizability</i>, CCPE 29(4), 2017,
 * section 4). Walks through the events, tracks every possible configuration, and applies pending calls only when one of
 * them returns.
 *
 * <p>Deliberately unoptimized: it confirms shrunk counterexamples and is the reference for {@link Search} in tests.
 */
final class ReferenceSearch {
    /** A model state and the pending calls that have taken effect. */
    record Configuration(Object state, BitSet done) {
        // The generated methods are slow until they are compiled, and most explanations end before that.
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Configuration that && done.equals(that.done) && state.equals(that.state);
        }

        @Override
        public int hashCode() {
            return 31 * state.hashCode() + done.hashCode();
        }
    }

    private ReferenceSearch() {}

    /** Searches for a linearization. An invalid result identifies the completion at which the search failed. */
    static SearchResult run(Calls calls, Object initial, BudgetMeter meter) {
        Set<Configuration> configurations = new HashSet<>();
        configurations.add(new Configuration(initial, new BitSet()));
        BitSet pending = new BitSet();
        long seen = 1;
        for (int event : calls.events()) {
            int call = event >> 1;
            if ((event & 1) == 0) {
                pending.set(call);
                continue;
            }
            Set<Configuration> next = complete(calls, call, pending, configurations, meter);
            if (next.isEmpty()) {
                return SearchResult.invalid(calls.returned(call), List.of(), seen);
            }
            pending.clear(call);
            configurations = next;
            seen += next.size();
        }
        return SearchResult.valid(seen);
    }

    private static Set<Configuration> complete(
            Calls calls, int returning, BitSet pending, Set<Configuration> before, BudgetMeter meter) {
        Set<Configuration> next = new HashSet<>();
        Set<Configuration> seen = new HashSet<>(before);
        Deque<Configuration> work = new ArrayDeque<>(before);
        while (!work.isEmpty()) {
            meter.checkTime();
            Configuration configuration = work.remove();
            if (configuration.done.get(returning)) {
                BitSet done = (BitSet) configuration.done.clone();
                done.clear(returning);
                next.add(new Configuration(configuration.state, done));
                continue;
            }
            for (Configuration successor : successors(calls, configuration, pending)) {
                if (seen.add(successor)) {
                    meter.allocate(64L + calls.size() / 8);
                    work.add(successor);
                }
            }
        }
        meter.allocate(-(64L + calls.size() / 8) * (seen.size() - before.size()));
        return next;
    }

    /** Returns the configurations that result from applying one more pending call. */
    static List<Configuration> successors(Calls calls, Configuration configuration, BitSet pending) {
        List<Configuration> successors = new ArrayList<>();
        for (int call = pending.nextSetBit(0); call >= 0; call = pending.nextSetBit(call + 1)) {
            if (configuration.done.get(call)) {
                continue;
            }
            Action action = calls.actionOf(call);
            for (Object state : action.after(configuration.state)) {
                BitSet done = (BitSet) configuration.done.clone();
                done.set(call);
                successors.add(new Configuration(state, done));
            }
        }
        return successors;
    }
}
