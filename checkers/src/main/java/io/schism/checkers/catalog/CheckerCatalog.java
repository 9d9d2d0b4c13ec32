package io.schism.checkers.catalog;

import io.schism.checkers.Checker;
import io.schism.checkers.IncrementalChecker;
import io.schism.checkers.UsageException;
import io.schism.checkers.catalog.CheckerOptions.Name;
import io.schism.checkers.internal.bank.Bank;
import io.schism.checkers.internal.bank.BankTotal;
import io.schism.checkers.internal.counter.CounterBounds;
import io.schism.checkers.internal.election.Election;
import io.schism.checkers.internal.fork.LongFork;
import io.schism.checkers.internal.ids.UniqueIds;
import io.schism.checkers.internal.lock.Fencing;
import io.schism.checkers.internal.lock.MutualExclusion;
import io.schism.checkers.internal.monotonic.Monotonic;
import io.schism.checkers.internal.queue.TotalQueue;
import io.schism.checkers.internal.saga.Saga;
import io.schism.checkers.internal.sequential.SequentialConsistency;
import io.schism.checkers.linear.Linearizable;
import io.schism.checkers.spi.progress.Liveness;
import io.schism.checkers.spi.set.FinalSet;
import io.schism.checkers.spi.set.SetFull;
import io.schism.checkers.txn.ListAppend;
import io.schism.checkers.txn.RwRegister;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Creates checkers by name. The name of a {@linkplain Models model} selects the linearizability checker for that model.
 * Each checker ignores the options that do not apply to it.
 */
public final class CheckerCatalog {
    private static final SortedMap<String, Entry> CHECKERS = checkers();

    private CheckerCatalog() {}

    /**
     * A checker factory.
     *
     * @param options the options that the checker uses
     */
    private record Entry(Set<Name> options, Function<CheckerOptions, Checker> factory) {
        private Entry(Function<CheckerOptions, Checker> factory) {
            this(Set.of(), factory);
        }
    }

    private static SortedMap<String, Entry> checkers() {
        SortedMap<String, Entry> checkers = new TreeMap<>();
        for (String model : Models.names()) {
            checkers.put(model, new Entry(Name.MODEL_OPTIONS, options -> linearizable(model, options)));
        }
        for (String model : List.of("register", "cas-register")) {
            checkers.put(
                    model,
                    new Entry(
                            Collections.unmodifiableSet(EnumSet.of(Name.INITIAL, Name.NULL_READ, Name.CONSISTENCY)),
                            options -> register(model, options)));
        }
        checkers.put(
                "list-append",
                new Entry(
                        Name.LIST_APPEND_OPTIONS,
                        options -> new ListAppend(options.isolation().build())));
        checkers.put(
                "rw-register",
                new Entry(
                        Name.RW_REGISTER_OPTIONS,
                        options -> new RwRegister(options.isolation().build())));
        checkers.put(
                "final-set",
                new Entry(Set.of(Name.INITIAL), options -> new FinalSet(new HashSet<>(initialElements(options)))));
        checkers.put(
                "set-full",
                new Entry(
                        Set.of(Name.INITIAL, Name.CONSISTENCY),
                        options -> new SetFull(requiresRealTime(options), new HashSet<>(initialElements(options)))));
        checkers.put(
                "total-queue", new Entry(Set.of(Name.INITIAL), options -> new TotalQueue(initialElements(options))));
        checkers.put("unique-ids", new Entry(options -> new UniqueIds()));
        checkers.put(
                "counter-bounds",
                new Entry(Set.of(Name.INITIAL), options -> new CounterBounds(initialInteger(options))));
        checkers.put("bank", new Entry(Name.BANK_OPTIONS, CheckerCatalog::bank));
        checkers.put("long-fork", new Entry(options -> new LongFork()));
        checkers.put("monotonic", new Entry(options -> new Monotonic(Monotonic.Scope.REALTIME)));
        checkers.put("monotonic-session", new Entry(options -> new Monotonic(Monotonic.Scope.SESSION)));
        checkers.put("lock", new Entry(options -> new MutualExclusion()));
        checkers.put("fencing", new Entry(options -> new Fencing()));
        checkers.put("election", new Entry(options -> new Election()));
        checkers.put("saga", new Entry(options -> new Saga()));
        checkers.put("liveness", new Entry(options -> Liveness.asGuarantee()));
        return Collections.unmodifiableSortedMap(checkers);
    }

