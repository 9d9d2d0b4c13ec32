package io.schism.workloads.internal.ids;

import io.schism.checkers.Checker;
import io.schism.checkers.catalog.CheckerCatalog;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.Operation;
import io.schism.workloads.FinalPhase;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.KeyValue;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.Session;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generators;
import io.schism.workloads.generate.Task;
import io.schism.workloads.spi.check.ConditionalChecker;
import java.util.List;

/** Uses the revisions of writes as unique IDs. */
public final class UniqueIdsWorkload implements SessionWorkload {
    private static final String GENERATE = "generate";
    private static final int KEYS = 5;
    private static final int FINAL_ATTEMPTS = 8;

    @Override
    public String name() {
        return "unique-ids";
    }

    @Override
    public Description description() {
        return new Description(
                "write a key and use the returned revision as an ID",
                "no ID is issued twice, and IDs increase in real-time order",
                "Fencing tokens and sequence numbers are often generated this way. In the final phase every client generates one more ID",
                "two leaders that both accept writes, and a store that was rolled back",
                "writes that are lost later, and any anomaly in reads",
                "anything but puts");
    }

    @Override
    public List<Class<?>> requiredCapabilities() {
        return List.of(KeyValue.class);
    }

    @Override
    public Client client(Session session) {
        return new UniqueIdsClient(session.require(KeyValue.class));
    }

    /** Emits ID requests without a history key, because all processes and store keys share one ID sequence. */
    @Override
    public Generator generator(WorkloadOptions options) {
        return Generators.repeat(random -> Task.of(GENERATE, (long) random.nextInt(KEYS)));
    }

    /** Requests one more ID per thread, which reveals whether the store rolled back at the very end of the run. */
    @Override
    public FinalPhase finalPhase(WorkloadOptions options) {
        return FinalPhase.of(
                Generators.eachThread(Generators.untilOk(Generators.limit(FINAL_ATTEMPTS, generator(options)))));
    }

    /** Checks that IDs are unique and, for numeric IDs in histories that Schism recorded, that they increase. */
    @Override
    public List<Checker> checkers(CheckerOptions options) {
        if (!options.ownRun()) {
            return List.of(CheckerCatalog.incremental("unique-ids")); // IDs in imported histories need not increase
        }
        return List.of(
                CheckerCatalog.incremental("unique-ids"),
                new ConditionalChecker.Incremental(
                        operation -> operation.type() == Operation.Type.OK && operation.value() instanceof Long,
                        CheckerCatalog.incremental("monotonic")));
    }

    private record UniqueIdsClient(KeyValue store) implements Client {
        @Override
        public Outcome invoke(Operation invocation) {
            if (!invocation.f().equals(GENERATE)) {
                throw Client.unknownOperation(invocation);
            }
            return Outcome.ok(store.put("id" + invocation.value(), String.valueOf(invocation.process())));
        }

        @Override
        public boolean readOnly(Operation invocation) {
            return false;
        }
    }
}
