package io.schism.ratis.spi.cluster;

import io.schism.api.spi.system.Settings;
import io.schism.checkers.UsageException;
import io.schism.nemesis.plan.Parameter;
import io.schism.ratis.spi.node.NodeOptions;
import io.schism.ratis.spi.node.NodeOptions.ReadMode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The {@code --set} options of the Ratis store. */
public final class RatisSettings {
    public static final Parameter<ReadMode> READ = Parameter.choice(
            "read",
            ReadMode.LINEARIZABLE,
            "Read mode. `linearizable` and `lease`: Ratis' linearizable reads, without and with a leader lease."
                    + " `default`: the leader reads its local state, which is the Ratis default. `logged`: the leader"
                    + " commits a no-op entry before each read. `stale`: any node reads its local state, which may be stale.");
    public static final Parameter<Duration> HEARTBEAT = Parameter.duration(
            "heartbeat",
            "100ms",
            Duration.ofMillis(5),
            Duration.ofSeconds(30),
            "Heartbeat interval of an idle leader.");
    public static final Parameter<Duration> ELECTION_TIMEOUT = Parameter.duration(
            "election-timeout",
            "1s",
            Duration.ofMillis(20),
            Duration.ofMinutes(2),
            "Maximum time a follower waits for the leader before it starts an election. Must exceed two heartbeat"
                    + " intervals.");
    public static final Parameter<Long> SNAPSHOT_THRESHOLD =
            Parameter.number("snapshot-threshold", 10_000, 10, 10_000_000, "Number of log entries between snapshots.");
    public static final Parameter<Long> SEGMENT_SIZE = Parameter.number(
            "segment-size",
            0,
            0,
            1 << 16,
            "Size of a log segment in KiB, and twice that of a snapshot chunk. With 0, it follows `snapshot-threshold`.");
    public static final Parameter<NodeOptions.SnapshotFiles> SNAPSHOT_FILES = Parameter.choice(
            "snapshot-files",
            NodeOptions.SnapshotFiles.SINGLE,
            "What a snapshot consists of: a `single` file with an MD5 file, one with `no-digest`, or `several` files, of which"
                    + " some are in a subdirectory and one is empty. `large` adds a file of about 5 KB.");
    public static final Parameter<String> NATIVE = new Parameter<>(
            "raft.*",
            "",
            "Any property of a Ratis server, such as `raft.server.log.force.sync.num=1`. It overrides the other settings.",
            "numbers and words",
            text -> Optional.of(text).filter(value -> value.matches("-\\d+|\\w[\\w., ]*")));
    public static final Parameter<SnapshotInstall> SNAPSHOT_INSTALL = Parameter.choice(
            "snapshot-install",
            SnapshotInstall.GUARDED,
            "With `guarded`, the state machine works around known bugs in Ratis' storage. With `plain`, it"
                    + " does not.");
    public static final Parameter<Boolean> SPARES = Parameter.onOff(
            "spares", false, "Whether each local node has two warmed-up JVMs that take over at its next restarts.");
    public static final Parameter<Boolean> PRE_VOTE = Parameter.onOff(
            "pre-vote", true, "Whether a node starts an election only if a majority would vote for it.");
    public static final Parameter<Duration> STEP_DOWN_WAIT = Parameter.duration(
            "step-down-wait",
            "10s",
            Duration.ZERO,
            Duration.ofMinutes(2),
            "How long a leader that stepped down after losing its quorum waits before it becomes a candidate again."
                    + " If the next leader fails during this time, the cluster may be leaderless until it ends.");
    public static final Parameter<Flush> FLUSH = Parameter.choice(
            "flush", Flush.SAFE, "With `unsafe`, Ratis acknowledges entries before they are synced to disk.");
    public static final Parameter<Bootstrap> BOOTSTRAP = Parameter.choice(
            "bootstrap",
            Bootstrap.COMMON,
            "Whether all nodes start with the same first log entry. `common` works around a known bug, and"
                    + " `per-node` is the Ratis default.");
    public static final Parameter<Append> APPEND = Parameter.choice(
            "append",
            Append.DIRECT,
            "With `composed`, the Ratis default, a follower can acknowledge an entry that it never writes"
                    + " (`ratis-composed-appends`).");

