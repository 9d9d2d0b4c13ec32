package io.schism.etcddriver.internal;

import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Changes;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.ListLeases;
import io.schism.checkers.store.StoreResponse;
import io.schism.checkers.store.StoreResponse.LeaseList;
import io.schism.etcd.spi.client.EtcdErrors;
import io.schism.etcd.spi.client.EtcdLeases;
import io.schism.etcd.spi.client.EtcdStore;
import io.schism.etcd.spi.client.RangeStream;
import io.schism.etcd.spi.client.StoreRpcs;
import io.schism.etcd.spi.client.StoreRpcs.Rpc;
import io.schism.etcd.spi.settings.EtcdIssue;
import io.schism.lockstep.SteppedStore;
import io.schism.nemesis.control.Node;
import io.schism.workloads.client.StoreException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import shaded.schism.io.etcd.jetcd.api.HashKVRequest;
import shaded.schism.io.etcd.jetcd.api.HashKVResponse;
import shaded.schism.io.etcd.jetcd.api.MaintenanceGrpc;
import shaded.schism.io.etcd.jetcd.api.Member;
import shaded.schism.io.etcd.jetcd.api.MemberListRequest;
import shaded.schism.io.etcd.jetcd.api.ResponseOp;
import shaded.schism.io.etcd.jetcd.api.WatchCancelRequest;
import shaded.schism.io.etcd.jetcd.api.WatchGrpc;
import shaded.schism.io.etcd.jetcd.api.WatchProgressRequest;
import shaded.schism.io.etcd.jetcd.api.WatchRequest;
import shaded.schism.io.etcd.jetcd.api.WatchResponse;
import shaded.schism.io.grpc.Status;

/** Sends the same RPCs as {@link EtcdStore}, without waiting for their responses. Not thread-safe. */
final class SteppedEtcdStore implements SteppedStore {
    private static final Get PROBE = new Get("probe");

    private final Transport transport;
    private final StoreRpcs rpcs;

    /** Starts gRPC calls. */
    interface Transport {
        /** Starts a call of a method, given by its full name. */
        Sender call(Node node, String method, Receiver receiver) throws IOException;
    }

    /** The client's half of a call. */
    interface Sender {
        /** Sends a serialized message. */
        void send(byte[] message, boolean last) throws IOException;

        /** Cancels the call, as a client does when its context ends. Its receiver is not called again. */
        void cancel() throws IOException;
    }

    /** The server's half of a call. */
    interface Receiver {
        /** Takes a serialized message. */
        void received(byte[] message) throws IOException;

        /** Takes the status that ends the call. */
        void ended(Status status) throws IOException;

        /** Notes that the member has rejected the token, and that the call is repeated after a login. */
        default void tokenRejected() {}
    }

    private interface Continuation {
        void accept(StoreResponse response) throws IOException;
    }

    /** See {@link EtcdStore#EtcdStore}. */
    SteppedEtcdStore(Transport transport, boolean serializable, Set<EtcdIssue> checkedIssues) {
        this.transport = transport;
        rpcs = new StoreRpcs(serializable, checkedIssues);
    }

    @Override
    public void execute(Node node, long id, StoreRequest request, Listener listener) throws IOException {
        if (request instanceof ListLeases) {
            call(node, rpcs.of(PROBE), listener::failed, before -> listLeases(node, before.revision(), listener));
        } else if (request instanceof Get get && get.streamed()) {
            transport
                    .call(node, RangeStream.METHOD.getFullMethodName(), new RangeCall(get, listener))
                    .send(rpcs.range(get).toByteArray(), true);
        } else {
            call(node, rpcs.of(request), error -> listener.failed(rpcs.refine(request, error)), listener::received);
        }
    }

    /**
     * Lists the leases in the step that has completed a linearizable read. The header has the revision at that time.
     */
    private void listLeases(Node node, long since, Listener listener) throws IOException {
        var list = new Rpc<>(
                EtcdLeases.LEASES,
                MemberListRequest.getDefaultInstance(),
                leases -> new LeaseList(
                        leases.getHeader().getRevision(),
                        since,
                        leases.getMembersList().stream()
                                .map(Member::getID)
                                .sorted()
                                .toList(),
                        null));
        call(node, list, listener::failed, listener::received);
    }

    private <Q, A> void call(Node node, Rpc<Q, A> rpc, Consumer<StoreException> failed, Continuation then)
            throws IOException {
        Receiver receiver = new Receiver() {
            private boolean responded;

            @Override
            public void received(byte[] message) throws IOException {
                responded = true;
                try {
                    then.accept(rpc.decoder().apply(rpc.method().parseResponse(new ByteArrayInputStream(message))));
                } catch (StoreException e) {
                    failed.accept(e);
                }
            }

            @Override
            public void ended(Status status) {
                if (!responded) {
                    failed.accept(error(status));
                }
            }
        };
        transport
                .call(node, rpc.method().getFullMethodName(), receiver)
                .send(rpc.method().streamRequest(rpc.request()).readAllBytes(), true);
    }

    private static StoreException error(Status status) {
        return new StoreException(EtcdErrors.kindOf(status), status.getCode() + ": " + status.getDescription(), null);
    }

    @Override
    public Watches watches(Node node) {
        return new WatchCall(node);
    }

