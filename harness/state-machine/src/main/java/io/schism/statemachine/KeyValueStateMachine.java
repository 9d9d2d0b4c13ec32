package io.schism.statemachine;

import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Changes;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.statemachine.spi.StateMachineClient;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;

/**
 * A key-value store for a Raft library to replicate. Requests and responses are opaque byte arrays that
 * {@link StateMachineClient} creates and reads. Every response carries a log index as its revision, which lets the
 * {@code store} workload check it exactly.
 *
 * <p>The state is kept in memory, so a restarted node needs the library to load a snapshot and replay the log.
 * Deterministic and thread-safe.
 */
public final class KeyValueStateMachine {
    private static final int DEFAULT_SNAPSHOT_HISTORY_BYTES = 2_000_000;

    private final KeyValueStore store = new KeyValueStore();
    private final int snapshotHistoryBytes;

    /** Creates an empty state machine whose snapshots include about 2 MB of recent changes. */
    public KeyValueStateMachine() {
        this(DEFAULT_SNAPSHOT_HISTORY_BYTES);
    }

    /**
     * Creates an empty state machine.
     *
     * @param snapshotHistoryBytes the approximate size of the recent changes that a snapshot includes. A node that
     *     loads the snapshot can deliver these changes to watches, and reports older ones as compacted.
     */
    public KeyValueStateMachine(int snapshotHistoryBytes) {
        this.snapshotHistoryBytes = snapshotHistoryBytes;
    }

    /**
     * Applies a committed log entry and returns the response for the client. Call this on every node, in log order.
     *
     * @param index the entry's log index: at least 1, and the same on every node. Indexes may have gaps.
     * @param command a request whose route is {@link Route#WRITE} or {@link Route#READ}
     * @throws IllegalArgumentException if the index is below 1 or the bytes are not such a request
     */
    public byte[] apply(long index, byte[] command) {
        if (index < 1) {
            throw new IllegalArgumentException(
                    "log index (" + index + ") must be at least 1; add 1 if the library counts from 0");
        }
        WireFormat.WireCall call = WireFormat.call(command);
        StoreRequest request = StoreRequest.of(call.f(), call.arguments());
        try {
            return WireFormat.success(store.apply(index, command, request).json());
        } catch (StoreException e) {
            // Only a read of a compacted revision gets here, because the client sends no write that can fail.
            return failure(e.kind(), String.valueOf(e.getMessage()));
        }
    }

    /**
     * Answers a request from the node's current state and returns the response for the client.
     *
     * @param query a request whose route is {@link Route#READ} or {@link Route#LOCAL}
     * @throws IllegalArgumentException if the bytes are not such a request
     */
    public byte[] read(byte[] query) {
        WireFormat.WireCall call = WireFormat.call(query);
        if (call.f().equals(WireFormat.INSPECT) && call.arguments() instanceof Long index) {
            return WireFormat.success(inspect(index));
        }
        StoreRequest request = StoreRequest.of(call.f(), call.arguments());
        if (request instanceof Changes changes) {
            return store.changes(changes.from())
                    .map(response -> WireFormat.success(response.json()))
                    .orElseGet(() -> failure(Kind.COMPACTED, "revision " + changes.from() + " has been compacted"));
        }
        try {
            return WireFormat.success(store.read(request).json());
        } catch (StoreException e) {
            return failure(e.kind(), String.valueOf(e.getMessage()));
        }
    }

    /** Returns the applied index, followed by the digest at the index if the node has it. */
    private List<Long> inspect(long index) {
        long applied = appliedIndex();
        Optional<Long> digest = index > applied ? Optional.empty() : digestAt(index);
        return digest.map(value -> List.of(applied, value)).orElse(List.of(applied));
    }

    /** Writes a snapshot of the state after the last {@link #apply}. Flushes the stream, but does not close it. */
    public void save(OutputStream out) throws IOException {
        DataOutputStream data = new DataOutputStream(new BufferedOutputStream(out));
        store.save(data, snapshotHistoryBytes);
        data.flush();
    }

    /**
     * Replaces the state with a snapshot that {@link #save} wrote on any node. May read beyond the end of the
     * snapshot, and does not close the stream.
     *
     * @throws IOException if the snapshot is truncated; the state is then undefined
     */
    public void load(InputStream in) throws IOException {
        store.load(new DataInputStream(new BufferedInputStream(in)));
    }

    /** Returns the index of the last applied request, or 0 if there is none. */
    public long appliedIndex() {
        return store.lastAppliedIndex();
    }

    /**
     * Returns a hash of all requests up to a log index and of the resulting state, or empty if it is no longer
     * retained. It is the same on all nodes that have applied that index.
     */
    public Optional<Long> digestAt(long index) {
        return store.digestAt(index);
    }

    /** Returns a request that changes nothing, for confirming leadership by committing it. */
    public static byte[] noOp() {
        Get get = new Get("barrier");
        return WireFormat.request(Route.WRITE, get.f(), get.json());
    }

    /**
     * Returns the response for a request that the library did not complete.
     *
     * @param kind {@link Kind#NOT_LEADER} only if the request never entered the log; if in doubt, use
     *     {@link Kind#UNAVAILABLE}, which leaves the outcome of a write open
     */
    public static byte[] failure(Kind kind, String message) {
        return WireFormat.failure(kind, message);
    }
}
