package io.schism.ratisdriver.internal;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.Deadline;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerMethodDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC call from a client to the server of its own node, which loses nothing and takes no time. The server handles a
 * request on the thread that sends it. Only one thread of a node runs at a time.
 */
final class LoopbackCall<Q, R> extends ClientCall<Q, R> {
    private final ServerMethodDefinition<Q, R> method;
    private final Predicate<Object> reachable;
    private final Executor callbacks;
    private final @Nullable Deadline deadline;
    private Listener<R> client = new Listener<>() {};

    /** Null until the first request has reached the server. */
    private ServerCall.@Nullable Listener<Q> server;

    private boolean closed;
    private boolean cancelled;

    /**
     * Creates a call.
     *
     * @param reachable tells whether the receiver of a request accepts connections
     * @param callbacks runs the callbacks in order, unless the options name an executor
     */
    LoopbackCall(
            ServerMethodDefinition<Q, R> method, CallOptions options, Predicate<Object> reachable, Executor callbacks) {
        this.method = method;
        this.reachable = reachable;
        this.callbacks = Objects.requireNonNullElse(options.getExecutor(), callbacks);
        deadline = options.getDeadline();
    }

    @Override
    public void start(Listener<R> listener, Metadata headers) {
        client = listener;
        if (deadline != null) {
            var _ = new CompletableFuture<Status>()
                    .completeOnTimeout(
                            Status.DEADLINE_EXCEEDED,
                            deadline.timeRemaining(TimeUnit.NANOSECONDS),
                            TimeUnit.NANOSECONDS)
                    .thenAccept(this::abort);
        }
    }

    @Override
    public void sendMessage(Q request) {
        if (!reachable.test(request)) {
            abort(Status.UNAVAILABLE.withDescription("connection refused"));
        } else if (!closed) {
            server = Objects.requireNonNullElseGet(
                    server, () -> method.getServerCallHandler().startCall(new ServerHalf(), new Metadata()));
            server.onMessage(request);
        }
    }

    @Override
    public void halfClose() {
        if (!closed && server != null) {
            server.onHalfClose();
        }
    }

    @Override
    public void cancel(@Nullable String message, @Nullable Throwable cause) {
        abort(Status.CANCELLED.withDescription(message).withCause(cause));
    }

    @Override
    public void request(int count) {}

    private void abort(Status status) {
        if (!closed) {
            cancelled = true;
            end(status, new Metadata());
            if (server != null) {
                server.onCancel();
            }
        }
    }

    private void end(Status status, Metadata trailers) {
        if (!closed) {
            closed = true;
            callbacks.execute(() -> client.onClose(status, trailers));
        }
    }

    private final class ServerHalf extends ServerCall<Q, R> {
        @Override
        public void sendMessage(R response) {
            if (!closed) {
                callbacks.execute(() -> client.onMessage(response));
            }
        }

        @Override
        public void close(Status status, Metadata trailers) {
            end(status.withCause(null), trailers);
        }

        @Override
        public MethodDescriptor<Q, R> getMethodDescriptor() {
            return method.getMethodDescriptor();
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
}
