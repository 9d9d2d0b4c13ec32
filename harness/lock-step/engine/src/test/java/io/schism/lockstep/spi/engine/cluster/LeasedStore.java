package io.schism.lockstep.spi.engine.cluster;

import io.schism.api.system.SystemOptions;
import io.schism.checkers.store.Entry;
import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Changes;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Grant;
import io.schism.checkers.store.StoreRequest.ListLeases;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreResponse;
import io.schism.checkers.store.StoreResponse.GetResult;
import io.schism.checkers.store.StoreResponse.LeaseList;
import io.schism.checkers.store.StoreResponse.LeaseResponse;
import io.schism.checkers.store.StoreResponse.WatchResponse;
import io.schism.lockstep.EmbeddedServers;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.SteppedStore;
import io.schism.lockstep.SteppedStore.Hash;
import io.schism.lockstep.SteppedStore.Watches;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.toy.ToyStore;
import io.schism.nemesis.control.Node;
import io.schism.workloads.client.RevisionedStore.Feature;
import io.schism.workloads.client.RevisionedStore.LeaseStore;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.spi.client.FilteredWatchStore;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A single node whose store has leases, watches and a retry cache. The setting {@code flaw} seeds a bug in one of them.
 */
public final class LeasedStore extends ToyStore {
    @Override
    public Servers lockStep(SystemOptions options) {
        EmbeddedServers servers = (EmbeddedServers) super.lockStep(options);
        return overriding(
                EmbeddedServers.class,
                servers,
                Map.of(
                        "storeSupport",
                                none -> Optional.of(new SteppedStore.Support(
                                        Set.of(LeaseStore.class, FilteredWatchStore.class),
                                        Set.of(Feature.PROGRESS, Feature.LEASE_LISTS, Feature.CURRENT_WATCHES),
                                        Optional.of(Duration.ofSeconds(10)))),
                        "drive",
                                arguments -> {
                                    NodeProcesses host = (NodeProcesses) arguments[1];
                                    State state = new State(
                                            host, servers.nodeSettings().get("flaw"));
                                    return overriding(
                                            LockStep.Driver.class,
                                            host.embed(servers, ClusterShape.nodes(1)),
                                            Map.of("store", none -> Optional.of(state), "poll", none -> state.poll()));
                                }));
    }

