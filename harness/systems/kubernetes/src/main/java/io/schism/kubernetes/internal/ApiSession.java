package io.schism.kubernetes.internal;

import io.schism.checkers.replay.Entry;
import io.schism.checkers.replay.KeyRange;
import io.schism.checkers.replay.StoreRequest;
import io.schism.checkers.replay.StoreRequest.Delete;
import io.schism.checkers.replay.StoreRequest.Get;
import io.schism.checkers.replay.StoreRequest.Put;
import io.schism.checkers.replay.StoreRequest.Txn;
import io.schism.checkers.replay.StoreResponse;
import io.schism.checkers.replay.StoreResponse.DeleteResult;
import io.schism.checkers.replay.StoreResponse.GetResult;
import io.schism.checkers.replay.StoreResponse.PutResult;
import io.schism.checkers.replay.StoreResponse.TxnResult;
import io.schism.checkers.replay.WatchOptions;
import io.schism.kubernetes.internal.ApiClient.Response;
import io.schism.workloads.client.FilteredWatchStore;
import io.schism.workloads.client.RevisionedStore.StreamingStore;
import io.schism.workloads.client.RevisionedStore.TransactionalStore;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import io.schism.workloads.client.WatchableStore;
import io.schism.workloads.client.WatchableStore.WatchStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Translates the requests of the {@code kubernetes} workload into those of one API server. The watch of all keys, from
 * which the checker replays the store, goes to etcd instead, because an API server forgets events when it restarts.
 * Not thread-safe.
 */
final class ApiSession implements TransactionalStore, StreamingStore, FilteredWatchStore {
    private static final int NOT_FOUND = 404;
    private static final int CONFLICT = 409;

    private final ApiClient client;
    private final WatchableStore etcd;

    /** The server's {@code continue} token for the most recent list; empty after the last page. */
    private String continueToken = "";

    ApiSession(ApiClient client, WatchableStore etcd) {
        this.client = client;
        this.etcd = etcd;
    }

    @Override
    public StoreResponse execute(StoreRequest request) {
        if (request instanceof Get get) {
            return list(get);
        }
        if (request instanceof Put put) {
            return put(put);
        }
        if (request instanceof Txn txn
                && txn.comparisons().size() == 1
                && txn.then().size() == 1) {
            StoreResponse written =
                    write(txn.then().get(0), (Long) txn.comparisons().get(0).operand());
            return new TxnResult(written.revision(), true, List.of(written));
        }
        throw new StoreException(Kind.UNSUPPORTED, "an API server cannot " + request, null);
    }

    /** Creates or replaces an object unconditionally. */
    private StoreResponse put(Put put) {
        Response response = client.call("PUT", path(put.key()), ApiObject.updateBody(put, 0));
        return response.status() == NOT_FOUND ? write(put, 0) : new PutResult(revision(response), null);
    }

    /** Puts or deletes an object whose mod_revision must be {@code expected}, which is 0 if it must not exist. */
    private StoreResponse write(StoreRequest write, long expected) {
        if (write instanceof Put put) {
            Response response = expected == 0
                    ? client.call("POST", ApiObject.PATH, ApiObject.createBody(put))
                    : client.call("PUT", path(put.key()), ApiObject.updateBody(put, expected));
            return new PutResult(revision(response), null);
        }
        Response response =
                client.call("DELETE", path(((Delete) write).keys().first()), ApiObject.deleteBody(expected));
        return new DeleteResult(revision(response), 1, List.of());
    }

    private static long revision(Response write) {
        if (write.status() == CONFLICT || write.status() == NOT_FOUND) {
            throw new StoreException(Kind.CONFLICT, "the object has changed", null);
        }
        return write.object().revision();
    }

    private static String path(String key) {
        return ApiObject.PATH + "/" + ApiObject.name(key);
    }

    /** Returns a page. A read at a revision is the next page of the last list, to whose revision its token pins it. */
    private GetResult list(Get get) {
        String next = get.at() == 0 ? "" : "&continue=" + URLEncoder.encode(continueToken, StandardCharsets.UTF_8);
        ApiObject list = client.call("GET", ApiObject.PATH + "?limit=" + get.limit() + next, "")
                .object();
        List<Entry> entries = list.items().stream()
                .map(ApiObject::entry)
                .filter(entry -> get.keys().end() != null || get.keys().contains(entry.key()))
                .toList();
        continueToken = list.metadata().nextPage();
        return new GetResult(list.revision(), entries.size(), !continueToken.isEmpty(), entries);
    }

    @Override
    public GetResult stream(KeyRange keys) {
        return ApiWatch.list(client);
    }

    /** Watches all objects. Revision 1 is the empty store, and resource version 0 would mean "any". */
    @Override
    public WatchStream watch(long from, WatchOptions watched) {
        return new ApiWatch(client, Math.max(1, from - 1));
    }

    @Override
    public WatchStream watch(long from) {
        return etcd.watch(from).map(ApiObject::stored);
    }
}
