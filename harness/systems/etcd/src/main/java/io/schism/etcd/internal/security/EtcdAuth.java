package io.schism.etcd.internal.security;

import io.schism.api.environment.Environment;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.admin.OperatorClient;
import io.schism.api.spi.event.EventStream;
import io.schism.api.spi.system.Settings;
import io.schism.base.spi.thread.Deadline;
import io.schism.etcd.internal.security.ExpiredTokens.TokenExpired;
import io.schism.etcd.internal.security.ExpiredTokens.Use;
import io.schism.etcd.spi.client.EtcdMembers;
import io.schism.etcd.spi.settings.EtcdSettings;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.Polling;
import io.schism.workloads.client.StoreException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.google.protobuf.ByteString;
import shaded.schism.io.etcd.jetcd.api.AuthEnableRequest;
import shaded.schism.io.etcd.jetcd.api.AuthGrpc;
import shaded.schism.io.etcd.jetcd.api.AuthRoleAddRequest;
import shaded.schism.io.etcd.jetcd.api.AuthRoleGrantPermissionRequest;
import shaded.schism.io.etcd.jetcd.api.AuthUserAddRequest;
import shaded.schism.io.etcd.jetcd.api.AuthUserGrantRoleRequest;
import shaded.schism.io.etcd.jetcd.api.AuthenticateRequest;
import shaded.schism.io.etcd.jetcd.api.AuthenticateResponse;
import shaded.schism.io.etcd.jetcd.api.ClusterGrpc;
import shaded.schism.io.etcd.jetcd.api.KVGrpc;
import shaded.schism.io.etcd.jetcd.api.MaintenanceGrpc;
import shaded.schism.io.etcd.jetcd.api.Permission;
import shaded.schism.io.grpc.CallOptions;
import shaded.schism.io.grpc.Channel;
import shaded.schism.io.grpc.ClientCall;
import shaded.schism.io.grpc.ClientInterceptor;
import shaded.schism.io.grpc.Metadata;
import shaded.schism.io.grpc.MethodDescriptor;
import shaded.schism.io.grpc.stub.MetadataUtils;

/**
 * Enables authentication on a cluster that Schism has started, and adds a token to every later call.
 *
 * <p>Workloads act as a user without the root role, so that each member checks permissions as it applies an entry.
 * Administrative calls act as root. The tokens are JWTs that outlast the run, or {@link RenewedTokens}. Thread-safe.
 */
public final class EtcdAuth {
    private static final String ROOT = "root";
    public static final String CLIENT = "client";
    private static final Duration SIMPLE_TTL = Duration.ofSeconds(3);
    private static final Duration OUTLASTING = Duration.ofDays(365);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration SETUP_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(100);

    private final String password = UUID.randomUUID().toString();
    private final Map<String, String> tokens = new ConcurrentHashMap<>();
    private final Map<InetSocketAddress, RenewedTokens> members = new ConcurrentHashMap<>();
    private final boolean simple;
    private final String signMethod;
    private final boolean cheapPasswords;

    /** Empty for JWTs that outlast the run. */
    private final Optional<TokenLifetime> lifetime;

    private volatile @Nullable Path signingKey;
    private volatile Optional<EventStream> events = Optional.empty();

    public EtcdAuth(Settings settings) {
        this.simple = settings.get(EtcdSettings.TOKENS) == EtcdSettings.Tokens.SIMPLE;
        signMethod = settings.get(EtcdSettings.SIGN_METHOD);
        cheapPasswords = !settings.all().containsKey(EtcdSettings.BCRYPT_COST)
                && !settings.get(EtcdSettings.FLAG).contains("bcrypt-cost");
        lifetime = Optional.of(settings.get(EtcdSettings.TOKEN_TTL))
                .filter(Duration::isPositive)
                .or(() -> Optional.of(SIMPLE_TTL).filter(_ -> simple))
                .map(ttl -> new TokenLifetime(ttl, simple));
    }

    /** Returns the age at which the token of an idle stream has expired; empty if tokens outlast the run. */
    public Optional<Duration> streamAge() {
        return lifetime.map(TokenLifetime::streamAge);
    }

    /** Adds the count of the tokens that expired under streams to the verdict of a run. */
    public void countIn(EventStream run) {
        if (lifetime.isPresent()) {
            run.addChecker(TokenExpired.class, new ExpiredTokens());
            events = Optional.of(run);
        }
    }

    /** Writes the key that members sign tokens with, readable only by its owner. */
    public void writeTo(Path directory) {
        signingKey =
                EtcdCertificates.write(directory.toAbsolutePath().resolve("jwt.key"), SigningKeys.generate(signMethod));
    }

    /** Returns the file that every member needs. */
    public Path signingKey() {
        return Objects.requireNonNull(signingKey, "writeTo() must be called before nodes are started");
    }

    /** Returns the login of the user who may read and write all keys. */
    public AuthenticateRequest clientLogin() {
        return login(CLIENT);
    }

    private AuthenticateRequest login(String name) {
        return AuthenticateRequest.newBuilder()
                .setName(name)
                .setPassword(password)
                .build();
    }

    /** Returns the flags of every member. */
    public List<String> flags() {
        long ttl = lifetime.map(TokenLifetime::ttl).orElse(OUTLASTING).toSeconds();
        List<String> flags = new ArrayList<>(
                simple
                        ? List.of("--auth-token=simple", "--auth-token-ttl=" + ttl)
                        : List.of("--auth-token=jwt,sign-method=" + signMethod + ",ttl=" + ttl + "s,priv-key="
                                + signingKey()));
        if (cheapPasswords) {
            flags.add("--bcrypt-cost=4");
        }
        return flags;
    }

