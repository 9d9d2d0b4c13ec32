package io.schism.grpc.spi;

import io.schism.api.spi.admin.OperatorClient;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.logging.Level;
import java.util.logging.Logger;
import shaded.schism.io.grpc.Attributes;
import shaded.schism.io.grpc.CallOptions;
import shaded.schism.io.grpc.Channel;
import shaded.schism.io.grpc.ClientCall;
import shaded.schism.io.grpc.ClientInterceptor;
import shaded.schism.io.grpc.ClientInterceptors;
import shaded.schism.io.grpc.ClientStreamTracer;
import shaded.schism.io.grpc.ConnectivityState;
import shaded.schism.io.grpc.Context;
import shaded.schism.io.grpc.ManagedChannel;
import shaded.schism.io.grpc.Metadata;
import shaded.schism.io.grpc.MethodDescriptor;
import shaded.schism.io.grpc.Status;
import shaded.schism.io.grpc.StatusRuntimeException;
import shaded.schism.io.grpc.stub.ClientCallStreamObserver;
import shaded.schism.io.grpc.stub.ClientCalls;
import shaded.schism.io.grpc.stub.ClientResponseObserver;
import shaded.schism.io.grpc.stub.MetadataUtils;
import shaded.schism.io.grpc.stub.StreamObserver;
import shaded.schism.io.netty.handler.ssl.SslContext;

/**
 * A gRPC channel pinned to one node, over a connection shared with other channels to that node. Each call is attempted
 * once: gRPC's retry policy and transparent retries are disabled, calls fail fast on a broken connection, and every
 * call has a deadline. Thread-safe.
 */
public final class PinnedChannel implements OperatorClient.Connection {
    /**
     * Silences gRPC's INFO messages at startup. The strong reference keeps the logger, and its level, from being
     * garbage collected.
     */
    private static final Logger GRPC = Logger.getLogger(ManagedChannel.class.getPackageName());

    static {
        GRPC.setLevel(Level.WARNING);
    }

    private final SharedConnection connection;
    private final ClientInterceptor[] interceptors;
    private final Channel channel;
    private final Duration timeout;
    private final Function<Status, Kind> errorClassifier;
    /** Cancels the calls of this channel without affecting other channels on the same connection. */
    private final Context.CancellableContext calls = Context.ROOT.withCancellation();

    private final AtomicBoolean closed = new AtomicBoolean();

    private PinnedChannel(
            SharedConnection connection,
            Duration timeout,
            Function<Status, Kind> errorClassifier,
            ClientInterceptor... interceptors) {
        this.connection = connection;
        this.interceptors = interceptors;
        this.channel = ClientInterceptors.intercept(connection.channel(), interceptors);
        this.timeout = timeout;
        this.errorClassifier = errorClassifier;
    }

    /**
     * Opens a plaintext channel, which connects on the first call.
     *
     * @param address the node's address as seen from the harness
     * @param timeout timeout of each call
     * @param errorClassifier classifies the status of a call that may have reached the node; should use the status
     *     code, and the text only to distinguish errors that share a code
     */
    public static PinnedChannel open(
            InetSocketAddress address, Duration timeout, Function<Status, Kind> errorClassifier) {
        return open(address, timeout, errorClassifier, Optional.empty());
    }

    /**
     * Opens a channel like {@link #open(InetSocketAddress, Duration, Function)}, with TLS if a context is given.
     *
     * @param interceptors see every call and stream of the channel, the last one first
     */
    public static PinnedChannel open(
            InetSocketAddress address,
            Duration timeout,
            Function<Status, Kind> errorClassifier,
            Optional<SslContext> tls,
            ClientInterceptor... interceptors) {
        return new PinnedChannel(SharedConnection.acquire(address, tls), timeout, errorClassifier, interceptors);
    }

    /**
     * Opens a channel to the same node on a connection of its own, over which the node can send only so many bytes that
     * the client has not read. The caller closes it.
     */
    public PinnedChannel withWindow(int bytes) {
        return new PinnedChannel(connection.withWindow(bytes), timeout, errorClassifier, interceptors);
    }

