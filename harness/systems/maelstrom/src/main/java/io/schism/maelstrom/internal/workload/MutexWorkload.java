package io.schism.maelstrom.internal.workload;

import io.schism.checkers.Checker;
import io.schism.checkers.catalog.CheckerCatalog;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.Operation;
import io.schism.maelstrom.internal.bus.NodeClient;
import io.schism.maelstrom.internal.bus.ResponseSchema;
import io.schism.workloads.FinalPhase;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.Session;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generators;
import io.schism.workloads.generate.Task;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The {@code lock} workload: clients compete for a single lock. This workload is not part of Maelstrom. */
final class MutexWorkload implements MaelstromWorkload {
    private static final String ACQUIRE = "acquire";
    private static final String RELEASE = "release";
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(50);
    private static final Duration FINAL_PHASE_TIMEOUT = Duration.ofSeconds(10);

    @Override
    public String name() {
        return "lock";
    }

    @Override
    public Description description() {
        return new Description(
                "acquire and release one lock",
                "no two clients hold the lock at the same time",
                "Requests are `acquire` and `release`, with the client's name in `client`. Responses are"
                        + " `acquire_ok` and `release_ok`, or error 22 while another client holds the lock. The lock"
                        + " does not expire; a client releases it when it gives up",
                "mutual exclusion violations",
                "unfair ordering of waiting clients",
                "any other request");
    }

    @Override
    public Generator generator(WorkloadOptions options) {
        return Generators.eachProcess(Generators.cycle(Integer.MAX_VALUE, acquireAndRelease()));
    }

    private static Generator acquireAndRelease() {
        return Generators.sequence(
                Generators.untilOk(Generators.delay(RETRY_INTERVAL, Generators.always(Task.of(ACQUIRE, null)))),
                Generators.once(Task.of(RELEASE, null)));
    }

    /** Lets every client acquire and release the lock one last time. */
    @Override
    public FinalPhase finalPhase(WorkloadOptions options) {
        return FinalPhase.of(Generators.timeLimit(FINAL_PHASE_TIMEOUT, Generators.eachThread(acquireAndRelease())));
    }

    @Override
    public Client client(Session session) {
        return new LockClient(session.require(NodeClient.class));
    }

    @Override
    public Outcome execute(NodeClient node, Operation invocation) {
        String type = invocation.f();
        return node.call(type, Map.of("client", node.name()), ResponseSchema.of(type + "_ok"))
                .outcome(false, response -> Outcome.ok(null));
    }

    @Override
    public List<Checker> checkers(CheckerOptions options) {
        return List.of(CheckerCatalog.incremental("lock"));
    }

    /**
     * A client that always releases the lock on close, because after a lost response it may hold the lock without
     * knowing.
     */
    private final class LockClient implements Client {
        private final NodeClient node;

        LockClient(NodeClient node) {
            this.node = node;
        }

        @Override
        public Outcome invoke(Operation invocation) {
            return execute(node, invocation);
        }

        @Override
        public boolean readOnly(Operation invocation) {
            return false;
        }

        @Override
        public void close() {
            node.send(RELEASE, Map.of("client", node.name()));
        }
    }
}
