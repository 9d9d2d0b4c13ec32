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
 * Generates the final reads of an eventually consistent workload. Polls every node every 500 ms until all return the
 * same complete value, or for up to 10 s. Then reads every node again with the invocation value {@link #FINAL}, and
 * retries that round if a node does not respond. This keeps a slow node, or a run that was stopped early, from being
 * reported as a failure to converge.
 *
 * @param nodes the number of nodes; thread {@code i} is bound to node {@code i}
 * @param complete tests whether a value reflects all required updates
 * @param begin the start time of this round, in nanoseconds
 * @param end the deadline for convergence, in nanoseconds; 0 before the first read
 * @param finals the number of rounds of final reads, including this one; 0 while polling
 * @param asked the number of reads issued in this round
 * @param answers the values returned in this round, by thread, with lists converted to sets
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
        // Return Pending to fix the next round's start time in the state. An operation scheduled in the future may be
        // discarded and requested again.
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
