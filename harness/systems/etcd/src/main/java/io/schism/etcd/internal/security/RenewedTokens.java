package io.schism.etcd.internal.security;

import io.schism.base.spi.thread.Deadline;
import io.schism.etcd.internal.security.ExpiredTokens.Use;
import io.schism.etcd.spi.client.Bytes;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import shaded.schism.io.etcd.jetcd.api.AuthGrpc;
import shaded.schism.io.etcd.jetcd.api.AuthenticateRequest;
import shaded.schism.io.etcd.jetcd.api.AuthenticateResponse;
import shaded.schism.io.etcd.jetcd.api.KVGrpc;
import shaded.schism.io.etcd.jetcd.api.RangeRequest;
import shaded.schism.io.etcd.jetcd.api.WatchGrpc;
import shaded.schism.io.grpc.CallOptions;
import shaded.schism.io.grpc.Channel;
import shaded.schism.io.grpc.ClientCall;
import shaded.schism.io.grpc.ClientInterceptor;
import shaded.schism.io.grpc.Context;
import shaded.schism.io.grpc.MethodDescriptor;
import shaded.schism.io.grpc.stub.ClientCalls;
import shaded.schism.io.grpc.stub.StreamObserver;

/**
 * Adds tokens that expire to the calls to one member. Calls move on to a new token before the old one ends, while open
 * streams keep theirs. Every use restarts the TTL of a simple token, so only then does it expire. A user's current
 * token is kept valid, because a rare call, such as that of a fault, must not depend on a quick login. Thread-safe.
 */
final class RenewedTokens implements ClientInterceptor {
    /** For how long a member is assumed to know a token that it has accepted. It may restart at any time. */
    private static final Duration TRUST = Duration.ofSeconds(2);

    /** For how long calls wait for a login. It needs a quorum, which they may not. */
    private static final Duration LOGIN_WAIT = Duration.ofMillis(500);

    /** For how long a current token may be unused. */
    private static final Duration IDLE = Duration.ofSeconds(1);

    private final TokenLifetime lifetime;
    private final Function<MethodDescriptor<?, ?>, AuthenticateRequest> users;
    private final Map<String, String> newest;
    private final Consumer<Use> expired;
    private final Map<String, Login> logins = new ConcurrentHashMap<>();

    private final class Token {
        final String text;
        final Deadline turn = Deadline.after(lifetime.turn());
        final Deadline certain = Deadline.after(lifetime.certain());

        /** Until when the member is assumed to know the token. */
        volatile Deadline trusted;

        volatile Deadline gone = Deadline.after(lifetime.gone());
        volatile Deadline idle = Deadline.after(IDLE);
        volatile boolean rejected;

        Token(String text, Duration trust) {
            this.text = text;
            this.trusted = Deadline.after(trust);
        }

        void use() {
            if (lifetime.sliding()) {
                gone = Deadline.after(lifetime.gone());
            }
            idle = Deadline.after(IDLE);
        }

        boolean isDoubtful() {
            return rejected || trusted.passed() || (!lifetime.sliding() && certain.passed());
        }
    }

    /**
     * Creates the interceptor of one member.
     *
     * @param newest maps each user to the last token that any member has issued; empty until authentication is enabled
     * @param expired is called once for each call or open stream whose token the member has rejected
     */
    RenewedTokens(
            TokenLifetime lifetime,
            Function<MethodDescriptor<?, ?>, AuthenticateRequest> users,
            Map<String, String> newest,
            Consumer<Use> expired) {
        this.lifetime = lifetime;
        this.users = users;
        this.newest = newest;
        this.expired = expired;
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        AuthenticateRequest user = users.apply(method);
        if (!newest.containsKey(user.getName())) {
            return next.newCall(method, options);
        }
        Token token =
                logins.computeIfAbsent(user.getName(), any -> new Login(user)).token(next);
        token.use();
        logins.values().forEach(login -> login.keepValid(next));
        Use stream = WatchGrpc.SERVICE_NAME.equals(method.getServiceName()) ? Use.WATCH : Use.KEEP_ALIVE;
        AtomicBoolean served = new AtomicBoolean();
        AtomicBoolean settled = new AtomicBoolean();
        Runnable count = () -> {
            if (!settled.getAndSet(true)) {
                expired.accept(served.get() ? stream : Use.CALL);
            }
        };
        return EtcdLogin.withToken(
                next.newCall(method, options),
                token.text,
                () -> {
                    served.set(method.getType() == MethodDescriptor.MethodType.BIDI_STREAMING);
                    if (served.get() && !settled.get() && token.gone.passed()) {
                        token.gone = Deadline.after(lifetime.gone());
                        probe(token, next, count);
                    }
                },
                status -> {
                    if (status.isOk()) {
                        token.trusted = Deadline.after(TRUST);
                    } else if (EtcdLogin.forgotToken(status)) {
                        count.run();
                        distrust(token);
                    } else if (EtcdLogin.rejectsToken(status)) {
                        distrust(token);
                    }
                    settled.set(true);
                });
    }

