package io.schism.etcd.internal.bugs;

import io.schism.api.bugs.Symptom;
import io.schism.api.bugs.Violation;
import io.schism.checkers.Anomaly;
import io.schism.checkers.history.Operation;
import io.schism.checkers.store.Comparison;
import io.schism.checkers.store.Entry;
import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Changes;
import io.schism.checkers.store.StoreRequest.Compact;
import io.schism.checkers.store.StoreRequest.Delete;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.checkers.store.StoreResponse;
import io.schism.checkers.store.StoreResponse.WatchResponse;
import io.schism.results.RecordedCall;
import io.schism.results.RunInfo;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The symptoms of the known bugs of the gRPC proxy and of kine, as the {@code store} workload shows them. */
enum ServerSymptom implements Symptom {
    /** A watch skips events, soon after a watch on its node received a full batch of backlog. */
    SKIPPED_BACKLOG(Anomaly.MISSED_EVENTS, Anomaly.WATCHES_DIVERGED),
    /** A violation at the revisions that a power failure lost, or of a key that they changed. */
    ROLLBACK,
    /** A put outside a transaction races with another write of its key, and its value never appears. */
    DROPPED_PUT(Anomaly.LOST_WRITE, Anomaly.WRONG_RESPONSE, Anomaly.WRITE_OUT_OF_ORDER, Anomaly.REVISION_USED_TWICE),
    /** Progress, or a response that changed nothing, has an old revision. */
    OLD_CURRENT_REVISION(Anomaly.of("progress-stuck"), Anomaly.STALE_READ, Anomaly.WRONG_RESPONSE),

    /** A transaction that reads and deletes without a guard has the wrong number of responses. */
    UNGUARDED_DELETE(Anomaly.WRONG_RESPONSE),
    /** A watch delivers the type of event that it filters out. */
    IGNORED_FILTER(Anomaly.WRONG_EVENT),
    /** A transaction whose comparison and steps name different keys is executed on one of them. */
    TXN_ON_ONE_KEY(
            Anomaly.LOST_WRITE,
            Anomaly.WRONG_RESPONSE,
            Anomaly.TORN_WRITE,
            Anomaly.UNEXPECTED_WRITE,
            Anomaly.WRITE_OUT_OF_ORDER,
            Anomaly.REVISION_USED_TWICE),
    /** A transaction that asks for prev_kv returns none, or the wrong revision. */
    TXN_PREV_KV(Anomaly.WRONG_RESPONSE, Anomaly.LOST_WRITE, Anomaly.REVISION_USED_TWICE),
    /** A guarded delete has the wrong outcome if the key is missing. */
    DELETE_OF_MISSING_KEY(
            Anomaly.WRONG_RESPONSE,
            Anomaly.LOST_WRITE,
            Anomaly.UNEXPECTED_WRITE,
            Anomaly.WRITE_OUT_OF_ORDER,
            Anomaly.REVISION_USED_TWICE);

    /** The most revisions that etcd sends in one response. */
    private static final int BATCH = 1_000;

    private static final long RECENT = TimeUnit.SECONDS.toNanos(10);

    @SuppressWarnings("ImmutableEnumChecker") // Set.of
    private final Set<Anomaly> anomalies;

    ServerSymptom(Anomaly... anomalies) {
        this.anomalies = Set.of(anomalies);
    }

