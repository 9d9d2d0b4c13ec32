package io.schism.workloads.internal.store;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.Operation;
import io.schism.checkers.store.Entry;
import io.schism.checkers.store.StoreChecker;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Changes;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Revoke;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.checkers.store.StoreResponse;
import io.schism.checkers.store.StoreResponse.TxnResult;
import io.schism.checkers.store.StoreResponse.WatchResponse;
import io.schism.checkers.store.WatchOptions;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.RevisionedStore;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.WatchableStore;
import io.schism.workloads.client.WatchableStore.WatchStream;
import io.schism.workloads.spi.client.FilteredWatchStore;
import io.schism.workloads.spi.client.WrongResponseException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Sends each request unchanged, and keeps a watch stream open between operations. */
final class StoreClient implements Client {
    /** The timeout for the first event of a watch operation. */
    private static final Duration FIRST_EVENT_TIMEOUT = Duration.ofMillis(300);
    /**
     * The time for which a watch operation collects events. Kept short, because the checker knows an event's delivery
     * time only from the operation that contains it.
     */
    private static final long COLLECT_WINDOW_NANOS = 20_000_000;

    private static final int MAX_EVENTS = 5_000;

    /** The field of a response that holds the revision after which a watch from revision 0 delivers all events. */
    private static final String CREATED = "created";

    private final Session session;
    private final RevisionedStore store;

    /** Whether progress must never decrease. It may on a stream that carries several watches. */
    private final boolean orderedProgress;

    private volatile @Nullable WatchStream stream;
    /** The watch request that resumes exactly where the open stream stopped, and can therefore reuse that stream. */
    private @Nullable Changes next;

    /** The highest revision that the open stream has reported. */
    private long reported;

    StoreClient(Session session, RequestMix mix) {
        this.session = session;
        this.store = mix == RequestMix.KUBERNETES
                ? new KubernetesRequests.PagingStore(session)
                : session.require(RevisionedStore.class);
        this.orderedProgress = mix != RequestMix.EVERYTHING;
    }

    @Override
    public Outcome invoke(Operation invocation) {
        StoreRequest request = StoreRequest.of(invocation.f(), invocation.value());
        if (request instanceof Changes changes) {
            return changes.from() == 0 ? create(changes) : follow(changes);
        }
        return execute(request);
    }

    /** Opens a watch from the node's next revision. The response covers no revision, and says where to continue. */
    private Outcome create(Changes request) {
        closeStream();
        long created = open(request)
                .next(FIRST_EVENT_TIMEOUT)
                .orElseThrow(() -> new StoreException(StoreException.Kind.TIMEOUT, "the watch was not created", null))
                .revision();
        next = new Changes(created + 1, false, 0, 0, request.watched());
        return Outcome.ok(Map.of(CREATED, created));
    }

    /** Returns the poll that continues a successful poll of a watch on some keys. */
    static Changes continuation(WatchOptions watched, WatchResponse response, Operation completion) {
        return new Changes(
                1
                        + (completion.value() instanceof Map<?, ?> value && value.get(CREATED) instanceof Long created
                                ? created
                                : response.revision()),
                watched);
    }

    private Outcome execute(StoreRequest request) {
        Set<String> keys = new HashSet<>();
        Optional<String> duplicate =
                unconditionalPuts(request).filter(key -> !keys.add(key)).findFirst();
        if (duplicate.isPresent()) {
            return expectRejection(request, duplicate.get());
        }
        StoreResponse response;
        try {
            response = store.execute(request);
        } catch (StoreException e) {
            if (e.kind() == StoreException.Kind.UNSUPPORTED && isStreamWithOptions(request)) {
                return Outcome.fail("streams do not support these options");
            }
            if (e.kind() == StoreException.Kind.NOT_FOUND && request instanceof Revoke && store.direct()) {
                Map<String, Object> value = new LinkedHashMap<>(request.json());
                value.put(StoreChecker.DIRECT, true);
                return Outcome.of(e, false).withValue(value);
            }
            throw e;
        }
        if (request instanceof Txn txn && response instanceof TxnResult result) {
            int steps = (result.succeeded() ? txn.then() : txn.otherwise()).size();
            if (result.responses().size() != steps) {
                String problem = "returned succeeded=" + result.succeeded() + " with "
                        + Formats.count(result.responses().size(), "response") + " for " + Formats.count(steps, "step");
                return wrongResponse(problem);
            }
        }
        return Outcome.ok(response.json());
    }

    /** A store may decline to sort or filter a stream. That does not make its reads untested. */
    private static boolean isStreamWithOptions(StoreRequest request) {
        return request instanceof Get get && get.streamed() && (get.order() != null || get.filter() != null);
    }

    private Outcome expectRejection(StoreRequest request, String duplicate) {
        try {
            var _ = store.execute(request);
            return wrongResponse("succeeded, although it puts " + duplicate + " twice");
        } catch (StoreException e) {
            if (e.kind() != StoreException.Kind.INVALID_REQUEST) {
                throw e;
            }
            return Outcome.fail("duplicate key " + duplicate);
        }
    }

