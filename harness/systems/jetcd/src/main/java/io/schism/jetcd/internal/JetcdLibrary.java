package io.schism.jetcd.internal;

import static io.schism.jetcd.internal.JetcdTransactions.bytes;

import io.etcd.jetcd.Client;
import io.etcd.jetcd.Response;
import io.etcd.jetcd.common.exception.EtcdException;
import io.etcd.jetcd.election.CampaignResponse;
import io.etcd.jetcd.election.LeaderKey;
import io.etcd.jetcd.election.NoLeaderException;
import io.etcd.jetcd.election.NotLeaderException;
import io.etcd.jetcd.kv.DeleteResponse;
import io.etcd.jetcd.lease.LeaseGrantResponse;
import io.etcd.jetcd.lock.LockResponse;
import io.grpc.Status;
import io.schism.checkers.store.Entry;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Acquire;
import io.schism.checkers.store.StoreRequest.Compact;
import io.schism.checkers.store.StoreRequest.Delete;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Grant;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreRequest.Release;
import io.schism.checkers.store.StoreRequest.Revoke;
import io.schism.checkers.store.StoreRequest.Txn;
import io.schism.checkers.store.StoreResponse;
import io.schism.checkers.store.StoreResponse.AcquireResponse;
import io.schism.checkers.store.StoreResponse.DeleteResult;
import io.schism.checkers.store.StoreResponse.EmptyResponse;
import io.schism.checkers.store.StoreResponse.LeaseResponse;
import io.schism.checkers.store.StoreResponse.PutResult;
import io.schism.workloads.client.ClientLibrary;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Maps each call to one call of jetcd with its default options, and adds no retry or cleanup of its own. */
final class JetcdLibrary implements ClientLibrary {
    private static final List<String> UNAVAILABLE =
            List.of("no leader", "leader changed", "request timed out", "channel closed", "session is expired");

    private final Client client;
    private final Duration timeout;

    JetcdLibrary(Client client, Duration timeout) {
        this.client = client;
        this.timeout = timeout;
    }

    @Override
    public StoreResponse execute(StoreRequest request, Duration limit) {
        if (request instanceof Put put) {
            var call = client.getKVClient().put(bytes(put.key()), bytes(put.value()), JetcdTransactions.options(put));
            return new PutResult(await(call, limit).getHeader().getRevision(), null);
        }
        if (request instanceof Get get) {
            var call = client.getKVClient().get(bytes(get.keys().first()), JetcdTransactions.options(get));
            var response = await(call, limit);
            return JetcdTransactions.result(response, response.getHeader().getRevision());
        }
        if (request instanceof Delete delete && delete.keys().end() == null) {
            DeleteResponse response =
                    await(client.getKVClient().delete(bytes(delete.keys().first())), limit);
            return new DeleteResult(response.getHeader().getRevision(), response.getDeleted(), List.of());
        }
        if (request instanceof Txn txn) {
            return JetcdTransactions.result(txn, await(JetcdTransactions.commit(client.getKVClient(), txn), limit));
        }
        if (request instanceof Grant grant) {
            LeaseGrantResponse response = await(client.getLeaseClient().grant(grant.seconds()), limit);
            return new LeaseResponse(response.getHeader().getRevision(), response.getID(), response.getTTL(), 0);
        }
        if (request instanceof Acquire acquire) {
            return acquire.election() ? campaign(acquire, limit) : lock(acquire, limit);
        }
        return new EmptyResponse(
                await(withoutResult(request), limit).getHeader().getRevision());
    }

    private CompletableFuture<? extends Response> withoutResult(StoreRequest request) {
        if (request instanceof Release release) {
            return release.election()
                    ? client.getElectionClient().resign(leaderKey(release))
                    : client.getLockClient().unlock(bytes(release.key()));
        }
        if (request instanceof Revoke revoke) {
            return client.getLeaseClient().revoke(revoke.lease());
        }
        if (request instanceof Compact compact) {
            return client.getKVClient().compact(compact.at());
        }
        throw JetcdTransactions.unsupported(request);
    }

    private StoreResponse lock(Acquire acquire, Duration limit) {
        LockResponse response = await(client.getLockClient().lock(bytes(acquire.name()), acquire.lease()), limit);
        return new AcquireResponse(
                response.getHeader().getRevision(), response.getKey().toString(StandardCharsets.UTF_8), 0);
    }

    private StoreResponse campaign(Acquire acquire, Duration limit) {
        CampaignResponse response = await(
                client.getElectionClient().campaign(bytes(acquire.name()), acquire.lease(), bytes(acquire.value())),
                limit);
        return new AcquireResponse(
                response.getHeader().getRevision(),
                response.getLeader().getKey().toString(StandardCharsets.UTF_8),
                response.getLeader().getRevision());
    }

    private static LeaderKey leaderKey(Release release) {
        return new LeaderKey(bytes(release.name()), bytes(release.key()), release.created(), release.lease());
    }

    @Override
    public boolean proclaim(Release leadership, String value, Duration limit) {
        try {
            var unused = await(client.getElectionClient().proclaim(leaderKey(leadership), bytes(value)), limit);
            return true;
        } catch (StoreException e) {
            if (e.getCause() instanceof NotLeaderException) {
                return false;
            }
            throw e;
        }
    }

    @Override
    public Optional<Entry> leader(String election, Duration limit) {
        try {
            return Optional.of(
                    JetcdTransactions.entry(await(client.getElectionClient().leader(bytes(election)), limit)
                            .getKv()));
        } catch (StoreException e) {
            if (e.getCause() instanceof NoLeaderException) {
                return Optional.empty();
            }
            throw e;
        }
    }

    @Override
    public Subscription watch(WatchRequest request, Listener listener) {
        return JetcdListeners.watch(client.getWatchClient(), request, listener);
    }

    @Override
    public Subscription keepAlive(long lease, Duration timeToLive, Listener listener) {
        return JetcdListeners.keepAlive(client.getLeaseClient(), lease, listener);
    }

    @Override
    public Subscription observe(String election, Listener listener) {
        return JetcdListeners.observe(client.getElectionClient(), election, listener);
    }

    /** Waits for a call, and cancels it on timeout. jetcd does not pass a cancellation on to the server. */
    private <T> T await(CompletableFuture<T> call, Duration limit) {
        Duration wait = Collections.min(List.of(limit, timeout));
        try {
            return call.get(wait.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            call.cancel(true);
            throw new StoreException(Kind.TIMEOUT, "no response within " + wait.toMillis() + " ms", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException(Kind.TIMEOUT, "interrupted while waiting for the response", e);
        } catch (ExecutionException e) {
            throw failure(Objects.requireNonNullElse(e.getCause(), e));
        }
    }

    /** Classifies an error. The Lock and Election services send etcd's errors without their status code. */
    private static StoreException failure(Throwable error) {
        Status status = Status.fromThrowable(error);
        String code = error instanceof EtcdException known
                ? known.getErrorCode().name()
                : status.getCode().name();
        String text = String.valueOf(status.getDescription() == null ? error.getMessage() : status.getDescription());
        Kind kind = Kind.OTHER;
        if (text.endsWith("requested lease not found")) {
            kind = Kind.NOT_FOUND;
        } else if (code.equals("UNAVAILABLE") || UNAVAILABLE.stream().anyMatch(text::contains)) {
            kind = Kind.UNAVAILABLE;
        }
        return new StoreException(kind, code + ": " + text, error);
    }
}
