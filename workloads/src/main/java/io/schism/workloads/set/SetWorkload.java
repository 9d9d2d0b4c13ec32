package io.schism.workloads.set;

import io.schism.checkers.Checker;
import io.schism.checkers.catalog.CheckerCatalog;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.workloads.FinalReads;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.KeyValue.Versioned;
import io.schism.workloads.client.Numbers;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.PositionedStore;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.Transactions;
import io.schism.workloads.generate.Generator;
import io.schism.workloads.generate.Generators;
import io.schism.workloads.generate.Task;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Adds elements to sets and reads them, from the store or from a cache. */
public final class SetWorkload implements SessionWorkload {
    static final String ADD = "add";
    static final String READ = "read";

    /** Where reads are answered. */
    private enum Source {
        STORE,
        CACHE,
        /** One that goes on when it has missed changes. */
        CARELESS_CACHE
    }

    private final Source source;

    private SetWorkload(Source source) {
        this.source = source;
    }

    /** Each set is one key of the store. */
    public static SetWorkload stored() {
        return new SetWorkload(Source.STORE);
    }

    /** Clients keep all sets in a cache and follow the changes. */
    public static SetWorkload cached() {
        return new SetWorkload(Source.CACHE);
    }

    /** The same, but nobody thought of changes that can be missed. */
    public static SetWorkload carelesslyCached() {
        return new SetWorkload(Source.CARELESS_CACHE);
    }

    @Override
    public String name() {
        return switch (source) {
            case STORE -> "set";
            case CACHE -> "cache";
            case CARELESS_CACHE -> "cache-naive";
        };
    }

    @Override
    public Description description() {
        return switch (source) {
            case STORE -> ofStore();
            case CACHE ->
                new Description(
                        "keep a cache of all sets, follow the changes on their node, and read from it",
                        "a cache that has received all changes is complete",
                        "Before a read, the client asks the store for its newest revision and waits for all changes up to it. If the node no longer"
                                + " has the changes that the cache needs, the client loads everything again",
                        "changes that a node does not send, or sends too late, also after it has received a snapshot",
                        "changes that are sent twice or in the wrong order",
                        "deletions, compare-and-set, old revisions, leases");
            case CARELESS_CACHE ->
                new Description(
                        "do the same as for `cache`, but ignore that they have missed changes",
                        "a cache that has received all changes is complete",
                        "If the node no longer has the changes that the cache needs, the client continues with the next ones",
                        "nothing about the system. This is a lesson: the mistake is in the client, and shows when a node has received a"
                                + " snapshot (`ratis`, with a small `snapshot-threshold`)",
                        "",
                        "",
                        true);
        };
    }

    private static Description ofStore() {
        return new Description(
                "add elements to sets with compare-and-set, and read them",
                "nothing acknowledged is lost, nothing read is stale",
                "Each set is one key that holds all its elements. At the end every set is read again, from every node",
                "acknowledged elements that are lost, disappear and return, appear twice or were never added; stale reads",
                "a wrong order of additions",
                "deletions, reads of several keys, old revisions, leases, watches");
    }

    @Override
    public List<Class<?>> needs() {
        return source == Source.STORE ? List.of(Transactions.class) : List.of(PositionedStore.class);
    }

    @Override
    public Client client(Session session) {
        return source == Source.STORE
                ? new SetClient(session.need(Transactions.class))
                : new CachingClient(session.need(PositionedStore.class), source == Source.CACHE);
    }

    /**
     * As many additions as reads, on one set after another: every read carries the whole set, so it must not grow for ever. Who has a cache only reads: an
     * addition without an answer ends its process, and the next one would begin with a new cache.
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
    public Generator finalGenerator(WorkloadOptions options, History main) {
        return FinalReads.everywhere(
                FinalReads.ofKeys(READ).used(main).stream()
                        .map(key -> new Task(READ, key, null))
                        .toList(),
                options.nodes());
    }

    @Override
    public Set<CheckerOptions.Name> checkerOptions() {
        return Set.of(CheckerOptions.Name.INITIAL);
    }

    @Override
    public List<Checker> checkers(CheckerOptions options) {
        return List.of(CheckerCatalog.named("set-full", options.withConsistency(List.of("linearizable"))));
    }

    /** Adds by reading the whole set and comparing-and-setting it to a longer one. */
    private record SetClient(Transactions store) implements Client {
        @Override
        public Outcome invoke(Operation invocation) {
            String key = "set" + invocation.key();
            return switch (invocation.f()) {
                case READ -> Outcome.ok(Numbers.list(store.get(key)));
                case ADD -> add(key, Objects.requireNonNull(invocation.value(), "element"));
                default -> throw Client.unknown(invocation);
            };
        }

        private Outcome add(String key, Object element) {
            Optional<Versioned> before = StoreException.harmless(() -> store.get(key));
            boolean added = store.replace(key, before, Numbers.extended(before, element));
            return added ? Outcome.ok(element) : Outcome.conflict("another was faster");
        }

        @Override
        public boolean readOnly(Operation invocation) {
            return invocation.f().equals(READ);
        }
    }
}
