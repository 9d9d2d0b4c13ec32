package io.schism.harness.timeouts;

import io.schism.checkers.history.Operation;
import io.schism.harness.environment.Environment;
import io.schism.harness.run.engine.Recorder;
import io.schism.nemesis.DaemonThread;
import io.schism.nemesis.target.Node;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Writes through every node at a fixed rate (open loop), so that a client blocked on a failed leader cannot hide the
 * recovery. Also reads the latest key from every node, and records a register history. Thread-safe.
 */
final class Probes implements AutoCloseable {
    private static final int MOST_THREADS = 10;

    private static final long PATIENCE_MS = 2000;

    /** Few enough that reads soon expose a stale leader, but enough that a lost write is not overwritten at once. */
    private static final int KEYS = 20;

    private static final long BETWEEN_READS = 50_000_000;

    private final Map<Node, AtomicLong> lastSent = new LinkedHashMap<>();
    private final AtomicLong from = new AtomicLong(Long.MAX_VALUE);
    private final AtomicLong served = new AtomicLong(Long.MAX_VALUE);
    private final AtomicLong written = new AtomicLong();
    private final AtomicInteger processes = new AtomicInteger();
    private final List<Thread> threads = new ArrayList<>();
    private final Recorder history;
    private volatile long newest;
    private volatile boolean over;

    /**
     * Begins to write.
     *
     * @param clients opens a client of the workload {@code register} at a node
     * @param deadline of each write
     * @param gap time between two writes to the cluster; longer when that takes too many threads
     * @param history where all is recorded; closed after the probes
     */
    Probes(Function<Node, Client> clients, Environment environment, Duration deadline, Duration gap, Recorder history) {
        this.history = history;
        int nodes = environment.nodes().size();
        long between = gap.toNanos() * nodes;
        // So that each thread has an answer or a deadline behind it when its turn comes.
        int turns = (int) Math.min(MOST_THREADS, deadline.toNanos() / between + 2);
        long period = Math.max(turns * between, deadline.toNanos() * turns / (turns - 1));
        long start = System.nanoTime();
        int line = 0;
        for (int turn = 0; turn < turns; turn++) {
            for (Node node : environment.nodes()) {
                AtomicLong last = lastSent.computeIfAbsent(node, each -> new AtomicLong(Long.MIN_VALUE));
                long first = start + period * line++ / ((long) turns * nodes);
                threads.add(client(clients, node, client -> write(client, last, first, period)));
            }
        }
        environment.nodes().forEach(node -> threads.add(client(clients, node, this::read)));
        threads.forEach(Thread::start);
    }

    private Thread client(Function<Node, Client> clients, Node node, Consumer<Client> work) {
        return DaemonThread.of("probe of " + node, () -> {
            try (Client client = clients.apply(node)) {
                work.accept(client);
            } catch (IllegalStateException late) {
                if (!over) {
                    throw late; // else the history was closed while this call hung
                }
            }
        });
    }

    private void write(Client client, AtomicLong last, long first, long period) {
        int process = processes.getAndIncrement();
        long next = first;
        while (!over) {
            long wait = next - System.nanoTime();
            if (wait > 0) {
                LockSupport.parkNanos(wait);
                continue;
            }
            long value = written.incrementAndGet();
            long key = value % KEYS;
            Operation invocation = history.record(process, Operation.Type.INVOKE, "write", key, value, null);
            long sent = System.nanoTime();
            Outcome outcome = invoke(client, invocation);
            if (outcome.type() == Operation.Type.OK) {
                long answered = System.nanoTime();
                last.accumulateAndGet(sent, Math::max);
                if (sent >= from.get()) {
                    served.accumulateAndGet(answered, Math::min);
                }
                newest = key;
            }
            process = completed(process, invocation, outcome);
            // On a machine that is too busy a turn is left out instead of made up for.
            next += period * Math.max(1, 1 + (System.nanoTime() - next - 1) / period);
        }
    }

    private void read(Client client) {
        int process = processes.getAndIncrement();
        while (!over) {
            Operation invocation = history.record(process, Operation.Type.INVOKE, "read", newest, null, null);
            process = completed(process, invocation, invoke(client, invocation));
            LockSupport.parkNanos(BETWEEN_READS);
        }
    }

    private static Outcome invoke(Client client, Operation invocation) {
        try {
            return client.invoke(invocation);
        } catch (StoreException silent) {
            // The node is lost or knows no leader: that is what is measured.
            return Outcome.of(silent, client.readOnly(invocation));
        }
    }

    /** Records it; returns the number of the process that goes on, which is another when the outcome is unknown. */
    private int completed(int process, Operation invocation, Outcome outcome) {
        Object value = outcome.type() == Operation.Type.OK ? outcome.value() : invocation.value();
        history.record(
                process, outcome.type(), invocation.f(), invocation.key(), value, outcome.error(), outcome.errorKind());
        return outcome.type() == Operation.Type.INFO ? processes.getAndIncrement() : process;
    }

    /** From now on, the first success of a write that is sent at this time or later is kept. */
    void await(long sentFrom) {
        from.set(Long.MAX_VALUE);
        served.set(Long.MAX_VALUE);
        from.set(sentFrom);
    }

    /** When the first such write succeeded, or {@link Long#MAX_VALUE}. */
    long served() {
        return served.get();
    }

    /** Through how many nodes a write has succeeded that was sent after this time. */
    long through(long since) {
        return lastSent.values().stream()
                .filter(last -> last.get() - since > 0 && last.get() != Long.MIN_VALUE)
                .count();
    }

    @Override
    public void close() {
        over = true;
        threads.forEach(LockSupport::unpark);
        long until = System.nanoTime() + PATIENCE_MS * 1_000_000;
        for (Thread thread : threads) {
            try {
                thread.join(Math.max(1, (until - System.nanoTime()) / 1_000_000));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }
}
