package io.schism.lockstep.spi.engine.cluster;

import io.schism.api.spi.process.CrashReport;
import io.schism.checkers.Anomaly;
import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.OperationJson;
import io.schism.checkers.store.Keep;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Acquire;
import io.schism.checkers.store.StoreRequest.Append;
import io.schism.checkers.store.StoreRequest.Changes;
import io.schism.checkers.store.StoreRequest.Compact;
import io.schism.checkers.store.StoreRequest.Delete;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Grant;
import io.schism.checkers.store.StoreRequest.KeepAlive;
import io.schism.checkers.store.StoreRequest.Leader;
import io.schism.checkers.store.StoreRequest.ListLeases;
import io.schism.checkers.store.StoreRequest.Proclaim;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Release;
import io.schism.checkers.store.StoreRequest.Revoke;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.checkers.store.StoreResponse;
import io.schism.checkers.store.StoreResponse.LeaseList;
import io.schism.checkers.store.StoreResponse.LeaseResponse;
import io.schism.lockstep.LockStep.Request;
import io.schism.lockstep.LockStep.Response;
import io.schism.lockstep.SteppedStore;
import io.schism.lockstep.spi.engine.log.EpisodeLog;
import io.schism.lockstep.spi.engine.log.NodeActivity;
import io.schism.lockstep.spi.schedule.RequestText;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.StoreException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The clients of a {@code store} episode. A request that the checker could not verify does not apply, so every
 * subsequence of a schedule can be checked. Not thread-safe.
 */
public final class StoreClients {
    private static final int MAX_OPEN_REQUESTS = 32;

    private final StoreHistory history;
    private final SteppedWatches watches;
    private final StoreHashes hashes;
    private final NodeRoster nodes;
    private final AcknowledgedMembers membership;
    private final EpisodeLog log;
    private final SteppedStore store;
    private final SteppedStore.Support support;
    private final List<Call> calls = new ArrayList<>();
    private final List<Attempt> open = new ArrayList<>();
    private final Set<String> values = new HashSet<>(Set.of(""));

    /** The acknowledged grants, by lease ID. */
    private final Map<Long, Call> grants = new TreeMap<>();

    private final Map<Node, Long> revisions = new HashMap<>();

    /** The reads that have failed with an error that no fault explains, until the audit repeats them. */
    private final List<StoreRequest> rejectedReads = new ArrayList<>();

    private long compacted;

    /** A request with all its attempts. */
    public final class Call {
        private final int process = history.newProcess();
        private final StoreRequest request;
        private Optional<StoreResponse> response = Optional.empty();

        /** The error of a read, if neither a fault nor the state of the store explains it. */
        private Optional<StoreException> rejection = Optional.empty();

        private final long sent = nodes.elapsed();
        private final Set<Long> knownLeases = Set.copyOf(grants.keySet());
        private final RetryWindow window = new RetryWindow(nodes);
        private int attempts;

        /** For a {@code write} or {@code read} of the list: the client that receives and records the outcome. */
        private @Nullable Consumer<Response> listClient;

        private Call(StoreRequest request) {
            this.request = request;
        }

        public StoreRequest request() {
            return request;
        }

        public Optional<StoreResponse> response() {
            return response;
        }

        public Optional<StoreException> rejection() {
            return rejection;
        }

        private WriteState state() {
            return WriteState.of(response.isPresent(), ended());
        }

        private boolean mayRetryAt(SteppedNode node) {
            return !request.readOnly()
                    && listClient == null
                    && support.retryWindow()
                            .filter(length -> window.isOpenAt(node, length))
                            .isPresent();
        }

        public boolean ended() {
            return open.stream().noneMatch(attempt -> attempt.call().equals(this));
        }
    }

    /** One of the times that a request was sent. */
    public record Attempt(Call call, int number, Node node, long asked) {}

    StoreClients(
            NodeRoster nodes,
            AcknowledgedMembers membership,
            EpisodeLog log,
            SteppedStore store,
            SteppedStore.Support support) {
        this.nodes = nodes;
        this.membership = membership;
        this.log = log;
        this.store = store;
        this.support = support;
        history = new StoreHistory(log, nodes::elapsed);
        hashes = new StoreHashes(history);
        watches = new SteppedWatches(store, history, log);
    }

    /** Returns what the system supports. */
    public SteppedStore.Support support() {
        return support;
    }

    public StoreHistory history() {
        return history;
    }

    public SteppedWatches watches() {
        return watches;
    }

    /** Returns a view of the requests that have succeeded, in the order of their responses. */
    public List<StoreHistory.Exchange> exchanges() {
        return history.exchanges();
    }

    /** Returns whether the schedule has an open watch at a node. */
    public boolean watchesAt(Node node) {
        return !watches.scheduledAt(node).isEmpty();
    }

    /** Returns a request that reads or compacts no revision that watches have yet to deliver. */
    public StoreRequest fit(StoreRequest request) {
        return RequestText.upTo(watches.delivered(), request);
    }

