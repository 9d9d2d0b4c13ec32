package io.schism.ratisdriver.internal;

import io.schism.lockstep.EmbeddedNode;
import io.schism.lockstep.EmbeddedServers;
import io.schism.lockstep.LockStep.Request;
import io.schism.lockstep.spi.application.ApplicationContext;
import io.schism.ratis.spi.node.LocalServer;
import io.schism.ratis.spi.node.NodeLogging;
import io.schism.ratis.spi.node.NodeOptions;
import io.schism.ratis.spi.node.RatisConfiguration;
import io.schism.ratis.spi.node.RatisNode;
import io.schism.ratis.spi.node.ShutdownWatch;
import io.schism.ratis.spi.node.StateMachineWrapper;
import io.schism.ratis.spi.store.Reply;
import io.schism.wire.spi.ratis.RatisDecoder;
import java.io.IOException;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.metrics.MetricRegistries;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.ReplicationLevel;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.thirdparty.com.codahale.metrics.jmx.JmxReporter;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.ServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.Nullable;

/** A Ratis node in lock-step. It has the state machine and the configuration of a {@link RatisNode}. */
@SuppressWarnings("NullAway.Init") // start sets the fields, and Schism calls nothing else before
public final class EmbeddedRatis implements EmbeddedNode {
    /** The setting that holds the {@link NodeOptions#arguments} of any node, one per line. */
    static final String ARGUMENTS = "arguments";

    /** How long the retry cache keeps a write. */
    static final Duration RETRY_WINDOW = Duration.ofSeconds(20);

    /** Room for the rest of an entry with a large command, but not for another entry. */
    private static final int ENTRY_OVERHEAD_BYTES = 140;

    private Context context;
    private SteppedGrpc grpc;
    private BlockingRpc blocking;
    private StateMachineWrapper stateMachine;
    private AdminClient admin;
    private LoopbackClient client;
    private volatile boolean shuttingDown;
    private RaftServer server;
    private RaftServer.Division division;
    private LocalServer local;

    /** Null if the node runs an application. */
    private @Nullable VariedStore store;

    /** Keeps a service of the node's gRPC server. */
    @Intercepts
    public static ServerBuilder<?> addService(
            ServerBuilder<?> builder, ServerServiceDefinition service, EmbeddedRatis node) {
        node.grpc.addService(service);
        return builder;
    }

    /** Registers no metrics with JMX, which slows down each start. */
    @Intercepts
    public static void start(JmxReporter reporter, EmbeddedRatis node) {}

    /** Returns a server that opens no port. */
    @Intercepts
    public static Server build(ServerBuilder<?> builder, EmbeddedRatis node) {
        return node.grpc.server;
    }

    /** Returns a channel that opens no connection. */
    @Intercepts
    public static ManagedChannel build(ManagedChannelBuilder<?> builder, EmbeddedRatis node) {
        return node.grpc.new PeerChannel();
    }

    /** See {@link LoopbackClient#nextCallId}. */
    @Intercepts(CallId.class)
    public static long getAndIncrement(EmbeddedRatis node) {
        return node.client != null && node.client.isCalling() ? node.client.nextCallId() : CallId.getAndIncrement();
    }

    /** Returns the selected log appender. Only that of gRPC can send snapshot notifications. */
    @Intercepts
    public static LogAppender newLogAppender(
            ServerFactory factory,
            RaftServer.Division leader,
            LeaderState state,
            FollowerInfo follower,
            EmbeddedRatis node) {
        return node.usesBlockingAppender()
                ? LogAppender.newLogAppenderDefault(leader, state, follower)
                : factory.newLogAppender(leader, state, follower);
    }

    private boolean usesBlockingAppender() {
        return LibraryUsage.get(LibraryUsage.APPENDER, context) == LibraryUsage.Appender.BLOCKING
                && RaftServerConfigKeys.Log.Appender.installSnapshotEnabled(server.getProperties());
    }

    /** Makes a blocking call, which Ratis' gRPC transport lacks. */
    @Intercepts
    public static AppendEntriesReplyProto appendEntries(
            RaftServerRpc rpc, AppendEntriesRequestProto request, EmbeddedRatis node) throws IOException {
        return (AppendEntriesReplyProto) node.blocking.call(request.getServerRequest(), request);
    }

