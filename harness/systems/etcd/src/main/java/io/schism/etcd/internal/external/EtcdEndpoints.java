package io.schism.etcd.internal.external;

import io.schism.api.environment.Endpoint;
import io.schism.api.environment.EnvironmentException;
import io.schism.base.spi.linkage.CauseChain;
import io.schism.checkers.UsageException;
import io.schism.etcd.internal.admin.MemberHttp;
import io.schism.etcd.internal.security.ClientTls;
import io.schism.etcd.internal.security.EtcdLogin;
import io.schism.etcd.spi.client.Bytes;
import io.schism.etcd.spi.client.EtcdErrors;
import io.schism.etcd.spi.client.EtcdLeases;
import io.schism.etcd.spi.client.EtcdMembers;
import io.schism.etcd.spi.client.OptionalApi;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.nemesis.Polling;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import shaded.schism.io.etcd.jetcd.api.DeleteRangeRequest;
import shaded.schism.io.etcd.jetcd.api.KVGrpc;
import shaded.schism.io.etcd.jetcd.api.RangeRequest;
import shaded.schism.io.etcd.jetcd.api.ResponseHeader;
import shaded.schism.io.etcd.jetcd.api.StatusResponse;
import shaded.schism.io.netty.handler.ssl.JdkSslContext;
import shaded.schism.io.netty.handler.ssl.SslContext;

/**
 * The connections to a running cluster. Holds the credentials, and sends the harness's own requests, which are the only
 * ones that do not pass through a {@link Sandbox}. Thread-safe.
 */