    /**
     * Creates both users, enables authentication and logs in. The revision does not change.
     *
     * @throws EnvironmentException if a step keeps failing
     */
    public void enable(
            OperatorClient<PinnedChannel> operator, BiFunction<InetSocketAddress, Duration, PinnedChannel> channels) {
        Environment cluster = operator.environment();
        try (PinnedChannel channel =
                channels.apply(cluster.clientAddress(cluster.nodes().get(0)), CALL_TIMEOUT)) {
            enable(channel);
        }
        // A linearizable read waits until the member has enabled authentication too.
        var _ = operator.queryAll(EtcdMembers::revision);
    }

    private void enable(PinnedChannel channel) {
        for (String name : List.of(ROOT, CLIENT)) {
            call(
                    channel,
                    AuthGrpc.getUserAddMethod(),
                    AuthUserAddRequest.newBuilder()
                            .setName(name)
                            .setPassword(password)
                            .build());
            call(
                    channel,
                    AuthGrpc.getRoleAddMethod(),
                    AuthRoleAddRequest.newBuilder().setName(name).build());
            call(
                    channel,
                    AuthGrpc.getUserGrantRoleMethod(),
                    AuthUserGrantRoleRequest.newBuilder()
                            .setUser(name)
                            .setRole(name)
                            .build());
        }
        ByteString everything = ByteString.copyFrom(new byte[1]);
        call(
                channel,
                AuthGrpc.getRoleGrantPermissionMethod(),
                AuthRoleGrantPermissionRequest.newBuilder()
                        .setName(CLIENT)
                        .setPerm(Permission.newBuilder()
                                .setPermType(Permission.Type.READWRITE)
                                .setKey(everything)
                                .setRangeEnd(everything))
                        .build());
        call(channel, AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance());
        logIn(login -> Objects.requireNonNull(call(channel, AuthGrpc.getAuthenticateMethod(), login)));
    }

    /**
     * Replaces the tokens, which a change of any user or role has made outdated.
     *
     * @throws FaultException if no member issues new ones
     */
    public void logInAgain(OperatorClient<PinnedChannel> operator) {
        logIn(login -> Polling.until(
                        Optional::isPresent,
                        () -> authenticate(operator, login),
                        RETRY_INTERVAL,
                        CALL_TIMEOUT.multipliedBy(3))
                .orElseThrow(() -> new FaultException("no member issued a token for " + login.getName())));
        if (!simple) {
            members.values().forEach(RenewedTokens::adoptNewest);
        }
    }

    private static Optional<AuthenticateResponse> authenticate(
            OperatorClient<PinnedChannel> operator, AuthenticateRequest login) {
        return operator.environment().nodes().stream()
                .flatMap(node ->
                        operator.query(node, channel -> channel.call(AuthGrpc.getAuthenticateMethod(), login)).stream())
                .findFirst();
    }

    private void logIn(Function<AuthenticateRequest, AuthenticateResponse> authenticate) {
        for (String name : List.of(ROOT, CLIENT)) {
            tokens.put(name, authenticate.apply(login(name)).getToken());
        }
    }

    /** Repeats a call until it succeeds. Returns null if an earlier attempt turns out to have been applied. */
    private static <Q, A> @Nullable A call(PinnedChannel channel, MethodDescriptor<Q, A> method, Q request) {
        Deadline deadline = Deadline.after(SETUP_TIMEOUT);
        while (true) {
            try {
                return channel.call(method, request);
            } catch (StoreException e) {
                String message = String.valueOf(e.getMessage());
                if (message.endsWith("already exists") || message.endsWith("user name is empty")) {
                    return null;
                }
                if (deadline.passed() || Thread.currentThread().isInterrupted()) {
                    throw new EnvironmentException(
                            "cannot enable authentication: " + method.getBareMethodName() + " failed (" + message
                                    + "); use --set auth=off",
                            e);
                }
                Polling.sleep(RETRY_INTERVAL);
            }
        }
    }

    /** Returns what adds the tokens to the calls to a member. */
    public ClientInterceptor at(InetSocketAddress member) {
        if (lifetime.isEmpty()) {
            return this::withJwt;
        }
        return members.computeIfAbsent(
                member,
                any -> new RenewedTokens(
                        lifetime.get(),
                        method -> login(needsRoot(method) ? ROOT : CLIENT),
                        tokens,
                        this::expiredUnder));
    }

    private void expiredUnder(Use use) {
        events.ifPresent(run -> run.publish(new TokenExpired(run.nanos(), use)));
    }

    private <Q, A> ClientCall<Q, A> withJwt(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        String token = tokens.get(needsRoot(method) ? ROOT : CLIENT);
        if (token == null) {
            return next.newCall(method, options);
        }
        Metadata headers = new Metadata();
        headers.put(EtcdLogin.TOKEN, token);
        return MetadataUtils.newAttachHeadersInterceptor(headers).interceptCall(method, options, next);
    }

    private static boolean needsRoot(MethodDescriptor<?, ?> method) {
        return MaintenanceGrpc.SERVICE_NAME.equals(method.getServiceName())
                || AuthGrpc.SERVICE_NAME.equals(method.getServiceName())
                || ClusterGrpc.SERVICE_NAME.equals(method.getServiceName())
                || method.getFullMethodName().equals(KVGrpc.getCompactMethod().getFullMethodName());
    }
}
