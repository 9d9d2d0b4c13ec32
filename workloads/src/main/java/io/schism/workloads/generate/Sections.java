package io.schism.workloads.generate;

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
final class Sections implements Generator {
    /** After this many consecutive empty generators, the supplier is assumed to yield only empty ones. */
    private static final int EMPTY_LIMIT = 10_000;

    private final int width;
    private final int first;
    private final Generator[] generators;
    private final LongFunction<@Nullable Generator> supply;
    private final long supplied;

    /** The first group has {@code first} threads, and each later group has {@code width}. */
    private Sections(
            int first, int width, Generator[] generators, LongFunction<@Nullable Generator> supply, long supplied) {
        this.first = first;
        this.width = width;
        this.generators = generators;
        this.supply = supply;
        this.supplied = supplied;
    }

    /**
     * Creates groups of equal size. Each takes the next generator from the supplier until the supplier returns null.
     */
    static Sections of(int width, int threads, LongFunction<@Nullable Generator> supply) {
        if (threads % width != 0) {
            throw new IllegalArgumentException("concurrency (" + threads + ") must be a multiple of " + width
                    + ", the number of threads per key; choose another --concurrency");
        }
        Generator[] generators = new Generator[threads / width];
        Arrays.fill(generators, Combinations.Nothing.INSTANCE);
        return new Sections(width, width, generators, supply, 0);
    }

    /** Creates one group per thread, each running the generator once. */
    static Sections each(int threads, Generator generator) {
        Generator[] generators = new Generator[threads];
        Arrays.fill(generators, generator);
        return new Sections(1, 1, generators, number -> null, 0);
    }

    /** Creates one group for the first threads and one for the rest. */
    static Sections two(int first, int threads, Generator reserved, Generator others) {
        if (threads <= first) {
            throw new IllegalArgumentException("reserving " + first + " of " + threads
                    + " threads leaves none for the rest; choose a higher concurrency");
        }
        return new Sections(first, threads - first, new Generator[] {reserved, others}, number -> null, 0);
    }

    @Override
    public Next next(Context context) {
        int thread = context.someFreeThread();
        if (thread < 0) {
            return new Pending(this);
        }
        Generator[] after = generators.clone();
        long taken = supplied;
        boolean waiting = false;
        Emit best = null;
        int bestAt = -1;
        int start = sectionOf(thread - context.firstThread());
        for (int i = 0; i < after.length; i++) {
            int at = start + i < after.length ? start + i : start + i - after.length;
            Context inside = context.restrict(begin(context, at), end(context, at));
            if (inside.freeThreads() == 0) {
                waiting = true;
                continue;
            }
            Next step = after[at].next(inside);
            for (int empty = 0; step == Next.exhausted(); empty++) {
                Generator fresh = supply.apply(taken);
                if (fresh == null) {
                    after[at] = Combinations.Nothing.INSTANCE;
                    break;
                }
                if (empty == EMPTY_LIMIT) {
                    throw new IllegalStateException("generator " + taken + " and the " + empty
                            + " before it are empty; each key needs at least one operation");
                }
                taken++;
                after[at] = fresh;
                step = fresh.next(inside);
            }
            if (step instanceof Pending pending) {
                after[at] = pending.rest();
                waiting = true;
            }
            if (step instanceof Emit emit
                    && (best == null
                            || emit.operation().time() < best.operation().time())) {
                best = emit;
                bestAt = at;
                if (emit.operation().time() <= context.time()) {
                    break;
                }
            }
        }
        if (best != null) {
            after[bestAt] = best.rest();
            return new Emit(best.operation(), new Sections(first, width, after, supply, taken));
        }
        return waiting ? new Pending(new Sections(first, width, after, supply, taken)) : Next.exhausted();
    }

    @Override
    public Generator update(Context context, Operation event) {
        int thread = context.threadOf(event.process()) - context.firstThread();
        if (thread < 0 || thread >= context.threads()) {
            return this;
        }
        int at = sectionOf(thread);
        Generator after = generators[at].update(context.restrict(begin(context, at), end(context, at)), event);
        if (after == generators[at]) {
            return this;
        }
        Generator[] changed = generators.clone();
        changed[at] = after;
        return new Sections(first, width, changed, supply, supplied);
    }

    private int sectionOf(int thread) {
        return thread < first ? 0 : 1 + (thread - first) / width;
    }

    private int begin(Context context, int section) {
        return context.firstThread() + (section == 0 ? 0 : first + (section - 1) * width);
    }

    private int end(Context context, int section) {
        return context.firstThread() + first + section * width;
    }

    /** Defers creating the {@link Sections} until the first poll, when the number of threads is known. */
    record Split(IntFunction<? extends Generator> sections) implements Generator {
        @Override
        public Next next(Context context) {
            return sections.apply(context.threads()).next(context);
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
