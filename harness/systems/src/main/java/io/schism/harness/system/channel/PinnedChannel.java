package io.schism.harness.system.channel;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.ClientStreamTracer;
import io.grpc.ConnectivityState;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.netty.handler.ssl.SslContext;
import io.schism.harness.system.OperatorClient;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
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

/**
 * Calls one node only, on a connection that all share who call it. One attempt a call: gRPC's retry policy and its transparent retries are off, no call waits for a
 * connection that has failed, and each has a deadline. Safe for several threads.
 */
public final class PinnedChannel implements OperatorClient.Connection {
    /** Kept in a field, because Java forgets the level of a logger that nobody references. gRPC logs its own start at INFO. */
    private static final Logger GRPC = Logger.getLogger("io.grpc");

    static {
        GRPC.setLevel(Level.WARNING);
    }

    private final SharedConnection connection;
    private final ManagedChannel channel;
    private final Duration deadline;
    private final Function<Status, Kind> errors;
    /** Ends all calls of this channel, and no others on the connection. */
    private final Context.CancellableContext calls = Context.ROOT.withCancellation();

    private final AtomicBoolean closed = new AtomicBoolean();

    private PinnedChannel(SharedConnection connection, Duration deadline, Function<Status, Kind> errors) {
        this.connection = connection;
        this.channel = connection.channel();
        this.deadline = deadline;
        this.errors = errors;
    }

    /**
     * Opens a channel in plain text; it connects at the first call.
     *
     * @param address the node as the harness reaches it
     * @param deadline deadline of every call
     * @param errors what the statuses of the node mean for a call that may have reached it; decides by code, and by text only where codes
     *     are equal
     */
    public static PinnedChannel open(InetSocketAddress address, Duration deadline, Function<Status, Kind> errors) {
        return open(address, deadline, errors, Optional.empty());
    }

    /** As {@link #open(InetSocketAddress, Duration, Function)}, with TLS when there is a context. */
    public static PinnedChannel open(
            InetSocketAddress address, Duration deadline, Function<Status, Kind> errors, Optional<SslContext> tls) {
        return new PinnedChannel(SharedConnection.join(address, tls), deadline, errors);
    }

    /** What gRPC itself reports, for nodes that put their own errors into their replies. */
    public static Kind transportError(Status status) {
        return switch (status.getCode()) {
            case DEADLINE_EXCEEDED -> Kind.TIMEOUT;
            case UNAVAILABLE -> Kind.UNAVAILABLE;
            case UNAUTHENTICATED, PERMISSION_DENIED -> Kind.REFUSED;
            default -> Kind.OTHER;
        };
    }

    /**
     * Makes one attempt.
     *
     * @throws StoreException when it does not end well; its kind is {@link Kind#NOT_SENT} exactly when no byte of it can have left
     */
    public <Q, A> A call(MethodDescriptor<Q, A> method, Q request) {
        return attempt(options -> ClientCalls.blockingUnaryCall(channel, method, options, request));
    }

    private <T> T attempt(Function<CallOptions, T> call) {
        hasten();
        Departure departure = new Departure();
        Context before = calls.attach();
        try {
            return call.apply(options(departure));
        } catch (StatusRuntimeException e) {
            throw translated(e.getStatus(), departure, e);
        } finally {
            calls.detach(before);
        }
    }

    /**
     * Makes one attempt at each of these requests, all at the same time, and waits for all of them.
     *
     * @param failed answers for a request that did not end well, or throws what it is given
     */
    public <Q, A> List<A> callAll(MethodDescriptor<Q, A> method, List<Q> requests, Function<StoreException, A> failed) {
        hasten();
        List<Departure> departures = new ArrayList<>();
        List<Future<A>> results = new ArrayList<>();
        calls.run(() -> {
            for (Q request : requests) {
                Departure departure = new Departure();
                departures.add(departure);
                results.add(ClientCalls.futureUnaryCall(channel.newCall(method, options(departure)), request));
            }
        });
        List<A> answers = new ArrayList<>();
        for (int i = 0; i < results.size(); i++) {
            try {
                answers.add(results.get(i).get());
            } catch (ExecutionException e) {
                answers.add(failed.apply(translated(Status.fromThrowable(e), departures.get(i), e)));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new StoreException(Kind.TIMEOUT, "interrupted during a call", e);
            }
        }
        return answers;
    }

