package io.schism.harness.system.maelstrom.workload;

import io.schism.checkers.history.Operation;
import io.schism.workloads.generate.Context;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Task;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads from every node, twice a second, until all have the same and it is complete, or for ten seconds; then once more, invoked with the value
 * {@link #FINAL}, and again where that got no answer. So neither a node that is only slow to learn nor a run that was stopped early is taken for a
 * node that never learns.
 *
 * @param nodes how many nodes there are; thread {@code i} talks to node {@code i}
 * @param complete whether a value has all that it must
 * @param begin nanoseconds at which this round begins
 * @param end nanoseconds at which the last round comes in any case; 0 before the first
 * @param finals how many rounds with final reads there were, this one included; 0 before them
 * @param asked how many nodes were asked in this round
 * @param answers what they answered in it, by thread; lists as sets
 */
record UntilAgreed(
        int nodes,
        Predicate<@Nullable Object> complete,
        long begin,
        long end,
        int finals,
        int asked,
        Map<Integer, Object> answers)
        implements Generator {
    static final long LONGEST = 10_000_000_000L;
    private static final long PAUSE = 500_000_000;
    private static final int MOST_FINALS = 4;
    static final String FINAL = "final";

    static Generator of(int nodes, Predicate<@Nullable Object> complete) {
        return new UntilAgreed(nodes, complete, 0, 0, 0, 0, Map.of());
    }

    @Override
    public Next next(Context context) {
        int threads = Math.min(nodes, context.threads());
        if (asked < threads) {
            int thread = context.firstThread() + asked;
            if (!context.isFree(thread)) {
                return new Pending(this);
            }
            long latest = end == 0 ? context.time() + LONGEST : end;
            Operation read = context.at(Math.max(begin, context.time()))
                    .invocation(thread, Task.of("read", finals > 0 ? FINAL : null));
            return new Emit(read, new UntilAgreed(nodes, complete, begin, latest, finals, asked + 1, answers));
        }
        for (int thread = 0; thread < threads; thread++) {
            if (!context.isFree(context.firstThread() + thread)) {
                return new Pending(this);
            }
        }
        boolean all = answers.size() == threads;
        if (finals > 0 && (all || finals == MOST_FINALS)) {
            return Next.exhausted();
        }
        boolean agreed = all
                && new HashSet<>(answers.values()).size() == 1
                && complete.test(answers.values().iterator().next());
        boolean last = finals > 0 || agreed || context.time() + PAUSE >= end;
        // Pending, so that the time at which the next round begins is kept: an operation that lies ahead may be asked
        // for again.
        return new Pending(new UntilAgreed(
                nodes, complete, context.time() + (agreed ? 0 : PAUSE), end, last ? finals + 1 : 0, 0, Map.of()));
    }

    @Override
    public Generator update(Context context, Operation event) {
        if (event.type() != Operation.Type.OK || event.value() == null) {
            return this;
        }
        Map<Integer, Object> more = new HashMap<>(answers);
        more.put(
                context.threadOf(event.process()),
                event.value() instanceof List<?> list ? new HashSet<>(list) : event.value());
        return new UntilAgreed(nodes, complete, begin, end, finals, asked, more);
    }
}
