package io.schism.workloads.kubernetes;

import io.schism.checkers.history.Operation;
import io.schism.checkers.replay.Comparison;
import io.schism.checkers.replay.StoreAnswer.Decided;
import io.schism.checkers.replay.StoreRequest.Compact;
import io.schism.checkers.replay.StoreRequest.Get;
import io.schism.checkers.replay.StoreRequest.Put;
import io.schism.checkers.replay.StoreRequest.Txn;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.GuardedObjects;
import io.schism.workloads.client.GuardedObjects.Attempt;
import io.schism.workloads.client.KeyValue.Versioned;
import io.schism.workloads.client.Leases;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.Pages;
import io.schism.workloads.client.PositionedStore;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StreamedRanges;
import io.schism.workloads.client.Transactions;
import io.schism.workloads.client.Watches;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** Sends the store requests of a Kubernetes API server. Writes are guarded by the revisions in its watch cache. */
final class ApiServer implements Client {
    private static final String COMPACTION = "compact_rev_key";
    /** The number of failed guards after which a write returns a conflict. */
    private static final int TRIES = 3;

    private final Session session;
    private final GuardedObjects objects;
    private final WatchCache cache;
    /** The lease shared by new objects, or 0 if there is none. */
    private long shared;
    /** The version of the compaction key when this server last saw it. */
    private long compactions;
    /** The number of list requests so far. */
    private int lists;
    /** The store's revision at this server's previous compaction round. */
    private long lastRound;

    ApiServer(Session session) {
        this.session = session;
        this.objects = session.need(GuardedObjects.class);
        this.cache = new WatchCache(session.need(Pages.class), session.need(Watches.class), Requests.PREFIX);
    }

    @Override
    public Outcome invoke(Operation invocation) {
        Map<?, ?> value = (Map<?, ?>) Objects.requireNonNull(invocation.value(), "value");
        return switch (invocation.f()) {
            case Requests.CREATE -> create(value);
            case Requests.UPDATE, Requests.DELETE -> change(value);
            case Requests.LIST -> list();
            case Requests.CACHED_LIST -> cachedList();
            case Requests.COMPACT -> compact();
            default -> throw Client.unknown(invocation);
        };
    }

    private Outcome create(Map<?, ?> wanted) {
        String key = String.valueOf(wanted.get("key"));
        long lease = wanted.get("lease") instanceof Long number ? number : 0;
        if (lease != shared && lease != 0) {
            StoreException.harmless(() -> {
                session.need(Leases.class).grantAll(List.of(lease), Requests.LEASE);
                return lease;
            });
            shared = lease;
        }
        Attempt attempt = objects.create(key, String.valueOf(wanted.get("value")), lease);
        return attempt.done()
                ? Outcome.ok(with(wanted, "revision", attempt.revision()))
                : Outcome.fail("object already exists");
    }

    /**
     * Updates or deletes an object, guarded by its cached revision. If that is stale, retries with the returned one.
     */
    private Outcome change(Map<?, ?> wanted) {
        StoreException.harmless(cache::begin);
        String key = String.valueOf(wanted.get("key"));
        Optional<Versioned> before = Optional.ofNullable(cache.objects().get(key));
        for (int i = 0; i < TRIES && before.isPresent(); i++) {
            long expected = before.get().revision();
            Attempt attempt = wanted.get("value") instanceof String text
                    ? objects.update(key, text, expected)
                    : objects.delete(key, expected);
            if (attempt.done()) {
                return Outcome.ok(with(with(wanted, "expected", expected), "revision", attempt.revision()));
            }
            before = attempt.found();
        }
        return Outcome.fail(before.isPresent() ? "conflict: too many concurrent updates" : "object not found");
    }

    private static Map<String, Object> with(Map<?, ?> wanted, String name, long number) {
        Map<String, Object> value = new TreeMap<>();
        wanted.forEach((field, what) -> value.put(String.valueOf(field), what));
        value.put(name, number);
        return value;
    }

    /** Lists all objects, alternating between pagination and streaming if the store supports both. */
    private Outcome list() {
        Optional<StreamedRanges> streams = session.ability(StreamedRanges.class).filter(any -> lists++ % 2 == 1);
        WatchCache.Listing listing = streams.map(each -> WatchCache.Listing.of(each.stream(Requests.PREFIX)))
                .orElseGet(cache::list);
        return Outcome.ok(Map.of("at", listing.revision(), "objects", values(listing.objects())));
    }

    private static Map<String, Object> values(Map<String, Versioned> objects) {
        Map<String, Object> values = new TreeMap<>();
        objects.forEach((key, versioned) -> values.put(key, versioned.value()));
        return values;
    }

    /** Fetches the store's current revision, waits for the cache to reach it, and lists from the cache. */
    private Outcome cachedList() {
        long from = cache.begin();
        long newest = objects.newest(Requests.PREFIX);
        Map<String, Object> value = new TreeMap<>(Map.of(
                "key",
                Requests.PREFIX,
                "prefix",
                true,
                "previous",
                true,
                "from",
                from,
                "responses",
                cache.follow(newest)));
        if (cache.revision() >= newest) {
            value.put("at", cache.revision());
            value.put("objects", values(cache.objects()));
        }
        return Outcome.ok(value);
    }

    /**
     * Competes with the other servers for the compaction key. The winner compacts up to the revision of its previous
     * round, so that the other servers' watches can continue.
     */
    private Outcome compact() {
        long version = compactions;
        Decided result = session.need(Transactions.class)
                .run(new Txn(
                        List.of(Comparison.versionIs(COMPACTION, version)),
                        List.of(new Put(COMPACTION, String.valueOf(lastRound))),
                        List.of(new Get(COMPACTION))));
        long upTo = lastRound;
        lastRound = result.position();
        if (!result.succeeded()) {
            compactions = Versioned.read(result.answers().get(0))
                    .map(Versioned::version)
                    .orElse(0L);
            return Outcome.fail("another server won the compaction round");
        }
        compactions = version + 1;
        if (upTo > 0) {
            var unused = StoreException.halfway(
                    () -> session.need(PositionedStore.class).answer(new Compact(upTo)));
        }
        return Outcome.ok(Map.of("compacted", upTo));
    }

    @Override
    public boolean readOnly(Operation invocation) {
        return invocation.f().equals(Requests.LIST) || invocation.f().equals(Requests.CACHED_LIST);
    }

    @Override
    public void close() {
        cache.close();
    }
}
