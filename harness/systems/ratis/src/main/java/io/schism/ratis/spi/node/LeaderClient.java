package io.schism.ratis.spi.node;

import io.schism.ratis.spi.store.Reply;
import io.schism.ratis.spi.store.Wire;
import io.schism.workloads.client.StoreException.Kind;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ConnectivityState;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;

/** Forwards requests to the leader, without retries. Thread-safe. */
final class LeaderClient implements AutoCloseable {
    private final Function<String, String> addresses;
    private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();

    /**
     * Creates the client.
     *
     * @param addresses looks up a member's {@code host:port} by name, since membership can change
     */
    LeaderClient(Function<String, String> addresses) {
        this.addresses = addresses;
    }

    /** Returns the leader's reply. After a transport failure the request may still take effect. */
    CompletableFuture<Reply> send(String leader, byte[] request) {
        CompletableFuture<Reply> future = new CompletableFuture<>();
        ManagedChannel channel;
        try {
            channel = channels.computeIfAbsent(leader, this::dial);
        } catch (IllegalArgumentException unknown) {
            // A node that joins hears from its leader before it gets a configuration.
            return CompletableFuture.completedFuture(
                    new Reply.Failure(Kind.NOT_LEADER, leader + " has no known address"));
        }
        if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
            channel.resetConnectBackoff();
        }
        // gRPC propagates the deadline of the client's call. These 30 s are a fallback for calls without a deadline.
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(30, TimeUnit.SECONDS);
        ClientCalls.asyncUnaryCall(channel.newCall(NodeService.CALL, options), request, new StreamObserver<>() {
            @Override
            public void onNext(byte[] reply) {
                future.complete(Wire.reply(reply));
            }

            @Override
            public void onError(Throwable failure) {
                Status status = Status.fromThrowable(failure);
                Kind kind = status.getCode() == Status.Code.DEADLINE_EXCEEDED ? Kind.TIMEOUT : Kind.UNAVAILABLE;
                future.complete(new Reply.Failure(kind, "forwarding to " + leader + ": " + status.getCode()));
            }

            @Override
            public void onCompleted() {
                // Has no effect if onNext delivered a reply. Completion without a reply means that the leader failed.
                future.complete(new Reply.Failure(Kind.UNAVAILABLE, "forwarding to " + leader + ": no response"));
            }
        });
        return future;
    }

    private ManagedChannel dial(String leader) {
        return NettyChannelBuilder.forTarget(addresses.apply(leader))
                .usePlaintext()
                .disableRetry()
                .directExecutor() // no reply handler blocks
                .proxyDetector(target -> null)
                .build();
    }

    @Override
    public void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
    }
}
