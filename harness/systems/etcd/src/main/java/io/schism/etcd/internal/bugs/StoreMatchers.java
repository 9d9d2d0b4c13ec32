package io.schism.etcd.internal.bugs;

import io.schism.api.spi.bugs.Violation;
import io.schism.checkers.history.Operation;
import io.schism.checkers.store.Comparison;
import io.schism.checkers.store.Entry;
import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Changes;
import io.schism.checkers.store.StoreRequest.Delete;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.checkers.store.StoreResponse;
import io.schism.checkers.store.StoreResponse.WatchResponse;
import io.schism.results.spi.run.RecordedCall;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The conditions of known bugs of kine that relate several keys or calls of {@code store}. */
final class StoreMatchers {

    private static final long RECENT = TimeUnit.SECONDS.toNanos(10);

    private StoreMatchers() {}

    /** Returns whether the offending put raced with another write of its key. */
    static boolean racingPut(Violation violation) {
        return violation
                .call()
                .filter(call ->
                        request(call.invocation()) instanceof Put put && racesWithAWrite(call, put.key(), violation))
                .isPresent();
    }

    /** Returns whether another request that may write the key was in flight, or had recently timed out. */
    private static boolean racesWithAWrite(RecordedCall call, String key, Violation violation) {
        long start = call.invocation().index();
        long end = Objects.requireNonNull(call.completion()).index();
        return RecordedCall.of(violation.run().history()).stream()
                .filter(other -> other.invocation().index() != start
                        && other.invocation().index() < end)
                .filter(other -> other.completion() == null
                        || (other.outcome() == Operation.Type.INFO
                                && call.start() - other.completion().time() < RECENT)
                        || other.completion().index() > start)
                .map(other -> request(other.invocation()))
                .anyMatch(other ->
                        other != null && !other.readOnly() && keys(other).anyMatch(range -> range.contains(key)));
    }

    /** Returns whether a transaction that kine accepts, and that may have caused a violation, names several keys. */
    static boolean txnOnSeveralKeys(Violation violation) {
        return transactions(
                        violation,
                        violation.call().map(call -> request(call.invocation())).orElse(null))
                .anyMatch(txn -> keys(txn).distinct().count() > 1);
    }

    /**
     * Returns the offending transaction. If a watch revealed the violation, returns the indeterminate transactions that
     * may have caused it, which are those of the last seconds that fit the change.
     */
    private static Stream<Txn> transactions(Violation violation, @Nullable StoreRequest request) {
        Stream<@Nullable StoreRequest> requests = request instanceof Changes
                ? violation.run().history().operations().stream()
                        .filter(each -> each.ofClient() && each.type() == Operation.Type.INFO)
                        .filter(each -> violation.isNear(each.time(), RECENT))
                        .map(StoreMatchers::request)
                        .filter(candidate -> candidate instanceof Txn txn && fitsChange(txn, violation))
                : Stream.of(request);
        return requests.filter(Txn.class::isInstance).map(Txn.class::cast).filter(StoreMatchers::kineAccepts);
    }

    /** Returns whether a transaction names the key of the offending change, and has a step with the same effect. */
    private static boolean fitsChange(Txn txn, Violation violation) {
        // The evidence has the revision of the state that the change was applied to.
        Long before = violation.evidence().subject().revision().orElse(null);
        return before != null
                && violation.call().map(RecordedCall::completion).stream()
                        .flatMap(StoreMatchers::events)
                        .filter(change -> change.modRevision() == before + 1)
                        .filter(change -> keys(txn).anyMatch(keys -> keys.contains(change.key())))
                        .anyMatch(change -> change.deleted()
                                ? txn.then().stream().anyMatch(Delete.class::isInstance)
                                : txn.then().stream()
                                        .anyMatch(step -> step instanceof Put put
                                                && put.value().equals(change.value())));
    }

    /** kine rejects a transaction with several comparisons or writes, so none of its known bugs affects one. */
    private static boolean kineAccepts(Txn txn) {
        return txn.comparisons().size() <= 1
                && txn.then().size() <= 2
                && Stream.concat(txn.then().stream(), txn.otherwise().stream())
                                .filter(step -> !step.readOnly())
                                .count()
                        <= 1;
    }

    /** Returns the keys that a request names. */
    private static Stream<KeyRange> keys(StoreRequest request) {
        if (request instanceof Txn txn) {
            return Stream.concat(
                    txn.comparisons().stream().map(Comparison::keys),
                    Stream.concat(txn.then().stream(), txn.otherwise().stream()).flatMap(StoreMatchers::keys));
        }
        if (request instanceof Put put) {
            return Stream.of(KeyRange.one(put.key()));
        }
        if (request instanceof Delete delete) {
            return Stream.of(delete.keys());
        }
        return request instanceof Get get ? Stream.of(get.keys()) : Stream.empty();
    }

    /** Returns the request of an invocation, or null if it belongs to another workload. */
    private static @Nullable StoreRequest request(Operation invocation) {
        try {
            return StoreRequest.of(invocation.f(), invocation.value());
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    private static Stream<Entry> events(Operation poll) {
        return poll.type() == Operation.Type.OK
                ? ((WatchResponse) StoreResponse.of(new Changes(1, false), poll.value())).changes().stream()
                : Stream.empty();
    }
}