    /** Classifies gRPC transport errors, for systems that report their own errors in the response body. */
    public static Kind transportError(Status status) {
        return switch (status.getCode()) {
            case DEADLINE_EXCEEDED -> Kind.TIMEOUT;
            case UNAVAILABLE -> Kind.UNAVAILABLE;
            case UNAUTHENTICATED, PERMISSION_DENIED -> Kind.REFUSED;
            default -> Kind.OTHER;
        };
    }

    /**
     * Makes a unary call, without retries.
     *
     * @throws StoreException if the call fails; its kind is {@link Kind#NOT_SENT} only if the request was certainly
     *     never sent
     */
    public <Q, A> A call(MethodDescriptor<Q, A> method, Q request) {
        return callAll(method, List.of(request), failure -> {
                    throw failure;
                })
                .get(0);
    }

    /**
     * Sends all requests concurrently, without retries, and waits for their responses.
     *
     * @param onFailure returns a substitute response for a failed request, or throws
     */
    public <Q, A> List<A> callAll(
            MethodDescriptor<Q, A> method, List<Q> requests, Function<StoreException, A> onFailure) {
        resetBackoff();
        List<SendTracker> trackers = new ArrayList<>();
        List<Future<A>> results = new ArrayList<>();
        calls.run(() -> {
            for (Q request : requests) {
                SendTracker tracker = new SendTracker();
                trackers.add(tracker);
                // Complete the future on the I/O thread. A blocking call would wake its thread up to three times: for
                // the headers, the message and the trailers.
                CallOptions options = options(tracker).withExecutor(Runnable::run);
                results.add(ClientCalls.futureUnaryCall(channel.newCall(method, options), request));
            }
        });
        List<A> responses = new ArrayList<>();
        for (int i = 0; i < results.size(); i++) {
            try {
                responses.add(results.get(i).get());
            } catch (ExecutionException e) {
                responses.add(onFailure.apply(toStoreException(Status.fromThrowable(e), trackers.get(i), e)));
            } catch (InterruptedException e) {
                results.forEach(result -> result.cancel(true));
                Thread.currentThread().interrupt();
                throw new StoreException(Kind.TIMEOUT, "interrupted during a call", e);
            }
        }
        return responses;
    }