    private final class RangeCall implements Receiver {
        private final Get request;
        private final Listener listener;
        private final List<ResponseOp> chunks = new ArrayList<>();

        RangeCall(Get request, Listener listener) {
            this.request = request;
            this.listener = listener;
        }

        @Override
        public void received(byte[] message) throws IOException {
            chunks.add(ResponseOp.parseFrom(message));
        }

        @Override
        public void ended(Status status) {
            if (!status.isOk()) {
                listener.failed(rpcs.refine(request, error(status)));
                return;
            }
            try {
                listener.received(rpcs.toGetResponse(request, RangeStream.combine(chunks)));
            } catch (StoreException incomplete) {
                listener.failed(incomplete);
            }
        }
    }

    private record HashCall(long revision, OptionalLong expected, Consumer<Hash> listener) implements Receiver {
        @Override
        public void received(byte[] message) throws IOException {
            HashKVResponse response = HashKVResponse.parseFrom(message);
            long compacted = Math.max(0, response.getCompactRevision());
            listener.accept(new Hash(
                    revision,
                    compacted,
                    Integer.toUnsignedLong(response.getHash()),
                    compacted == 0 ? expected : OptionalLong.empty()));
        }

        @Override
        public void ended(Status status) {}
    }

    private record Watch(Changes request, Listener listener, EventHash hash) {}

    private final class WatchCall implements Watches, Receiver {
        private final Node node;
        private final Map<Long, Watch> open = new TreeMap<>();

        /** The watches that the member has yet to confirm. It does so in order, and a rejection names no watch. */
        private final Queue<Long> unconfirmed = new ArrayDeque<>();

        /** The watches to which a notification may not apply, because it can belong to a request that preceded them. */
        private final Set<Long> unrequested = new HashSet<>();

        private boolean requestedProgress;
        private @Nullable Sender sender;

        WatchCall(Node node) {
            this.node = node;
        }

        @Override
        public void create(long id, Changes watch, Listener listener) throws IOException {
            open.put(id, new Watch(watch, listener, new EventHash()));
            unconfirmed.add(id);
            if (requestedProgress) {
                unrequested.add(id);
            }
            send(WatchRequest.newBuilder().setCreateRequest(StoreRpcs.watch(id, watch)));
        }

        @Override
        public void cancel(long id) throws IOException {
            open.remove(id);
            send(WatchRequest.newBuilder()
                    .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id)));
        }

        @Override
        public void close() throws IOException {
            open.clear();
            if (sender != null) {
                sender.cancel();
            }
        }

        @Override
        public void requestProgress() throws IOException {
            // A member that has not read its stream yet may still respond to an earlier request.
            unrequested.retainAll(unconfirmed);
            requestedProgress = true;
            send(WatchRequest.newBuilder().setProgressRequest(WatchProgressRequest.getDefaultInstance()));
        }

        @Override
        public void requestHash(long id, long revision, Consumer<Hash> listener) throws IOException {
            Watch watch = open.get(id);
            if (watch == null || revision == 1) {
                return;
            }
            OptionalLong expected = watch.hash().revision() == revision
                    ? OptionalLong.of(watch.hash().value())
                    : OptionalLong.empty();
            HashKVRequest request =
                    HashKVRequest.newBuilder().setRevision(revision).build();
            Receiver receiver = new HashCall(revision, expected, listener);
            transport
                    .call(node, MaintenanceGrpc.getHashKVMethod().getFullMethodName(), receiver)
                    .send(request.toByteArray(), true);
        }

        private void send(WatchRequest.Builder request) throws IOException {
            if (sender == null) {
                sender = transport.call(node, WatchGrpc.getWatchMethod().getFullMethodName(), this);
            }
            sender.send(request.build().toByteArray(), false);
        }

        @Override
        public void received(byte[] bytes) throws IOException {
            WatchResponse message = WatchResponse.parseFrom(bytes);
            long id = message.getCreated() && !unconfirmed.isEmpty() ? unconfirmed.remove() : message.getWatchId();
            Watch watch = open.get(id);
            if (id == StoreRpcs.ALL_WATCHES) {
                // etcd can reorder a progress notification and a watch's creation response (etcd-early-progress).
                open.forEach((each, covered) -> {
                    if (unconfirmed.contains(each) || unrequested.contains(each)) {
                        covered.listener().progressWithheld();
                    } else {
                        covered.listener().received(StoreRpcs.toWatchResponse(message, true));
                    }
                });
            } else if (watch != null && message.getCanceled()) {
                watch.listener().failed(EtcdErrors.ofCanceledWatch(message));
                // Until the client cancels a compacted watch, etcd reports no progress on its stream.
                cancel(id);
            } else if (unconfirmed.contains(id)) {
                // The official client discards these events too, so the checker reports them as missed.
                return;
            } else if (watch != null
                    && (!message.getCreated() || watch.request().from() == 0)) {
                if (watch.request().watched() == null) {
                    watch.hash().add(message.getEventsList());
                }
                long headerRevision = message.getHeader().getRevision();
                watch.listener().received(StoreRpcs.toWatchResponse(message, true), headerRevision);
            }
        }

        @Override
        public void ended(Status status) {
            open.values().forEach(watch -> watch.listener().failed(error(status)));
            open.clear();
            unconfirmed.clear();
            sender = null;
        }
    }
}