    /** Returns the keys that a request puts whatever the state of the store. */
    private static Stream<String> unconditionalPuts(StoreRequest request) {
        if (request instanceof Txn txn && txn.comparisons().isEmpty()) {
            return txn.then().stream().flatMap(StoreClient::unconditionalPuts);
        }
        return request instanceof Put put ? Stream.of(put.key()) : Stream.empty();
    }

    private Outcome follow(Changes request) {
        List<Entry> changes = new ArrayList<>();
        List<Entry> previous = new ArrayList<>();
        long revision = request.from() - 1;
        long notified = 0;
        Entry late = null;
        try {
            WatchStream open = open(request);
            long deadline = open.nanoTime() + COLLECT_WINDOW_NANOS;
            Optional<WatchResponse> response = open.next(FIRST_EVENT_TIMEOUT);
            int buffered = response.isPresent() ? open.coalesce(timeUntil(deadline, open)) : 0;
            while (response.isPresent()) {
                WatchResponse batch = response.get();
                if (arrivesLate(batch, request, revision, changes)) {
                    late = batch.changes().get(0);
                    closeStream();
                    break;
                }
                notified = batch.changes().isEmpty() ? batch.revision() : 0;
                if (orderedProgress && notified > 0 && notified < reported) {
                    closeStream();
                    return wrongResponse("reported progress to revision " + notified + " after revision " + reported);
                }
                changes.addAll(batch.changes());
                previous.addAll(batch.previous());
                revision = Math.max(revision, batch.revision());
                reported = Math.max(reported, batch.revision());
                Duration remaining = timeUntil(deadline, open);
                if ((remaining.isZero() && buffered <= 0) || changes.size() >= MAX_EVENTS) {
                    break;
                }
                buffered--;
                response = open.next(remaining);
            }
        } catch (WrongResponseException e) {
            closeStream();
            String problem = String.valueOf(e.getMessage());
            return e.defect().isEmpty()
                    ? wrongResponse(problem)
                    : wrongResponse(problem)
                            .withValue(Map.of(StoreChecker.MALFORMED, problem, StoreChecker.DEFECT, e.defect()));
        } catch (StoreException e) {
            closeStream();
            if (changes.isEmpty() && e.compactRevision() > 0) {
                Map<String, Object> value = new LinkedHashMap<>(request.json());
                value.put(StoreChecker.COMPACT_REVISION, e.compactRevision());
                return Outcome.of(e, true).withValue(value);
            } else if (changes.isEmpty()) {
                throw e;
            }
        }
        next = new Changes(revision + 1, false, request.until(), request.node(), request.watched());
        if (request.newWatch()) {
            closeStream();
        }
        Map<String, Object> value = new WatchResponse(revision, changes, previous).json();
        if (notified > 0 && revision < request.until()) {
            value = new LinkedHashMap<>(value);
            value.put(StoreChecker.NOTIFIED, notified);
        }
        if (late != null) {
            value = new LinkedHashMap<>(value);
            value.put(StoreChecker.LATE, late.json());
        }
        return Outcome.ok(value);
    }

    /**
     * Returns whether a response starts with an event that belonged in an earlier one of this poll: its revision was
     * split, or a progress notification overtook it. Appending it would repair the poll and hide that from the checker.
     * An unwatched event, or a second one for a key and revision, repairs nothing and must be recorded.
     */
    private static boolean arrivesLate(WatchResponse batch, Changes request, long covered, List<Entry> delivered) {
        if (batch.changes().isEmpty()) {
            return false;
        }
        Entry first = batch.changes().get(0);
        long last = delivered.isEmpty() ? request.from() : delivered.getLast().modRevision();
        return last <= first.modRevision()
                && first.modRevision() <= covered
                && (request.watched() == null || request.watched().delivers(first.key(), first.deleted()))
                && delivered.stream()
                        .noneMatch(event -> event.modRevision() == first.modRevision()
                                && event.key().equals(first.key()));
    }

    private static Outcome wrongResponse(String problem) {
        return Outcome.info(ErrorKind.OTHER, problem).withValue(Map.of(StoreChecker.MALFORMED, problem));
    }

    private static Duration timeUntil(long deadline, WatchStream stream) {
        return Duration.ofNanos(Math.max(0, deadline - stream.nanoTime()));
    }

    private WatchStream open(Changes request) {
        WatchStream open = stream;
        if (open != null && !continues(request)) {
            closeStream();
            open = null;
        }
        if (open == null) {
            open = request.watched() == null
                    ? session.require(WatchableStore.class).watch(request.from())
                    : session.require(FilteredWatchStore.class).watch(request.from(), request.watched());
            stream = open;
            reported = 0;
        }
        return open;
    }

    /**
     * Returns whether a request resumes the open stream. A watch that waits for a revision may go on to a later one.
     */
    private boolean continues(Changes request) {
        Changes open = next;
        return request.equals(open)
                || (open != null
                        && open.until() > 0
                        && request.equals(
                                new Changes(open.from(), false, request.until(), open.node(), open.watched())));
    }

    private void closeStream() {
        WatchStream open = stream;
        stream = null;
        if (open != null) {
            open.close();
        }
    }

    @Override
    public boolean readOnly(Operation invocation) {
        return StoreRequest.of(invocation.f(), invocation.value()).readOnly();
    }

    @Override
    public void close() {
        closeStream();
    }
}