    @Override
    public boolean resembles(Violation violation) {
        Anomaly anomaly = violation.anomaly();
        if (this != ROLLBACK && !anomalies.contains(anomaly)) {
            return false;
        }
        Optional<RecordedCall> call = offending(violation);
        StoreRequest request = call.map(each -> request(each.invocation())).orElse(null);
        return switch (this) {
            case SKIPPED_BACKLOG -> followsFullBatch(violation);
            case ROLLBACK -> Rollback.explains(violation);
            case DROPPED_PUT ->
                request instanceof Put put
                        && (anomaly.equals(Anomaly.LOST_WRITE) || !delivered(put, violation))
                        && racesWithAWrite(call.orElseThrow(), put.key(), violation);
            case OLD_CURRENT_REVISION ->
                anomaly.equals(Anomaly.of("progress-stuck"))
                        || (anomaly.equals(Anomaly.STALE_READ) && request instanceof Compact)
                        || (request instanceof Txn txn
                                && guardsAbsence(txn)
                                && !deletes(txn)
                                && !succeeded(call.orElseThrow()));

            case UNGUARDED_DELETE ->
                request instanceof Txn txn && txn.comparisons().isEmpty() && deletes(txn);
            case IGNORED_FILTER ->
                request instanceof Changes watch
                        && watch.watched() != null
                        && call.map(RecordedCall::completion).stream()
                                .flatMap(ServerSymptom::events)
                                .anyMatch(event -> !watch.watched().events().accepts(event.deleted()));
            case TXN_ON_ONE_KEY ->
                transactions(violation, request)
                        .anyMatch(txn -> keys(txn).distinct().count() > 1);
            case TXN_PREV_KV ->
                request instanceof Txn txn
                        && kineAccepts(txn)
                        && txn.then().stream().anyMatch(ServerSymptom::asksForPrevious)
                        && succeeded(call.orElseThrow());
            case DELETE_OF_MISSING_KEY ->
                transactions(violation, request)
                        .anyMatch(txn -> deletes(txn)
                                && (succeeded(call.orElseThrow())
                                        ? !deletionDelivered(txn, violation)
                                        : guardsAbsence(txn)));
        };
    }

    static Optional<RecordedCall> offending(Violation violation) {
        long failing = violation.evidence().subject().failing().orElse(-1L);
        return calls(violation)
                .filter(call -> call.completion() != null && call.completion().index() == failing)
                .findFirst();
    }

    private static Stream<RecordedCall> calls(Violation violation) {
        Map<Integer, Operation> pending = new HashMap<>();
        List<RecordedCall> calls = new ArrayList<>();
        violation.evidence().operations().stream()
                .filter(Operation::ofClient)
                .sorted(Comparator.comparingLong(Operation::index))
                .forEach(operation -> {
                    Operation invocation = pending.remove(operation.process());
                    if (operation.type() == Operation.Type.INVOKE) {
                        pending.put(operation.process(), operation);
                    } else if (invocation != null) {
                        calls.add(new RecordedCall(invocation, operation));
                    }
                });
        return calls.stream();
    }

