package io.schism.workloads.generate;

import io.schism.checkers.UsageException;
import io.schism.checkers.history.Operation;
import java.util.Arrays;
import java.util.function.IntFunction;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Splits the threads into contiguous groups, each with its own generator. An exhausted generator is replaced by the
 * next one from a supplier. Polling starts at the group of a random free thread, so each group receives operations in
 * proportion to its size.
 */
@SuppressWarnings("ReferenceEquality") // an unchanged generator is the same instance
final class ThreadGroups implements Generator {
    /** After this many consecutive empty generators, the supplier is assumed to yield only empty ones. */
    private static final int EMPTY_LIMIT = 10_000;

    private final int width;
    private final int first;
    private final Generator[] generators;
    private final LongFunction<@Nullable Generator> supplier;
    private final long supplied;

    /** The first group has {@code first} threads, and each later group has {@code width}. */
    private ThreadGroups(
            int first, int width, Generator[] generators, LongFunction<@Nullable Generator> supplier, long supplied) {
        this.first = first;
        this.width = width;
        this.generators = generators;
        this.supplier = supplier;
        this.supplied = supplied;
    }

    /**
     * Creates groups of equal size. Each takes the next generator from the supplier until the supplier returns null.
     */
    static ThreadGroups of(int width, int threads, LongFunction<@Nullable Generator> supplier) {
        if (threads % width != 0) {
            throw new UsageException("concurrency (" + threads + ") must be a multiple of " + width
                    + ", the number of threads per key; choose another --concurrency");
        }
        Generator[] generators = new Generator[threads / width];
        Arrays.fill(generators, Combinators.Nothing.INSTANCE);
        return new ThreadGroups(width, width, generators, supplier, 0);
    }

    /** Creates one group per thread, each running the generator once. */
    static ThreadGroups each(int threads, Generator generator) {
        Generator[] generators = new Generator[threads];
        Arrays.fill(generators, generator);
        return new ThreadGroups(1, 1, generators, number -> null, 0);
    }

    /** Creates one group for the first threads and one for the rest. */
    static ThreadGroups two(int first, int threads, Generator reserved, Generator others) {
        if (threads <= first) {
            throw new UsageException("reserving " + first + " of " + threads
                    + " threads leaves none for the rest; choose a higher concurrency");
        }
        return new ThreadGroups(first, threads - first, new Generator[] {reserved, others}, number -> null, 0);
    }

    @Override
    public Next next(Context context) {
        int thread = context.randomFreeThread();
        if (thread < 0) {
            return new Pending(this);
        }
        Generator[] after = generators.clone();
        long taken = supplied;
        boolean waiting = false;
        Emit best = null;
        int bestIndex = -1;
        int start = groupOf(thread - context.firstThread());
        for (int i = 0; i < after.length; i++) {
            int index = start + i < after.length ? start + i : start + i - after.length;
            Context groupContext = context.restrict(begin(context, index), end(context, index));
            if (groupContext.freeThreads() == 0) {
                waiting = true;
                continue;
            }
            Next step = after[index].next(groupContext);
            for (int empty = 0; step == Next.exhausted(); empty++) {
                Generator fresh = supplier.apply(taken);
                if (fresh == null) {
                    after[index] = Combinators.Nothing.INSTANCE;
                    break;
                }
                if (empty == EMPTY_LIMIT) {
                    throw new IllegalStateException("generator " + taken + " and the " + empty
                            + " before it are empty; each key needs at least one operation");
                }
                taken++;
                after[index] = fresh;
                step = fresh.next(groupContext);
            }
            if (step instanceof Pending pending) {
                after[index] = pending.rest();
                waiting = true;
            }
            if (step instanceof Emit emit
                    && (best == null
                            || emit.operation().time() < best.operation().time())) {
                best = emit;
                bestIndex = index;
                if (emit.operation().time() <= context.time()) {
                    break;
                }
            }
        }
        if (best != null) {
            after[bestIndex] = best.rest();
            return new Emit(best.operation(), new ThreadGroups(first, width, after, supplier, taken));
        }
        return waiting ? new Pending(new ThreadGroups(first, width, after, supplier, taken)) : Next.exhausted();
    }

    @Override
    public Generator update(Context context, Operation event) {
        int thread = context.threadOf(event.process()) - context.firstThread();
        if (thread < 0 || thread >= context.threads()) {
            return this;
        }
        int index = groupOf(thread);
        Generator after = generators[index].update(context.restrict(begin(context, index), end(context, index)), event);
        if (after == generators[index]) {
            return this;
        }
        Generator[] changed = generators.clone();
        changed[index] = after;
        return new ThreadGroups(first, width, changed, supplier, supplied);
    }

    private int groupOf(int thread) {
        return thread < first ? 0 : 1 + (thread - first) / width;
    }

    private int begin(Context context, int group) {
        return context.firstThread() + (group == 0 ? 0 : first + (group - 1) * width);
    }

    private int end(Context context, int group) {
        return context.firstThread() + first + group * width;
    }

    /** Defers creating the {@link ThreadGroups} until the first poll, when the number of threads is known. */
    record Split(IntFunction<? extends Generator> groups) implements Generator {
        @Override
        public Next next(Context context) {
            return groups.apply(context.threads()).next(context);
        }
    }

    /** Restarts the generator of a single thread whenever the thread gets a new process. */
    record ForProcess(int process, Generator original, Generator current) implements Generator {
        static final int NONE = -1;

        @Override
        public Next next(Context context) {
            int now = context.processOf(context.firstThread());
            Generator generator = now == process ? current : original;
            return generator.next(context).withRest(rest -> new ForProcess(now, original, rest));
        }

        @Override
        public Generator update(Context context, Operation event) {
            Generator after = current.update(context, event);
            return after == current || event.process() != process ? this : new ForProcess(process, original, after);
        }
    }
}
