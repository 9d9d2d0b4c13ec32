package io.schism.etcd.internal.security;

import io.schism.base.spi.thread.Deadline;
import io.schism.checkers.UsageException;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.workloads.client.StoreException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import shaded.schism.io.etcd.jetcd.api.AuthGrpc;
import shaded.schism.io.etcd.jetcd.api.AuthenticateRequest;
import shaded.schism.io.grpc.CallOptions;
import shaded.schism.io.grpc.Channel;
import shaded.schism.io.grpc.ClientCall;
import shaded.schism.io.grpc.ClientInterceptor;
import shaded.schism.io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import shaded.schism.io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import shaded.schism.io.grpc.Metadata;
import shaded.schism.io.grpc.MethodDescriptor;
import shaded.schism.io.grpc.Status;
import shaded.schism.io.grpc.StatusRuntimeException;
import shaded.schism.io.grpc.stub.ClientCalls;

/**
 * Adds the token of the user in {@code ETCDCTL_USER}, if any, to every call. A token expires, and a restarted member
 * forgets it. The rejected call ends as unavailable and is not repeated, but a later one logs in again. Thread-safe.
 */
public final class EtcdLogin implements ClientInterceptor {
    static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

    /** The minimum time between logins, each of which costs the member a bcrypt hash. */
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final Optional<AuthenticateRequest> user;
    private final Lock renewal = new ReentrantLock();
    private Deadline nextLogin = Deadline.after(INTERVAL);
    private volatile String token = "";
    private volatile boolean rejected;

    /**
     * Reads the user and password as etcdctl does.
     *
     * @throws UsageException if there is a user without a password
     */
    public EtcdLogin(Map<String, String> variables) {
        String name = variables.getOrDefault("ETCDCTL_USER", "");
        String password = variables.getOrDefault("ETCDCTL_PASSWORD", "");
        String[] parts = password.isEmpty() ? name.split(":", 2) : new String[] {name, password};
        if (!name.isEmpty() && parts.length < 2) {
            throw new UsageException("ETCDCTL_USER has no password; set ETCDCTL_PASSWORD");
        }
        user = name.isEmpty()
                ? Optional.empty()
                : Optional.of(AuthenticateRequest.newBuilder()
                        .setName(parts[0])
                        .setPassword(parts[1])
                        .build());
    }

    /** Returns the name of the user, if there is one. */
    Optional<String> user() {
        return user.map(AuthenticateRequest::getName);
    }

    /** Returns the user and the password, which must not be stored or printed. */
    public Optional<AuthenticateRequest> request() {
        return user;
    }

    /** Returns the user's name and password, if a member has issued a token for them. */
    Optional<Map.Entry<String, String>> accepted() {
        return user.filter(any -> !token.isEmpty()).map(request -> Map.entry(request.getName(), request.getPassword()));
    }

    /**
     * Obtains the first token. Does nothing if there is no user, or if the cluster does not use authentication.
     *
     * @throws StoreException if the member is unreachable or rejects the user
     */
    public void logIn(PinnedChannel channel) {
        try {
            user.ifPresent(request -> token =
                    channel.call(AuthGrpc.getAuthenticateMethod(), request).getToken());
        } catch (StoreException e) {
            if (!String.valueOf(e.getMessage()).endsWith("authentication is not enabled")) {
                throw e;
            }
        }
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        if (rejected) {
            user.ifPresent(request -> renew(request, next));
        }
        String sent = token;
        if (sent.isEmpty()) {
            return next.newCall(method, options);
        }
        return withToken(next.newCall(method, options), sent, () -> {}, status -> {
            if (rejectsToken(status) && sent.equals(token)) {
                rejected = true;
            }
        });
    }

    /** Adds a token to a call, and reports its responses and its status before its listener gets them. */
    static <Q, A> ClientCall<Q, A> withToken(
            ClientCall<Q, A> call, String token, Runnable responded, Consumer<Status> closed) {
        return new SimpleForwardingClientCall<>(call) {
            @Override
            public void start(Listener<A> listener, Metadata headers) {
                headers.put(TOKEN, token);
                Listener<A> observing = new SimpleForwardingClientCallListener<>(listener) {
                    @Override
                    public void onMessage(A message) {
                        responded.run();
                        super.onMessage(message);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        closed.accept(status);
                        super.onClose(forgotToken(status) ? unavailable(status) : status, trailers);
                    }
                };
                super.start(observing, headers);
            }
        };
    }

    static boolean rejectsToken(Status status) {
        return status.getCode() == Status.Code.UNAUTHENTICATED
                || forgotToken(status)
                || String.valueOf(status.getDescription()).endsWith("revision of auth store is old");
    }

    /** The Lock and Election services pass this error on without its status code. */
    static boolean forgotToken(Status status) {
        return String.valueOf(status.getDescription()).endsWith("invalid auth token");
    }

    /**
     * The member has issued the token, so the user is not refused. The outcome is indeterminate, because a lock request
     * can be rejected after it has written its key.
     */
    private static Status unavailable(Status rejection) {
        return Status.UNAVAILABLE.withDescription(rejection.getDescription());
    }

    private void renew(AuthenticateRequest request, Channel channel) {
        if (!renewal.tryLock()) {
            return;
        }
        try {
            if (rejected && nextLogin.passed()) {
                nextLogin = Deadline.after(INTERVAL);
                CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(2, TimeUnit.SECONDS);
                token = ClientCalls.blockingUnaryCall(channel, AuthGrpc.getAuthenticateMethod(), options, request)
                        .getToken();
                rejected = false;
            }
        } catch (StatusRuntimeException e) {
            return; // the call goes out with the old token, and a later one tries again
        } finally {
            renewal.unlock();
        }
    }
}
