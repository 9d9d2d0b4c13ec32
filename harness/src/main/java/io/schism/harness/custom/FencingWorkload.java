package io.schism.harness.custom;

import io.schism.checkers.Checker;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.Operation;
import io.schism.checkers.lock.Fencing;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.Session;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generators;
import io.schism.workloads.generate.Task;
import java.time.Duration;
import java.util.List;

/**
 * Acquires locks in a user-defined system and checks that their tokens are valid fencing tokens.
 *
 * @param prefix the prefix of this run's lock names
 */
record FencingWorkload(String prefix) implements SessionWorkload {
    static final String NAME = "fencing";
    private static final String ACQUIRE = "acquire";
    private static final int LOCKS = 4;
    private static final Duration TURN = Duration.ofSeconds(2);

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Description description() {
        return new Description(
                "take a lock, note its fencing token, and release it",
                "each token of a lock is greater than all before it",
                "All clients want the same lock for two seconds, then the next one. So each lock is unused most of the time",
                "tokens that begin again after a quiet time or a change of leader",
                "two holders at the same time",
                "anything but locks");
    }

    @Override
    public List<Class<?>> needs() {
        return List.of(ClusterClient.class);
    }

    /** Returns a low rate: lock acquisitions are serialized, so extra requests would only queue. */
    @Override
    public double usualRate() {
        return 20;
    }

    @Override
    public Client client(Session session) {
        ClusterClient client = session.need(ClusterClient.class);
        return new Client() {
            @Override
            public Outcome invoke(Operation invocation) {
                return ClientAnswer.of(client, ACQUIRE, List.of(prefix + invocation.key()), Outcome::ok);
            }

            @Override
            public boolean readOnly(Operation invocation) {
                return false;
            }
        };
    }

    @Override
    public Generator generator(WorkloadOptions options) {
        return Generators.perKey(
                options.concurrency(),
                Long.MAX_VALUE,
                turn -> turn % LOCKS,
                lock -> Generators.timeLimit(TURN, Generators.always(Task.of(ACQUIRE, null))));
    }

    @Override
    public List<Checker> checkers(CheckerOptions options) {
        return List.of(new Fencing());
    }
}
