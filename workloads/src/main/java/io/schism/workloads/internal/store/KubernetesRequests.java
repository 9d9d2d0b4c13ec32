package io.schism.workloads.internal.store;

import io.schism.checkers.store.Comparison;
import io.schism.checkers.store.Entry;
import io.schism.checkers.store.EventFilter;
import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Delete;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Grant;
import io.schism.checkers.store.StoreRequest.Part;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.checkers.store.StoreResponse;
import io.schism.checkers.store.StoreResponse.GetResult;
import io.schism.checkers.store.WatchOptions;
import io.schism.workloads.client.RevisionedStore;
import io.schism.workloads.client.RevisionedStore.StreamingStore;
import io.schism.workloads.client.Session;
import io.schism.workloads.internal.store.KnownState.ClientState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** Builds the requests that a Kubernetes API server sends to its store: mostly lists and updates of a few objects. */
final class KubernetesRequests {
    private static final String PREFIX = RequestMix.KUBERNETES.prefix;

    static final Get LIST = new Get(KeyRange.prefix(PREFIX));

    /** The lease that new objects share. It is never kept alive. */
    private static final Grant LEASE = new Grant(5);

    private static final long LEASE_REUSE_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final int LEASED_OBJECTS = 6;
    private static final int PAGE_SIZE = 5;

    private KubernetesRequests() {}

    /** Returns a client's next request. A write is guarded by the last known mod_revision, which may be stale. */
    static StoreRequest next(KnownState known, int client, long time, RandomGenerator random) {
        int draw = random.nextInt(100);
        if (draw < 30) {
            return LIST;
        }
        if (draw < 40 && known.store.leases()) {
            // An object that expires, like a Kubernetes Event.
            ClientState state = known.clients[client];
            return state.lease() == 0 || time - state.granted() > LEASE_REUSE_NANOS
                    ? LEASE
                    : create(known, PREFIX + "event" + random.nextInt(LEASED_OBJECTS), state.lease());
        }
        int number = random.nextInt(KnownState.KEYS);
        String key = PREFIX + KnownState.key(number);
        Entry cached = known.latest[number];
        if (draw < 45 || cached == null || cached.deleted()) {
            return create(known, key, 0);
        }
        StoreRequest write = draw < 55 ? new Delete(key) : new Put(key, "v" + known.values++);
        return new Txn(
                List.of(Comparison.modRevisionIs(key, cached.modRevision())), List.of(write), List.of(new Get(key)));
    }

    /** Returns the watch that feeds a watch cache. A store without past revisions has no prev_kv either. */
    static WatchOptions watch(StoreCapabilities store) {
        return new WatchOptions(LIST.keys(), store.history(), 0, EventFilter.ALL, true);
    }

    private static Txn create(KnownState known, String key, long lease) {
        return Txn.of(new Put(key, "v" + known.values++, lease, false)).onlyIf(Comparison.modRevisionIs(key, 0));
    }

    /** Executes each {@link #LIST} in pages, or every second one as a stream if possible. Not thread-safe. */
    static final class PagingStore implements RevisionedStore {
        private final RevisionedStore store;
        private final Optional<StreamingStore> streams;
        private int lists;

        PagingStore(Session session) {
            this.store = session.require(RevisionedStore.class);
            this.streams = session.capability(StreamingStore.class);
        }

        @Override
        public StoreResponse execute(StoreRequest request) {
            if (!request.equals(LIST)) {
                return store.execute(request);
            }
            if (streams.isPresent() && lists++ % 2 == 1) {
                return streams.get().stream(LIST.keys());
            }
            GetResult page = page(PREFIX, 0);
            long revision = page.revision();
            List<Entry> all = new ArrayList<>(page.entries());
            while (page.more() && !page.entries().isEmpty()) {
                page = page(all.getLast().key() + '\0', revision);
                all.addAll(page.entries());
            }
            return new GetResult(revision, all.size(), false, all);
        }

        private GetResult page(String first, long revision) {
            KeyRange rest = new KeyRange(first, LIST.keys().end());
            return (GetResult) store.execute(new Get(rest, revision, PAGE_SIZE, null, Part.ENTRIES, false));
        }
    }
}