    public static final Parameter<ClientMode> CLIENT = Parameter.choice(
            "client",
            ClientMode.PINNED,
            "With `idempotent`, a node retries its clients' writes at each new leader, and Ratis' retry cache must apply"
                    + " them once. With `retrying`, a client retries a write once after a timeout. This is a deliberate"
                    + " client bug: the first attempt may have been applied. With `ratis`, writes go through Ratis'"
                    + " own `RaftClient`, which finds the leader, retries and pipelines.");

    public static final List<Parameter<?>> ALL = List.of(
            READ,
            HEARTBEAT,
            ELECTION_TIMEOUT,
            SNAPSHOT_THRESHOLD,
            SEGMENT_SIZE,
            SNAPSHOT_FILES,
            SNAPSHOT_INSTALL,
            SPARES,
            PRE_VOTE,
            STEP_DOWN_WAIT,
            FLUSH,
            BOOTSTRAP,
            APPEND,
            CLIENT,
            NATIVE);

    /** The values with which the nodes work around no bug of Ratis. */
    public static final Map<String, String> UPSTREAM_DEFAULTS =
            Map.of(APPEND.name(), "composed", BOOTSTRAP.name(), "per-node", SNAPSHOT_INSTALL.name(), "plain");

    private RatisSettings() {}

    /** The values of {@link #FLUSH}. */
    public enum Flush {
        SAFE,
        UNSAFE
    }

    /** The values of {@link #SNAPSHOT_INSTALL}. */
    public enum SnapshotInstall {
        GUARDED,
        PLAIN
    }

    /** The values of {@link #BOOTSTRAP}. */
    public enum Bootstrap {
        COMMON,
        PER_NODE
    }

    /** The values of {@link #APPEND}. */
    public enum Append {
        DIRECT,
        COMPOSED
    }

    /** The values of {@link #CLIENT}. */
    public enum ClientMode {
        PINNED,
        IDEMPOTENT,
        RETRYING,
        RATIS
    }

    /** Returns how the nodes store their logs and snapshots. */
    public static NodeOptions.LogOptions log(Settings settings) {
        long segment = settings.get(SEGMENT_SIZE) << 10;
        return new NodeOptions.LogOptions(
                segment > 0 ? segment : Math.min(4 << 20, Math.max(8 << 10, settings.get(SNAPSHOT_THRESHOLD) * 128)),
                settings.get(SNAPSHOT_FILES),
                settings.get(SNAPSHOT_INSTALL) == SnapshotInstall.GUARDED);
    }

    /** Returns how writes reach the leader. */
    public static NodeOptions.Clients clients(Settings settings) {
        return switch (settings.get(CLIENT)) {
            case PINNED, RETRYING -> NodeOptions.Clients.PLAIN;
            case IDEMPOTENT -> NodeOptions.Clients.IDEMPOTENT;
            case RATIS -> NodeOptions.Clients.RATIS;
        };
    }

    /**
     * Parses and validates the settings, filling in defaults.
     *
     * @throws UsageException if a key is unknown, a value is invalid, or two values conflict
     */
    public static Settings of(Map<String, String> overrides) {
        Settings settings = Settings.of(ALL, overrides);
        if (settings.get(ELECTION_TIMEOUT).compareTo(settings.get(HEARTBEAT).multipliedBy(2)) <= 0) {
            throw new UsageException("the setting election-timeout=" + settings.text(ELECTION_TIMEOUT)
                    + " must be more than twice the heartbeat (" + settings.text(HEARTBEAT)
                    + "), because Ratis picks a random timeout between these two bounds");
        }
        return settings;
    }

    /** Returns the further settings, each as {@code KEY=VALUE}, with which the nodes work around no bug of Ratis. */
    public static List<String> withoutWorkarounds(Map<String, String> settings) {
        return new TreeMap<>(UPSTREAM_DEFAULTS)
                .entrySet().stream()
                        .filter(usual -> !usual.getValue().equals(settings.get(usual.getKey())))
                        .map(Object::toString)
                        .toList();
    }
}
