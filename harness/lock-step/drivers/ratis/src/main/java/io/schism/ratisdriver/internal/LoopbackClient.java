package io.schism.ratisdriver.internal;

import io.schism.lockstep.EmbeddedNode;
import io.schism.ratis.spi.node.RatisConfiguration;
import io.schism.ratis.spi.store.Request;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto.TypeCase;
import org.apache.ratis.proto.RaftProtos.ReplicationLevel;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.retry.RetryPolicy;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.IOUtils;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.Nullable;

/**
 * The {@link RaftClient} of a node, which reaches only the node's own server, through Ratis' gRPC client and services.
 * A request thus still belongs to one node. Only one thread of a node runs at a time.
 */
final class LoopbackClient {
    /** All attempts end before a request counts as unanswered. */
    private static final int ATTEMPTS = 2;

    private static final TimeDuration TIMEOUT = TimeDuration.valueOf(2, TimeUnit.SECONDS);

    private final RaftServer.Division division;
    private final EmbeddedNode.Context context;
    private final ThreadLocal<Boolean> calling = ThreadLocal.withInitial(() -> false);

    /**
     * By {@link ClientMethod#namesServer}. Ratis numbers both kinds of ordered request from 1, so on one connection they
     * would wait for each other until they time out.
     */
    private final Map<Boolean, Session> sessions = new HashMap<>();

    private long callIds;

    /** A client that is used until a request fails, after which it would look for another leader. */
    private final class Session {
        final RaftClient client =
                connect(division, TIMEOUT, retries(division.getRaftServer().getProperties()));
        int open;
        boolean failed;

        void ended(@Nullable RaftClientReply reply, @Nullable Throwable failure) {
            open--;
            failed |= reply == null || !reply.isSuccess();
            if (failed && open == 0) {
                // Closing waits for threads that need the locks which this callback may hold.
                var _ = CompletableFuture.runAsync(() -> IOUtils.cleanup(null, client));
            }
        }
    }

    LoopbackClient(RaftServer.Division division, EmbeddedNode.Context context) {
        this.division = division;
        this.context = context;
    }

    /** Retries only if the retry cache still has the first attempt, even after a pause of two election timeouts. */
    private static RetryPolicy retries(RaftProperties server) {
        TimeDuration latest =
                TIMEOUT.add(RaftServerConfigKeys.Rpc.timeoutMax(server).multiply(2));
        return latest.compareTo(RaftServerConfigKeys.RetryCache.expiryTime(server)) < 0
                ? RetryPolicies.retryUpToMaximumCountWithFixedSleep(ATTEMPTS, TimeDuration.ZERO)
                : RetryPolicies.noRetry();
    }

    /** Returns a new client of a server. */
    static RaftClient connect(RaftServer.Division division, TimeDuration timeout, RetryPolicy retries) {
        RaftProperties properties = new RaftProperties();
        RaftClientConfigKeys.Rpc.setRequestTimeout(properties, timeout);
        RaftClientConfigKeys.Rpc.setWatchRequestTimeout(properties, timeout);
        RaftClientConfigKeys.MessageStream.setSubmessageSize(properties, SizeInBytes.ONE_KB);
        // A follower may reject that request, which fails the reads behind it.
        RaftClientConfigKeys.Async.Experimental.setSendDummyRequest(
                properties, division.getInfo().isLeaderReady());
        return RaftClient.newBuilder()
                .setRaftGroup(RaftGroup.valueOf(
                        RatisConfiguration.GROUP,
                        RaftPeer.newBuilder()
                                .setId(division.getId())
                                .setAddress(EmbeddedRatis.address("self"))
                                .build()))
                .setLeaderId(division.getId())
                .setProperties(properties)
                .setRetryPolicy(retries)
                .build();
    }

    /** Sends a write or a read with the method that the settings name. Empty if they name none that this build has. */
    Optional<CompletableFuture<RaftClientReply>> submit(RaftClientRequest request) {
        if (!(request.is(TypeCase.WRITE) || request.is(TypeCase.READ))
                || request.getClientId().equals(VariedStore.RETRYING_CLIENT)) {
            return Optional.empty();
        }
        String name = LibraryUsage.get(
                request.is(TypeCase.WRITE) ? LibraryUsage.WRITE_WITH : LibraryUsage.READ_WITH, context);
        return name.equals(LibraryUsage.SERVER)
                ? Optional.empty()
                : ClientMethod.named(name).map(method -> call(method, request.getMessage()));
    }

    /** Calls a method whose role is {@link ClientMethod.Role#OTHER}, and fails unless it succeeds. */
    CompletableFuture<?> maintain(String name) throws IOException {
        return call(
                        ClientMethod.named(name).orElseThrow(() -> new IOException("this build lacks " + name)),
                        Message.valueOf(ByteString.copyFrom(Request.ping().command())))
                .thenCompose(reply -> reply.isSuccess()
                        ? CompletableFuture.completedFuture(true)
                        : CompletableFuture.failedFuture(new IOException(reply.getException())));
    }

    private CompletableFuture<RaftClientReply> call(ClientMethod method, Message message) {
        // The latest entry may not be committed yet.
        long index = division.getRaftLog().getLastCommittedIndex() + callIds % 2;
        ReplicationLevel level = ReplicationLevel.valueOf(
                LibraryUsage.get(LibraryUsage.REPLICATION, context).name());
        Map<Class<?>, Object> arguments = Map.of(
                Message.class,
                message,
                RaftPeerId.class,
                division.getId(),
                RaftGroupId.class,
                RatisConfiguration.GROUP,
                ReplicationLevel.class,
                level,
                long.class,
                index);
        // Not computeIfAbsent, because a thread can be parked while it connects.
        Session used = sessions.get(method.namesServer());
        if (used == null || used.failed) {
            used = new Session();
            sessions.put(method.namesServer(), used);
        }
        used.open++;
        calling.set(true);
        try {
            return method.call(used.client, type -> Objects.requireNonNull(arguments.get(type)))
                    .whenComplete(used::ended);
        } finally {
            calling.remove();
        }
    }

    /** Returns whether the current thread is in a method of this client. */
    boolean isCalling() {
        return calling.get();
    }

    /**
     * Returns a new call ID. Those of this client are stored in the log, so they must not depend on Ratis' static
     * counter, which outlives an episode.
     */
    long nextCallId() {
        return ++callIds;
    }
}
