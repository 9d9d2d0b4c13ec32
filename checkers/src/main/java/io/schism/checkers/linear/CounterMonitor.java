package io.schism.checkers.linear;

import io.schism.checkers.internal.model.CounterAction;
import io.schism.checkers.linear.CounterSearch.Position;
import io.schism.checkers.spi.check.BudgetMeter;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Checks a counter with indeterminate adds. With arbitrary amounts that includes the subset-sum problem, so two
 * one-sided {@linkplain CounterSearch searches} take turns, and the general {@link Search} decides what they leave.
 *
 * <p>The first looks for a linearization. It applies no indeterminate add until it is stuck, and then searches the
 * latest calls again with {@linkplain IndeterminateAdds#whole whole adds}. If that fails, the second searches the same
 * calls with {@linkplain IndeterminateAdds#divisible divisible adds}, which allow more than the real ones, so its
 * failure is a violation. If it does not fail, both go back twice as far. For equal amounts, the two kinds of adds are
 * the same.
 */
final class CounterMonitor {
    /** The number of events between two positions to which a search can go back. */
    private static final int STRIDE = 32;

    private static final int ATTEMPTS = 7;

    /** A bound on the sum of all amounts that keeps totals and their differences from overflowing. */
    private static final double MAX_SUM = 0x1p60;

    private CounterMonitor() {}

    /** Returns the result, or null if this algorithm does not apply and the general search must decide. */
    static @Nullable SearchResult check(Calls calls, Object initial, BudgetMeter meter) {
        if (!(initial instanceof Long total)
                || !calls.actions().stream().allMatch(CounterAction.class::isInstance)
                || IntStream.range(0, calls.size()).allMatch(calls::ok)) {
            return null;
        }
        double sum = IntStream.range(0, calls.size())
                .mapToDouble(call -> Math.abs((double) ((CounterAction) calls.actionOf(call)).amount()))
                .sum();
        return sum + Math.abs((double) total) < MAX_SUM ? search(calls, total, meter) : null;
    }

    private static @Nullable SearchResult search(Calls calls, long initial, BudgetMeter meter) {
        IndeterminateAdds adds = new IndeterminateAdds(calls);
        CounterSearch search = new CounterSearch(calls, meter);
        Position start = Position.initial(initial, adds.whole());
        List<Position> past = new ArrayList<>();
        Position position = start;
        while (position.event() < search.events()) {
            past.add(position);
            if (past.size() > 2 << ATTEMPTS) {
                past.subList(0, 1 << ATTEMPTS).clear();
            }
            Position next = search.witness(position, Math.min(position.event() + STRIDE, search.events()), 0, 1);
            if (next == null) {
                return null;
            }
            Position stuck = next;
            for (int attempt = 0; attempt < ATTEMPTS && !passed(next); attempt++) {
                Position from = past.get(Math.max(0, past.size() - 1 - (1 << attempt)));
                next = search.witness(from, stuck.event(), attempt + 1, 1 << attempt);
                // A second attempt usually passes, and costs less than a refutation.
                if (!passed(next) && attempt > 0 && search.refutes(from, stuck.event(), adds.divisible())) {
                    return search.violation(stuck);
                }
            }
            if (next == null || next.failed()) {
                return search.refutes(start, stuck.event(), adds.divisible()) ? search.violation(stuck) : null;
            }
            position = next;
        }
        return SearchResult.valid(calls.size());
    }

    private static boolean passed(@Nullable Position position) {
        return position != null && !position.failed();
    }
}