public final class EtcdEndpoints implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    /** The first request also loads the gRPC and TLS classes, which is slow on a busy machine. */
    private static final Duration FIRST_TIMEOUT = Duration.ofSeconds(60);

    /** A JVM's first TLS handshake can take longer than the member waits. */
    private static final int CONNECTION_ATTEMPTS = 3;

    private static final int REMOVAL_ATTEMPTS = 3;
    private static final Duration REMOVAL_INTERVAL = Duration.ofMillis(200);

    private static final int REVOCATIONS_AT_ONCE = 16;

    private final String prefix;
    private final EtcdLogin login;
    private final Optional<SslContext> tls;
    /** Keeps the connection to each member open between polls. */
    private final Map<Target, Probe> probes = new ConcurrentHashMap<>();

    private record Target(InetSocketAddress address, Duration timeout) {}

    /** A channel, and the {@link System#nanoTime} at which it was opened or last got a response. */
    private record Probe(PinnedChannel channel, long workedAt) {}

    /**
     * Reads the credentials without connecting.
     *
     * @param variables the environment variables
     * @throws UsageException if the credentials are unusable, or the endpoints mix HTTP and HTTPS
     */
    public EtcdEndpoints(List<Endpoint> endpoints, String prefix, Map<String, String> variables) {
        List<Boolean> encrypted = endpoints.stream()
                .flatMap(endpoint -> endpoint.scheme().stream())
                .map("https"::equals)
                .distinct()
                .toList();
        if (encrypted.size() > 1) {
            throw new UsageException("--endpoints mixes http and https; use one scheme");
        }
        boolean useTls = encrypted.isEmpty() ? ClientTls.configured(variables) : encrypted.get(0);
        this.prefix = prefix;
        this.login = new EtcdLogin(variables);
        this.tls = useTls ? Optional.of(ClientTls.of(variables)) : Optional.empty();
    }

    /** Opens a channel for a workload. */
    PinnedChannel open(InetSocketAddress address, Duration timeout, Sandbox sandbox) {
        return PinnedChannel.open(address, timeout, EtcdErrors::kindOf, tls, login, sandbox);
    }

    private PinnedChannel open(InetSocketAddress address, Duration timeout) {
        return PinnedChannel.open(address, timeout, EtcdErrors::kindOf, tls, login);
    }

    /**
     * Logs in if asked to, and returns the header of a linearizable read.
     *
     * @throws EnvironmentException if that fails
     */
    ResponseHeader greet(Endpoint endpoint, boolean authenticate) {
        return greet(endpoint, authenticate, CONNECTION_ATTEMPTS);
    }

    private ResponseHeader greet(Endpoint endpoint, boolean authenticate, int attempts) {
        Target target = new Target(endpoint.address(), FIRST_TIMEOUT);
        PinnedChannel channel = probe(target).channel();
        try {
            if (authenticate) {
                login.logIn(channel);
            }
            return read(channel);
        } catch (StoreException e) {
            if (e.kind() == Kind.NOT_SENT && attempts > 1) {
                probes.remove(target);
                channel.close();
                return greet(endpoint, authenticate, attempts - 1);
            }
            Throwable cause = CauseChain.root(e);
            String detail = e.kind() == Kind.NOT_SENT && cause.getMessage() != null
                    ? cause.getMessage().lines().findFirst().orElse("")
                    : e.getMessage();
            String hint = e.kind() == Kind.REFUSED || e.kind() == Kind.INVALID_REQUEST
                    ? "set ETCDCTL_USER and ETCDCTL_PASSWORD to a user who may read and write there, or change --set prefix"
                    : "check the address, the cluster's health and, for TLS, ETCDCTL_CACERT, ETCDCTL_CERT and ETCDCTL_KEY";
            throw new EnvironmentException(
                    "cannot read " + prefix + " at " + endpoint + " (" + detail + "); " + hint, e);
        }
    }

    private ResponseHeader read(PinnedChannel channel) {
        return channel.call(
                        KVGrpc.getRangeMethod(),
                        RangeRequest.newBuilder().setKey(Bytes.of(prefix)).build())
                .getHeader();
    }

    /** Returns those of the parts of the API that a member lacks. Names only the run's prefix, and writes nothing. */
    Set<OptionalApi> missing(Set<OptionalApi> parts, InetSocketAddress address, Duration timeout) {
        try (PinnedChannel channel = open(address, timeout)) {
            return OptionalApi.missing(parts, channel, prefix);
        }
    }

    /** Throws the {@link StoreException} of a member that does not serve a linearizable read. */
    void requireReady(InetSocketAddress address, Duration timeout) {
        var _ = send(address, timeout, this::read);
    }

    /** Returns a member's status, or empty if it does not respond or the user may not ask. */
    Optional<StatusResponse> status(InetSocketAddress address, Duration timeout) {
        return query(address, timeout, EtcdMembers::status);
    }

    /** Returns a member's version from a source that needs no role; empty if it does not serve HTTP. */
    Optional<String> version(InetSocketAddress address) {
        return MemberHttp.get(
                        "/version",
                        address,
                        tls.map(context -> ((JdkSslContext) context).context().getSocketFactory()),
                        TIMEOUT)
                .map(versions -> versions.path("etcdserver").asString(""));
    }

    private <T> Optional<T> query(InetSocketAddress address, Duration timeout, Function<PinnedChannel, T> request) {
        try {
            return Optional.of(send(address, timeout, request));
        } catch (StoreException e) {
            return Optional.empty();
        }
    }

    private <T> T send(InetSocketAddress address, Duration timeout, Function<PinnedChannel, T> request) {
        Target target = new Target(address, timeout);
        Probe probe = probe(target);
        try {
            T response = request.apply(probe.channel());
            probes.replace(target, probe, new Probe(probe.channel(), System.nanoTime()));
            return response;
        } catch (StoreException e) {
            // Reconnecting after every timeout would never finish a TLS handshake that takes longer than one poll.
            if (System.nanoTime() - probe.workedAt() > TIMEOUT.toNanos() && probes.remove(target, probe)) {
                probe.channel().close();
            }
            throw e;
        }
    }

    private Probe probe(Target target) {
        return probes.computeIfAbsent(target, key -> new Probe(open(key.address(), key.timeout()), System.nanoTime()));
    }

    /**
     * Sends the request of the cleanup to the members in turn until it succeeds. Call it while the prefix is empty.
     *
     * @throws UsageException if the server does not implement the request
     * @throws EnvironmentException if every attempt fails
     */
    public void requireRemoval(List<Endpoint> endpoints) {
        for (int attempt = 1; ; attempt++) {
            Endpoint endpoint = endpoints.get((attempt - 1) % endpoints.size());
            try {
                remove(endpoint, List.of());
                return;
            } catch (StoreException e) {
                if (e.kind() == Kind.UNSUPPORTED) {
                    throw new UsageException(
                            "--endpoints " + endpoint
                                    + " does not implement DeleteRange, so the run could not remove its keys; nothing was written;"
                                    + " let Schism start such a server with --system kine or --system etcd-api",
                            e);
                }
                if (attempt >= Math.max(REMOVAL_ATTEMPTS, endpoints.size()) || !Polling.sleep(REMOVAL_INTERVAL)) {
                    throw new EnvironmentException(
                            "cannot delete " + prefix + " at " + endpoint + " (" + e.getMessage()
                                    + "), so the run could not remove its keys; nothing was written;"
                                    + " check the cluster's health and the user's permissions",
                            e);
                }
            }
        }
    }

    /**
     * Deletes the keys under the prefix and revokes the given leases, through one member.
     *
     * @throws StoreException if some may remain
     */
    void remove(Endpoint endpoint, List<Long> leases) {
        try (PinnedChannel channel = open(endpoint.address(), TIMEOUT)) {
            var unusedDeletion = channel.call(
                    KVGrpc.getDeleteRangeMethod(),
                    DeleteRangeRequest.newBuilder()
                            .setKey(Bytes.of(prefix))
                            .setRangeEnd(Bytes.prefixEnd(prefix))
                            .build());
            for (int i = 0; i < leases.size(); i += REVOCATIONS_AT_ONCE) {
                new EtcdLeases(channel).revokeAll(leases.subList(i, Math.min(leases.size(), i + REVOCATIONS_AT_ONCE)));
            }
        }
    }

    @Override
    public void close() {
        probes.values().forEach(probe -> probe.channel().close());
    }
}
