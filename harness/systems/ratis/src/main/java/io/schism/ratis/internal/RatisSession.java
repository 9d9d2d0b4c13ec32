package io.schism.ratis.internal;

import io.schism.api.spi.application.ApplicationSession;
import io.schism.api.system.ClientContext;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.ratis.spi.store.NodeReport;
import io.schism.statemachine.Route;
import io.schism.statemachine.Transport;
import io.schism.statemachine.spi.StateMachineClient;
import io.schism.workloads.client.Pipeline;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import io.schism.workloads.spi.client.Replica;
import io.schism.workloads.spi.client.Replica.Digest;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Creates client sessions for a node of the Ratis store. */
final class RatisSession {
    static final Set<Class<?>> CAPABILITIES = StateMachineClient.CAPABILITIES;
    static final Set<Class<?>> LIBRARY_CAPABILITIES =
            Stream.concat(CAPABILITIES.stream(), Stream.of(Pipeline.class)).collect(Collectors.toUnmodifiableSet());

    private RatisSession() {}

    /**
     * Returns a session that owns the channel and closes it.
     *
     * @param retryWrites whether to retry a write once after a timeout
     */
    static Session create(PinnedChannel channel, boolean retryWrites) {
        return new StateMachineClient(new RatisTransport(channel, retryWrites), new RatisReplica(channel));
    }

    /** Returns a session with a node of a user's application. It owns the channel and closes it. */
    static Session ofApplication(PinnedChannel channel) {
        return new ApplicationSession(new RatisTransport(channel, false));
    }

    /** Returns a session whose writes go through Ratis' own client. It owns the channel and closes it. */
    static Session withLibrary(ClientContext context, PinnedChannel channel) {
        return new StateMachineClient(new LibraryTransport(context, channel), new RatisReplica(channel));
    }

    private record RatisTransport(PinnedChannel channel, boolean retryWrites) implements Transport {
        @Override
        public byte[] send(byte[] request) {
            try {
                return NodeRpc.execute(channel, request);
            } catch (StoreException failure) {
                if (retryWrites && failure.kind() == Kind.TIMEOUT && Route.of(request) == Route.WRITE) {
                    return StoreException.afterWrite(() -> NodeRpc.execute(channel, request));
                }
                throw failure;
            }
        }

        @Override
        public void close() {
            channel.close();
        }
    }

    /** Exposes a node's Raft status and state digests. Revisions are Raft log indices. */
    private static final class RatisReplica implements Replica {
        private final PinnedChannel channel;

        RatisReplica(PinnedChannel channel) {
            this.channel = channel;
        }

        @Override
        public NodeStatus status() {
            NodeReport report = NodeRpc.inspect(channel, 0);
            return new NodeStatus(
                    report.node(),
                    true,
                    report.role().equals("LEADER"),
                    report.term(),
                    nonEmpty(report.vote()),
                    nonEmpty(report.leader()),
                    report.commitIndex(),
                    report.appliedIndex(),
                    report.appliedIndex());
        }

        @Override
        public Optional<Digest> digest(long revision) {
            NodeReport report = NodeRpc.inspect(channel, revision);
            return report.hasDigest()
                    ? Optional.of(new Digest(report.digestIndex(), 0, report.digest()))
                    : Optional.empty();
        }

        private static Optional<String> nonEmpty(String name) {
            return name.isEmpty() ? Optional.empty() : Optional.of(name);
        }
    }
}