    private static Checker linearizable(String model, CheckerOptions options) {
        return Linearizable.builder(Models.named(model))
                .initial(options.initial())
                .nullRead(options.nullRead())
                .build();
    }

    private static Checker register(String model, CheckerOptions options) {
        List<String> consistency = options.consistency();
        if (!List.of("linearizable", "sequential").containsAll(consistency)) {
            throw new UsageException(
                    "--consistency (" + String.join(",", consistency) + ") must be linearizable or sequential for "
                            + model + "; for transactions use --model rw-register");
        }
        return consistency.isEmpty() || consistency.contains("linearizable")
                ? linearizable(model, options)
                : new SequentialConsistency(Models.named(model), options.initial(), options.nullRead());
    }

    /** Returns the names of all checkers. */
    public static SortedSet<String> names() {
        return new TreeSet<>(CHECKERS.keySet());
    }

    /**
     * Creates the checker with the given name.
     *
     * @throws UsageException if the name is unknown or an option is invalid for this checker
     */
    public static Checker named(String name, CheckerOptions options) {
        return entry(name).factory().apply(options);
    }

    /**
     * Creates the checker with the given name and the default options, for use while a history is being recorded.
     *
     * @throws UsageException if the name is unknown, or if the checker needs the whole history
     */
    public static IncrementalChecker incremental(String name) {
        if (named(name, CheckerOptions.ofDefaults()) instanceof IncrementalChecker checker) {
            return checker;
        }
        throw new UsageException("checker '" + name + "' needs the whole history; use named() instead");
    }

    /**
     * Returns the options that the named checker uses.
     *
     * @throws UsageException if the name is unknown
     */
    public static Set<Name> optionsOf(String name) {
        return entry(name).options();
    }

    private static Entry entry(String name) {
        Entry entry = CHECKERS.get(name);
        if (entry == null) {
            throw new UsageException("unknown checker '" + name + "'; use one of: " + String.join(", ", names()));
        }
        return entry;
    }

    private static boolean requiresRealTime(CheckerOptions options) {
        if (!List.of("linearizable", "strict-serializable").containsAll(options.consistency())) {
            throw new UsageException("--consistency (" + String.join(",", options.consistency())
                    + ") must be linearizable for set-full; omit it to allow stale reads");
        }
        return !options.consistency().isEmpty();
    }

    private static List<Object> initialElements(CheckerOptions options) {
        if (options.initial() == null) {
            return List.of();
        }
        if (options.initial() instanceof List<?> elements && elements.stream().noneMatch(Objects::isNull)) {
            return List.copyOf(elements);
        }
        throw new UsageException(
                "initial value (" + options.initial() + ") must be a list of non-null elements, such as [1, 2]");
    }

    private static long initialInteger(CheckerOptions options) {
        if (options.initial() == null) {
            return 0;
        }
        if (options.initial() instanceof Long value) {
            return value;
        }
        throw new UsageException("initial value (" + options.initial() + ") must be an integer");
    }

    private static Checker bank(CheckerOptions options) {
        return options.initial() instanceof Long total
                ? new BankTotal(total, options.negativeBalances())
                : new Bank(initialBalances(options), options.negativeBalances());
    }

    private static Optional<Map<String, Long>> initialBalances(CheckerOptions options) {
        if (options.initial() == null) {
            return Optional.empty();
        }
        if (!(options.initial() instanceof Map<?, ?> map)) {
            throw new UsageException(
                    "initial value (" + options.initial()
                            + ") must be the total, such as 100, or a map from accounts to balances, such as {\"0\": 100, \"1\": 0}");
        }
        Map<String, Long> balances = new LinkedHashMap<>();
        map.forEach((account, balance) -> {
            if (!(balance instanceof Long amount)) {
                throw new UsageException(
                        "the initial balance of account " + account + " (" + balance + ") must be an integer");
            }
            balances.put(Bank.account(account), amount);
        });
        return Optional.of(balances);
    }
}
