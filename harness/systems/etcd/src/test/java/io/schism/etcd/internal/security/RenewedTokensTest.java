package io.schism.etcd.internal.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.base.spi.thread.Deadline;
import io.schism.etcd.internal.security.ExpiredTokens.Use;
import io.schism.etcd.spi.client.EtcdErrors;
import io.schism.etcd.spi.client.EtcdLeases;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.workloads.client.StoreException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import shaded.schism.io.etcd.jetcd.api.AuthGrpc;
import shaded.schism.io.etcd.jetcd.api.AuthenticateRequest;
import shaded.schism.io.etcd.jetcd.api.AuthenticateResponse;
import shaded.schism.io.etcd.jetcd.api.KVGrpc;
import shaded.schism.io.etcd.jetcd.api.LeaseGrpc;
import shaded.schism.io.etcd.jetcd.api.LeaseKeepAliveRequest;
import shaded.schism.io.etcd.jetcd.api.LeaseKeepAliveResponse;
import shaded.schism.io.grpc.Metadata;
import shaded.schism.io.grpc.Server;
import shaded.schism.io.grpc.ServerCall;
import shaded.schism.io.grpc.ServerServiceDefinition;
import shaded.schism.io.grpc.Status;
import shaded.schism.io.grpc.netty.NettyServerBuilder;
import shaded.schism.io.grpc.stub.ServerCalls;
import shaded.schism.io.grpc.stub.StreamObserver;

/** Uses a member that issues tokens, and checks the token of a stream for each keep-alive. */
class RenewedTokensTest {
    private final Set<String> known = ConcurrentHashMap.newKeySet();
    private final Map<String, String> newest = new ConcurrentHashMap<>(Map.of("client", "first", "root", "root"));
    private final List<Use> expired = new CopyOnWriteArrayList<>();
    private final List<String> readWith = new CopyOnWriteArrayList<>();
    private volatile boolean learner;
    private volatile boolean isolated;
    private final Server member = member();
    private final PinnedChannel channel = open(new TokenLifetime(Duration.ofSeconds(3), true));

    RenewedTokensTest() throws IOException {}

    @AfterEach
    void stop() {
        channel.close();
        member.shutdownNow();
    }

    @Test
    void leavesTheOutcomeOpenAndLogsInAgainAfterARestart() {
        EtcdLeases leases = new EtcdLeases(channel);
        renewEventually(leases);
        known.clear();

        assertThatThrownBy(() -> {
                    while (true) {
                        var unused = leases.keepAlive(1);
                        known.clear();
                    }
                })
                .isInstanceOfSatisfying(
                        StoreException.class, e -> assertThat(e.kind()).isEqualTo(StoreException.Kind.UNAVAILABLE));
        renewEventually(leases);
        assertThat(expired).containsOnly(Use.CALL);
    }

    @Test
    void countsATokenThatExpiresUnderAStream() {
        EtcdLeases leases = new EtcdLeases(channel, Optional.of(Duration.ZERO));
        renewEventually(leases);
        assertThat(expired).doesNotContain(Use.KEEP_ALIVE);
        known.clear();

        renewEventually(leases);

        assertThat(expired).containsOnlyOnce(Use.KEEP_ALIVE).doesNotContain(Use.WATCH);
    }

    @Test
    void usesTheTokenOfAnotherMemberAtALearner() {
        learner = true;
        known.add("second");
        EtcdLeases leases = new EtcdLeases(channel);
        assertThatThrownBy(() -> leases.keepAlive(1)).hasMessageEndingWith("invalid auth token");

        newest.put("client", "second");

        renewEventually(leases);
    }

    @Test
    void keepsItsTokenAtAMemberThatCannotIssueOne() {
        learner = true;
        known.add("first");
        EtcdLeases leases = new EtcdLeases(channel);
        renewEventually(leases);

        newest.put("client", "issued beyond a partition");

        assertThat(renews(leases)).isTrue();
    }

