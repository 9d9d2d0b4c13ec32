package io.schism.ratisdriver.internal;

import io.schism.checkers.raft.RaftMessage;
import io.schism.lockstep.EmbeddedNode;
import io.schism.wire.spi.ratis.RatisDecoder;
import java.io.IOException;
import java.io.Serializable;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.Message;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ConnectivityState;
import org.apache.ratis.thirdparty.io.grpc.InternalMetadata;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerMethodDefinition;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Carries one node's gRPC calls as lock-step messages, in place of Netty. Ratis' own gRPC services and log appender run
 * above it. A stream can lose and reorder its messages, as if each had been sent again on a new stream. A stream of
 * snapshot chunks is reset in that case. Only one thread of a node runs at a time.
 */
final class SteppedGrpc {
    private static final Status RESET = Status.UNAVAILABLE.withDescription("connection reset");

    /** An open stream waits this much longer for a response than a closed one, so that responses can be very late. */
    private static final int OPEN_STREAM_FACTOR = 15;

    /** Serves the added services until it is shut down. */
    final Server server = new SteppedServer();

    private final EmbeddedNode.Context context;
    private final Duration resetAfter;
    private final RatisDecoder decoder;
    private final Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();
    private final Map<Long, Outgoing<?, ?>> outgoing = new HashMap<>();
    private final Map<CallKey, Incoming<?, ?>> incoming = new HashMap<>();
    private final Executor clientCallbacks = Executors.newSingleThreadExecutor();

