package io.schism.etcd.spi.client;

import io.schism.checkers.store.Entry;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Acquire;
import io.schism.checkers.store.StoreRequest.Release;
import io.schism.checkers.store.StoreResponse;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.nemesis.spi.thread.DaemonThread;
import io.schism.workloads.client.ClientLibrary;
import io.schism.workloads.client.RevisionedStore;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import shaded.schism.io.etcd.jetcd.api.ElectionGrpc;
import shaded.schism.io.etcd.jetcd.api.LeaderKey;
import shaded.schism.io.etcd.jetcd.api.LeaderRequest;
import shaded.schism.io.etcd.jetcd.api.ProclaimRequest;
import shaded.schism.io.grpc.Status;
import shaded.schism.io.grpc.stub.ClientCallStreamObserver;

/**
 * Schism's own client as a {@link ClientLibrary}: the control for a library under test. It talks to one member and
 * never repeats a request. When an acquisition fails, it cannot know whether a key exists or will exist, so it gives
 * the lease up and tells the application.
 */
public final class PinnedLibrary implements ClientLibrary, AutoCloseable {
    private static final Duration RENEWAL_LIMIT = Duration.ofSeconds(1);
    private static final long RETRY_MILLIS = 200;

    private final Function<Duration, PinnedChannel> connector;
    private final Function<PinnedChannel, RevisionedStore> stores;
    private final Duration timeout;
    /** The channels by the timeout of their calls. Guarded by this. */
    private final Map<Duration, PinnedChannel> channels = new HashMap<>();

    private final Set<KeepAlive> keepAlives = ConcurrentHashMap.newKeySet();
    private boolean closed;

    /**
     * Creates a client that connects on first use.
     *
     * @param connector opens a channel to the member, with the given timeout
     * @param timeout the longest time that a call may take
     */
    public PinnedLibrary(
            Function<Duration, PinnedChannel> connector,
            Function<PinnedChannel, RevisionedStore> stores,
            Duration timeout) {
        this.connector = connector;
        this.stores = stores;
        this.timeout = timeout;
    }

    private synchronized PinnedChannel channel(Duration limit) {
        if (closed) {
            throw new StoreException(Kind.NOT_SENT, "the client is closed", null);
        }
        return channels.computeIfAbsent(Collections.min(List.of(limit, timeout)), connector);
    }

    @Override
    public StoreResponse execute(StoreRequest request, Duration limit) {
        try {
            return stores.apply(channel(limit)).execute(request);
        } catch (StoreException e) {
            if (request instanceof Acquire acquire) {
                keepAlives.stream()
                        .filter(keepAlive -> keepAlive.lease == acquire.lease())
                        .forEach(keepAlive -> keepAlive.end("gave the lease up after a failed " + acquire.f()));
            }
            throw e;
        }
    }

    @Override
    public boolean proclaim(Release leadership, String value, Duration limit) {
        ProclaimRequest request = ProclaimRequest.newBuilder()
                .setLeader(LeaderKey.newBuilder()
                        .setName(Bytes.of(leadership.name()))
                        .setKey(Bytes.of(leadership.key()))
                        .setRev(leadership.created())
                        .setLease(leadership.lease()))
                .setValue(Bytes.of(value))
                .build();
        try {
            var unused = channel(limit).call(ElectionGrpc.getProclaimMethod(), request);
            return true;
        } catch (StoreException e) {
            rethrowUnless("election: not leader", e);
            return false;
        }
    }

    @Override
    public Optional<Entry> leader(String election, Duration limit) {
        try {
            return Optional.of(StoreRpcs.entry(channel(limit)
                    .call(ElectionGrpc.getLeaderMethod(), leaderRequest(election))
                    .getKv()));
        } catch (StoreException e) {
            rethrowUnless("election: no leader", e);
            return Optional.empty();
        }
    }

    /** Tells the errors of the Election service apart by their text, because they have no status code. */
    private static void rethrowUnless(String description, StoreException error) {
        if (!description.equals(Status.fromThrowable(error).getDescription())) {
            throw error;
        }
    }

    private static LeaderRequest leaderRequest(String election) {
        return LeaderRequest.newBuilder().setName(Bytes.of(election)).build();
    }

    @Override
    public Subscription watch(WatchRequest request, Listener listener) {
        return PinnedWatch.start(channel(timeout), request, listener);
    }

    @Override
    public Subscription observe(String election, Listener listener) {
        ClientCallStreamObserver<LeaderRequest> stream = channel(timeout).stream(
                ElectionGrpc.getObserveMethod(),
                response -> listener.leader(StoreRpcs.entry(response.getKv())),
                error -> listener.ended(String.valueOf(error.getMessage())));
        stream.onNext(leaderRequest(election));
        stream.onCompleted();
        return () -> stream.cancel("closed by the client", null);
    }

    @Override
    public Subscription keepAlive(long lease, Duration timeToLive, Listener listener) {
        KeepAlive keepAlive = new KeepAlive(lease, timeToLive, listener);
        keepAlives.add(keepAlive);
        DaemonThread.of("schism-keep-alive", keepAlive).start();
        return keepAlive;
    }

    @Override
    public synchronized void close() {
        closed = true;
        keepAlives.forEach(KeepAlive::close);
        channels.values().forEach(PinnedChannel::close);
    }

    /** Renews a lease three times per TTL, and ends once a whole TTL has passed since it sent the last renewal. */
    private final class KeepAlive implements Subscription, Runnable {
        private final long lease;
        private final Duration timeToLive;
        private final Listener listener;
        private final CountDownLatch stopped = new CountDownLatch(1);

        KeepAlive(long lease, Duration timeToLive, Listener listener) {
            this.lease = lease;
            this.timeToLive = timeToLive;
            this.listener = listener;
        }

        @Override
        public void run() {
            long lastRenewal = System.nanoTime();
            try {
                for (long pause = 0; !stopped.await(pause, TimeUnit.MILLISECONDS); ) {
                    long sent = System.nanoTime();
                    boolean renewed = renew();
                    lastRenewal = renewed ? sent : lastRenewal;
                    pause = renewed ? timeToLive.toMillis() / 3 : RETRY_MILLIS;
                    if (System.nanoTime() - lastRenewal > timeToLive.toNanos()) {
                        end("no renewal within the TTL");
                    }
                }
            } catch (InterruptedException e) {
                end("interrupted");
                Thread.currentThread().interrupt();
            }
        }

        private boolean renew() {
            try {
                var unused = new EtcdLeases(channel(RENEWAL_LIMIT)).keepAlive(lease);
                listener.renewed();
                return true;
            } catch (StoreException e) {
                if (e.kind() == Kind.NOT_FOUND) {
                    end(String.valueOf(e.getMessage()));
                }
                return false;
            }
        }

        /** Tells the listener, and returns only when it has been told, even if another thread does that. */
        synchronized void end(String reason) {
            if (stopped.getCount() > 0) {
                listener.ended(reason);
                close();
            }
        }

        @Override
        public void close() {
            stopped.countDown();
            keepAlives.remove(this);
        }
    }
}