    @Test
    void keepsTheTokenOfARareUserInUse() {
        EtcdLeases leases = new EtcdLeases(channel);
        assertThatThrownBy(() -> leases.grant(Duration.ofSeconds(9))).isInstanceOf(StoreException.class);

        assertThat(Deadline.after(Duration.ofSeconds(30))
                        .await(
                                () -> renews(leases) && readWith.stream().anyMatch(token -> token.startsWith("root")),
                                Duration.ofMillis(20)))
                .isTrue();
    }

    @Test
    void replacesAnExpiredJwtAtAMemberThatAnswersNoLogin() {
        isolated = true;
        known.add("second");
        try (PinnedChannel withJwts = open(new TokenLifetime(Duration.ofMinutes(5), false))) {
            EtcdLeases leases = new EtcdLeases(withJwts);
            assertThatThrownBy(() -> leases.keepAlive(1)).hasMessageEndingWith("invalid auth token");

            newest.put("client", "second");

            assertThat(renews(leases)).isTrue();
        }
    }

    private PinnedChannel open(TokenLifetime lifetime) {
        return PinnedChannel.open(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), member.getPort()),
                Duration.ofSeconds(30),
                EtcdErrors::kindOf,
                Optional.empty(),
                new RenewedTokens(
                        lifetime,
                        method -> AuthenticateRequest.newBuilder()
                                .setName(method.equals(LeaseGrpc.getLeaseGrantMethod()) ? "root" : "client")
                                .build(),
                        newest,
                        expired::add));
    }

    /** On a slow machine, a call may go out before the login has completed. */
    private static void renewEventually(EtcdLeases leases) {
        assertThat(Deadline.after(Duration.ofSeconds(30)).await(() -> renews(leases), Duration.ofMillis(1)))
                .isTrue();
    }

    private static boolean renews(EtcdLeases leases) {
        try {
            return leases.keepAlive(1).equals(Duration.ofSeconds(9));
        } catch (StoreException e) {
            return false;
        }
    }

    private Server member() throws IOException {
        return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(ServerServiceDefinition.builder(AuthGrpc.SERVICE_NAME)
                        .addMethod(AuthGrpc.getAuthenticateMethod(), ServerCalls.asyncUnaryCall(this::authenticate))
                        .build())
                .addService(ServerServiceDefinition.builder(LeaseGrpc.SERVICE_NAME)
                        .addMethod(LeaseGrpc.getLeaseKeepAliveMethod(), this::keepAlive)
                        .build())
                .addService(ServerServiceDefinition.builder(KVGrpc.SERVICE_NAME)
                        .addMethod(KVGrpc.getRangeMethod(), (call, headers) -> {
                            readWith.add(String.valueOf(headers.get(EtcdLogin.TOKEN)));
                            call.close(Status.UNIMPLEMENTED, new Metadata());
                            return new ServerCall.Listener<>() {};
                        })
                        .build())
                .build()
                .start();
    }

    private void authenticate(AuthenticateRequest request, StreamObserver<AuthenticateResponse> out) {
        if (isolated) {
            return;
        }
        if (learner) {
            out.onError(Status.FAILED_PRECONDITION.asException());
            return;
        }
        String token = request.getName() + UUID.randomUUID();
        known.add(token);
        out.onNext(AuthenticateResponse.newBuilder().setToken(token).build());
        out.onCompleted();
    }

    private ServerCall.Listener<LeaseKeepAliveRequest> keepAlive(
            ServerCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> call, Metadata headers) {
        call.request(Integer.MAX_VALUE);
        call.sendHeaders(new Metadata());
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(LeaseKeepAliveRequest request) {
                if (known.contains(String.valueOf(headers.get(EtcdLogin.TOKEN)))) {
                    call.sendMessage(
                            LeaseKeepAliveResponse.newBuilder().setTTL(9).build());
                } else {
                    call.close(
                            Status.UNAUTHENTICATED.withDescription("etcdserver: invalid auth token"), new Metadata());
                }
            }
        };
    }
}
