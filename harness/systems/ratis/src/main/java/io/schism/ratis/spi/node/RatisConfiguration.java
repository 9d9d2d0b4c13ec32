package io.schism.ratis.spi.node;

import io.schism.ratis.spi.node.NodeOptions.ReadMode;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** Translates {@link NodeOptions} into Ratis configuration. */
public final class RatisConfiguration {
    /** The only Raft group. */
    public static final RaftGroupId GROUP =
            RaftGroupId.valueOf(UUID.fromString("5c415300-0000-4000-8000-000000000001"));

    private RatisConfiguration() {}

    /** Returns the initial Raft group. It is empty for a joining node, which stays passive until a leader adds it. */
    static RaftGroup group(NodeOptions options, PeerIds ids) {
        if (options.joining()) {
            return RaftGroup.valueOf(GROUP, List.of());
        }
        List<RaftPeer> peers = options.addresses().peers().entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .map(peer -> RaftPeer.newBuilder()
                        .setId(ids.id(peer.getKey()))
                        .setAddress(peer.getValue())
                        .build())
                .toList();
        return RaftGroup.valueOf(GROUP, peers);
    }

    /**
     * Returns whether an empty node starts from the initial state that all nodes share. On Ratis 3.0, a joining node
     * must not: its leader sends it that snapshot, and never adds a node that rejects a snapshot it already has.
     */
    public static boolean sharesInitialState(NodeOptions options) {
        return options.commonBootstrap() && (RatisApi.SINCE_3_1 || !options.joining());
    }

    /** Returns the properties of a server, with {@link NodeOptions#properties} applied last. */
    public static RaftProperties properties(NodeOptions options) {
        RaftProperties properties = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(properties, List.of(options.data().toFile()));
        GrpcConfigKeys.Server.setHost(properties, options.addresses().listenHost());
        GrpcConfigKeys.Server.setPort(properties, options.addresses().peerPort());
        configureTimeouts(properties, options);
        configureLog(properties, options);
        configureReads(properties, options);
        RaftServerConfigKeys.LeaderElection.setPreVote(
                properties, options.election().preVote());
        if (options.clients() == NodeOptions.Clients.RATIS) {
            GrpcConfigKeys.Client.setHost(properties, options.addresses().listenHost());
            GrpcConfigKeys.Client.setPort(properties, options.addresses().clientPort());
        } else if (options.clients() == NodeOptions.Clients.IDEMPOTENT) {
            RaftServerConfigKeys.RetryCache.setExpiryTime(properties, millis(RetryHorizon.EXPIRY.toMillis()));
        } else {
            // Each request is sent once with a unique call ID, so the retry cache is not needed.
            RaftServerConfigKeys.RetryCache.setExpiryTime(properties, TimeDuration.ONE_SECOND);
        }
        options.properties().forEach(properties::set);
        return properties;
    }

    /**
     * Configures timeouts. Ratis has no heartbeat setting: an idle leader sends a heartbeat after half the minimum
     * timeout, and a follower's election timeout is random between the minimum and the maximum.
     */
    private static void configureTimeouts(RaftProperties properties, NodeOptions options) {
        RaftServerConfigKeys.Rpc.setTimeoutMin(
                properties, millis(options.election().heartbeat().toMillis() * 2));
        RaftServerConfigKeys.Rpc.setTimeoutMax(
                properties, millis(options.election().electionTimeout().toMillis()));
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(
                properties, millis(options.election().stepDownWait().toMillis()));
        // By default, Ratis shuts down permanently after a pause of more than a minute.
        properties.setTimeDuration(RaftServerConfigKeys.CLOSE_THRESHOLD_KEY, TimeDuration.valueOf(1, TimeUnit.DAYS));
        RaftServerConfigKeys.Rpc.setSlownessTimeout(properties, TimeDuration.valueOf(1, TimeUnit.DAYS));
        // By default, after 30 errors the leader retries a follower only every 5 s, which delays its recovery.
        RaftServerConfigKeys.Log.Appender.setRetryPolicy(properties, "10ms,10, 100ms,1000000");
        // Requests that are stuck on a partitioned link are resent after this timeout.
        RaftServerConfigKeys.Rpc.setRequestTimeout(
                properties,
                millis(Math.max(1000, 2 * options.election().electionTimeout().toMillis())));
        RaftServerConfigKeys.Read.setTimeout(properties, millis(5000));
    }

    /**
     * Configures the Raft log. With {@link NodeOptions.WriteOptions#unsafeFlush}, Ratis's metadata entries are disabled. The log
     * then receives only client entries, so a power failure at any time hits an acknowledged but unsynced entry.
     *
     * <p>Segments are small because Ratis only purges whole segments. With large segments, no follower would ever need
     * a snapshot. Chunks shrink with them, so that a snapshot takes several messages.
     *
     * <p>Composed appends, in which a follower chains each append onto those still being written, are off unless
     * {@link NodeOptions.WriteOptions#composedAppend} is set. With them, Ratis 3.3.0 identifies the entries that a
     * follower is still writing by index alone ({@code ServerImplUtils.NavigableIndices.alreadyExists}). If a new
     * leader sends a different entry for such an index, the follower treats it as a duplicate and acknowledges it
     * without writing it. The follower lags until the next write; if the leader fails before then, the entry is
     * lost.
     */
    private static void configureLog(RaftProperties properties, NodeOptions options) {
        long segment = options.log().segmentBytes();
        RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SizeInBytes.valueOf(segment));
        RaftServerConfigKeys.Log.setPreallocatedSize(properties, SizeInBytes.valueOf(Math.min(segment, 1 << 20)));
        RaftServerConfigKeys.Log.setSegmentCacheNumMax(properties, 3);
        RaftServerConfigKeys.Log.setSegmentCacheSizeMax(properties, SizeInBytes.valueOf(8 << 20));
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, SizeInBytes.valueOf(1 << 20));
        RaftServerConfigKeys.Log.setWriteBufferSize(properties, SizeInBytes.valueOf((1 << 20) + 64));
        RaftServerConfigKeys.Log.setUnsafeFlushEnabled(
                properties, options.writes().unsafeFlush());
        // Constants are compiled in, so the node also links with releases that lack these settings or their setters.
        properties.setBoolean(
                RaftServerConfigKeys.Log.LOG_METADATA_ENABLED_KEY,
                !options.writes().unsafeFlush());
        properties.setBoolean(
                RaftServerConfigKeys.Log.APPEND_ENTRIES_COMPOSE_ENABLED_KEY,
                options.writes().composedAppend());

        RaftServerConfigKeys.Log.Appender.setSnapshotChunkSizeMax(properties, SizeInBytes.valueOf(segment / 2));
        RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);
        RaftServerConfigKeys.Log.setPurgeGap(properties, 1);
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, true);
        RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(
                properties, options.writes().snapshotThreshold());
        RaftServerConfigKeys.Snapshot.setCreationGap(properties, 1);
        RaftServerConfigKeys.Snapshot.setRetentionFileNum(properties, 2);
    }

    private static void configureReads(RaftProperties properties, NodeOptions options) {
        RaftServerConfigKeys.Read.setOption(
                properties,
                options.read() == ReadMode.DEFAULT
                        ? RaftServerConfigKeys.Read.Option.DEFAULT
                        : RaftServerConfigKeys.Read.Option.LINEARIZABLE);
        RaftServerConfigKeys.Read.setLeaderLeaseEnabled(properties, options.read() == ReadMode.LEASE);
    }

    private static TimeDuration millis(long count) {
        return TimeDuration.valueOf(count, TimeUnit.MILLISECONDS);
    }
}
