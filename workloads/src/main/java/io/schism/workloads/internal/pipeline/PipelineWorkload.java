package io.schism.workloads.internal.pipeline;

import io.schism.checkers.Checker;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.Operation;
import io.schism.checkers.store.StoreRequest.Append;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreResponse;
import io.schism.workloads.FinalPhase;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.KeyValue.Versioned;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.Pipeline;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generators;
import io.schism.workloads.generate.Task;
import io.schism.workloads.internal.value.Numbers;
import io.schism.workloads.spi.FinalReads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Streams numbered appends through a {@link Pipeline}, and checks that each is applied once and in order. */
public final class PipelineWorkload implements SessionWorkload {
    /** The name of this workload. */
    public static final String NAME = "pipeline";

    private static final long APPENDS_PER_KEY = 64;

    /** Spreads the appends of a key over time, so that a fault separates the committed from the unsent ones. */
    private static final Duration SEND_INTERVAL = Duration.ofMillis(10);

    private static final FinalReads FINAL_READS = FinalReads.ofKeys(PipelineOrder.READ);

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public boolean pinsClients() {
        return false;
    }

    @Override
    public Description description() {
        return new Description(
                "append numbers to a list without waiting for the responses, and then read the list",
                "no append is applied twice, and acknowledged appends are applied in the order of sending",
                "The client library finds the leader and retries. One operation is " + APPENDS_PER_KEY
                        + " appends to a new key. Targeted faults drop responses, and then replace the leader or"
                        + " restart all nodes from snapshots. See [Test Ratis' client](../how-to/test-a-client-library.md#test-ratis-client)",
                "retries that are applied twice or overtaken by later writes, and lost writes",
                "stale reads, because reads go through the log",
                "deletes, transactions, historical reads, leases, watches");
    }

    @Override
    public List<Class<?>> requiredCapabilities() {
        return List.of(Pipeline.class);
    }

    @Override
    public Client client(Session session) {
        return new PipelineClient(session.require(Pipeline.class));
    }

    /** Returns 0, because each client paces its appends. */
    @Override
    public double defaultRate() {
        return 0;
    }

    @Override
    public int defaultProcessesPerNode() {
        return 2;
    }

    @Override
    public boolean defaultsToTargetedFaults() {
        return true;
    }

    @Override
    public boolean testsClients() {
        return true;
    }

    @Override
    public String scenarios() {
        return NAME;
    }

    @Override
    public Generator generator(WorkloadOptions options) {
        return Generators.perKey(
                1,
                Long.MAX_VALUE,
                number -> number,
                key -> Generators.sequence(
                        Generators.once(Task.of(PipelineOrder.APPEND, APPENDS_PER_KEY)),
                        Generators.once(Task.of(PipelineOrder.READ, null))));
    }

    @Override
    public FinalPhase finalPhase(WorkloadOptions options) {
        return FINAL_READS.phase(options, 1, keys -> new Task(PipelineOrder.READ, keys.get(0), null));
    }

    @Override
    public List<Checker> checkers(CheckerOptions options) {
        return List.of(new PipelineOrder(), FINAL_READS);
    }

    private record PipelineClient(Pipeline pipeline) implements Client {
        @Override
        public Outcome invoke(Operation invocation) {
            String key = "list" + invocation.key();
            return switch (invocation.f()) {
                case PipelineOrder.APPEND -> append(key, (Long) Objects.requireNonNull(invocation.value(), "count"));
                case PipelineOrder.READ ->
                    Outcome.ok(Numbers.list(
                            Versioned.read(pipeline.send(new Get(key)).get())));
                default -> throw Client.unknownOperation(invocation);
            };
        }

        /** Any failure leaves the outcome open, because the other appends may have been applied. */
        private Outcome append(String key, long count) {
            return StoreException.afterWrite(() -> {
                List<Supplier<StoreResponse>> responses = new ArrayList<>();
                for (long element = 0; element < count; element++) {
                    LockSupport.parkNanos(SEND_INTERVAL.toNanos());
                    responses.add(pipeline.send(new Append(key, String.valueOf(element))));
                }
                for (Supplier<StoreResponse> response : responses) {
                    var _ = response.get();
                }
                return Outcome.ok(count);
            });
        }

        @Override
        public boolean readOnly(Operation invocation) {
            return invocation.f().equals(PipelineOrder.READ);
        }
    }
}