    /** Moves on to the newest tokens, after a change of users or roles has made the JWTs outdated. */
    void adoptNewest() {
        logins.values().forEach(Login::adoptNewest);
    }

    /** A member that rejects a current token may have restarted, and then knows none. */
    private void distrust(Token rejected) {
        if (logins.values().stream().anyMatch(login -> login.token == rejected)) {
            rejected.rejected = true;
            logins.values().forEach(login -> login.token.trusted = Deadline.after(Duration.ZERO));
        }
    }

    /** Asks the member whether a token has expired. If not, that restarts the TTL of a simple token. */
    private static void probe(Token token, Channel member, Runnable ifExpired) {
        token.use();
        RangeRequest read = RangeRequest.newBuilder()
                .setKey(Bytes.of("idle"))
                .setSerializable(true)
                .build();
        Context.ROOT.run(() -> {
            ClientCall<RangeRequest, ?> call = EtcdLogin.withToken(
                    member.newCall(KVGrpc.getRangeMethod(), options()), token.text, () -> {}, status -> {
                        if (EtcdLogin.forgotToken(status)) {
                            ifExpired.run();
                        }
                    });
            var _ = ClientCalls.futureUnaryCall(call, read);
        });
    }

    private static CallOptions options() {
        return CallOptions.DEFAULT.withDeadlineAfter(10, TimeUnit.SECONDS);
    }

    /** The current token of one user. */
    private final class Login {
        private final AuthenticateRequest user;
        private volatile Token token;

        /** Completes when calls need no longer wait for the latest login. */
        private CompletableFuture<Boolean> pending = CompletableFuture.completedFuture(true);

        /** When to log in again although a login is in flight: it may be lost, but a slow one still counts. */
        private volatile Deadline retry = Deadline.after(Duration.ZERO);

        Login(AuthenticateRequest user) {
            this.user = user;
            this.token = new Token(newest.getOrDefault(user.getName(), ""), Duration.ZERO);
        }

        /** Logs in again in the background, and waits for that only if the member may not know the current token. */
        Token token(Channel member) {
            // An isolated member issues no JWT, but accepts those of the others.
            if (hasRejectedJwt() && !token.text.equals(newest.get(user.getName()))) {
                adoptNewest();
            }
            Token current = token;
            if (current.isDoubtful()) {
                var _ = logIn(member).join();
            } else if (current.turn.passed()) {
                var _ = logIn(member);
            }
            return token;
        }

        private boolean hasRejectedJwt() {
            return !lifetime.sliding() && token.rejected;
        }

        void adoptNewest() {
            token = new Token(newest.getOrDefault(user.getName(), ""), Duration.ZERO);
        }

        void keepValid(Channel member) {
            Token current = token;
            if (!current.idle.passed()) {
                return;
            }
            if (!lifetime.sliding() && current.turn.passed()) {
                current.use();
                var _ = logIn(member);
            } else {
                probe(current, member, () -> {
                    distrust(current);
                    var _ = logIn(member);
                });
            }
        }

        private synchronized CompletableFuture<Boolean> logIn(Channel member) {
            // Calls with an expired JWT keep waiting, or they would flood the history with indeterminate operations.
            if (!retry.passed() && !(hasRejectedJwt() && pending.isDone())) {
                return pending;
            }
            retry = Deadline.after(TRUST);
            CompletableFuture<Boolean> done = new CompletableFuture<Boolean>()
                    .completeOnTimeout(false, LOGIN_WAIT.toMillis(), TimeUnit.MILLISECONDS);
            pending = done;
            Context.ROOT.run(() -> ClientCalls.asyncUnaryCall(
                    member.newCall(AuthGrpc.getAuthenticateMethod(), options()), user, new StreamObserver<>() {
                        @Override
                        public void onNext(AuthenticateResponse response) {
                            newest.put(user.getName(), response.getToken());
                            token = new Token(response.getToken(), TRUST);
                        }

                        // A learner issues no tokens, but knows those of other members. An isolated member does not,
                        // so a token that it has not rejected is kept.
                        @Override
                        public void onError(Throwable failure) {
                            if (token.rejected) {
                                adoptNewest();
                            }
                            onCompleted();
                        }

                        @Override
                        public void onCompleted() {
                            retry = Deadline.after(Duration.ZERO);
                            done.complete(true);
                        }
                    }));
            return done;
        }
    }
}
