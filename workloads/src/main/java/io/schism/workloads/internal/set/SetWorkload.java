package io.schism.workloads.internal.set;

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
import io.schism.workloads.client.WatchableStore;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generators;
import io.schism.workloads.generate.Task;
import io.schism.workloads.internal.value.Numbers;
import io.schism.workloads.spi.FinalReads;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Adds elements to sets and reads them, from the store or from a cache. */
public final class SetWorkload implements SessionWorkload {
    static final String ADD = "add";
    static final String READ = "read";

    /** The source that serves reads. */
    private enum Source {
        STORE,
        CACHE,
        /** A client-side cache that is not reloaded when the watch events that it missed have been compacted. */
        NAIVE_CACHE
    }

    private final Source source;

    private SetWorkload(Source source) {
        this.source = source;
    }

    /** Returns the {@code set} workload, which stores each set under one key. */
    public static SetWorkload stored() {
        return new SetWorkload(Source.STORE);
    }

    /** Returns the {@code cache} workload, whose clients cache all sets and watch for changes. */
    public static SetWorkload cached() {
        return new SetWorkload(Source.CACHE);
    }

    /**
     * Returns {@code cache-naive}, a teaching workload whose clients have a deliberate bug: they ignore missed events.
     */
    public static SetWorkload naivelyCached() {
        return new SetWorkload(Source.NAIVE_CACHE);
    }

    @Override
    public String name() {
        return switch (source) {
            case STORE -> "set";
            case CACHE -> "cache";
            case NAIVE_CACHE -> "cache-naive";
        };
    }

    @Override
    public Description description() {
        return switch (source) {
            case STORE -> storeDescription();
            case CACHE ->
                new Description(
                        "cache all sets, keep the cache current with a watch, and read from the cache",
                        "a cache that has applied every event is complete",
                        "Before a read, the client fetches the store's current revision and waits for all events up to it. If the"
                                + " node has compacted the events that the cache needs, the client reloads the cache",
                        "events that a node omits or delivers too late, including after it installs a snapshot",
                        "duplicated or reordered events",
                        "deletes, compare-and-set, historical reads, leases");
            case NAIVE_CACHE ->
                new Description(
                        "behave as in `cache`, but ignore missed events",
                        "a cache that has applied every event is complete",
                        "If the node has compacted the events that the cache needs, the client skips them",
                        "nothing about the system. This is a lesson: the bug is in the client, and it appears when a node installs a"
                                + " snapshot (`ratis` with a small `snapshot-threshold`)",
                        "",
                        "",
                        true);
        };
    }

    private static Description storeDescription() {
        return new Description(
                "add elements to sets with compare-and-set, and read them",
                "no acknowledged element is lost, and no read is stale",
                "Each set is stored under one key. The final phase reads every set from every node",
                "elements that are lost, vanish and reappear, appear twice or were never added, and stale reads",
                "reordered additions",
                "deletes, multi-key reads, historical reads, leases, watches");
    }

    @Override
    public List<Class<?>> requiredCapabilities() {
        return source == Source.STORE ? List.of(Transactions.class) : List.of(WatchableStore.class);
    }

    @Override
    public Client client(Session session) {
        return source == Source.STORE
                ? new SetClient(session.require(Transactions.class))
                : new CachingClient(session.require(WatchableStore.class), source == Source.CACHE);
    }

    /**
     * Mixes adds and reads evenly, and moves on to a new set after a while, because every read returns the whole set.
     * In the cached variants, reading threads never add: an indeterminate add would crash the process and discard its
     * cache.
     */
    @Override
    public Generator generator(WorkloadOptions options) {
        Generator adds =
                Generators.unfold(0L, (next, random) -> Task.of(ADD, next).then(next + 1));
        Generator reads = Generators.always(Task.of(READ, null));
        int threads = options.threadsPerKey();
        Generator mixed = source == Source.STORE || threads == 1
                ? Generators.mix(adds, reads)
                : Generators.reserve(threads / 2, reads, adds);
        return Generators.perKey(
                threads, Long.MAX_VALUE, number -> number, key -> Generators.limit(options.operationsPerKey(), mixed));
    }

    @Override
    public FinalPhase finalPhase(WorkloadOptions options) {
        return FinalReads.ofKeys(READ).phase(options, 1, keys -> new Task(READ, keys.get(0), null));
    }

    @Override
    public Set<CheckerOptions.Name> checkerOptions() {
        return Set.of(CheckerOptions.Name.INITIAL);
    }

    @Override
    public List<Checker> checkers(CheckerOptions options) {
        return List.of(
                CheckerCatalog.named("set-full", options.withConsistency(List.of("linearizable"))),
                FinalReads.ofKeys(READ));
    }

    /** Adds an element by reading the whole set and extending it with a compare-and-set. */
    private record SetClient(Transactions store) implements Client {
        @Override
        public Outcome invoke(Operation invocation) {
            String key = "set" + invocation.key();
            return switch (invocation.f()) {
                case READ -> Outcome.ok(Numbers.list(store.get(key)));
                case ADD -> add(key, Objects.requireNonNull(invocation.value(), "element"));
                default -> throw Client.unknownOperation(invocation);
            };
        }

        private Outcome add(String key, Object element) {
            Optional<Versioned> before = StoreException.beforeWrite(() -> store.get(key));
            boolean added = store.replace(key, before, Numbers.extended(before, element));
            return added ? Outcome.ok(element) : Outcome.conflict("concurrent update");
        }

        @Override
        public boolean readOnly(Operation invocation) {
            return invocation.f().equals(READ);
        }
    }
}
