package io.schism.ratis.spi.node;

import io.schism.api.application.Application;
import io.schism.api.application.RaftLibrary;
import io.schism.checkers.store.StoreRequest;
import io.schism.statemachine.Route;
import io.schism.statemachine.WireFormat;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.Message;

/**
 * A correct state machine that accepts the requests of any application. It stores the hash of each command under one
 * key, which every query reads. Thread-safe.
 */
public final class HashingStore extends ReplicatedStore {
    private static final String KEY = "last";

    private HashingStore(Path directory) {
        super(directory, NodeOptions.SnapshotFiles.NO_DIGEST, false);
    }

    /** Returns this state machine as an application without generators. */
    public static Application<?> application(RaftLibrary<HashingStore> library) {
        return new Application<>(library, HashingStore::new)
                .named("key-value")
                .state(HashingStore::store)
                // Snapshots leave out the history.
                .ignore("digests", "changes", "historyChars", "compactedIndex");
    }

    @Override
    byte[] apply(long index, byte[] command) {
        return super.apply(index, encode(new StoreRequest.Put(KEY, Integer.toHexString(Arrays.hashCode(command)))));
    }

    @Override
    public CompletableFuture<Message> query(Message request) {
        return super.query(StateMachineProbe.message(encode(new StoreRequest.Get(KEY))));
    }

    static byte[] encode(StoreRequest request) {
        return WireFormat.request(request.readOnly() ? Route.READ : Route.WRITE, request.f(), request.json());
    }
}
