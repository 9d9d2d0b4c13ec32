package io.schism.etcd.internal.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.etcd.spi.client.EtcdErrors;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import shaded.schism.io.etcd.jetcd.api.AuthGrpc;
import shaded.schism.io.etcd.jetcd.api.AuthUserListRequest;
import shaded.schism.io.etcd.jetcd.api.AuthUserListResponse;
import shaded.schism.io.etcd.jetcd.api.AuthenticateRequest;
import shaded.schism.io.etcd.jetcd.api.AuthenticateResponse;
import shaded.schism.io.grpc.Server;
import shaded.schism.io.grpc.ServerServiceDefinition;
import shaded.schism.io.grpc.Status;
import shaded.schism.io.grpc.netty.NettyServerBuilder;
import shaded.schism.io.grpc.stub.ServerCalls;
import shaded.schism.io.grpc.stub.StreamObserver;

class EtcdLoginTest {
    @ParameterizedTest
    @CsvSource({
        "UNAUTHENTICATED, etcdserver: invalid auth token, UNAVAILABLE",
        "PERMISSION_DENIED, etcdserver: permission denied, REFUSED"
    })
    void takesOnlyAForgottenTokenForAnOutage(Status.Code code, String text, Kind expected) throws IOException {
        Server member = member(code.toStatus().withDescription(text));
        EtcdLogin login = new EtcdLogin(Map.of("ETCDCTL_USER", "app:test-only"));
        try (PinnedChannel channel = PinnedChannel.open(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), member.getPort()),
                Duration.ofSeconds(30),
                EtcdErrors::kindOf,
                Optional.empty(),
                login)) {
            login.logIn(channel);

            assertThatThrownBy(
                            () -> channel.call(AuthGrpc.getUserListMethod(), AuthUserListRequest.getDefaultInstance()))
                    .isInstanceOfSatisfying(
                            StoreException.class, e -> assertThat(e.kind()).isEqualTo(expected));
        } finally {
            member.shutdownNow();
        }
    }

    /** Starts a server that issues tokens, and responds to UserList with an error. */
    private static Server member(Status error) throws IOException {
        return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(ServerServiceDefinition.builder(AuthGrpc.SERVICE_NAME)
                        .addMethod(
                                AuthGrpc.getAuthenticateMethod(),
                                ServerCalls.asyncUnaryCall(
                                        (AuthenticateRequest request, StreamObserver<AuthenticateResponse> out) -> {
                                            out.onNext(AuthenticateResponse.newBuilder()
                                                    .setToken("token")
                                                    .build());
                                            out.onCompleted();
                                        }))
                        .addMethod(
                                AuthGrpc.getUserListMethod(),
                                ServerCalls.asyncUnaryCall(
                                        (AuthUserListRequest request, StreamObserver<AuthUserListResponse> out) ->
                                                out.onError(error.asException())))
                        .build())
                .build()
                .start();
    }
}
