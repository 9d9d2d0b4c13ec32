package io.schism.checkers.bench;

import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Simulates concurrent clients of an atomic store in virtual time. Each request takes effect at one instant between its
 * invocation and its completion, so the history is linearizable by construction. Half of the indeterminate requests
 * take effect, some of them after their completion. Latencies and think times are exponentially distributed.
 */
final class Clients {
    private static final double MEAN_LATENCY_NANOS = 1e6;

    /** The store, and the source of its requests. */
    interface Store {
        Request next(Random random);

        /** Executes a request atomically. */
        Response apply(Request request);
    }

    record Request(String f, @Nullable Object key, @Nullable Object value) {}

    record Response(Type type, @Nullable Object value) {}

    /**
     * The load on the store.
     *
     * @param thinkRatio a client's mean time between requests, divided by the mean latency
     * @param indeterminate the fraction of the requests, other than plain reads, that complete as {@code info}
     * @param rejected the fraction of the requests that fail without reaching the store
     */
    record Load(int requests, int clients, double thinkRatio, double indeterminate, double rejected) {}

    private record Event(double time, long sequence, Runnable action) {}

    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingDouble(Event::time).thenComparingLong(Event::sequence));
    private final Store store;
    private final Load load;
    private final Random random;
    private final Consumer<Operation> history;
    private double now;
    private long scheduled;
    private long recorded;
    private int invoked;

    private Clients(Store store, Load load, long seed, Consumer<Operation> history) {
        this.store = store;
        this.load = load;
        this.random = new Random(seed);
        this.history = history;
    }

    /** Runs the load and passes each operation to {@code history}. The same seed yields the same operations. */
    static void run(Store store, Load load, long seed, Consumer<Operation> history) {
        Clients clients = new Clients(store, load, seed, history);
        for (int process = 0; process < load.clients(); process++) {
            clients.think(process);
        }
        for (Event event = clients.events.poll(); event != null; event = clients.events.poll()) {
            clients.now = event.time();
            event.action().run();
        }
    }

    private void think(int process) {
        after(random.nextExponential() * load.thinkRatio(), () -> invoke(process));
    }

    private void invoke(int process) {
        if (invoked == load.requests()) {
            return;
        }
        invoked++;
        Request request = store.next(random);
        record(process, Type.INVOKE, request, request.value());
        double latency = random.nextExponential();
        double fate = random.nextDouble();
        if (fate < load.rejected()) {
            after(latency, () -> complete(process, request, new Response(Type.FAIL, request.value())));
        } else if (fate < load.rejected() + load.indeterminate() && !request.f().equals("read")) {
            if (random.nextBoolean()) {
                after(random.nextDouble(5), () -> store.apply(request));
            }
            after(3, () -> complete(process, request, new Response(Type.INFO, request.value())));
        } else {
            double outbound = random.nextDouble() * latency;
            after(outbound, () -> {
                Response response = store.apply(request);
                after(latency - outbound, () -> complete(process, request, response));
            });
        }
    }

    private void complete(int process, Request request, Response response) {
        record(process, response.type(), request, response.value());
        // As in Jepsen, a process never continues after an indeterminate operation.
        think(response.type() == Type.INFO ? process + load.clients() : process);
    }

    private void record(int process, Type type, Request request, @Nullable Object value) {
        history.accept(new Operation(recorded++, (long) now, process, type, request.f(), request.key(), value, null));
    }

    /** Schedules an action. The delay is in multiples of the mean latency. */
    private void after(double delay, Runnable action) {
        events.add(new Event(now + delay * MEAN_LATENCY_NANOS, scheduled++, action));
    }
}