    private static <T> T overriding(Class<T> type, T target, Map<String, Function<Object[], Object>> methods) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> methods.containsKey(method.getName())
                        ? methods.get(method.getName()).apply(arguments)
                        : method.invoke(target, arguments)));
    }

    /** Each key is written once, and each lease has at most one key and a TTL of 3 s. */
    private static final class State implements SteppedStore, SteppedStore.Watches {
        private static final Duration TTL = Duration.ofSeconds(3);
        private static final StoreException UNAVAILABLE =
                new StoreException(StoreException.Kind.UNAVAILABLE, "no watches now", null);

        private final NodeProcesses host;
        private final String flaw;
        private int hiccups;
        private int hashes;
        private final List<Entry> events = new ArrayList<>();
        private final Map<String, Entry> keys = new TreeMap<>();
        private final Map<Long, Long> expiries = new TreeMap<>();
        private final Map<Long, StoreResponse> cache = new HashMap<>();
        private final Map<Long, Listener> watches = new TreeMap<>();

        State(NodeProcesses host, String flaw) {
            this.host = host;
            this.flaw = flaw;
        }

        boolean poll() {
            expiries.values().removeIf(expiry -> expiry <= host.state().elapsed() && !flaw.equals("immortal"));
            for (Entry entry : List.copyOf(keys.values())) {
                if (entry.lease() != 0 && !expiries.containsKey(entry.lease())) {
                    change(Entry.deletion(entry.key(), events.size() + 1L));
                }
            }
            if (flaw.equals("dropping") && host.state().elapsed() > 0) {
                watches.values().forEach(watch -> watch.failed(UNAVAILABLE));
                watches.clear();
            }
            return false;
        }

        private void change(Entry event) {
            events.add(event);
            keys.compute(event.key(), (key, old) -> event.deleted() ? null : event);
            watches.values().forEach(watch -> watch.received(new WatchResponse(events.size(), List.of(event))));
        }

        @Override
        public void execute(Node node, long id, StoreRequest request, Listener listener) {
            if (flaw.equals("unreadable") && request.equals(new Get(KeyRange.from("!")))) {
                return;
            }
            if (flaw.equals("no-local-reads") && request instanceof Get get && get.serializable()) {
                return;
            }
            if (flaw.equals("no-transactions") && request instanceof StoreRequest.Txn) {
                listener.failed(new StoreException(StoreException.Kind.INVALID_REQUEST, "bad transaction", null));
                return;
            }
            if (request instanceof Get get
                    && get.limit() > 0
                    && (flaw.equals("limitless") || (flaw.equals("hiccup") && hiccups++ == 0))) {
                listener.failed(new StoreException(StoreException.Kind.OTHER, "no limits", null));
                return;
            }
            listener.received(
                    flaw.equals("uncached") ? apply(request) : cache.computeIfAbsent(id, first -> apply(request)));
        }

        private StoreResponse apply(StoreRequest request) {
            long revision = events.size();
            if (request instanceof Put put) {
                change(new Entry(put.key(), revision + 1, put.value(), 1, revision + 1, put.lease()));
                return new StoreResponse.PutResult(revision + 1, null);
            } else if (request instanceof Get get) {
                List<Entry> found = keys.values().stream()
                        .filter(entry -> get.keys().contains(entry.key()))
                        .toList();
                return new GetResult(revision, found.size(), false, found);
            } else if (request instanceof ListLeases) {
                return new LeaseList(
                        revision, revision, flaw.equals("unlisted") ? List.of() : List.copyOf(expiries.keySet()), null);
            }
            long lease = (Long) request.json().get("lease");
            if (request instanceof Grant || !flaw.equals("unrenewed")) {
                expiries.put(lease, host.state().elapsed() + TTL.toNanos());
            }
            return new LeaseResponse(revision, lease, TTL.toSeconds(), 0);
        }

        @Override
        public Watches watches(Node node) {
            return this;
        }

        @Override
        public void create(long id, Changes watch, Listener listener) {
            if (flaw.equals("watchless") || (flaw.equals("joining") && hiccups++ == 0)) {
                listener.failed(UNAVAILABLE);
            } else if (watch.from() == 0) {
                watches.put(id, listener);
                // A late confirmation names the revision of the next write, which the watch delivers too.
                listener.received(new WatchResponse(events.size() + (flaw.equals("late") ? 1L : 0L), List.of()));
                if (flaw.equals("replaying")) {
                    listener.received(new WatchResponse(events.size(), List.copyOf(events)));
                }
            } else if (events.isEmpty() || !flaw.equals("mute")) {
                watches.put(id, listener);
                int skipped = flaw.equals("gap") ? 1 : 0;
                listener.received(new WatchResponse(
                        events.size(),
                        events.stream().skip(watch.from() - 1 + skipped).toList()));
            }
        }

        @Override
        public void requestHash(long id, long revision, Consumer<Hash> listener) {
            listener.accept(
                    switch (flaw) {
                        case "unhashed" -> new Hash(revision, 0, 0, OptionalLong.of(revision));
                        case "rehashing" -> new Hash(revision, 1, ++hashes, OptionalLong.empty());
                        case "compacting" -> new Hash(revision, ++hashes, hashes, OptionalLong.empty());
                        default -> new Hash(revision, 0, revision, OptionalLong.of(revision));
                    });
        }

        @Override
        public void cancel(long id) {
            watches.remove(id);
        }

        @Override
        public void close() {
            watches.clear();
        }

        @Override
        public void requestProgress() {
            if (flaw.equals("withholding") && hiccups++ == 0) {
                watches.values().stream().limit(1).forEach(Listener::progressWithheld);
            }
            if (!flaw.equals("deaf")) {
                watches.values().forEach(watch -> watch.received(new WatchResponse(events.size(), List.of())));
            }
        }
    }
}
