package io.schism.workloads.internal.bank;

import io.schism.checkers.Checker;
import io.schism.checkers.catalog.CheckerCatalog;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.workloads.FinalPhase;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.RevisionedStore;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.Transactions;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generators;
import io.schism.workloads.generate.Task;
import io.schism.workloads.spi.FinalReads;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Transfers money between accounts and checks that the total is preserved. */
public final class BankWorkload implements SessionWorkload {
    public static final int ACCOUNTS = 8;

    static final String TRANSFER = "transfer";
    static final String READ = "read";

    private static final int MAX_AMOUNT = 5;
    private static final Task READ_ALL = Task.of(READ, null);

    private final boolean guarded;

    private BankWorkload(boolean guarded) {
        this.guarded = guarded;
    }

    /** Returns the {@code bank} workload, whose transfers fail if an account was modified concurrently. */
    public static BankWorkload guarded() {
        return new BankWorkload(true);
    }

    /**
     * Returns {@code bank-naive}, a teaching workload whose transfers ignore concurrent updates, which makes it invalid
     * on every system.
     */
    public static BankWorkload naive() {
        return new BankWorkload(false);
    }

    @Override
    public String name() {
        return guarded ? "bank" : "bank-naive";
    }

    @Override
    public Description description() {
        return guarded
                ? new Description(
                        "transfer money between accounts in guarded transactions, and read all balances at once",
                        "the total is constant, no balance is negative, and acknowledged transfers take effect",
                        "A transfer reads two balances and writes the new ones only if neither has changed since the read",
                        "partially applied transactions, lost updates, and read skew",
                        "stale reads, because an old snapshot has the correct total too",
                        "deletes, historical reads, leases, watches")
                : Description.ofLesson(
                        "transfer money by reading two balances and writing two new ones without a guard",
                        "the same as for `bank`",
                        "Each request is atomic, but the transfer is not: it overwrites changes made between its read and its"
                                + " write. A valid run only means that too few transfers overlapped");
    }

    @Override
    public List<Class<?>> requiredCapabilities() {
        return List.of(Transactions.class);
    }

    @Override
    public Client client(Session session) {
        return new BankClient(session.require(Transactions.class), guarded);
    }

    /**
     * Starts with one successful read, so that the history shows the initial balances. An adapter's own operations are
     * tried one by one, in this order, so its transfers need not wait for that read.
     */
    @Override
    public Generator generator(WorkloadOptions options) {
        return options.supports(Transactions.class) || options.supports(RevisionedStore.class)
                ? Generators.phases(Generators.untilOk(Generators.always(READ_ALL)), readsAndTransfers())
                : Generators.sequence(Generators.once(READ_ALL), readsAndTransfers());
    }

    /** Returns an even mix of reads and transfers between two distinct accounts. */
    private static Generator readsAndTransfers() {
        return Generators.repeat(random -> {
            if (random.nextBoolean()) {
                return READ_ALL;
            }
            long from = random.nextInt(ACCOUNTS);
            long to = (from + 1 + random.nextInt(ACCOUNTS - 1)) % ACCOUNTS;
            long amount = 1L + random.nextInt(MAX_AMOUNT);
            return Task.of(TRANSFER, new TreeMap<>(Map.of("from", from, "to", to, "amount", amount)));
        });
    }

    @Override
    public FinalPhase finalPhase(WorkloadOptions options) {
        return FinalPhase.of(FinalReads.onEveryNode(List.of(READ_ALL), options.nodes()));
    }

    @Override
    public Set<CheckerOptions.Name> checkerOptions() {
        return CheckerOptions.Name.BANK_OPTIONS;
    }

    @Override
    public List<Checker> checkers(CheckerOptions options) {
        return List.of(CheckerCatalog.named("bank", options));
    }
}