    /** Returns the attempts that have no response, apart from those on the list. */
    public List<Attempt> unanswered() {
        return open.stream()
                .filter(attempt -> attempt.call().listClient == null)
                .toList();
    }

    /** Returns the revision of a node's last response about the list since its start, or 0. */
    public long revisionAt(Node node) {
        return revisions.getOrDefault(node, 0L);
    }

    /** Returns the highest revision at which a compaction was requested, whatever its outcome; otherwise 0. */
    public long compacted() {
        return compacted;
    }

    /** Returns the revision up to which watches have delivered every event. */
    public long delivered() {
        return watches.delivered();
    }

    public long openAt(Node node) {
        return open.stream().filter(attempt -> attempt.node().equals(node)).count();
    }

    /** Returns whether a node may get another request. */
    public boolean hasRoomAt(Node node) {
        return openAt(node) < MAX_OPEN_REQUESTS;
    }

    /** Returns whether the checker could verify a request that is sent now. */
    public boolean admits(StoreRequest request) {
        return fit(request).equals(request) && RequestText.parts(request).allMatch(this::isCheckable);
    }

    /** Values and lease IDs must be unique, a lease must have been granted, and the list must stay intact. */
    private boolean isCheckable(StoreRequest part) {
        return switch (part) {
            case Put put ->
                (put.keep() == Keep.VALUE || !values.contains(put.value()))
                        && !ListKeys.LIST.contains(put.key())
                        && (put.lease() == 0 || grants.containsKey(put.lease()));
            case Delete delete ->
                !ListKeys.LIST.contains(delete.keys().first()) && !delete.keys().contains(ListKeys.LIST.first());
            case Grant grant ->
                grant.lease() != 0
                        && calls.stream()
                                .noneMatch(
                                        call -> call.request instanceof Grant other && other.lease() == grant.lease());
            // etcd rejects a watch of an empty range.
            case Changes watch
            when watch.watched() != null ->
                watch.watched().keys().contains(watch.watched().keys().first());
            case Compact compact -> compact.at() > 0;
            case Revoke revoke -> grants.containsKey(revoke.lease());
            case KeepAlive keepAlive -> grants.containsKey(keepAlive.lease());
            case Append _, Get _, Txn _, ListLeases _, Acquire _, Release _, Leader _, Proclaim _, Changes _ -> true;
        };
    }

    /** See {@link RetriedWrites#retriesAt}. */
    List<ScheduleStep> retriesAt(SteppedNode node, WriteState state) {
        return calls.stream()
                .filter(call -> call.mayRetryAt(node) && call.state() == state)
                .map(call -> ScheduleStep.of(StepKind.RETRY, node.name()).with(RequestText.format(call.request)))
                .toList();
    }

    Optional<WriteState> stateOf(StoreRequest request) {
        return latest(request).map(Call::state);
    }

    private Optional<Call> latest(StoreRequest request) {
        return calls.stream().filter(call -> call.request.equals(request)).reduce((first, last) -> last);
    }

    /** Returns the latest call with a request, if a node may get another attempt at it. */
    Optional<Call> retriable(SteppedNode node, StoreRequest request) {
        return latest(request).filter(call -> call.mayRetryAt(node));
    }

    /** Returns a request that has no attempt yet. */
    Call newCall(StoreRequest request) {
        return new Call(request);
    }

    /** Sends an append or a read of the list as a store request. */
    void sendToList(Node node, Request request, Consumer<Response> client) throws IOException {
        Call call = new Call(ListKeys.translate(request));
        call.listClient = client;
        attempt(call, node);
    }

    /** Sends a request to a running node, for the first time or again. */
    void attempt(Call call, Node node) throws IOException {
        if (call.attempts++ == 0) {
            calls.add(call);
            history.invoked(call.process, node, call.request);
            RequestText.parts(call.request)
                    .filter(Put.class::isInstance)
                    .forEach(put -> values.add(((Put) put).value()));
            compacted = Math.max(compacted, call.request instanceof Compact compact ? compact.at() : 0);
        } else if (call.response.isEmpty()) {
            history.reopen(call.process);
        }
        if (call.request.readOnly()) {
            nodes.find(node).ifPresent(membership::noteRead);
        }
        Attempt attempt = new Attempt(call, call.attempts, node, log.time());
        open.add(attempt);
        store.execute(
                node,
                call.process,
                call.request,
                history.listener(call.process, response -> succeeded(attempt, response), error -> {
                    failed(attempt, error);
                    if (call.listClient != null) {
                        call.listClient.accept(
                                new Response(Optional.of(String.valueOf(error.getMessage())), List.of()));
                    }
                }));
    }

