package io.schism.ratis.internal.node;

import io.schism.api.application.Application;
import io.schism.api.application.RaftLibrary;
import io.schism.checkers.store.StoreRequest;
import io.schism.statemachine.Route;
import io.schism.statemachine.WireFormat;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.Message;

/** Schism's own applications on Ratis. Thread-safe. */
public final class StoreApplication {
    private StoreApplication() {}

    /** Returns the key-value store. In a cluster, workloads take the place of its generators. */
    static Application<ReplicatedStore> of(
            RaftLibrary<ReplicatedStore> library, Application.StateMachineFactory<ReplicatedStore> factory) {
        return withoutRequests(library, factory)
                .command(
                        "put", (any, state) -> encode(new StoreRequest.Put(any.name(), Integer.toString(any.upTo(99)))))
                .command(
                        "append",
                        (any, state) -> encode(new StoreRequest.Append(any.name(), Integer.toString(any.upTo(99)))))
                .command("delete", (any, state) -> encode(new StoreRequest.Delete(any.name())))
                .query("get", (any, state) -> encode(new StoreRequest.Get(any.name())));
    }

    /** Returns a correct application that accepts the requests of any other. */
    public static Application<?> control(RaftLibrary<ReplicatedStore> library) {
        return withoutRequests(library, HashingStore::new);
    }

    private static Application<ReplicatedStore> withoutRequests(
            RaftLibrary<ReplicatedStore> library, Application.StateMachineFactory<ReplicatedStore> factory) {
        return new Application<>(library, factory)
                .named("key-value")
                .state(ReplicatedStore::store)
                // Snapshots leave out the history.
                .ignore("digests", "changes", "historyChars", "compactedIndex");
    }

    private static byte[] encode(StoreRequest request) {
        return WireFormat.request(request.readOnly() ? Route.READ : Route.WRITE, request.f(), request.json());
    }

    /** Stores the hash of each command under one key, which every query reads. */
    private static final class HashingStore extends ReplicatedStore {
        private static final String KEY = "last";

        HashingStore(Path directory) {
            super(directory, NodeOptions.SnapshotFiles.NO_DIGEST, false);
        }

        @Override
        byte[] apply(long index, byte[] command) {
            return super.apply(index, encode(new StoreRequest.Put(KEY, Integer.toHexString(Arrays.hashCode(command)))));
        }

        @Override
        public CompletableFuture<Message> query(Message request) {
            return super.query(StateMachineProbe.message(encode(new StoreRequest.Get(KEY))));
        }
    }
}
