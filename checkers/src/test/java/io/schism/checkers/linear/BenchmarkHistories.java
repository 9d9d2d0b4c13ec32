package io.schism.checkers.linear;

import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * Generates the long histories that {@link LinearizabilityBenchmark} does not read from files. Deterministic, with
 * fixed seeds.
 */
final class BenchmarkHistories {
    private final List<Operation> operations = new ArrayList<>();
    private final Random random;

    private BenchmarkHistories(long seed) {
        this.random = new Random(seed);
    }

    private void add(int process, Operation.Type type, String f, @Nullable Object value) {
        operations.add(new Operation(operations.size(), -1, process, type, f, null, value, null));
    }

    /**
     * Generates a register history with ten processes and unique values. Every tenth call is an indeterminate write,
     * and half of those take effect.
     */
    static History indeterminateWrites(int calls, boolean stale) {
        BenchmarkHistories generator = new BenchmarkHistories(31);
        int[] process = new int[10];
        String[] pending = new String[10];
        long[] writtenValues = new long[10];
        Object[] readValues = new Object[10];
        Arrays.setAll(process, thread -> thread);
        Object state = null;
        Object old = null;
        long next = 1;
        int invocations = 0;
        while (invocations < calls || Arrays.stream(pending).anyMatch(f -> f != null)) {
            int thread = generator.random.nextInt(10);
            if (pending[thread] == null) {
                if (invocations == calls) {
                    continue;
                }
                invocations++;
                boolean indeterminate = invocations % 10 == 0;
                boolean read = !indeterminate && generator.random.nextBoolean();
                pending[thread] = indeterminate ? "unknown" : read ? "read" : "write";
                writtenValues[thread] = next;
                generator.add(
                        process[thread], Operation.Type.INVOKE, read ? "read" : "write", read ? null : (Object) next++);
                if (read) {
                    readValues[thread] = state;
                } else if (!indeterminate || generator.random.nextBoolean()) {
                    old = state;
                    state = writtenValues[thread];
                }
                continue;
            }
            String f = pending[thread];
            pending[thread] = null;
            if (f.equals("unknown")) {
                generator.add(process[thread], Operation.Type.INFO, "write", writtenValues[thread]);
                process[thread] += 10;
                continue;
            }
            generator.add(
                    process[thread],
                    Operation.Type.OK,
                    f,
                    f.equals("read") ? readValues[thread] : (Object) writtenValues[thread]);
        }
        if (stale) {
            generator.add(process[0], Operation.Type.INVOKE, "write", next);
            generator.add(process[0], Operation.Type.OK, "write", next);
            generator.add(process[0], Operation.Type.INVOKE, "read", null);
            generator.add(process[0], Operation.Type.OK, "read", old);
        }
        return History.of(generator.operations);
    }

    /**
     * Generates sequential writes by one process while 20 other writes never return. After every 700 sequential writes,
     * one of the pending writes takes effect.
     */
    static History writesWithPendingCalls(int puts, boolean versioned) {
        BenchmarkHistories generator = new BenchmarkHistories(32);
        for (int other = 1; other <= 20; other++) {
            generator.add(other, Operation.Type.INVOKE, "write", value(versioned, null, -other));
        }
        long version = 0;
        for (long put = 1; put <= puts; put++) {
            generator.add(0, Operation.Type.INVOKE, "write", value(versioned, null, put));
            if (put % 700 == 0) {
                version++; // An indeterminate write, visible only through the version.
            }
            version++;
            generator.add(0, Operation.Type.OK, "write", value(versioned, version, put));
        }
        generator.add(0, Operation.Type.INVOKE, "read", null);
        generator.add(0, Operation.Type.OK, "read", value(versioned, version, puts));
        return History.of(generator.operations);
    }

    private static Object value(boolean versioned, @Nullable Object version, long value) {
        return versioned ? Collections.unmodifiableList(Arrays.asList(version, value)) : (Object) value;
    }

    /**
     * Generates a queue history with ten processes. 1% of the calls are indeterminate, and half of those take effect.
     */
    static History queue(int calls, boolean swapped) {
        BenchmarkHistories generator = new BenchmarkHistories(33);
        Deque<Long> queue = new ArrayDeque<>();
        int[] process = new int[10];
        String[] pending = new String[10];
        Object[] value = new Object[10];
        boolean[] indeterminate = new boolean[10];
        Arrays.setAll(process, thread -> thread);
        long next = 1;
        int invocations = 0;
        while (invocations < calls || Arrays.stream(pending).anyMatch(f -> f != null)) {
            int thread = generator.random.nextInt(10);
            if (pending[thread] == null) {
                if (invocations == calls) {
                    continue;
                }
                invocations++;
                boolean enqueue = queue.size() < 5 || generator.random.nextBoolean();
                indeterminate[thread] = generator.random.nextInt(100) == 0;
                pending[thread] = enqueue ? "enqueue" : "dequeue";
                value[thread] = enqueue ? (Object) next : null;
                generator.add(process[thread], Operation.Type.INVOKE, pending[thread], value[thread]);
                boolean effect = !indeterminate[thread] || generator.random.nextBoolean();
                if (enqueue) {
                    if (effect) {
                        queue.add(next);
                    }
                    next++;
                } else if (effect) {
                    value[thread] = queue.poll();
                }
                continue;
            }
            generator.add(
                    process[thread],
                    indeterminate[thread] ? Operation.Type.INFO : Operation.Type.OK,
                    pending[thread],
                    indeterminate[thread] && pending[thread].equals("dequeue") ? null : value[thread]);
            process[thread] += indeterminate[thread] ? 10 : 0;
            pending[thread] = null;
        }
        if (swapped) {
            for (long element : new long[] {next, next + 1}) {
                generator.add(1000, Operation.Type.INVOKE, "enqueue", element);
                generator.add(1000, Operation.Type.OK, "enqueue", element);
            }
            while (!queue.isEmpty()) {
                generator.add(1000, Operation.Type.INVOKE, "dequeue", null);
                generator.add(1000, Operation.Type.OK, "dequeue", queue.poll());
            }
            for (long element : new long[] {next + 1, next}) {
                generator.add(1000, Operation.Type.INVOKE, "dequeue", null);
                generator.add(1000, Operation.Type.OK, "dequeue", element);
            }
        }
        return History.of(generator.operations);
    }
}
