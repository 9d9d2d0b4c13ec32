package io.schism.jetcd.internal;

import static io.schism.jetcd.internal.JetcdTransactions.bytes;

import io.etcd.jetcd.Election;
import io.etcd.jetcd.Lease;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.common.exception.ErrorCode;
import io.etcd.jetcd.common.exception.EtcdException;
import io.etcd.jetcd.election.LeaderResponse;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;
import io.etcd.jetcd.watch.WatchResponse;
import io.grpc.stub.StreamObserver;
import io.schism.checkers.store.Entry;
import io.schism.workloads.client.ClientLibrary.Listener;
import io.schism.workloads.client.ClientLibrary.Subscription;
import io.schism.workloads.client.ClientLibrary.WatchRequest;
import java.nio.charset.StandardCharsets;

/** Starts jetcd's streams, and passes each call of their listeners on. */
final class JetcdListeners {
    private static final String COMPLETED = "onCompleted";

    private JetcdListeners() {}

    /** Starts a watch. After an error, jetcd either resumes the watch or completes it. */
    static Subscription watch(Watch client, WatchRequest request, Listener listener) {
        WatchOption.Builder options = WatchOption.builder()
                .withRevision(request.from())
                .withCreateNotify(true)
                .withNoPut(!request.puts())
                .withNoDelete(!request.deletes())
                .withRequireLeader(request.requireLeader());
        if (request.keys().end() != null) {
            options.withRange(bytes(request.keys().end()));
        }
        Watch.Watcher watcher = client.watch(
                bytes(request.keys().first()),
                options.build(),
                response -> deliver(response, listener),
                error -> listener.error(String.valueOf(error.getMessage())),
                () -> listener.ended(COMPLETED));
        return new Subscription() {
            @Override
            public void requestProgress() {
                watcher.requestProgress();
            }

            @Override
            public void close() {
                watcher.close();
            }
        };
    }

    private static void deliver(WatchResponse response, Listener listener) {
        if (response.isCreatedNotify()) {
            listener.created(response.getHeader().getRevision());
        } else if (response.getEvents().isEmpty()) {
            listener.progress(response.getHeader().getRevision());
        } else {
            listener.events(
                    response.getEvents().stream().map(JetcdListeners::entry).toList());
        }
    }

    private static Entry entry(WatchEvent event) {
        return event.getEventType() == WatchEvent.EventType.DELETE
                ? Entry.deletion(
                        event.getKeyValue().getKey().toString(StandardCharsets.UTF_8),
                        event.getKeyValue().getModRevision())
                : JetcdTransactions.entry(event.getKeyValue());
    }

    /** Starts a keep-alive. jetcd continues after every error except a missing lease. */
    static Subscription keepAlive(Lease client, long lease, Listener listener) {
        return client.keepAlive(lease, new StreamObserver<>() {
            @Override
            public void onNext(LeaseKeepAliveResponse response) {
                listener.renewed();
            }

            @Override
            public void onError(Throwable error) {
                if (error instanceof EtcdException known && known.getErrorCode() == ErrorCode.NOT_FOUND) {
                    listener.ended(String.valueOf(error.getMessage()));
                } else {
                    listener.error(String.valueOf(error.getMessage()));
                }
            }

            @Override
            public void onCompleted() {
                listener.ended(COMPLETED);
            }
        })::close;
    }

    /** Starts an observation. jetcd neither resumes it nor offers a way to end it. */
    static Subscription observe(Election client, String election, Listener listener) {
        client.observe(bytes(election), new Election.Listener() {
            @Override
            public void onNext(LeaderResponse response) {
                listener.leader(JetcdTransactions.entry(response.getKv()));
            }

            @Override
            public void onError(Throwable error) {
                listener.ended(String.valueOf(error.getMessage()));
            }

            @Override
            public void onCompleted() {
                listener.ended(COMPLETED);
            }
        });
        return () -> {};
    }
}
