package io.schism.workloads.generate;

import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.WrittenKeys;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Creates and combines generators. Function arguments must be pure, because a step may be evaluated repeatedly. */
public final class Generators {
    private Generators() {}

    /** Returns a generator with no operations. */
    public static Generator nothing() {
        return Combinators.Nothing.INSTANCE;
    }

    /** Emits the task once, on any free process. */
    public static Generator once(Task task) {
        return limit(1, always(task));
    }

    /** Emits the same task forever. */
    public static Generator always(Task task) {
        return repeat(random -> task);
    }

    /** Emits tasks forever, calling {@code source} for each. */
    public static Generator repeat(Function<RandomGenerator, Task> source) {
        return new Combinators.Unfold<>(
                "", (state, random) -> source.apply(random).then(state));
    }

    /**
     * Emits one task per state until {@code step} returns null.
     *
     * @param initial the initial state
     * @param step maps a state and a random source to a task and the next state, or to null at the end
     */
    public static <S> Generator unfold(S initial, BiFunction<S, RandomGenerator, Task.@Nullable Then<S>> step) {
        return new Combinators.Unfold<>(initial, step);
    }

    /** Runs generators in order. Each starts as soon as the previous one is exhausted. */
    public static Generator sequence(Generator... generators) {
        return Combinators.Sequence.of(List.of(generators));
    }

    /** Runs generators in order. Each starts once all operations of the previous one have completed. */
    public static Generator phases(Generator... generators) {
        return Combinators.Sequence.of(
                List.of(generators).stream().map(Generators::synchronize).toList());
    }

    /** Waits until all threads are free, then runs the generator. */
    public static Generator synchronize(Generator generator) {
        return new Pacing.Synchronize(generator);
    }

    /**
     * Picks a generator uniformly at random for each operation; pass one twice to double its weight. A pending
     * generator does not block the others. The mix is exhausted when all of its generators are.
     */
    public static Generator mix(Generator... generators) {
        return new Combinators.Mix(List.of(generators));
    }

    /** Runs the generator {@code times} times. */
    public static Generator cycle(int times, Generator generator) {
        return new Combinators.Cycle(notNegative("times", times), generator, generator);
    }

    /** Runs a separate copy of the generator on every thread. */
    public static Generator eachThread(Generator generator) {
        return new ThreadGroups.Split(threads -> ThreadGroups.each(threads, generator));
    }

    /** Runs a separate copy of the generator for every process, so a thread starts over when its process crashes. */
    public static Generator eachProcess(Generator generator) {
        return eachThread(new ThreadGroups.ForProcess(ThreadGroups.ForProcess.NONE, generator, generator));
    }

    /** Runs {@code reserved} on the first {@code threads} threads and {@code others} on the rest. */
    public static Generator reserve(int threads, Generator reserved, Generator others) {
        if (threads <= 0) {
            throw new IllegalArgumentException("threads (" + threads + ") must be positive");
        }
        return new ThreadGroups.Split(count -> ThreadGroups.two(threads, count, reserved, others));
    }

    /**
     * Runs independent keys concurrently. The threads are divided into contiguous groups. A group runs the generator of
     * one key until it is exhausted and then takes the next key, so keys are used in order and without gaps. Each
     * operation is tagged with its key.
     *
     * @param groupSize threads per key; must divide the number of threads
     * @param keys the total number of keys
     * @param key maps a zero-based key number to the key
     * @param generator maps a key to its generator
     */
    public static Generator perKey(
            int groupSize, long keys, LongFunction<Object> key, Function<Object, Generator> generator) {
        if (groupSize <= 0) {
            throw new IllegalArgumentException("groupSize (" + groupSize + ") must be positive");
        }
        notNegative("keys", keys);
        return new ThreadGroups.Split(threads -> ThreadGroups.of(groupSize, threads, number -> {
            if (number >= keys) {
                return null;
            }
            Object currentKey = key.apply(number);
            return map(
                    generator.apply(currentKey), operation -> operation.withKeyAndValue(currentKey, operation.value()));
        }));
    }

