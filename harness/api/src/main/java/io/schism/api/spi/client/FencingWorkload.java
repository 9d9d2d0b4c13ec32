package io.schism.api.spi.client;

import io.schism.api.cluster.ClusterClient;
import io.schism.checkers.Checker;
import io.schism.checkers.catalog.CheckerCatalog;
import io.schism.checkers.catalog.CheckerOptions;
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
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Acquires locks in a user-defined system and checks that their tokens are valid fencing tokens.
 *
 * @param prefix the prefix of this run's lock names
 */
record FencingWorkload(String prefix) implements SessionWorkload, UserWorkload {
    static final String NAME = "fencing";
    private static final String ACQUIRE = "acquire";
    private static final int LOCKS = 4;
    private static final Duration TIME_PER_LOCK = Duration.ofSeconds(2);

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Description description() {
        return new Description(
                "acquire a lock, record its fencing token, and release it",
                "the fencing tokens of each lock increase strictly",
                "All clients contend for one lock for 2 s and then move to the next, so each lock is idle most of the time",
                "tokens that are reset after an idle period or a leader change",
                "two clients holding a lock at the same time",
                "all operations other than locking");
    }

    @Override
    public List<Class<?>> requiredCapabilities() {
        return List.of(ClusterClient.class);
    }

    /** Returns a low rate: lock acquisitions are serialized, so extra requests would only queue. */
    @Override
    public double defaultRate() {
        return 20;
    }

    @Override
    public Client client(Session session) {
        ClusterClient client = session.require(ClusterClient.class);
        return ClientOutcomes.client(
                invocation -> ClientOutcomes.of(client, ACQUIRE, List.of(prefix + invocation.key()), Outcome::ok));
    }

    @Override
    public Optional<String> expectedInsteadOf(String operation, @Nullable Object value) {
        return value instanceof Long ? Optional.empty() : Optional.of("the fencing token as a number");
    }

    @Override
    public Generator generator(WorkloadOptions options) {
        return Generators.perKey(
                options.concurrency(),
                Long.MAX_VALUE,
                turn -> turn % LOCKS,
                lock -> Generators.timeLimit(TIME_PER_LOCK, Generators.always(Task.of(ACQUIRE, null))));
    }

    @Override
    public List<Checker> checkers(CheckerOptions options) {
        return List.of(CheckerCatalog.incremental("fencing"));
    }
}