    private CallOptions options(Departure departure) {
        return CallOptions.DEFAULT
                .withDeadlineAfter(deadline.toNanos(), TimeUnit.NANOSECONDS)
                .withStreamTracerFactory(departure);
    }

    private StoreException translated(Status status, Departure departure, Throwable cause) {
        if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
            connection.doubt();
        }
        Kind kind =
                !departure.possible() ? Kind.NOT_SENT : calls.isCancelled() ? Kind.UNAVAILABLE : errors.apply(status);
        return new StoreException(kind, describe(status), cause);
    }

    /**
     * Opens a stream in both directions. It has no deadline of its own; cancelling what is returned ends it.
     *
     * @param onMessage told every message of the node, on a thread that serves other calls too, so it must not wait
     * @param onEnd told once, when the stream ends for whatever reason; must not wait either
     */
    public <Q, A> ClientCallStreamObserver<Q> stream(
            MethodDescriptor<Q, A> method, Consumer<A> onMessage, Consumer<StoreException> onEnd) {
        return stream(method, Map.of(), onMessage, onEnd);
    }

    /** The same with these headers. */
    public <Q, A> ClientCallStreamObserver<Q> stream(
            MethodDescriptor<Q, A> method,
            Map<String, String> headers,
            Consumer<A> onMessage,
            Consumer<StoreException> onEnd) {
        hasten();
        Departure departure = new Departure();
        Metadata sent = new Metadata();
        headers.forEach((name, value) -> sent.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value));
        Context before = calls.attach();
        try {
            ClientCall<Q, A> call = ClientInterceptors.intercept(
                            channel, MetadataUtils.newAttachHeadersInterceptor(sent))
                    .newCall(
                            method,
                            CallOptions.DEFAULT
                                    .withStreamTracerFactory(departure)
                                    .withExecutor(Runnable::run));
            return (ClientCallStreamObserver<Q>)
                    ClientCalls.asyncBidiStreamingCall(call, observer(departure, onMessage, onEnd));
        } finally {
            calls.detach(before);
        }
    }

    private <A> StreamObserver<A> observer(Departure departure, Consumer<A> onMessage, Consumer<StoreException> onEnd) {
        return new StreamObserver<A>() {
            @Override
            public void onNext(A message) {
                onMessage.accept(message);
            }

            @Override
            public void onError(Throwable failure) {
                onEnd.accept(translated(Status.fromThrowable(failure), departure, failure));
            }

            @Override
            public void onCompleted() {
                onEnd.accept(new StoreException(Kind.UNAVAILABLE, "the node has ended the stream", null));
            }
        };
    }

    /** Makes one attempt at a call that is answered by many messages, and collects them. */
    public <Q, A> List<A> collect(MethodDescriptor<Q, A> method, Q request) {
        return attempt(options -> {
            List<A> answers = new ArrayList<>();
            ClientCalls.blockingServerStreamingCall(channel, method, options, request)
                    .forEachRemaining(answers::add);
            return answers;
        });
    }

    /** Deadline of every call. */
    public Duration deadline() {
        return deadline;
    }

    /**
     * gRPC waits up to two minutes before it dials a node again that has refused, so a node that was restarted would look dead for as long.
     * This makes it dial again at the next call. The call itself still fails at once.
     */
    private void hasten() {
        if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
            channel.resetConnectBackoff();
        }
    }

    private static String describe(Status status) {
        String text = Objects.requireNonNullElse(status.getDescription(), "");
        int end = text.indexOf('\n');
        return status.getCode() + (text.isEmpty() ? "" : ": " + (end < 0 ? text : text.substring(0, end)));
    }

    /** Ends all calls. */
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            calls.cancel(null);
            connection.leave();
        }
    }

    /**
     * Knows whether a call can have left this machine. gRPC creates a stream only on a connection that is ready, and writes nothing before.
     * So a call without a stream was never sent. A call with one may have been, although it failed and although its frames were still
     * queued. For one call; safe for several threads.
     */
    private static final class Departure extends ClientStreamTracer.Factory {
        private volatile boolean possible;

        /** False only when the request certainly never left. */
        boolean possible() {
            return possible;
        }

        @Override
        public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
            return new ClientStreamTracer() {
                @Override
                public void streamCreated(Attributes transport, Metadata sent) {
                    possible = true;
                }
            };
        }
    }
}