    /**
     * Runs each task on every node, where thread {@code i} is connected to node {@code i mod nodes}. If that would
     * exceed {@code maxOperations} operations, each task runs on a rotating subset of the nodes. An operation that does
     * not complete {@code ok} is retried on the same node. A node that keeps responding "not the leader" skips the tasks
     * that have succeeded elsewhere.
     *
     * @param tasks the tasks to run
     * @param nodes the number of nodes; nodes without a thread are skipped
     * @param maxOperations the maximum number of operations, excluding retries; each task still runs at least once
     * @param maxAttempts the maximum number of attempts per task and node
     * @param retryDelay the delay before a retry
     */
    public static Generator onEveryNode(
            List<Task> tasks, int nodes, int maxOperations, int maxAttempts, Duration retryDelay) {
        if (nodes <= 0 || maxAttempts <= 0) {
            throw new IllegalArgumentException(
                    "nodes (" + nodes + ") and maxAttempts (" + maxAttempts + ") must be positive");
        }
        if (tasks.isEmpty()) {
            return nothing();
        }
        long nanos = positive("retryDelay", retryDelay);
        return new ThreadGroups.Split(threads -> {
            int reachableNodes = Math.min(nodes, threads);
            int copies = Math.max(1, Math.min(reachableNodes, maxOperations / tasks.size()));
            return OnEveryNode.of(tasks, reachableNodes, copies, maxAttempts, nanos);
        });
    }

    /** Emits at most the given number of operations. */
    public static Generator limit(long operations, Generator generator) {
        return new Pacing.Limit(notNegative("operations", operations), generator);
    }

    /** Stops the generator {@code duration} after its first invocation. */
    public static Generator timeLimit(Duration duration, Generator generator) {
        return new Pacing.TimeLimit(positive("duration", duration), Pacing.TimeLimit.NOT_STARTED, generator);
    }

    /** Stops the generator before it would use more than the given number of processes, including crashed ones. */
    public static Generator processLimit(int processes, Generator generator) {
        return new Pacing.ProcessLimit(notNegative("processes", processes), new BitSet(), generator);
    }

    /**
     * Schedules operations at random intervals, on average one per {@code interval} across all threads. If no thread is
     * free for more than 10 ms, the missed operations are dropped, so that a fault is not followed by a burst.
     */
    public static Generator stagger(Duration interval, Generator generator) {
        return new Pacing.Stagger(positive("interval", interval), true, Pacing.Stagger.NOT_STARTED, generator);
    }

    /** Applies {@link #stagger} at the given rate; 0 means unlimited. */
    public static Generator rate(double operationsPerSecond, Generator generator) {
        if (!(operationsPerSecond >= 0) || operationsPerSecond > 1e9) {
            throw new IllegalArgumentException("rate (" + operationsPerSecond
                    + ") must be between 0 and 1,000,000,000 operations per second; use 0 for no limit");
        }
        if (operationsPerSecond == 0) {
            return generator;
        }
        return stagger(Duration.ofNanos(Math.max(1, Math.round(1e9 / operationsPerSecond))), generator);
    }

    /**
     * Makes writes race. Now and then, while a write is in flight, up to two {@linkplain WrittenKeys conflicting}
     * writes of the generator are sent at once, ahead of its {@link #rate}. Only nodes that served their latest write
     * take part, so races happen at the leader if followers do not forward. At most about one operation in nine is sent
     * early; the mean rate and the share of reads stay the same.
     *
     * @param nodes the number of nodes; thread {@code i} is connected to node {@code i mod nodes}
     */
    public static Generator racing(int nodes, Generator generator) {
        if (nodes <= 0) {
            throw new IllegalArgumentException("nodes (" + nodes + ") must be positive");
        }
        return new Races(nodes, generator);
    }

    /** Schedules exactly one operation per {@code interval} across all threads. */
    public static Generator delay(Duration interval, Generator generator) {
        return new Pacing.Stagger(positive("interval", interval), false, Pacing.Stagger.NOT_STARTED, generator);
    }

    /** Emits nothing for the given duration. */
    public static Generator sleep(Duration duration) {
        return new Pacing.Sleep(positive("duration", duration), Pacing.Sleep.NOT_STARTED);
    }

    /** Stops the generator once one of its operations completes {@code ok}. */
    public static Generator untilOk(Generator generator) {
        return until(completed -> completed.type() == Operation.Type.OK, generator);
    }

    /** Stops the generator once one of its completions matches the predicate. */
    public static Generator until(Predicate<Operation> condition, Generator generator) {
        return new Pacing.Until(condition, new BitSet(), false, generator);
    }

    /** Transforms every operation. The function must not change the process or the type. */
    public static Generator map(Generator generator, UnaryOperator<Operation> transform) {
        return new Combinators.Mapped(generator, transform);
    }

    private static long notNegative(String name, long value) {
        if (value < 0) {
            throw new IllegalArgumentException(name + " (" + value + ") must not be negative");
        }
        return value;
    }

    private static int notNegative(String name, int value) {
        return (int) notNegative(name, (long) value);
    }

    private static long positive(String name, Duration duration) {
        if (duration.isNegative() || duration.isZero()) {
            throw new IllegalArgumentException(name + " (" + duration + ") must be positive");
        }
        return duration.toNanos();
    }
}
