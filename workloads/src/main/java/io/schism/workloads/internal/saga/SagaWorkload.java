package io.schism.workloads.internal.saga;

import io.schism.checkers.Checker;
import io.schism.checkers.catalog.CheckerCatalog;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.Records;
import io.schism.workloads.FinalPhase;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.Transactions;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generators;
import io.schism.workloads.generate.Task;
import io.schism.workloads.spi.FinalReads;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;

/**
 * Places orders as three-step sagas with compensations, and settles unfinished orders by completing or compensating
 * them.
 */
public final class SagaWorkload implements SessionWorkload {
    private static final String PLACE = "place";
    private static final String SETTLE = "settle";
    private static final String INSPECT = "inspect";

    /**
     * The number of orders per settle or inspect operation in the final phase. At three reads per order, a batch fits
     * etcd's limit of 128 operations per transaction.
     */
    private static final long BATCH = 25;

    private static final int RECENT = 4;
    private static final int INSPECT_WINDOW = 5;

    @Override
    public String name() {
        return "saga";
    }

    @Override
    public Description description() {
        return new Description(
                "place orders in three steps, each with a compensation",
                "every order ends up either complete or fully compensated, and stays that way",
                "The steps are stock, payment and shipment, each in its own transaction. Any client may complete or"
                        + " compensate an order that another client left unfinished. The final phase settles all orders and then reads them",
                "steps that are lost, partially applied, or applied after the order was compensated",
                "isolation anomalies, because a saga exposes its intermediate steps by design",
                "range reads, historical reads, leases, watches");
    }

    @Override
    public List<Class<?>> requiredCapabilities() {
        return List.of(Transactions.class);
    }

    @Override
    public Client client(Session session) {
        return new SagaClient(new OrderStore(session.require(Transactions.class)));
    }

    /**
     * Half of the operations place orders, a third of which fail at some step. The rest settle or inspect recent
     * orders.
     */
    @Override
    public Generator generator(WorkloadOptions options) {
        return Generators.unfold(0L, (next, random) -> {
            if (next == 0 || random.nextBoolean()) {
                long failingStep = random.nextInt(3) == 0 ? 2 + random.nextInt(2) : 0;
                return Task.of(PLACE, new TreeMap<>(Map.of("order", next, "refusedAt", failingStep)))
                        .then(next + 1);
            }
            long order = Math.max(0, next - 1 - random.nextInt(RECENT));
            Task task = random.nextBoolean()
                    ? range(SETTLE, order, order + 1)
                    : range(INSPECT, Math.max(0, order - INSPECT_WINDOW), order + 1);
            return task.then(next);
        });
    }

    /** Returns a task for the orders in {@code [from, to)}. */
    private static Task range(String f, long from, long to) {
        return Task.of(f, new TreeMap<>(Map.of("from", from, "to", to)));
    }

    @Override
    public FinalPhase finalPhase(WorkloadOptions options) {
        AtomicLong orders = new AtomicLong();
        return FinalPhase.of(
                operation -> {
                    if (operation.f().equals(PLACE)) {
                        orders.accumulateAndGet(order(operation) + 1, Math::max);
                    }
                },
                () -> Generators.phases(
                        FinalReads.onAnyNode(batches(SETTLE, orders.get()), options.nodes()),
                        FinalReads.onAnyNode(batches(INSPECT, orders.get()), options.nodes())));
    }

    private static long order(Operation operation) {
        return operation.value() instanceof Map<?, ?> value && value.get("order") instanceof Long order ? order : -1;
    }

    private static List<Task> batches(String f, long orders) {
        return LongStream.rangeClosed(0, (orders - 1) / BATCH)
                .mapToObj(batch -> range(f, batch * BATCH, (batch + 1) * BATCH))
                .toList();
    }

    @Override
    public List<Checker> checkers(CheckerOptions options) {
        return List.of(CheckerCatalog.named("saga", options));
    }

    private record SagaClient(OrderStore orders) implements Client {
        @Override
        public Outcome invoke(Operation invocation) {
            Map<?, ?> value = (Map<?, ?>) Objects.requireNonNull(invocation.value(), "value");
            return switch (invocation.f()) {
                case PLACE -> place(number(value, "order"), (int) number(value, "refusedAt"));
                case SETTLE -> {
                    orders.settle(number(value, "from"), number(value, "to"));
                    yield Outcome.ok(value);
                }
                case INSPECT -> Outcome.ok(Records.toJson(orders.inspect(number(value, "from"), number(value, "to"))));
                default -> throw Client.unknownOperation(invocation);
            };
        }

        private Outcome place(long order, int failingStep) {
            if (!orders.begin(order)) {
                return Outcome.fail("order was aborted before it started");
            }
            String end = StoreException.afterWrite(() -> orders.finish(order, OrderStore.State.STARTED, failingStep))
                    .map(completed -> completed ? "whole" : "undone")
                    .orElse("gone");
            return Outcome.ok(new TreeMap<>(Map.of("order", order, "end", end)));
        }

        private static long number(Map<?, ?> value, String name) {
            return (Long) Objects.requireNonNull(value.get(name), name);
        }

        @Override
        public boolean readOnly(Operation invocation) {
            return invocation.f().equals(INSPECT);
        }
    }
}