    private void succeeded(Attempt attempt, StoreResponse response) {
        open.remove(attempt);
        Call call = attempt.call();
        if (call.listClient != null) {
            revisions.put(attempt.node(), response.revision());
            call.listClient.accept(new Response(Optional.empty(), ListKeys.elements(response)));
        } else {
            String json = OperationJson.text(response.json());
            log.received(attempt.asked(), call.request.f(), "OK", json);
            log.reacted(
                    call.request.f()
                            + (response instanceof LeaseResponse leased
                                    ? " returns TTL=" + leased.seconds()
                                    : " returns revision " + response.revision()),
                    NodeActivity.Aspect.OUTPUT,
                    Map.of("response", json));
            if (!call.request.readOnly()) {
                log.milestone(attempt.node() + " acknowledged " + call.request);
            }
        }
        if (attempt.number() > 1) {
            history.checked("retries");
        }
        if (call.response.isEmpty()) {
            call.response = Optional.of(response);
            history.succeeded(call.process, attempt.node(), call.request, response);
        } else if (!call.response.get().equals(response)) {
            history.appliedTwice(
                    call.process,
                    attempt.node(),
                    "Write applied twice: " + call.request + " returned "
                            + OperationJson.text(call.response.get().json()) + ", but another attempt on "
                            + attempt.node() + " returned " + OperationJson.text(response.json()));
        }
        if (call.request instanceof Grant grant) {
            grants.put(grant.lease(), call);
        } else if (response instanceof LeaseList list) {
            requireLiveLeases(call, attempt.node(), list);
        }
    }

    private void failed(Attempt attempt, StoreException error) {
        open.remove(attempt);
        Call call = attempt.call();
        if (call.listClient == null) {
            log.received(attempt.asked(), call.request.f(), error.kind().name(), "{}");
            log.reacted(call.request.f() + " returns an error");
            if (call.request.readOnly() && StoreErrors.isUnexplained(call.request, error)) {
                call.rejection = Optional.of(error);
                rejectedReads.add(call.request);
            } else if (error.kind() == StoreException.Kind.INVALID_REQUEST
                    && !StoreErrors.mayWriteTwice(call.request)) {
                // A write takes effect after every revision that it names, so no fault can make it invalid.
                history.violated(
                        Anomaly.of("valid-write-rejected"),
                        attempt.node(),
                        "Valid write rejected: " + call.request + " on " + attempt.node() + " failed with \""
                                + CrashReport.printable(String.valueOf(error.getMessage())) + "\"");
            }
        }
        if (call.response.isEmpty() && call.ended()) {
            // The error of one attempt says nothing about the others.
            history.completed(
                    call.process,
                    attempt.node(),
                    call.request,
                    call.attempts == 1
                            ? Outcome.of(error, call.request.readOnly())
                            : Outcome.info(ErrorKind.UNAVAILABLE, String.valueOf(error.getMessage())));
        }
    }

    /** Returns the distinct reads that have had a {@link Call#rejection} since the last call. */
    List<StoreRequest> takeRejectedReads() {
        List<StoreRequest> reads = rejectedReads.stream().distinct().toList();
        rejectedReads.clear();
        return reads;
    }

    /** Checks that a lease list has every live lease. The store checker detects a missing lease only if it has keys. */
    private void requireLiveLeases(Call listing, Node node, LeaseList list) {
        grants.forEach((lease, grant) -> {
            if (listing.knownLeases.contains(lease)
                    && ttl(lease).compareTo(Duration.ofNanos(nodes.elapsed() - grant.sent)) > 0
                    && calls.stream().noneMatch(call -> call.request.equals(new Revoke(lease)))) {
                history.checked("leases-retained");
                if (!list.leases().contains(lease)) {
                    history.violated(
                            Anomaly.of("lost-lease"),
                            node,
                            "Lost lease: " + node + " listed the leases " + list.leases() + ", although "
                                    + grant.request
                                    + " had been acknowledged, its TTL had not run out, and no client had revoked it");
                }
            }
        });
    }

    /** Returns the TTL with which a lease was granted, or zero. */
    public Duration ttl(long lease) {
        return Duration.ofSeconds(Optional.ofNullable(grants.get(lease))
                .flatMap(grant -> grant.response)
                .map(granted -> ((LeaseResponse) granted).seconds())
                .orElse(0L));
    }

    /** See {@link SteppedWatches#observe}. */
    boolean observe(Node node) throws IOException {
        return watches.observe(node, compacted);
    }

    /** Asks a node for its hash up to a revision, which is checked when it arrives. */
    void requestHash(Node node, long revision) throws IOException {
        watches.requestHash(node, revision, hash -> hashes.check(node, hash));
    }

    /** Ends the requests and watches of a node that has stopped. */
    void abandon(Node node) {
        for (Attempt attempt : List.copyOf(open)) {
            if (attempt.node().equals(node)) {
                failed(attempt, new StoreException(StoreException.Kind.UNAVAILABLE, "connection closed", null));
            }
        }
        watches.abandon(node);
        revisions.remove(node);
    }
}
