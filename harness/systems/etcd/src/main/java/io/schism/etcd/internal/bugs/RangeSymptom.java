package io.schism.etcd.internal.bugs;

import io.schism.api.bugs.Symptom;
import io.schism.api.bugs.Violation;
import io.schism.checkers.Anomaly;
import io.schism.checkers.history.Operation;
import io.schism.checkers.store.Column;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.checkers.store.StoreResponse;
import io.schism.checkers.store.StoreResponse.GetResult;
import io.schism.etcd.internal.client.StoreRpcs;
import io.schism.results.RecordedCall;
import java.util.Objects;

/** The symptoms of etcd's bugs in the options of a range. Each requires a request with exactly those options. */
enum RangeSymptom implements Symptom {
    /** A stream with a sort target but no sort order sorts each chunk, and continues after the chunk's last key. */
    SORTED_STREAM,
    /** A stream with a negative revision reads each chunk at the revision that is then the latest. */
    UNPINNED_STREAM,
    /** A transaction takes a negative revision for a compacted one. */
    NEGATIVE_REVISION_IN_TRANSACTION;

    /** The number of keys in the first chunk of a stream, within which neither bug of streams shows. */
    private static final int FIRST_CHUNK = 10;

    @Override
    public boolean resembles(Violation violation) {
        Anomaly anomaly =
                this == NEGATIVE_REVISION_IN_TRANSACTION ? Anomaly.of("latest-revision-rejected") : Anomaly.WRONG_LIST;
        return violation.anomaly().equals(anomaly)
                && RecordedCall.of(
                                violation.evidence().operations(),
                                violation.run().history())
                        .stream()
                        .filter(call -> call.end() == violation.time())
                        .anyMatch(this::triggers);
    }

    private boolean triggers(RecordedCall call) {
        StoreRequest request =
                StoreRequest.of(call.invocation().f(), call.invocation().value());
        Operation completion = call.completion();
        if (this == NEGATIVE_REVISION_IN_TRANSACTION) {
            return request instanceof Txn;
        }
        if (!(request instanceof Get get)
                || !get.streamed()
                || completion == null
                || completion.type() != Operation.Type.OK) {
            return false;
        }
        GetResult result = (GetResult) StoreResponse.of(get, completion.value());
        boolean severalChunks = result.entries().size() >= FIRST_CHUNK;
        return this == SORTED_STREAM
                ? severalChunks
                        && StoreRpcs.omitsSortOrder(get)
                        && Objects.requireNonNull(get.order()).column() != Column.KEY
                : get.at() < 0 && (severalChunks || result.more()); // the keys beyond a limit are counted separately
    }
}
