package io.schism.workloads.client;

import io.schism.checkers.replay.Comparison;
import io.schism.checkers.replay.StoreRequest;
import io.schism.checkers.replay.StoreRequest.Delete;
import io.schism.checkers.replay.StoreRequest.Get;
import io.schism.checkers.replay.StoreRequest.Put;
import io.schism.checkers.replay.StoreRequest.Txn;
import io.schism.checkers.replay.StoreResponse.TxnResult;
import io.schism.workloads.client.KeyValue.Versioned;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Writes objects with optimistic concurrency control, as Kubernetes does. Each write names the revision at which the
 * client last saw the object, and has no effect if the object has changed since. All methods throw
 * {@link StoreException} on failure.
 */
public interface GuardedObjects {
    /**
     * Creates an object unless it already exists.
     *
     * @param lease the lease to attach, or 0 for none
     */
    WriteResult create(String key, String value, long lease);

    /** Replaces the object if its mod_revision is {@code expected}. */
    WriteResult update(String key, String value, long expected);

    /** Deletes the object if its mod_revision is {@code expected}. */
    WriteResult delete(String key, long expected);

    /** Returns the store's current revision, taken from the response to a single-key get of {@code prefix}. */
    long currentRevision(String prefix);

    /**
     * The result of a guarded write.
     *
     * @param applied whether the write was applied; false is a definite failure
     * @param revision the revision of the write, or 0 if it was not applied
     * @param found after a failed update or delete, the current object, or empty if there is none
     */
    record WriteResult(boolean applied, long revision, Optional<Versioned> found) {
        public WriteResult {
            Objects.requireNonNull(found, "found");
        }

        /** Returns the result of a write that was applied. */
        public static WriteResult applied(long revision) {
            return new WriteResult(true, revision, Optional.empty());
        }

        /** Returns the result of a write that was rejected because the object's mod_revision did not match. */
        public static WriteResult rejected(Optional<Versioned> found) {
            return new WriteResult(false, 0, found);
        }
    }

    /** Implements each write as one transaction, as a Kubernetes API server does. */
    static GuardedObjects in(Transactions store) {
        return new GuardedObjects() {
            @Override
            public WriteResult create(String key, String value, long lease) {
                return write(key, 0, new Put(key, value, lease, false), List.of());
            }

            @Override
            public WriteResult update(String key, String value, long expected) {
                return write(key, expected, new Put(key, value), List.of(new Get(key)));
            }

            @Override
            public WriteResult delete(String key, long expected) {
                return write(key, expected, new Delete(key), List.of(new Get(key)));
            }

            private WriteResult write(String key, long expected, StoreRequest write, List<StoreRequest> otherwise) {
                TxnResult response =
                        store.run(new Txn(List.of(Comparison.modRevisionIs(key, expected)), List.of(write), otherwise));
                return response.succeeded()
                        ? WriteResult.applied(response.revision())
                        : WriteResult.rejected(
                                response.responses().stream().findFirst().flatMap(Versioned::read));
            }

            @Override
            public long currentRevision(String prefix) {
                return store.run(Txn.of(new Get(prefix))).revision();
            }
        };
    }
}