    /** Like {@link #appendEntries}, for a snapshot chunk. */
    @Intercepts
    public static InstallSnapshotReplyProto installSnapshot(
            RaftServerRpc rpc, InstallSnapshotRequestProto request, EmbeddedRatis node) throws IOException {
        return (InstallSnapshotReplyProto) node.blocking.call(request.getServerRequest(), request);
    }

    /** Ends a server that has closed its group, because it is not in its own configuration or in that of the leader. */
    @Intercepts
    public static void notifyServerShutdown(
            StateMachine.EventApi events, RoleInfoProto role, boolean allGroups, EmbeddedRatis node) {
        if (!node.shuttingDown) {
            Runtime.getRuntime().halt(allGroups ? 1 : 0);
        }
    }

    /** The variant that Ratis 3.0 calls. */
    @Intercepts
    public static void notifyServerShutdown(StateMachine.EventApi events, RoleInfoProto role, EmbeddedRatis node) {
        notifyServerShutdown(events, role, false, node);
    }

    @Override
    public void start(Context newContext) throws IOException {
        context = newContext;
        NodeLogging.installBrief();
        System.setProperty("org.apache.ratis.thirdparty.io.netty.transport.noNative", "true");
        forgetCrashedServers();
        List<String> arguments =
                new ArrayList<>(context.setting(ARGUMENTS).lines().toList());
        arguments.addAll(List.of(
                "name=" + context.name(),
                "data=" + context.data(),
                "joining=" + !context.voters().contains(context.name())));
        context.voters().forEach(voter -> arguments.add("peer." + voter + "=" + address(voter)));
        NodeOptions options = NodeOptions.parse(arguments);
        if (context instanceof ApplicationContext recorded) {
            stateMachine = StateMachineWrapper.recording(recorded.application(), options, recorded::record);
        } else {
            store = new VariedStore(options, context);
            stateMachine = StateMachineWrapper.ofStore(store, options);
        }
        grpc = new SteppedGrpc(
                context,
                new RatisDecoder(stateMachine.ids()::name),
                options.election().heartbeat().multipliedBy(2));
        blocking = new BlockingRpc(
                context,
                new RatisDecoder(stateMachine.ids()::name),
                options.election().heartbeat());
        server = stateMachine.newServer(properties(options)).build();
        local = new LocalServer(server, stateMachine, options.read(), request -> client.submit(request));
        server.start();
        division = server.getDivision(RatisConfiguration.GROUP);
        client = new LoopbackClient(division, context);
        admin = new AdminClient(division, LibraryUsage.get(LibraryUsage.RECONFIGURE, context), stateMachine.ids());
    }

    /**
     * Empties the static maps in which Ratis would retain crashed servers: its gauges, and its batched log messages.
     */
    private static void forgetCrashedServers() {
        MetricRegistries.global().clear();
        try {
            Field cache = Class.forName("org.apache.ratis.util.BatchLogger").getDeclaredField("LOG_CACHE");
            cache.setAccessible(true);
            if (cache.get(null) instanceof Map<?, ?> batches) {
                batches.clear();
            }
        } catch (ReflectiveOperationException e) {
            // In a build without that map, renewing the class loader bounds any such leak.
        }
    }

    static String address(String node) {
        return node + ":1";
    }

