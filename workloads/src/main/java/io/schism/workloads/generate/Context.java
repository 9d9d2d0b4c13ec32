package io.schism.workloads.generate;

import io.schism.checkers.history.Operation;
import java.util.Arrays;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.random.RandomGenerator;

/**
 * The state visible to a generator: the time, its range of threads, which threads are free, the coverage that the run
 * lacks, and a random value. Immutable.
 *
 * <p>Threads are numbered from 0. Thread {@code i} runs the processes {@code i}, {@code i + concurrency}, {@code i + 2
 * · concurrency}, … in turn. A nested generator may see only a contiguous range of threads ({@link #restrict}).
 */
public final class Context {
    private static final long THREAD_SALT = 0x1F83D9ABFB41BD6BL;
    private static final long CHOICE_SALT = 0x5BE0CD19137E2179L;
    private static final long REDRAW_SALT = 0x510E527FADE682D1L;

    private final long time;
    private final long draw;
    private final int from;
    private final int to;
    private final long[] free;
    private final int[] processes;
    private final Set<String> lacking;
    private final boolean racing;

    private Context(
            long time, long draw, int from, int to, long[] free, int[] processes, Set<String> lacking, boolean racing) {
        this.time = time;
        this.draw = draw;
        this.from = from;
        this.to = to;
        this.free = free;
        this.processes = processes;
        this.lacking = lacking;
        this.racing = racing;
    }

    /** Returns the initial context: time 0, with every thread free and on its first process. */
    public static Context of(int concurrency, long seed) {
        if (concurrency <= 0) {
            throw new IllegalArgumentException("concurrency (" + concurrency + ") must be positive");
        }
        long[] free = new long[(concurrency + 63) >>> 6];
        int[] processes = new int[concurrency];
        for (int thread = 0; thread < concurrency; thread++) {
            free[thread >>> 6] |= 1L << thread;
            processes[thread] = thread;
        }
        return new Context(0, SplitMix.after(seed), 0, concurrency, free, processes, Set.of(), false);
    }

    /** Returns the time in nanoseconds since the start of the run. */
    public long time() {
        return time;
    }

    /** Returns the first thread of the range. */
    public int firstThread() {
        return from;
    }

    /** Returns the number of threads in the range, free or busy. */
    public int threads() {
        return to - from;
    }

    /** Returns the number of free threads in the range. */
    public int freeThreads() {
        int count = 0;
        for (int word = from >>> 6; word <= (to - 1) >>> 6; word++) {
            count += Long.bitCount(free[word] & mask(word));
        }
        return count;
    }

    /** Returns whether the thread is free. The thread may be outside the range. */
    public boolean isFree(int thread) {
        return (free[thread >>> 6] & (1L << thread)) != 0;
    }

    /** Returns the first free thread that is connected to a node ({@code thread mod nodes}), or -1 if there is none. */
    public int freeThreadOn(int node, int nodes) {
        for (int thread = firstThread(); thread < firstThread() + threads(); thread++) {
            if (thread % nodes == node && isFree(thread)) {
                return thread;
            }
        }
        return -1;
    }

    /** Returns the current process of the thread. */
    public int processOf(int thread) {
        return processes[thread];
    }

    /** Returns the thread that runs, or ran, the process. */
    public int threadOf(int process) {
        return process % processes.length;
    }

    /**
     * Returns a uniformly random free thread in the range, or -1 if none is free. Repeated calls return the same
     * thread.
     */
    public int randomFreeThread() {
        int count = freeThreads();
        if (count == 0) {
            return -1;
        }
        int skip = bounded(SplitMix.after(draw ^ THREAD_SALT), count);
        int word = from >>> 6;
        long bits = free[word] & mask(word);
        while (Long.bitCount(bits) <= skip) {
            skip -= Long.bitCount(bits);
            word++;
            bits = free[word] & mask(word);
        }
        for (; skip > 0; skip--) {
            bits &= bits - 1;
        }
        return (word << 6) + Long.numberOfTrailingZeros(bits);
    }

    /**
     * Returns a random number from 0 to {@code bound - 1}. Repeated calls return the same number, so pass
     * {@link #reseeded} to nested generators.
     */
    public int choose(int bound) {
        return bounded(SplitMix.after(draw ^ CHOICE_SALT), bound);
    }

    /** Returns a random number generator. Every call restarts the same sequence. */
    public RandomGenerator random() {
        return new SplitMix(draw);
    }

    /**
     * Returns whether a coverage condition that depends on the requests has so far occurred less often than it should.
     *
     * @param condition its id in {@code verdict.json}, such as {@code contended-lock}
     */
    public boolean lacks(String condition) {
        return lacking.contains(condition);
    }

