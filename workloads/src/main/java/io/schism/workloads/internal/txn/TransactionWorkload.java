package io.schism.workloads.internal.txn;

import io.schism.checkers.Checker;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.txn.IsolationOptions;
import io.schism.checkers.txn.ListAppend;
import io.schism.checkers.txn.RwRegister;
import io.schism.workloads.FinalPhase;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.TransactionShape;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.Transactions;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generators;
import io.schism.workloads.generate.Task;
import io.schism.workloads.internal.value.Numbers;
import io.schism.workloads.spi.FinalReads;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/** Runs multi-key transactions and checks that they are strictly serializable. */
public final class TransactionWorkload implements SessionWorkload {

    private static final FinalReads FINAL_READS = new FinalReads(MicroOperation::keys, MicroOperation::isReadOnly);
    private static final String UNSENT = "deletes, historical reads, leases, watches";

    private final boolean appends;

    private TransactionWorkload(boolean appends) {
        this.appends = appends;
    }

    /** Returns the {@code append} workload, whose transactions append to and read lists. */
    public static TransactionWorkload append() {
        return new TransactionWorkload(true);
    }

    /** Returns the {@code wr} workload, whose transactions write and read registers. */
    public static TransactionWorkload wr() {
        return new TransactionWorkload(false);
    }

    @Override
    public String name() {
        return appends ? "append" : "wr";
    }

    @Override
    public Description description() {
        return appends
                ? new Description(
                        "append to and read several lists in one transaction",
                        "strict serializability",
                        "A read returns all earlier appends, from which the checker infers the order of writes",
                        "nearly every isolation anomaly: lost appends and updates, dirty and aborted reads, write"
                                + " skew, stale reads and cycles of any kind, each reported with the transactions involved",
                        "phantoms, because there are no predicate reads",
                        UNSENT)
                : new Description(
                        "write and read several registers in one transaction",
                        "strict serializability",
                        "Writes are blind: plain puts without a read",
                        "lost writes, dirty, aborted and stale reads, and cycles among transactions",
                        "anomalies that depend on the order of two writes with no read between them; `append` finds more",
                        UNSENT);
    }

    @Override
    public List<Class<?>> requiredCapabilities() {
        return List.of(Transactions.class);
    }

    @Override
    public Client client(Session session) {
        Transactions transactions = session.require(Transactions.class);
        if (!appends) {
            return new TransactionClient(transactions, Numbers::orNull);
        }
        return transactions.supportsAppend()
                ? new TransactionClient(transactions, Numbers::list)
                : new GuardedAppendClient(transactions);
    }

    /**
     * Generates transactions with an even mix of reads and writes over a small set of active keys. Keys are chosen
     * exponentially (the first gets half of the operations, the next a quarter, and so on), so that only some are
     * contended. A key is replaced once it reaches its write limit.
     */
    @Override
    public Generator generator(WorkloadOptions options) {
        List<Key> first = new ArrayList<>();
        for (long key = 0; key < options.transactions().keys(); key++) {
            first.add(new Key(key, 0));
        }
        return Generators.unfold(
                new Keys(first, first.size()), (keys, random) -> transaction(options.transactions(), keys, random));
    }

    private Task.Then<Keys> transaction(TransactionShape shape, Keys before, RandomGenerator random) {
        List<Key> keys = new ArrayList<>(before.inUse());
        long next = before.next();
        List<List<?>> operations = new ArrayList<>();
        Set<Long> written = new HashSet<>();
        for (int remaining = 1 + random.nextInt(shape.longest()); remaining > 0; remaining--) {
            int index = Math.min(keys.size() - 1, Long.numberOfTrailingZeros(random.nextLong()));
            Key key = keys.get(index);
            // etcd rejects transactions that put the same key twice.
            boolean reads = random.nextBoolean() || written.contains(key.number());
            if (reads) {
                operations.add(new MicroOperation(MicroOperation.READ, key.number(), null).toHistoryValue());
                continue;
            }
            long value = key.writes() + 1;
            String write = appends ? MicroOperation.APPEND : MicroOperation.WRITE;
            operations.add(new MicroOperation(write, key.number(), value).toHistoryValue());
            if (!appends) {
                written.add(key.number());
            }
            keys.set(index, value < shape.writesPerKey() ? new Key(key.number(), value) : new Key(next++, 0));
        }
        return Task.of("txn", List.copyOf(operations)).then(new Keys(List.copyOf(keys), next));
    }

    /** The active keys, and the number of the next new key. */
    private record Keys(List<Key> inUse, long next) {}

    /** A key and its write count. The count is also the last value written, so values are unique per key. */
    private record Key(long number, long writes) {}

    /** Reads all keys in read-only transactions of the maximum length used in the main phase. */
    @Override
    public FinalPhase finalPhase(WorkloadOptions options) {
        return FINAL_READS.phase(
                options,
                options.transactions().longest(),
                keys -> Task.of(
                        "txn",
                        keys.stream()
                                .map(key -> new MicroOperation(MicroOperation.READ, key, null).toHistoryValue())
                                .toList()));
    }

    @Override
    public Set<CheckerOptions.Name> checkerOptions() {
        return appends ? CheckerOptions.Name.LIST_APPEND_OPTIONS : CheckerOptions.Name.RW_REGISTER_OPTIONS;
    }

    /**
     * Returns the transaction checker and the final-read coverage check. For {@code wr}, the checker assumes
     * linearizable keys and writes-follow-reads only under strict serializability, because weaker models guarantee
     * neither.
     */
    @Override
    public List<Checker> checkers(CheckerOptions options) {
        IsolationOptions.Builder isolation = options.isolation();
        if (appends) {
            return List.of(new ListAppend(isolation.build()), FINAL_READS);
        }
        if (options.consistency().isEmpty() || options.consistency().contains("strict-serializable")) {
            isolation.linearizableKeys(true).wfrKeys(true);
        }
        return List.of(new RwRegister(isolation.build()), FINAL_READS);
    }
}