    private CallOptions options(SendTracker tracker) {
        return CallOptions.DEFAULT
                .withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS)
                .withStreamTracerFactory(tracker);
    }

    private StoreException toStoreException(Status status, SendTracker tracker, Throwable cause) {
        if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
            connection.retire();
        }
        Kind kind = !tracker.maybeSent()
                ? Kind.NOT_SENT
                : calls.isCancelled() ? Kind.UNAVAILABLE : errorClassifier.apply(status);
        return new StoreException(kind, describe(status), cause);
    }

    /**
     * Opens a bidirectional stream without a deadline. Cancel the returned observer to close it.
     *
     * @param onMessage receives each message on a shared I/O thread; must not block
     * @param onEnd called once when the stream ends for any reason; must not block
     */
    public <Q, A> ClientCallStreamObserver<Q> stream(
            MethodDescriptor<Q, A> method, Consumer<A> onMessage, Consumer<StoreException> onEnd) {
        return stream(method, Map.of(), onMessage, onEnd);
    }

    /** Opens a bidirectional stream with the given request headers. */
    public <Q, A> ClientCallStreamObserver<Q> stream(
            MethodDescriptor<Q, A> method,
            Map<String, String> headers,
            Consumer<A> onMessage,
            Consumer<StoreException> onEnd) {
        return stream(method, headers, false, onMessage, onEnd);
    }

    /**
     * Opens a bidirectional stream that reads only the messages that the caller requests from the returned observer.
     */
    public <Q, A> ClientCallStreamObserver<Q> pausedStream(
            MethodDescriptor<Q, A> method, Consumer<A> onMessage, Consumer<StoreException> onEnd) {
        return stream(method, Map.of(), true, onMessage, onEnd);
    }

    private <Q, A> ClientCallStreamObserver<Q> stream(
            MethodDescriptor<Q, A> method,
            Map<String, String> headers,
            boolean paused,
            Consumer<A> onMessage,
            Consumer<StoreException> onEnd) {
        resetBackoff();
        SendTracker tracker = new SendTracker();
        Metadata metadata = new Metadata();
        headers.forEach((name, value) -> metadata.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value));
        Context previousContext = calls.attach();
        try {
            ClientCall<Q, A> call = ClientInterceptors.intercept(
                            channel, MetadataUtils.newAttachHeadersInterceptor(metadata))
                    .newCall(
                            method,
                            CallOptions.DEFAULT.withStreamTracerFactory(tracker).withExecutor(Runnable::run));
            return (ClientCallStreamObserver<Q>)
                    ClientCalls.asyncBidiStreamingCall(call, observer(tracker, paused, onMessage, onEnd));
        } finally {
            calls.detach(previousContext);
        }
    }

    private <A> StreamObserver<A> observer(
            SendTracker tracker, boolean paused, Consumer<A> onMessage, Consumer<StoreException> onEnd) {
        return new ClientResponseObserver<Object, A>() {
            @Override
            public void beforeStart(ClientCallStreamObserver<Object> requests) {
                if (paused) {
                    requests.disableAutoRequestWithInitial(0);
                }
            }

            @Override
            public void onNext(A message) {
                onMessage.accept(message);
            }

            @Override
            public void onError(Throwable failure) {
                onEnd.accept(toStoreException(Status.fromThrowable(failure), tracker, failure));
            }

            @Override
            public void onCompleted() {
                onEnd.accept(new StoreException(Kind.UNAVAILABLE, "the server closed the stream", null));
            }
        };
    }

    /** Makes a server-streaming call, without retries, and returns all its messages. */
    public <Q, A> List<A> collect(MethodDescriptor<Q, A> method, Q request) {
        return collect(method, request, Integer.MAX_VALUE);
    }

    /** Makes a server-streaming call, without retries, and cancels it after its first message. */
    public <Q, A> A first(MethodDescriptor<Q, A> method, Q request) {
        return collect(method, request, 1).stream()
                .findFirst()
                .orElseThrow(() -> new StoreException(Kind.UNAVAILABLE, "the server closed the stream", null));
    }

    private <Q, A> List<A> collect(MethodDescriptor<Q, A> method, Q request, int limit) {
        resetBackoff();
        SendTracker tracker = new SendTracker();
        Context.CancellableContext call = calls.withCancellation();
        Context previousContext = call.attach();
        try {
            List<A> responses = new ArrayList<>();
            Iterator<A> messages = ClientCalls.blockingServerStreamingCall(channel, method, options(tracker), request);
            while (responses.size() < limit && messages.hasNext()) {
                responses.add(messages.next());
            }
            return responses;
        } catch (StatusRuntimeException e) {
            throw toStoreException(e.getStatus(), tracker, e);
        } finally {
            call.detachAndCancel(previousContext, null);
        }
    }

    /** Returns the timeout of each call. */
    public Duration timeout() {
        return timeout;
    }

    /**
     * Makes gRPC reconnect immediately. gRPC's reconnect backoff grows to two minutes, during which a restarted node
     * would appear to be down. The current call still fails fast.
     */
    private void resetBackoff() {
        ManagedChannel shared = connection.channel();
        if (shared.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
            shared.resetConnectBackoff();
        }
    }

    private static String describe(Status status) {
        String text = Objects.requireNonNullElse(status.getDescription(), "");
        int end = text.indexOf('\n');
        return status.getCode() + (text.isEmpty() ? "" : ": " + (end < 0 ? text : text.substring(0, end)));
    }

    /** Cancels all calls of this channel. */
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            calls.cancel(null);
            connection.release();
        }
    }

    /**
     * Tracks whether one call may have been sent. gRPC creates a stream only on a ready connection and writes nothing
     * before that, so a call without a stream was never sent. A call with a stream may have been sent, even if it
     * failed while its frames were still queued. Thread-safe.
     */
    private static final class SendTracker extends ClientStreamTracer.Factory {
        private volatile boolean maybeSent;

        /** Returns false only if the request was certainly never sent. */
        boolean maybeSent() {
            return maybeSent;
        }

        @Override
        public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
            return new ClientStreamTracer() {
                @Override
                public void streamCreated(Attributes transport, Metadata metadata) {
                    maybeSent = true;
                }
            };
        }
    }
}