    /** Scales sizes and waits to an episode, which has dozens of entries and lasts seconds. */
    private RaftProperties properties(NodeOptions options) {
        RaftProperties properties = RatisConfiguration.properties(options);
        int batch = EmbeddedServers.LARGE_COMMAND_BYTES
                + ENTRY_OVERHEAD_BYTES
                + (LibraryUsage.get(LibraryUsage.DATA, context) == LibraryUsage.Data.OFF ? 0 : VariedStore.DATA_BYTES);
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, SizeInBytes.valueOf(batch));
        RaftServerConfigKeys.Log.setWriteBufferSize(properties, SizeInBytes.valueOf(2L * batch));
        RaftServerConfigKeys.Log.setSegmentSizeMax(
                properties,
                SizeInBytes.valueOf(Math.min(2L * batch, 16 * options.writes().snapshotThreshold())));
        RaftServerConfigKeys.Log.setPreallocatedSize(properties, SizeInBytes.valueOf(2L * batch));
        boolean chunked = options.log().snapshotFiles() == NodeOptions.SnapshotFiles.LARGE;
        RaftServerConfigKeys.Log.Appender.setSnapshotChunkSizeMax(
                properties, chunked ? SizeInBytes.valueOf("2KB") : SizeInBytes.ONE_MB);
        RaftServerConfigKeys.RetryCache.setExpiryTime(
                properties, TimeDuration.valueOf(RETRY_WINDOW.toSeconds(), TimeUnit.SECONDS));
        RaftServerConfigKeys.Log.Appender.setWaitTimeMin(properties, TimeDuration.ZERO);
        RaftServerConfigKeys.Log.Appender.setRetryPolicy(properties, "1ms,1000000");
        RaftServerConfigKeys.Watch.setTimeout(properties, TimeDuration.ONE_SECOND);
        options.properties().forEach(properties::set);
        return properties;
    }

    @Override
    public void receive(String from, Object message) throws IOException {
        exitIfClosed();
        local.members()
                .configured(0, context.name())
                .ifPresent(report ->
                        context.configured(report.applied(), report.index(), report.voters(), report.oldVoters()));
        if (message instanceof Call fetch && fetch.raft().isEmpty()) {
            Objects.requireNonNull(store).serve(from, fetch);
        } else if (message instanceof Call call) {
            blocking.serve(server, from, call);
        } else {
            grpc.receive(from, message);
        }
    }

    @Override
    public void disconnected(String peer) {
        grpc.disconnect(peer);
    }

    /**
     * Exits as a crash if this member has closed itself after an error, which a restart would otherwise hide. A
     * candidate is exempt, because a vote response can request its shutdown.
     */
    private void exitIfClosed() {
        if (division.getInfo().getLifeCycleState() == LifeCycle.State.CLOSED
                && !division.getInfo().isCandidate()
                && members().contains(context.name())) {
            ShutdownWatch.crash(division);
        }
    }

    @Override
    public byte[] readLocal(byte[] request) {
        return response(local.readLocally(request));
    }

    @Override
    public Collection<String> members() {
        Collection<String> members = new TreeSet<>(stateMachine.ids().names(peers(RaftPeerRole.FOLLOWER)));
        members.addAll(stateMachine.ids().names(peers(RaftPeerRole.LISTENER)));
        return members;
    }

    @Override
    public Map<String, String> state() {
        return DivisionState.of(division);
    }

    private List<RaftPeer> peers(RaftPeerRole role) {
        return new ArrayList<>(division.getRaftConf().getCurrentPeers(role));
    }

    @Override
    public CompletableFuture<byte[]> write(byte[] command) {
        ReplicationLevel level = ReplicationLevel.valueOf(
                LibraryUsage.get(LibraryUsage.REPLICATION, context).name());
        return local.write(command)
                .thenCompose(reply -> local.awaitReplication(reply, level))
                .thenApply(EmbeddedRatis::response);
    }

    @Override
    public CompletableFuture<byte[]> write(byte[] command, long callId) {
        return local.write(VariedStore.RETRYING_CLIENT, callId, command)
                .thenApply(reply ->
                        local.response(reply).orElseThrow(() -> new IllegalStateException(reply.getException())));
    }

    @Override
    public CompletableFuture<byte[]> read(byte[] query) {
        if (DivisionState.isUnreadySoleVoter(division)) {
            context.readAsUnreadySoleVoter();
        }
        return local.read(query).thenApply(EmbeddedRatis::response);
    }

    private static byte[] response(Reply reply) {
        if (reply instanceof Reply.Failure failure) {
            throw new IllegalStateException(failure.message());
        }
        return reply instanceof Reply.Result result ? result.response() : new byte[0];
    }

    @Override
    public CompletableFuture<?> administer(Request request) throws IOException {
        if (request instanceof Request.ShutDown) {
            shuttingDown = true;
            server.close();
        } else if (request instanceof Request.Maintain maintain) {
            return client.maintain(maintain.operation());
        } else {
            admin.execute(request);
        }
        return CompletableFuture.completedFuture(true);
    }
}
