package io.schism.etcd.internal.compatible;

import io.schism.checkers.store.Entry;
import io.schism.etcd.spi.client.Bytes;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.workloads.client.StoreException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.google.protobuf.ByteString;
import shaded.schism.com.google.protobuf.Message;
import shaded.schism.io.etcd.jetcd.api.Compare;
import shaded.schism.io.etcd.jetcd.api.Event;
import shaded.schism.io.etcd.jetcd.api.KVGrpc;
import shaded.schism.io.etcd.jetcd.api.KeyValue;
import shaded.schism.io.etcd.jetcd.api.PutRequest;
import shaded.schism.io.etcd.jetcd.api.RangeRequest;
import shaded.schism.io.etcd.jetcd.api.RangeResponse;
import shaded.schism.io.etcd.jetcd.api.WatchResponse;
import shaded.schism.io.grpc.CallOptions;
import shaded.schism.io.grpc.Channel;
import shaded.schism.io.grpc.ClientCall;
import shaded.schism.io.grpc.ClientInterceptor;
import shaded.schism.io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import shaded.schism.io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import shaded.schism.io.grpc.Metadata;
import shaded.schism.io.grpc.MethodDescriptor;

/**
 * Makes a new server look like the empty etcd that the {@code store} workload expects, in the three ways in which it
 * may differ without being wrong. Everything else passes unchanged. Immutable.
 *
 * @param ownKeys the keys that existed before the run, such as kine's {@code /registry/health}; clients do not see them
 * @param reportsVersions false if the version of every key is 0; clients then see {@link Entry#UNKNOWN_VERSION},
 *     and cannot compare or sort by version
 * @param serializableReads false if the server rejects them; it then gets linearizable reads, which promise more
 */
record ServerDialect(Set<ByteString> ownKeys, boolean reportsVersions, boolean serializableReads)
        implements ClientInterceptor {
    static final ServerDialect ETCD = new ServerDialect(Set.of(), true, true);

    private static final ByteString UNBOUNDED = ByteString.copyFrom(new byte[] {0});
    private static final ByteString PROBE_KEY = Bytes.of("/schism/probe");

    /** Learns the dialect of a server that no client has used yet. Writes one key, which becomes one of its own. */
    static ServerDialect of(PinnedChannel channel, boolean serializableReads) {
        var _ = channel.call(
                KVGrpc.getPutMethod(),
                PutRequest.newBuilder().setKey(PROBE_KEY).setValue(PROBE_KEY).build());
        List<KeyValue> all = channel.call(
                        KVGrpc.getRangeMethod(),
                        RangeRequest.newBuilder()
                                .setKey(UNBOUNDED)
                                .setRangeEnd(UNBOUNDED)
                                .build())
                .getKvsList();
        return new ServerDialect(
                all.stream().map(KeyValue::getKey).collect(Collectors.toUnmodifiableSet()),
                all.stream().anyMatch(pair -> pair.getKey().equals(PROBE_KEY) && pair.getVersion() != 0),
                serializableReads);
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        ClientCall<Q, A> call = next.newCall(method, options);
        return new SimpleForwardingClientCall<>(call) {
            private volatile @Nullable Object sent;

            @Override
            public void start(Listener<A> listener, Metadata headers) {
                Listener<A> translating = new SimpleForwardingClientCallListener<>(listener) {
                    @Override
                    public void onMessage(A response) {
                        toClient(sent, response).ifPresentOrElse(super::onMessage, () -> call.request(1));
                    }
                };
                super.start(translating, headers);
            }

            @Override
            public void sendMessage(Q request) {
                sent = request;
                super.sendMessage(toServer(request));
            }
        };
    }

    /** Returns a request as the server receives it. */
    @SuppressWarnings("unchecked") // a builder builds the type that it came from
    <Q> Q toServer(Q request) {
        if (!reportsVersions && dependsOnVersions(request)) {
            throw new StoreException(StoreException.Kind.UNSUPPORTED, "a comparison or sort by version", null);
        }
        if (!(request instanceof RangeRequest range)) {
            return request;
        }
        if (range.getLimit() > 0 && ownKeysIn(range) > 0) {
            throw new StoreException(
                    StoreException.Kind.UNSUPPORTED, "a limit on a range with the server's own keys", null);
        }
        return serializableReads
                ? request
                : (Q) range.toBuilder().setSerializable(false).build();
    }

    /** Returns a response as the client receives it, or empty if it concerns only the server's own keys. */
    @SuppressWarnings("unchecked") // a builder builds the type that it came from
    <A> Optional<A> toClient(@Nullable Object request, A response) {
        Message visible = (Message) response;
        if (response instanceof WatchResponse watch && watch.getEventsCount() > 0) {
            List<Event> events = watch.getEventsList().stream()
                    .filter(event -> !ownKeys.contains(event.getKv().getKey()))
                    .toList();
            if (events.isEmpty()) {
                return Optional.empty(); // without events, it would pass for a progress notification
            }
            visible = watch.toBuilder().clearEvents().addAllEvents(events).build();
        } else if (response instanceof RangeResponse found && request instanceof RangeRequest range) {
            List<KeyValue> pairs = found.getKvsList().stream()
                    .filter(pair -> !ownKeys.contains(pair.getKey()))
                    .toList();
            long hidden = range.getCountOnly() ? ownKeysIn(range) : found.getKvsCount() - pairs.size();
            visible = found.toBuilder()
                    .clearKvs()
                    .addAllKvs(pairs)
                    .setCount(found.getCount() - hidden)
                    .build();
        }
        return Optional.of((A) (reportsVersions ? visible : withUnknownVersions(visible)));
    }

    /** Returns whether a request, or one nested in it, has a result that only the versions of keys can explain. */
    private static boolean dependsOnVersions(Object part) {
        return switch (part) {
            case Compare compare -> compare.getTarget() == Compare.CompareTarget.VERSION;
            case RangeRequest range -> range.getSortTarget() == RangeRequest.SortTarget.VERSION;
            case List<?> list -> list.stream().anyMatch(ServerDialect::dependsOnVersions);
            default ->
                part instanceof Message message
                        && message.getAllFields().values().stream().anyMatch(ServerDialect::dependsOnVersions);
        };
    }

    private long ownKeysIn(RangeRequest range) {
        Comparator<ByteString> order = ByteString.unsignedLexicographicalComparator();
        ByteString end = range.getRangeEnd();
        return ownKeys.stream()
                .filter(key -> end.isEmpty()
                        ? key.equals(range.getKey())
                        : order.compare(key, range.getKey()) >= 0
                                && (end.equals(UNBOUNDED) || order.compare(key, end) < 0))
                .count();
    }

    private static Message withUnknownVersions(Message message) {
        if (message instanceof KeyValue pair) {
            return pair.toBuilder().setVersion(Entry.UNKNOWN_VERSION).build();
        }
        Message.Builder builder = message.toBuilder();
        message.getAllFields().forEach((field, value) -> {
            if (value instanceof Message nested) {
                builder.setField(field, withUnknownVersions(nested));
            } else if (value instanceof List<?> list) {
                builder.setField(
                        field,
                        list.stream()
                                .map(element ->
                                        element instanceof Message nested ? withUnknownVersions(nested) : element)
                                .toList());
            }
        });
        return builder.build();
    }
}
