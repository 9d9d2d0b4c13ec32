package io.schism.ratis.internal;

import io.schism.api.environment.NodeConfig;
import io.schism.api.system.EmbeddedNode;
import io.schism.api.system.EmbeddedServers;
import io.schism.api.system.LockStep;
import io.schism.api.system.LockStep.Request;
import io.schism.api.system.LockStep.Task;
import io.schism.api.system.LockStep.Task.Option;
import io.schism.api.system.NodeIsolation;
import io.schism.api.system.Settings;
import io.schism.checkers.UsageException;
import io.schism.nemesis.control.Node;
import io.schism.ratis.internal.node.EmbeddedRatis;
import io.schism.ratis.internal.node.LibraryUsage;
import io.schism.ratis.internal.node.LibraryUsage.Replication;
import io.schism.ratis.internal.node.NodeOptions.ReadMode;
import io.schism.ratis.internal.node.StandaloneChecks;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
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
    private static final Task WRITE = new Task(new Request.Append(0, false), true);

    /** The node's {@code RunbookChecks} implement the operations. */
    private static final Map<String, List<Task>> RUNBOOKS = Map.of(
            "clients",
            List.of(atLeader("repeat-write"), atLeader("stream-message"), atLeader("read-in-each-mode")),
            "leadership",
            List.of(
                    atLeader("raise-own-priority"),
                    atLeader("reset-priorities"),
                    atLeader("write-during-transfer"),
                    WRITE),
            "replication",
            List.of(
                    WRITE,
                    atLeader("watch-commit"),
                    atLeader("watch-pending-write"),
                    atLeader("exceed-watch-limit"),
                    atLeader("watch-future"),
                    atFollower("read-future"),
                    atLeader("report-commits"),
                    atFollower("report-commits")),
            "snapshots",
            List.of(
                    WRITE,
                    WRITE,
                    WRITE,
                    WRITE,
                    WRITE,
                    WRITE,
                    atFollower("await-automatic-snapshot"),
                    atLeader("create-snapshot"),
                    atLeader("await-purge"),
                    atLeader("await-snapshot-retention")),
            "members",
            List.of(
                    atLeader("keep-members"),
                    atLeader("compare-stale-members"),
                    atLeader("transfer-to-self"),
                    atLeader("transfer-to-stranger"),
                    atFollower("suggest-leader"),
                    atLeader("step-down"),
                    WRITE));

    /** For runbooks that wait for timeouts: a shorter tick would end a task too early, and a longer one overshoot. */
    private static final Duration TICK_OF_TIMED_RUNBOOKS = Duration.ofMillis(100);

    private static final Duration MAX_TIMEOUT_FOR_OUTAGE = Duration.ofSeconds(1);
    private static final String SLOWNESS_TIMEOUT = "1s";

    private final RatisSystem system;
    private final Settings settings;
    private final Map<String, String> nodeSettings;

    SteppedRatis(RatisSystem system) {
        settings = system.settings();
        if (settings.get(RatisSettings.CLIENT) != RatisSettings.ClientMode.PINNED) {
            throw new UsageException("--set client is not supported in lock-step, which has its own client;"
                    + " remove it, or use schism test");
        }

        this.system = system;

        // Each node replaces the name and the directory, and opens no port.
        NodeConfig any = new NodeConfig(
                new Node("n1"), "127.0.0.1", 1, 2, "127.0.0.1", "data", "logs", OptionalInt.empty(), List.of());
        nodeSettings = new HashMap<>(system.description());
        nodeSettings.put(
                EmbeddedRatis.ARGUMENTS,
                String.join(
                        "\n", system.options(any, List.of(), Optional.empty()).arguments()));
    }

    private static Task atLeader(String operation) {
        return new Task(new Request.Maintain(operation), true);
    }

    private static Task atFollower(String operation) {
        return new Task(new Request.Maintain(operation), false);
    }

    /** Returns tasks that run on a server of their own, so that another attempt would have the same result. */
    private static List<Task> standalone(List<String> operations) {
        return operations.stream()
                .map(operation -> atFollower(operation).with(Option.ISOLATED))
                .toList();
    }

    @Override
    public Map<String, List<Task>> runbooks() {
        Map<String, List<Task>> all = new HashMap<>(RUNBOOKS);
        if (tick().equals(TICK_OF_TIMED_RUNBOOKS)) {
            StandaloneChecks.operations().forEach((name, operations) -> all.put(name, standalone(operations)));
            if (hasShortTimeouts()) {
                all.put("outage", outage());
            }
        }
        return all;
    }

    private boolean hasShortTimeouts() {
        return system.electionTimeout().compareTo(MAX_TIMEOUT_FOR_OUTAGE) <= 0
                && nodeSettings.keySet().stream()
                        .noneMatch(name -> name.matches("raft\\.server\\.(rpc|staging|watch)\\.timeout.*"));
    }

    private List<Task> outage() {
        List<String> partitioned = new ArrayList<>(List.of(
                "watch-without-follower",
                "transfer-to-lagging-follower",
                "yield-to-lagging-follower",
                "reset-priorities"));
        // The blocking appender checks the health of a follower only after a response.
        if (settings.get(LibraryUsage.APPENDER) == LibraryUsage.Appender.GRPC
                && SLOWNESS_TIMEOUT.equals(nodeSettings.get(RaftServerConfigKeys.Rpc.SLOWNESS_TIMEOUT_KEY))) {
            partitioned.add("await-slowness");
        }
        List<Task> tasks = new ArrayList<>(List.of(atLeader("stage-unreachable-peer"), atLeader("shut-down-stranger")));
        partitioned.forEach(operation -> tasks.add(atLeader(operation).with(Option.PARTITIONED)));
        tasks.add(WRITE);
        return tasks;
    }

    /** Enables the features that only add work for the server, and disables what fails on purpose or by a known bug. */
    @Override
    public Map<String, String> tourSettings() {
        Map<String, String> changed = new HashMap<>(Map.of(
                LibraryUsage.DATA.name(), "on", RaftServerConfigKeys.Rpc.SLOWNESS_TIMEOUT_KEY, SLOWNESS_TIMEOUT));
        if (settings.text(RatisSettings.SNAPSHOT_FILES).equals(RatisSettings.SNAPSHOT_FILES.defaultValue())) {
            changed.put(RatisSettings.SNAPSHOT_FILES.name(), "large");
        }
        if (settings.get(LibraryUsage.REJECTIONS)) {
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
        return system.build().jars();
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
                LockStep.Guarantee.COMPLETES_ADMINISTRATION,
                LockStep.Guarantee.KEEPS_INVARIANTS);
        if (Set.of(ReadMode.LINEARIZABLE, ReadMode.LEASE).contains(settings.get(RatisSettings.READ))) {
            guarantees.add(LockStep.Guarantee.FOLLOWERS_SERVE_READS);
        }
        if (!settings.get(LibraryUsage.REJECTIONS)) {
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
                    .contains(settings.get(LibraryUsage.REPLICATION))) {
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
        return system.description();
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
                tick().multipliedBy(2), system.electionTimeout().multipliedBy(2).dividedBy(3)));
    }

    @Override
    public Decoder raftDecoder() {
        return system.raftDecoder();
    }
}