    /** Returns a copy that {@link #lacks} exactly these conditions. */
    public Context lacking(Set<String> conditions) {
        return conditions.equals(lacking)
                ? this
                : new Context(time, draw, from, to, free, processes, Set.copyOf(conditions), racing);
    }

    /**
     * Returns whether {@link Generators#racing} is asking for a write that conflicts with one in flight. It discards
     * any other operation, so generators may ignore this.
     */
    public boolean racing() {
        return racing;
    }

    /** Returns a {@link #racing} copy in which only the matching threads can be free. */
    Context racingOn(IntPredicate threads) {
        long[] newFree = free.clone();
        for (int thread = from; thread < to; thread++) {
            if (!threads.test(thread)) {
                newFree[thread >>> 6] &= ~(1L << thread);
            }
        }
        return new Context(time, draw, from, to, newFree, processes, lacking, true);
    }

    /** Returns a copy for polling the same generator again. Unlike {@link #reseeded}, no later step repeats it. */
    Context redrawn() {
        return new Context(time, SplitMix.after(draw ^ REDRAW_SALT), from, to, free, processes, lacking, racing);
    }

    /** Returns an invocation of the task by the thread's process at the current time. */
    public Operation invocation(int thread, Task task) {
        return new Operation(
                -1, time, processes[thread], Operation.Type.INVOKE, task.f(), task.key(), task.value(), null);
    }

    /** Returns a copy with an independent random value, for use by a nested generator. */
    public Context reseeded() {
        return new Context(time, SplitMix.after(draw), from, to, free, processes, lacking, racing);
    }

    /** Returns a reseeded copy restricted to the threads {@code first} to {@code end - 1}. */
    public Context restrict(int first, int end) {
        if (first < from || end > to || first >= end) {
            throw new IllegalArgumentException("threads " + first + " to " + (end - 1)
                    + " are outside this context's range of " + from + " to " + (to - 1));
        }
        return new Context(time, SplitMix.after(draw), first, end, free, processes, lacking, racing);
    }

    /** Returns a copy at the given time, in nanoseconds since the start of the run. */
    public Context at(long newTime) {
        return newTime == time ? this : new Context(newTime, draw, from, to, free, processes, lacking, racing);
    }

    /** Returns the context after an invocation: the thread is busy and the random value advances. */
    public Context invoked(int thread) {
        long[] newFree = free.clone();
        newFree[thread >>> 6] &= ~(1L << thread);
        return new Context(time, SplitMix.after(draw), from, to, newFree, processes, lacking, racing);
    }

    /**
     * Returns the context after a completion: the thread is free and the random value advances.
     *
     * @param crashed whether the process crashed, in which case the thread continues with a new process
     */
    public Context completed(int thread, boolean crashed) {
        long[] newFree = free.clone();
        newFree[thread >>> 6] |= 1L << thread;
        int[] newProcesses = processes;
        if (crashed) {
            newProcesses = Arrays.copyOf(processes, processes.length);
            newProcesses[thread] += processes.length;
        }
        return new Context(time, SplitMix.after(draw), from, to, newFree, newProcesses, lacking, racing);
    }

    /** Returns the bits of the given bitset word that belong to threads in the range. */
    private long mask(int word) {
        int start = word << 6;
        long mask = -1L;
        if (start < from) {
            mask &= -1L << from;
        }
        if (start + 64 > to) {
            mask &= -1L >>> -to;
        }
        return mask;
    }

    /** Maps random bits to {@code [0, bound)} with Lemire's multiply-and-shift. The bias is below bound / 2^32. */
    private static int bounded(long bits, int bound) {
        return (int) (((bits >>> 32) * bound) >>> 32);
    }

    /**
     * The SplitMix64 random number generator: Steele, Lea and Flood, "Fast Splittable Pseudorandom Number Generators",
     * OOPSLA 2014, section 4. Each step of an operation generator seeds a new instance from the context's random value,
     * which keeps operation generators pure. Not thread-safe.
     */
    private static final class SplitMix implements RandomGenerator {
        private static final long GAMMA = 0x9E3779B97F4A7C15L;

        private long state;

        SplitMix(long seed) {
            this.state = seed;
        }

        @Override
        public long nextLong() {
            state += GAMMA;
            return mix64(state);
        }

        /** Returns the first output for the given seed. */
        static long after(long draw) {
            return mix64(draw + GAMMA);
        }

        private static long mix64(long bits) {
            long mixed = (bits ^ (bits >>> 30)) * 0xBF58476D1CE4E5B9L;
            mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
            return mixed ^ (mixed >>> 31);
        }
    }
}
