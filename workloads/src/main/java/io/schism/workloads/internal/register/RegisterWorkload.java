package io.schism.workloads.internal.register;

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
import io.schism.workloads.internal.value.Numbers;
import io.schism.workloads.spi.FinalReads;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;

/** Reads, writes and compare-and-sets on many independent registers, each of which must be linearizable. */
public final class RegisterWorkload implements SessionWorkload {
    static final String READ = "read";
    private static final String WRITE = "write";
    private static final String CAS = "cas";

    /** A small range of values, so that compare-and-set succeeds reasonably often. */
    static final int VALUES = 5;

    private static final FinalReads FINAL_READS = FinalReads.ofKeys(READ);

    @Override
    public String name() {
        return "register";
    }

    @Override
    public Description description() {
        return new Description(
                "read, write and compare-and-set many registers",
                "each register is linearizable",
                "Each key is read and written through every node. When a node recovers from an outage, clients reread the"
                        + " keys that it served before",
                "stale reads, lost writes, split brain, a compare-and-set with several winners, and failed writes that take effect",
                "anomalies that involve several keys; use a transactional workload for those",
                "deletes, multi-key reads, historical reads, leases, watches");
    }

    @Override
    public List<Class<?>> requiredCapabilities() {
        return List.of(KeyValue.class);
    }

    @Override
    public Client client(Session session) {
        return new RegisterClient(session.require(KeyValue.class));
    }

    /**
     * Half of a key's threads read, and the others mix writes and compare-and-sets 1:2. Thread {@code i} is connected
     * to node {@code i mod nodes}, so with two threads per node, every node has a reader and a writer for each key. A
     * stale leader on either side of a partition is thus read while writes go elsewhere. With fewer threads, each
     * thread both reads and writes.
     */
    @Override
    public Generator generator(WorkloadOptions options) {
        int threads = options.threadsPerKey();
        Generator keys = Generators.perKey(
                threads, Long.MAX_VALUE, number -> number, key -> oneKey(options, threads, (Long) key));
        return new ReadsAfterOutage(new RivalWrites(keys, null));
    }

    /**
     * Returns the generator for one key. Its length varies by 10%, so that groups do not all switch keys at once. The
     * key is also retired after too many crashed processes, because each leaves an operation open forever and doubles
     * the cost of the check.
     */
    private static Generator oneKey(WorkloadOptions options, int threads, long key) {
        double jitter = 0.9 + 0.2 * new SplittableRandom(options.seed() ^ (key + 1) * 0x9E3779B97F4A7C15L).nextDouble();
        long operations = Math.max(1, Math.round(options.operationsPerKey() * jitter));
        Generator reads = Generators.always(Task.of(READ, null));
        Generator mixed = threads < 2 * options.nodes()
                ? Generators.mix(reads, writes())
                : Generators.reserve((threads + 1) / 2, reads, writes());
        return Generators.limit(operations, Generators.processLimit(2 * threads + 2, mixed));
    }

    private static Generator writes() {
        return Generators.repeat(random -> {
            Long value = (long) random.nextInt(VALUES);
            if (random.nextInt(3) == 0) {
                return Task.of(WRITE, value);
            }
            return Task.of(CAS, List.of((long) random.nextInt(VALUES), value));
        });
    }

    @Override
    public FinalPhase finalPhase(WorkloadOptions options) {
        return FINAL_READS.phase(options, 1, keys -> new Task(READ, keys.get(0), null));
    }

    @Override
    public Set<CheckerOptions.Name> checkerOptions() {
        return CheckerOptions.Name.MODEL_OPTIONS;
    }

    @Override
    public List<Checker> checkers(CheckerOptions options) {
        return List.of(CheckerCatalog.named("cas-register", options), FINAL_READS);
    }

    /** Stores register values as decimal integers. */
    private record RegisterClient(KeyValue store) implements Client {
        @Override
        public Outcome invoke(Operation invocation) {
            String key = "r" + invocation.key();
            return switch (invocation.f()) {
                case READ -> Outcome.ok(Numbers.orNull(store.get(key)));
                case WRITE -> {
                    store.put(key, String.valueOf(invocation.value()));
                    yield Outcome.ok(invocation.value());
                }
                case CAS -> {
                    List<?> values = (List<?>) Objects.requireNonNull(invocation.value(), "value of a cas");
                    boolean succeeded =
                            store.compareAndSet(key, String.valueOf(values.get(0)), String.valueOf(values.get(1)));
                    yield succeeded ? Outcome.ok(invocation.value()) : Outcome.fail("value did not match");
                }
                default -> throw Client.unknownOperation(invocation);
            };
        }

        @Override
        public boolean readOnly(Operation invocation) {
            return invocation.f().equals(READ);
        }
    }
}