    /** Returns the request of an invocation, or null if it belongs to another workload. */
    static @Nullable StoreRequest request(Operation invocation) {
        try {
            return StoreRequest.of(invocation.f(), invocation.value());
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /**
     * Returns the offending transaction. If a watch revealed the violation, returns the indeterminate transactions that
     * may have caused it, which are those of the last seconds that fit the change.
     */
    private static Stream<Txn> transactions(Violation violation, @Nullable StoreRequest request) {
        Stream<@Nullable StoreRequest> requests = request instanceof Changes
                ? violation.run().history().operations().stream()
                        .filter(each -> each.ofClient() && each.type() == Operation.Type.INFO)
                        .filter(each -> Math.abs(violation.time() - each.time()) < RECENT)
                        .map(ServerSymptom::request)
                        .filter(candidate -> candidate instanceof Txn txn && fitsChange(txn, violation))
                : Stream.of(request);
        return requests.filter(Txn.class::isInstance).map(Txn.class::cast).filter(ServerSymptom::kineAccepts);
    }

    /** Returns whether a transaction names the key of the offending change, and has a step with the same effect. */
    private static boolean fitsChange(Txn txn, Violation violation) {
        // The evidence has the revision of the state that the change was applied to.
        Long before = violation.evidence().subject().revision().orElse(null);
        return before != null
                && offending(violation).map(RecordedCall::completion).stream()
                        .flatMap(ServerSymptom::events)
                        .filter(change -> change.modRevision() == before + 1)
                        .filter(change -> keys(txn).anyMatch(keys -> keys.contains(change.key())))
                        .anyMatch(change -> change.deleted()
                                ? deletes(txn)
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

    private static boolean succeeded(RecordedCall call) {
        return call.completion() != null
                && call.completion().value() instanceof Map<?, ?> response
                && Boolean.TRUE.equals(response.get("succeeded"));
    }

    /** Returns the keys that a request names. */
    static Stream<KeyRange> keys(StoreRequest request) {
        if (request instanceof Txn txn) {
            return Stream.concat(
                    txn.comparisons().stream().map(Comparison::keys),
                    Stream.concat(txn.then().stream(), txn.otherwise().stream()).flatMap(ServerSymptom::keys));
        }
        if (request instanceof Put put) {
            return Stream.of(KeyRange.one(put.key()));
        }
        if (request instanceof Delete delete) {
            return Stream.of(delete.keys());
        }
        return request instanceof Get get ? Stream.of(get.keys()) : Stream.empty();
    }

    private static boolean guardsAbsence(Txn txn) {
        return txn.comparisons().size() == 1
                && txn.comparisons().get(0).operand().equals(0L);
    }

    private static boolean deletes(Txn txn) {
        return txn.then().stream().anyMatch(Delete.class::isInstance);
    }

    private static boolean asksForPrevious(StoreRequest step) {
        return step instanceof Put put ? put.previous() : step instanceof Delete delete && delete.previous();
    }

    /** Returns the completions of the watch polls on the nodes whose watches the evidence shows. */
    private static Stream<Operation> watchesOfNode(Violation violation) {
        RunInfo info = violation.run().info();
        Set<String> nodes = offending(violation)
                .map(Stream::of)
                .orElseGet(() -> calls(violation))
                .map(call -> info.nodeOf(call.invocation().process()))
                .collect(Collectors.toSet());
        return polls(violation).filter(poll -> nodes.contains(info.nodeOf(poll.process())));
    }

    private static Stream<Operation> polls(Violation violation) {
        return violation.run().history().operations().stream()
                .filter(each -> each.f().equals("changes") && each.type() != Operation.Type.INVOKE);
    }

    /** Returns whether a watch on the node received a full batch shortly before the last call of the evidence ended. */
    private static boolean followsFullBatch(Violation violation) {
        long end = violation.evidence().operations().stream()
                .mapToLong(Operation::time)
                .max()
                .orElse(0);
        return watchesOfNode(violation)
                .anyMatch(poll ->
                        poll.time() <= end && violation.time() - poll.time() < RECENT && revisionsIn(poll) >= BATCH);
    }

    private static Stream<Entry> events(Operation poll) {
        return poll.type() == Operation.Type.OK
                ? ((WatchResponse) StoreResponse.of(new Changes(1, false), poll.value())).changes().stream()
                : Stream.empty();
    }

    private static long revisionsIn(Operation poll) {
        return events(poll).mapToLong(Entry::modRevision).distinct().count();
    }

    private static boolean delivered(Put put, Violation violation) {
        return polls(violation)
                .filter(poll -> Math.abs(violation.time() - poll.time()) < RECENT)
                .flatMap(ServerSymptom::events)
                .anyMatch(event -> put.value().equals(event.value()));
    }

    /** Returns whether a watch delivered the deletion of the transaction's key at the revision of the violation. */
    private static boolean deletionDelivered(Txn txn, Violation violation) {
        Long revision = violation.evidence().subject().revision().orElse(null);
        return revision != null
                && polls(violation)
                        .flatMap(ServerSymptom::events)
                        .anyMatch(event -> event.deleted()
                                && event.modRevision() == revision
                                && keys(txn).anyMatch(keys -> keys.contains(event.key())));
    }
}
