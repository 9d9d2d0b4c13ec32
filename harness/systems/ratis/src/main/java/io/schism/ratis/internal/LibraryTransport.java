package io.schism.ratis.internal;

import io.schism.api.system.ClientContext;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.base.spi.thread.Deadline;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.nemesis.control.Node;
import io.schism.ratis.spi.node.RatisConfiguration;
import io.schism.statemachine.Route;
import io.schism.statemachine.spi.PipelinedTransport;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.Nullable;

/**
 * Sends writes through the ordered, asynchronous API of Ratis' {@link RaftClient}, which finds the leader and retries
 * until the call timeout. Reads go to the session's own node, so that the history names the node that served them.
 *
 * <p>Every failed write is indeterminate. The error describes only the last attempt, and even a
 * {@code NotLeaderException} can stand for an entry that the next leader commits.
 */
final class LibraryTransport implements PipelinedTransport {
    /** Outlasts several of the client's 3 s attempts and a restart of all nodes, but not the retry cache's 60 s. */
    static final Duration CALL_TIMEOUT = Duration.ofSeconds(20);

    /** By default the client retries without a pause, which would starve the nodes on a shared machine. */
    private static final TimeDuration RETRY_DELAY = TimeDuration.valueOf(20, TimeUnit.MILLISECONDS);

    /** Ratis' copy of gRPC logs to the console. The field keeps the logger, and so its level, from being collected. */
    private static final Logger GRPC_LOG = Logger.getLogger("org.apache.ratis.thirdparty");

    static {
        GRPC_LOG.setLevel(Level.OFF);
    }

    private final ClientContext context;
    private final PinnedChannel channel;
    private @Nullable RaftClient client;
    private boolean closed;

    /** Creates a transport that owns the channel and closes it. */
    LibraryTransport(ClientContext context, PinnedChannel channel) {
        this.context = context;
        this.channel = channel;
    }

    @Override
    public byte[] send(byte[] request) {
        return Route.of(request) == Route.WRITE ? submit(request).get() : NodeRpc.execute(channel, request);
    }

    @Override
    public Supplier<byte[]> submit(byte[] request) {
        Deadline deadline = Deadline.after(context.timeout());
        Future<RaftClientReply> reply = client().async().send(Message.valueOf(ByteString.copyFrom(request)));
        return () -> {
            try {
                return await(reply, deadline);
            } catch (StoreException e) {
                // The client would retry forever after a timeout, and may refuse all further requests after an error.
                discardClient();
                throw e;
            }
        };
    }

    /** Waits for a response until a deadline. No exception that it throws is definite. */
    static byte[] await(Future<RaftClientReply> pending, Deadline deadline) {
        try {
            RaftClientReply reply = pending.get(deadline.remainingNanos(), TimeUnit.NANOSECONDS);
            if (!reply.isSuccess()) {
                throw new StoreException(Kind.UNAVAILABLE, "RaftClient returned " + reply, null);
            }
            return reply.getMessage().getContent().toByteArray();
        } catch (TimeoutException e) {
            throw new StoreException(Kind.TIMEOUT, "RaftClient was still retrying", e);
        } catch (ExecutionException e) {
            throw new StoreException(Kind.UNAVAILABLE, String.valueOf(e.getCause()), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException(Kind.UNAVAILABLE, "interrupted while waiting for RaftClient", e);
        }
    }

    private synchronized RaftClient client() {
        if (closed) {
            throw new StoreException(Kind.NOT_SENT, "the session is closed", null);
        }
        if (client == null) {
            ClientId id = ClientId.randomId();
            RaftProperties properties = new RaftProperties();
            List<RaftPeer> peers = context.environment().nodes().stream()
                    .map(Node::name)
                    .map(name -> RaftPeer.newBuilder().setId(name).build())
                    .toList();
            client = RaftClient.newBuilder()
                    .setClientId(id)
                    .setProperties(properties)
                    .setRaftGroup(RaftGroup.valueOf(RatisConfiguration.GROUP, peers))
                    .setLeaderId(RaftPeerId.valueOf(context.node().name()))
                    .setRetryPolicy(RetryPolicies.retryForeverWithSleep(RETRY_DELAY))
                    .setClientRpc(new ClientLinkRpc(
                            new GrpcFactory(new Parameters()).newRaftClientRpc(id, properties), context.environment()))
                    .build();
        }
        return client;
    }

    /** Closes the client in the background, because that waits for seconds if a node does not respond. */
    private synchronized void discardClient() {
        RaftClient discarded = client;
        client = null;
        if (discarded != null) {
            var _ = DaemonThread.start("close RaftClient", () -> {
                try {
                    discarded.close();
                } catch (IOException e) {
                    // The discarded client's requests are already recorded as indeterminate.
                }
            });
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        discardClient();
        channel.close();
    }
}
