package io.schism.ratisdriver.internal;

import io.schism.api.environment.NodeConfig;
import io.schism.api.spi.system.Settings;
import io.schism.api.system.RaftDecoder;
import io.schism.checkers.UsageException;
import io.schism.lockstep.EmbeddedNode;
import io.schism.lockstep.EmbeddedServers;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.LockStep.Request;
import io.schism.lockstep.NodeIsolation;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.plan.Parameter;
import io.schism.ratis.spi.cluster.RatisCluster;
import io.schism.ratis.spi.cluster.RatisSettings;
import io.schism.ratis.spi.node.NodeOptions;
import io.schism.ratis.spi.node.NodeOptions.ReadMode;
import io.schism.ratisdriver.internal.ClientMethod.Role;
import io.schism.ratisdriver.internal.LibraryUsage.Replication;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.TimeDuration;

/** A Ratis build and its settings, for lock-step. Thread-safe. */
final class SteppedRatis implements EmbeddedServers {
    private final RatisCluster cluster;
    private final Settings settings;
    private final Settings usage;
    private final boolean ofStore;
    private final Map<String, String> nodeSettings;

    /** Creates the servers, with the values of {@link LibraryUsage#ALL} in {@code usage}. */
    SteppedRatis(RatisCluster cluster, Settings usage, boolean ofStore) {
        settings = cluster.settings();
        if (settings.get(RatisSettings.CLIENT) != RatisSettings.ClientMode.PINNED) {
            throw new UsageException("the setting client is not supported in lock-step, which has its own client;"
                    + " remove it, or use schism test");
        }

        this.cluster = cluster;
        this.usage = usage;
        this.ofStore = ofStore;
        requireMethod(LibraryUsage.WRITE_WITH, Role.WRITE);
        requireMethod(LibraryUsage.READ_WITH, Role.READ);
        nodeSettings = new HashMap<>(description());
        nodeSettings.put(
                EmbeddedRatis.ARGUMENTS, String.join("\n", optionsOf(cluster).arguments()));
    }

    /** Returns the options of any node. Each replaces the name and the directory, and opens no port. */
    static NodeOptions optionsOf(RatisCluster cluster) {
        return cluster.options(new NodeConfig(
                new Node("n1"), "127.0.0.1", 1, 2, "127.0.0.1", "data", "logs", OptionalInt.empty(), List.of()));
    }

    private void requireMethod(Parameter<String> setting, Role role) {
        String name = usage.get(setting);
        if (!name.equals(LibraryUsage.SERVER) && !ClientMethod.names(role).contains(name)) {
            throw new UsageException("the setting " + setting.name() + "=" + name + " is not allowed; it takes one of "
                    + LibraryUsage.SERVER + ", " + String.join(", ", ClientMethod.names(role)));
        }
    }

    /** Returns the client's other methods. They test the library, so an application gets none. */
    @Override
    public List<String> maintenance() {
        return ofStore ? ClientMethod.names(Role.OTHER) : List.of();
    }

    @Override
    public List<String> outOfReach() {
        return List.of(
                "Netty", "TLS", "data streams", "further groups", "a client's change of server", "tracing", "JMX");
    }

    /** Enables the features that only add work for the server, and disables what fails on purpose or by a known bug. */
    @Override
    public Map<String, String> scenarioSettings() {
        Map<String, String> changed = new HashMap<>(Map.of(LibraryUsage.DATA.name(), "on"));
        if (settings.text(RatisSettings.SNAPSHOT_FILES).equals(RatisSettings.SNAPSHOT_FILES.defaultValue())) {
            changed.put(RatisSettings.SNAPSHOT_FILES.name(), "large");
        }
        if (usage.get(LibraryUsage.REJECTIONS)) {
            changed.put(LibraryUsage.REJECTIONS.name(), "off");
        }
        if (nodeSettings.containsKey(RaftServerConfigKeys.Log.ASYNC_FLUSH_ENABLED_KEY)) {
            changed.put(RaftServerConfigKeys.Log.ASYNC_FLUSH_ENABLED_KEY, "false");
        }
        return changed;
    }

    /** Includes {@code append=composed}, Ratis' default, with which a follower queues appends behind unflushed ones. */
    @Override
    public Map<String, String> backpressureSettings() {
        return Map.of(
                RatisSettings.APPEND.name(),
                "composed",
                RaftServerConfigKeys.Log.QUEUE_ELEMENT_LIMIT_KEY,
                "2",
                RaftServerConfigKeys.Log.PREALLOCATED_SIZE_KEY,
                "16B");
    }

    /** Includes {@code bootstrap=common}, which avoids the known bug {@code ratis-unsynced-first-entry}. */
    @Override
    public Map<String, String> backgroundSyncSettings() {
        if (settings.get(RatisSettings.FLUSH) == RatisSettings.Flush.UNSAFE) {
            return Map.of(); // Ratis refuses to start with both
        }
        return Map.of(
                RaftServerConfigKeys.Log.ASYNC_FLUSH_ENABLED_KEY, "true", RatisSettings.BOOTSTRAP.name(), "common");
    }

