package io.schism.workloads.internal.store;

import io.schism.checkers.history.Operation;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Acquire;
import io.schism.checkers.store.StoreRequest.Changes;
import io.schism.checkers.store.StoreRequest.Grant;
import io.schism.checkers.store.StoreRequest.KeepAlive;
import io.schism.checkers.store.StoreRequest.Proclaim;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Release;
import io.schism.checkers.store.StoreRequest.Revoke;
import io.schism.checkers.store.StoreResponse;
import io.schism.checkers.store.StoreResponse.AcquireResponse;
import io.schism.checkers.store.StoreResponse.LeaseResponse;
import io.schism.checkers.store.StoreResponse.WatchResponse;
import io.schism.workloads.WorkloadOptions;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.generate.Context;
import io.schism.workloads.internal.store.KnownState.ClientState;
import io.schism.workloads.internal.store.KnownState.LeasePool;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Derives the next {@link KnownState} of a {@link StoreGenerator} from the outcome of a request. */
final class StoreFeedback {
    /** The requests that always need a quorum. */
    private static final Set<String> WRITES = Set.of("put", "delete", "txn", "grant");

    private final KnownState known;
    private final WorkloadOptions options;
    private final int nodes;

    /** Starts from the given state, which stays unchanged. */
    StoreFeedback(KnownState known, WorkloadOptions options) {
        this.known = known;
        this.options = options;
        this.nodes = options.nodes();
    }

    /** Returns the state after a client has left its request in flight and moved to a spare thread. */
    KnownState afterHandOff(int client, int spare) {
        ClientState state = known.clients[client];
        KnownState after = known.copy();
        after.clients[client] = state.movedTo(spare);
        onFailure(after, client, Objects.requireNonNull(state.inFlight()), Operation.Type.INFO, false);
        return after;
    }

    /** Returns the state after an event, or empty if the event does not affect it. */
    Optional<KnownState> afterEvent(Context context, Operation event) {
        if (event.type() == Operation.Type.INVOKE) {
            return Optional.empty();
        }
        int client = known.clientOn(context.threadOf(event.process()));
        StoreRequest request = client < 0 ? null : known.clients[client].inFlight();
        boolean wrote = event.type() == Operation.Type.OK && WRITES.contains(event.f());
        if (request == null && !wrote) {
            return Optional.empty(); // no client waits for this response; only the checker uses it
        }
        KnownState after = known.copy();
        if (wrote) {
            long sent = request == null ? 0 : known.clients[client].sent();
            after.wrote(context.threadOf(event.process()) % nodes, sent, context.time());
        }
        if (request == null) {
            return Optional.of(after);
        }
        if (role(client) == ClientRole.LEASE_HOLDER) {
            after.sharedLeases = known.sharedLeases.completed(request, event, known.clients[client].sent());
        }
        if (event.type() == Operation.Type.OK) {
            onSuccess(after, client, request, event, context);
        } else {
            onFailure(after, client, request, event.type(), Outcome.failedWith(StoreException.Kind.NOT_FOUND, event));
            if (Outcome.failedWith(StoreException.Kind.NOT_SENT, event)) {
                after.unreachable |= 1 << (client % nodes);
            }
            if (role(client) == ClientRole.FULL_WATCHER && Outcome.failedWith(StoreException.Kind.COMPACTED, event)) {
                // Skip the compacted events, which the watch on another node has already delivered.
                after.from[client % nodes] = after.delivered() + 1;
            }
        }
        return Optional.of(after);
    }

