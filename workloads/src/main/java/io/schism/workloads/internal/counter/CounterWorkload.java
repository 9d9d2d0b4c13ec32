package io.schism.workloads.internal.counter;

import io.schism.checkers.Checker;
import io.schism.checkers.catalog.CheckerCatalog;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.Operation;
import io.schism.workloads.FinalPhase;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.KeyValue.Versioned;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.Transactions;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generators;
import io.schism.workloads.generate.Task;
import io.schism.workloads.internal.value.Numbers;
import io.schism.workloads.spi.FinalReads;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;

/**
 * Increments counters, and checks that every read lies between the sum of the acknowledged increments and the sum of
 * all that may have been applied.
 */
public final class CounterWorkload implements SessionWorkload {
    private static final String ADD = "add";
    private static final String READ = "read";
    private static final int COUNTERS = 5;
    private static final int MAX_INCREMENT = 5;

    @Override
    public String name() {
        return "counter";
    }

    @Override
    public Description description() {
        return new Description(
                "increment counters and read them",
                "every read lies between the sum of the acknowledged increments and the sum of all that may have been applied",
                "Increments are guarded transactions on a few counters. The final phase reads every counter from every node",
                "lost or duplicated increments, and stale reads",
                "small errors after many indeterminate increments, because each of them widens the bounds",
                "deletes, multi-key reads, historical reads, leases, watches");
    }

    @Override
    public List<Class<?>> requiredCapabilities() {
        return List.of(Transactions.class);
    }

    @Override
    public Client client(Session session) {
        return new CounterClient(session.require(Transactions.class));
    }

    @Override
    public Generator generator(WorkloadOptions options) {
        return Generators.repeat(random -> {
            Long counter = (long) random.nextInt(COUNTERS);
            return random.nextBoolean()
                    ? new Task(READ, counter, null)
                    : new Task(ADD, counter, 1L + random.nextInt(MAX_INCREMENT));
        });
    }

    @Override
    public FinalPhase finalPhase(WorkloadOptions options) {
        return FinalPhase.of(FinalReads.onEveryNode(
                LongStream.range(0, COUNTERS)
                        .mapToObj(counter -> new Task(READ, counter, null))
                        .toList(),
                options.nodes()));
    }

    @Override
    public Set<CheckerOptions.Name> checkerOptions() {
        return Set.of(CheckerOptions.Name.INITIAL);
    }

    @Override
    public List<Checker> checkers(CheckerOptions options) {
        return List.of(CheckerCatalog.named("counter-bounds", options), FinalReads.ofKeys(READ));
    }

    /** Increments a counter with a read followed by a compare-and-set. A missing counter counts as 0. */
    private record CounterClient(Transactions store) implements Client {
        @Override
        public Outcome invoke(Operation invocation) {
            String key = "counter" + invocation.key();
            return switch (invocation.f()) {
                case READ -> Outcome.ok(value(store.get(key)));
                case ADD -> add(key, (Long) Objects.requireNonNull(invocation.value(), "amount"));
                default -> throw Client.unknownOperation(invocation);
            };
        }

        private Outcome add(String key, Long amount) {
            Optional<Versioned> before = StoreException.beforeWrite(() -> store.get(key));
            if (!(value(before) instanceof Long number)) {
                return Outcome.fail("counter is not a number: " + value(before));
            }
            boolean added = store.replace(key, before, String.valueOf(number + amount));
            return added ? Outcome.ok(amount) : Outcome.conflict("concurrent update");
        }

        private static Object value(Optional<Versioned> read) {
            return read.map(found -> Numbers.of(found.value())).orElse(0L);
        }

        @Override
        public boolean readOnly(Operation invocation) {
            return invocation.f().equals(READ);
        }
    }
}
