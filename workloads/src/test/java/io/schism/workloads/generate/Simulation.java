package io.schism.workloads.generate;

import io.schism.checkers.history.Operation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;

/** Runs a generator with simulated clients, threads and time, and returns the history. Deterministic per seed. */
public final class Simulation {
    /** A generator that is still pending at this simulated time, in nanoseconds, is considered stuck. */
    private static final long TIMEOUT_NANOS = 1_000_000_000_000L;

    private final int concurrency;
    private final long seed;
    private final Reply reply;

    private Simulation(int concurrency, long seed, Reply reply) {
        this.concurrency = concurrency;
        this.seed = seed;
        this.reply = reply;
    }

    /** Completes every operation {@code ok} immediately. */
    public static Simulation quick(int concurrency) {
        return new Simulation(concurrency, 45_100, (operation, count) -> completion(operation, 0, Operation.Type.OK));
    }

    /** Completes every operation {@code ok} after 10 ns. */
    public static Simulation perfect(int concurrency) {
        return new Simulation(concurrency, 45_100, (operation, count) -> completion(operation, 10, Operation.Type.OK));
    }

    /** Completes every operation as {@code info} after 10 ns. */
    public static Simulation crashing(int concurrency) {
        return new Simulation(
                concurrency, 45_100, (operation, count) -> completion(operation, 10, Operation.Type.INFO));
    }

    /** Completes each thread's operations as {@code fail}, {@code info} and {@code ok} in turn, after 10 ns. */
    public static Simulation imperfect(int concurrency) {
        Operation.Type[] turns = {Operation.Type.FAIL, Operation.Type.INFO, Operation.Type.OK};
        return new Simulation(concurrency, 45_100, (operation, count) -> completion(operation, 10, turns[count % 3]));
    }

    /** Completes the operations of process 0 {@code ok}, and fails the others with this error, after 1 ms. */
    static Simulation servedOnlyByFirst(int concurrency, String error) {
        return new Simulation(
                concurrency,
                45_100,
                (operation, count) -> operation.process() == 0
                        ? completion(operation, 1_000_000, Operation.Type.OK)
                        : new Operation(
                                operation.index(),
                                operation.time() + 1_000_000,
                                operation.process(),
                                Operation.Type.FAIL,
                                operation.f(),
                                operation.key(),
                                operation.value(),
                                error));
    }

    /** Returns a copy with a different seed. */
    public Simulation withSeed(long newSeed) {
        return new Simulation(concurrency, newSeed, reply);
    }

    /** Returns up to {@code maxInvocations} invocations in order. */
    public List<Operation> invocations(Generator generator, int maxInvocations) {
        return run(generator, maxInvocations).stream()
                .filter(operation -> operation.type() == Operation.Type.INVOKE)
                .toList();
    }

    /** Returns all invocations in order. */
    public List<Operation> invocations(Generator generator) {
        return invocations(generator, Integer.MAX_VALUE);
    }

    /** Returns the history up to the generator's exhaustion or {@code maxInvocations} invocations. */
    public List<Operation> run(Generator generator, int maxInvocations) {
        Context context = Context.of(concurrency, seed);
        List<Operation> history = new ArrayList<>();
        PriorityQueue<Operation> open = new PriorityQueue<>(Comparator.comparingLong(Operation::time));
        Map<Integer, Integer> counts = new HashMap<>();
        int invoked = 0;
        Generator current = generator;
        while (invoked < maxInvocations) {
            Generator.Next step = current.next(context);
            Operation planned = step instanceof Generator.Emit emit ? emit.operation() : null;
            Operation first = open.peek();
            if (first != null && (planned == null || first.time() <= planned.time())) {
                open.remove();
                current = step instanceof Generator.Pending pending ? pending.rest() : current;
                int thread = context.threadOf(first.process());
                context = context.at(Math.max(context.time(), first.time()))
                        .completed(thread, first.type() == Operation.Type.INFO);
                history.add(first);
                current = current.update(context, first);
                continue;
            }
            if (step instanceof Generator.Emit emit) {
                Operation operation = emit.operation();
                int thread = context.threadOf(operation.process());
                if (!context.isFree(thread) || context.processOf(thread) != operation.process()) {
                    throw new AssertionError("process " + operation.process() + " is not free for " + operation);
                }
                context = context.at(Math.max(context.time(), operation.time())).invoked(thread);
                history.add(operation);
                invoked++;
                current = emit.rest().update(context, operation);
                open.add(reply.to(operation, counts.merge(thread, 1, Integer::sum) - 1));
                continue;
            }
            if (!(step instanceof Generator.Pending pending)) {
                return history;
            }
            current = pending.rest();
            context = context.at(context.time() + 1_000_000);
            if (context.time() > TIMEOUT_NANOS) {
                throw new AssertionError("pending forever: " + current);
            }
        }
        return history;
    }

    private static Operation completion(Operation operation, long nanos, Operation.Type type) {
        return new Operation(
                operation.index(),
                operation.time() + nanos,
                operation.process(),
                type,
                operation.f(),
                operation.key(),
                operation.value(),
                null);
    }

    private interface Reply {
        Operation to(Operation invocation, int count);
    }
}