    @Override
    public Class<? extends EmbeddedNode> nodeClass() {
        return EmbeddedRatis.class;
    }

    @Override
    public List<Path> classPath() {
        return cluster.jars();
    }

    /** Ratis supports several servers in one JVM, and lock-step gives each its own workers of a static thread pool. */
    @Override
    public NodeIsolation isolation() {
        return NodeIsolation.NEVER;
    }

    @Override
    public boolean pureJavaStorage() {
        return true;
    }

    /** Returns the server, and those utilities that hold the state of a server. */
    @Override
    public List<String> preemptedClasses() {
        return Stream.of(
                        "server.impl.",
                        "server.leader.",
                        "server.raftlog.",
                        "server.storage.",
                        "server.util.",
                        "server.Division",
                        "server.RaftServer$",
                        "server.RaftConfiguration",
                        "grpc.server.",
                        "statemachine.",
                        "util.AutoCloseable",
                        "util.AwaitForSignal",
                        "util.Data",
                        "util.LifeCycle",
                        "util.OpenCloseState",
                        "util.PeerProxyMap",
                        "util.TaskQueue")
                .map(name -> "org.apache.ratis." + name)
                .toList();
    }

    @Override
    public Map<String, String> nodeSettings() {
        return nodeSettings;
    }

    @Override
    public boolean supports(Request request) {
        return true;
    }

    @Override
    public Set<LockStep.Guarantee> guarantees() {
        Set<LockStep.Guarantee> guarantees = EnumSet.of(
                LockStep.Guarantee.ANSWERS_EVERY_REQUEST,
                LockStep.Guarantee.AWAITS_TRANSFERS,
                LockStep.Guarantee.CHECKS_QUORUM,
                LockStep.Guarantee.COMPLETES_ADMINISTRATION);
        if (Set.of(ReadMode.LINEARIZABLE, ReadMode.LEASE).contains(settings.get(RatisSettings.READ))) {
            guarantees.add(LockStep.Guarantee.FOLLOWERS_SERVE_READS);
        }
        if (!usage.get(LibraryUsage.REJECTIONS)) {
            guarantees.add(LockStep.Guarantee.COMPLETES_RETRIES);
        }
        // That policy asks Ratis to drop whatever it cannot read.
        if (!"WARN_AND_RETURN".equalsIgnoreCase(nodeSettings.get(RaftServerConfigKeys.Log.CORRUPTION_POLICY_KEY))) {
            guarantees.add(LockStep.Guarantee.SURVIVES_READ_ERRORS);
        }
        // A native property can override either setting.
        boolean overridden =
                nodeSettings.keySet().stream().anyMatch(name -> name.startsWith("raft.server.leaderelection."));
        if (!overridden && settings.get(RatisSettings.STEP_DOWN_WAIT).isZero()) {
            guarantees.add(LockStep.Guarantee.FOLLOWERS_CAMPAIGN);
            if (Set.of(Replication.MAJORITY, Replication.MAJORITY_COMMITTED)
                    .contains(usage.get(LibraryUsage.REPLICATION))) {
                guarantees.add(LockStep.Guarantee.FAILS_OVER);
            }
        }
        if (!overridden && settings.get(RatisSettings.PRE_VOTE)) {
            guarantees.add(LockStep.Guarantee.PRE_VOTES);
        }
        return guarantees;
    }

    @Override
    public Map<String, String> description() {
        Map<String, String> description = new LinkedHashMap<>(cluster.description());
        description.putAll(usage.all());
        return description;
    }

    @Override
    public boolean needsSharedClock() {
        return settings.text(RatisSettings.READ).equals("lease");
    }

    @Override
    public Optional<Duration> retryWindow() {
        return Optional.of(Optional.ofNullable(nodeSettings.get(RaftServerConfigKeys.RetryCache.EXPIRY_TIME_KEY))
                .map(expiry -> Duration.ofMillis(
                        TimeDuration.valueOf(expiry, TimeUnit.MILLISECONDS).toLong(TimeUnit.MILLISECONDS)))
                .orElse(EmbeddedRatis.RETRY_WINDOW));
    }

    @Override
    public Duration tick() {
        return settings.get(RatisSettings.HEARTBEAT);
    }

    /** Returns Ratis' minimum timeout, unless a {@code timeout} step would then end before the maximum has. */
    @Override
    public Duration electionTimeout() {
        return Collections.max(List.of(
                tick().multipliedBy(2),
                settings.get(RatisSettings.ELECTION_TIMEOUT).multipliedBy(2).dividedBy(3)));
    }

    @Override
    public RaftDecoder raftDecoder() {
        return cluster.raftDecoder();
    }
}