    private void onSuccess(KnownState after, int client, StoreRequest request, Operation completion, Context context) {
        long time = context.time();
        StoreResponse response = StoreResponse.of(request, completion.value());
        after.learn(response);
        after.quiet = after.quiet.succeeded(request, response, time);
        if (after.followUp == null
                && nodes > 1
                && known.store.mix() == RequestMix.EVERYTHING
                && !known.quiet.active()) {
            after.followUp = FollowUp.of(client % nodes, request, response, after, context, options);
        }
        ClientState state = after.clients[client];
        after.clients[client] = state.completed();
        if (role(client) == ClientRole.FULL_WATCHER) {
            after.from[client % nodes] = Math.max(after.from[client % nodes], response.revision() + 1);
        } else if (request instanceof Changes changes && changes.watched() != null) {
            after.clients[client] =
                    state.watching(StoreClient.continuation(changes.watched(), (WatchResponse) response, completion));
        } else if (response instanceof LeaseResponse leased && request instanceof Grant grant && grant.lease() == 0) {
            after.clients[client] = state.withLease(leased.lease(), time);
            if (role(client) == ClientRole.LEASE_CHURNER && leased.seconds() > grant.seconds()) {
                after.raisedLease = leased.lease();
            }
        } else if (response instanceof AcquireResponse acquired) {
            after.clients[client] = state.holding(acquired);
        } else if (request instanceof Release release && !LockRequests.outdated(release, state)) {
            after.clients[client] = state.holding(null);
        } else if (request instanceof Revoke revoke && revoke.lease() == state.lease()) {
            after.clients[client] = state.withLease(0, time);
        }
        onCompletion(after, client, request, Operation.Type.OK);
    }

    /**
     * Handles a request that did not succeed. After an unsuccessful lock request, the client may still hold the lock or
     * be queued for it, which would block other clients until its lease expires. The lease is therefore revoked, with
     * retries until it is gone.
     */
    private void onFailure(
            KnownState after, int client, StoreRequest request, Operation.Type outcome, boolean notFound) {
        ClientState state = after.clients[client];
        after.quiet = after.quiet.failed(request);
        boolean holds = state.held() != null;
        boolean ownLease =
                request instanceof Revoke revoke ? revoke.lease() == state.lease() : role(client) != ClientRole.AUDITOR;
        boolean gone = (notFound && ownLease && !(request instanceof Proclaim))
                || (request instanceof KeepAlive && outcome == Operation.Type.FAIL);
        boolean inDoubt = request instanceof Acquire
                || request instanceof Release
                || (request instanceof Revoke && ownLease)
                || (holds && outcome == Operation.Type.INFO);
        after.clients[client] = gone
                ? state.withLease(0, 0)
                : inDoubt ? state.withLease(state.lease(), LockRequests.TO_REVOKE) : state.completed();
        onCompletion(after, client, request, outcome);
    }

    private void onCompletion(KnownState after, int client, StoreRequest request, Operation.Type outcome) {
        if (role(client) == ClientRole.LEASE_KEEPER) {
            after.leasePools[client] =
                    keptLeases(after.leasePools[client], request, outcome, after.clients[client].lease());
        } else if (role(client) == ClientRole.AUDITOR) {
            ColdKeys.completed(after, client, request, outcome);
        }
        scheduleReads(after, client % nodes, request);
    }

    /**
     * Returns the lease pool after a request completes.
     *
     * @param granted the lease ID in the response, or 0
     */
    private static LeasePool keptLeases(LeasePool pool, StoreRequest request, Operation.Type outcome, long granted) {
        if (request instanceof Grant) {
            return granted == 0 ? pool : pool.granted(granted);
        }
        if (request instanceof Put) {
            return outcome == Operation.Type.FAIL ? pool.granted(0) : pool.joined();
        }
        return outcome == Operation.Type.FAIL ? pool.lost() : pool.renewed();
    }

    /**
     * Schedules a read on every other node for each key that the request writes, whatever the request's outcome.
     * Schedules it on the writing node too if no other node has a client that reads.
     */
    private void scheduleReads(KnownState after, int node, StoreRequest request) {
        int writtenKeys = KnownState.writtenKeys(request);
        for (int other = 0; other < nodes; other++) {
            if (other != node || readersShareOneNode()) {
                after.unread[other] |= writtenKeys;
            }
        }
    }

    /** Returns whether all clients that read keys are connected to the same node. */
    private boolean readersShareOneNode() {
        return nodes == 1 || known.clients.length == 2;
    }

    private ClientRole role(int client) {
        return ClientRole.of(client, known, options);
    }
}