    /** Starts at the time, so that a response to an earlier run of this node matches no call. */
    private long lastCall = TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis());

    private record CallKey(String client, long call) {}

    /** A request. It is {@code established} if the receiver has responded in this call, and should know it. */
    private record CallRequest(long call, String method, String kind, Message body, boolean established) {
        /** Returns whether a call ends with a request and its response. */
        static boolean isLast(Message body) {
            return body instanceof InstallSnapshotRequestProto snapshot
                    ? snapshot.hasNotification() || snapshot.getSnapshotChunk().getDone()
                    : !(body instanceof AppendEntriesRequestProto);
        }
    }

    private record CallResponse(long call, long number, Message body, boolean last) {}

    private record CallError(long call, Status status, Metadata trailers) implements Serializable {
        Object writeReplace() {
            byte[][] fields = Objects.requireNonNullElse(InternalMetadata.serialize(trailers), new byte[0][]);
            return new CopiedError(call, status.getCode(), status.getDescription(), List.<byte[]>of(fields));
        }
    }

    /** The form in which an error reaches an isolated node. */
    private record CopiedError(
            long call, Status.Code code, @Nullable String description, List<byte[]> trailers) implements Serializable {
        Object readResolve() {
            return new CallError(
                    call,
                    code.toStatus().withDescription(description),
                    InternalMetadata.newMetadata(trailers.toArray(byte[][]::new)));
        }
    }

    /** Creates the transport. A stream that has been closed fails unless it has ended within {@code resetAfter}. */
    SteppedGrpc(EmbeddedNode.Context context, RatisDecoder decoder, Duration resetAfter) {
        this.resetAfter = resetAfter;
        this.context = context;
        this.decoder = decoder;
    }

    void addService(ServerServiceDefinition service) {
        service.getMethods()
                .forEach(method -> methods.put(method.getMethodDescriptor().getFullMethodName(), method));
    }

    void receive(String from, Object message) throws IOException {
        if (message instanceof CallRequest request) {
            serve(new CallKey(from, request.call()), request);
        } else if (message instanceof CallResponse response && outgoing.containsKey(response.call())) {
            Objects.requireNonNull(outgoing.get(response.call())).received(response);
        } else if (message instanceof CallError error && outgoing.containsKey(error.call())) {
            Objects.requireNonNull(outgoing.get(error.call())).close(error.status(), error.trailers());
        }
    }

    /** Fails the calls to a peer, and cancels those from it. */
    void disconnect(String peer) {
        List<Incoming<?, ?>> served = incoming.values().stream()
                .filter(call -> call.key.client().equals(peer))
                .sorted(Comparator.comparingLong(call -> call.key.call()))
                .toList();
        served.forEach(call -> incoming.remove(call.key));
        for (Outgoing<?, ?> call : new TreeMap<>(outgoing).values()) {
            if (call.to.equals(peer)) {
                call.close(RESET, new Metadata());
            }
        }
        served.forEach(Incoming::cancel);
    }

    private void serve(CallKey key, CallRequest request) throws IOException {
        Incoming<?, ?> call = incoming.get(key);
        if (server.isShutdown() || (call == null && request.established())) {
            fail(key, RESET, new Metadata());
            return;
        }
        if (call == null) {
            call = new Incoming<>(key, Objects.requireNonNull(methods.get(request.method())));
            incoming.values().forEach(other -> other.yieldTo(key, request.kind()));
            incoming.put(key, call);
        }
        call.received(request);
    }

    private void fail(CallKey key, Status status, Metadata trailers) {
        incoming.remove(key);
        context.send(key.client(), "error", new CallError(key.call(), status, trailers), Optional.empty());
    }

    /** Every request begins with a header that names its receiver. */
    private String receiverOf(Message request) {
        var header = (RaftRpcRequestProto)
                request.getField(request.getDescriptorForType().findFieldByNumber(1));
        return decoder.name(header.getReplyId().toStringUtf8());
    }

    static String kindOf(Message request, Optional<RaftMessage> raft) {
        if (request instanceof AppendEntriesRequestProto append && append.getEntriesCount() == 0) {
            return "heartbeat";
        } else if (request instanceof InstallSnapshotRequestProto snapshot && snapshot.hasNotification()) {
            return "notification";
        }
        return raft.map(message -> message.type().id()).orElse("timeout-now");
    }

    /**
     * Rejects a null message, which gRPC cannot serialize. The stack trace starts at the caller, because an error that
     * a frame of the harness throws never counts against the server.
     */
    private static Message requireMessage(@Nullable Object message) {
        if (message != null) {
            return (Message) message;
        }
        NullPointerException misuse = new NullPointerException("the message of a gRPC call is null");
        misuse.setStackTrace(Stream.of(misuse.getStackTrace())
                .dropWhile(frame -> frame.getClassName().startsWith(SteppedGrpc.class.getName()))
                .toArray(StackTraceElement[]::new));
        throw misuse;
    }

    private final class Outgoing<Q, R> extends ClientCall<Q, R> {
        private final long id = ++lastCall;
        private final MethodDescriptor<Q, R> method;
        private final CallOptions options;
        private final Executor callbacks;
        private ClientCall.Listener<R> listener = new ClientCall.Listener<>() {};
        private String to = "";
        private boolean established;
        private boolean halfClosed;
        private boolean responded;
        private long requests;
        private long responses;

        Outgoing(MethodDescriptor<Q, R> method, CallOptions options) {
            this.method = method;
            this.options = options;
            callbacks = Objects.requireNonNullElseGet(options.getExecutor(), Executors::newSingleThreadExecutor);
        }

        @Override
        public void start(ClientCall.Listener<R> newListener, Metadata headers) {
            listener = newListener;
            outgoing.put(id, this);
            if (options.getDeadline() != null) {
                closeAfter(options.getDeadline().timeRemaining(TimeUnit.NANOSECONDS), Status.DEADLINE_EXCEEDED);
            }
        }

        private void closeAfter(long nanos, Status status) {
            var _ = new CompletableFuture<Status>()
                    .completeOnTimeout(status, nanos, TimeUnit.NANOSECONDS)
                    .thenAccept(expired -> close(expired, new Metadata()));
        }

        @Override
        public void sendMessage(Q request) {
            if (!outgoing.containsKey(id)) {
                return;
            }
            Message body = requireMessage(request);
            to = receiverOf(body);
            Optional<RaftMessage> raft = new CallDecoder(decoder, method, context.name(), to, id).decode(body, true);
            String kind = kindOf(body, raft);
            context.send(to, kind, new CallRequest(id, method.getFullMethodName(), kind, body, established), raft);
            if (options.getDeadline() == null) {
                resetUnlessAnswered(++requests);
            }
        }

        /** Ratis repeats a request only after an error, because a real stream loses no message without breaking. */
        private void resetUnlessAnswered(long count) {
            var _ = new CompletableFuture<Status>()
                    .completeOnTimeout(RESET, resetAfter.toNanos() * OPEN_STREAM_FACTOR, TimeUnit.NANOSECONDS)
                    .thenAccept(reset -> {
                        if (responses < count) {
                            close(reset, new Metadata());
                        }
                    });
        }

        @SuppressWarnings("unchecked") // the peer serves the same method
        void received(CallResponse response) {
            if (response.body() instanceof InstallSnapshotReplyProto && response.number() != responses) {
                close(RESET, new Metadata());
                return;
            }
            established = true;
            responses++;
            callbacks.execute(() -> listener.onMessage((R) response.body()));
            responded |= response.last();
            if (responded && halfClosed) {
                close(Status.OK, new Metadata());
            }
        }

        void close(Status status, Metadata trailers) {
            if (outgoing.remove(id) != null) {
                callbacks.execute(() -> listener.onClose(status, trailers));
            }
        }

        @Override
        public void cancel(@Nullable String message, @Nullable Throwable cause) {
            close(Status.CANCELLED.withDescription(message).withCause(cause), new Metadata());
        }

        @Override
        public void request(int count) {}

        /**
         * Sends nothing, because the receiver knows the {@linkplain CallRequest#isLast last request}. A real connection
         * loses a message only by breaking, so the caller must not wait forever.
         */
        @Override
        public void halfClose() {
            halfClosed = true;
            if (responded) {
                close(Status.OK, new Metadata());
            }
            if (options.getDeadline() == null) {
                closeAfter(resetAfter.toNanos(), RESET);
            }
        }
    }

    private final class Incoming<Q, R> extends ServerCall<Q, R> {
        private final CallKey key;
        private final MethodDescriptor<Q, R> method;
        private final CallDecoder messages;
        private final ServerCall.Listener<Q> listener;

        /** The last response. It waits until the server closes the call, which it ends unless an error follows. */
        private @Nullable Message buffered;

        private String kind = "";
        private boolean handling;
        private boolean last;
        private boolean closed;
        private boolean cancelled;
        private long requests;
        private long responses;

        Incoming(CallKey key, ServerMethodDefinition<Q, R> definition) {
            this.key = key;
            method = definition.getMethodDescriptor();
            messages = new CallDecoder(decoder, method, key.client(), context.name(), key.call());
            listener = definition.getServerCallHandler().startCall(this, new Metadata());
        }

        /** Synchronized, because gRPC passes on the messages of a call one after the other. */
        @SuppressWarnings("unchecked") // the peer calls the same method
        synchronized void received(CallRequest request) {
            if (cancelled) {
                return;
            }
            if (request.body() instanceof InstallSnapshotRequestProto snapshot
                    && snapshot.getSnapshotChunk().getRequestIndex() != requests++) {
                fail(key, RESET, new Metadata());
                return;
            }
            var _ = messages.decode(request.body(), true);
            kind = request.kind();
            last = CallRequest.isLast(request.body());
            handling = true;
            try {
                listener.onMessage((Q) request.body());
            } finally {
                handling = false;
            }
            if (last) {
                listener.onHalfClose();
            }
        }

        /**
         * A leader cancels a snapshot before it sends the next, and gRPC then discards the chunks that wait for a busy
         * handler. Chunks that are still in the network may arrive at any time.
         */
        void yieldTo(CallKey next, String nextKind) {
            boolean superseded = key.client().equals(next.client()) && key.call() < next.call();
            cancelled |= handling && superseded && kind.equals("snapshot") && nextKind.equals(kind);
        }

        synchronized void cancel() {
            if (!closed) {
                cancelled = true;
                listener.onCancel();
            }
        }

        @Override
        public void sendMessage(R response) {
            Message body = requireMessage(response);
            if (last) {
                buffered = body;
            } else {
                send(body, false);
            }
        }

        private void send(Message body, boolean endsCall) {
            if (cancelled) {
                return;
            }
            context.send(
                    key.client(),
                    kind + "-response",
                    new CallResponse(key.call(), responses++, body, endsCall),
                    messages.decode(body, false));
        }

        @Override
        public void close(Status status, Metadata trailers) {
            closed = true;
            if (buffered != null) {
                send(buffered, status.isOk());
            }
            if (!status.isOk() && !cancelled) {
                fail(key, status.withCause(null), trailers);
            }
        }

        @Override
        public MethodDescriptor<Q, R> getMethodDescriptor() {
            return method;
        }

        @Override
        public void request(int count) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public boolean isCancelled() {
            return cancelled;
        }
    }

    /** A channel to any peer, because each request names its receiver. A client reaches only its own node. */
    final class PeerChannel extends ManagedChannel {
        private boolean shutDown;

        @Override
        public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
            if (RatisDecoder.SERVICE.equals("/" + method.getServiceName() + "/")) {
                return new Outgoing<>(method, options);
            }
            @SuppressWarnings("unchecked") // the client and the server share their classes
            var served = (ServerMethodDefinition<Q, R>) Objects.requireNonNull(methods.get(method.getFullMethodName()));
            return new LoopbackCall<>(
                    served,
                    options,
                    request -> !server.isShutdown()
                            && receiverOf((Message) request).equals(context.name()),
                    clientCallbacks);
        }

        @Override
        public ConnectivityState getState(boolean connect) {
            return ConnectivityState.READY;
        }

        @Override
        public String authority() {
            return "peer";
        }

        @Override
        public ManagedChannel shutdown() {
            shutDown = true;
            return this;
        }

        @Override
        public ManagedChannel shutdownNow() {
            return shutdown();
        }

        @Override
        public boolean isShutdown() {
            return shutDown;
        }

        @Override
        public boolean isTerminated() {
            return shutDown;
        }

        @Override
        public boolean awaitTermination(long time, TimeUnit unit) {
            return shutDown;
        }
    }
}
