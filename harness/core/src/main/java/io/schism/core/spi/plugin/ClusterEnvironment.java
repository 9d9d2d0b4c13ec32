package io.schism.core.spi.plugin;

import io.schism.api.cluster.Cluster;
import io.schism.api.cluster.Killable;
import io.schism.api.cluster.Pausable;
import io.schism.api.environment.Environment;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.environment.Launcher;
import io.schism.api.environment.NodeConfig;
import io.schism.api.spi.client.UserCalls;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.ClockControl;
import io.schism.nemesis.control.NetworkControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl;
import io.schism.nemesis.spi.StartRefusedException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/** The environment of a cluster that starts and stops its own nodes. Faults are verified by probing the node. */
public final class ClusterEnvironment implements Environment, ProcessControl {
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

    private final Cluster cluster;
    /** Whether the cluster is already running and must be neither started nor stopped. */
    private final boolean alreadyRunning;

    private final List<Node> nodes;
    private final NetworkControl network;
    /** The state last requested for each node; absent means RUNNING. */
    private final Map<Node, State> requestedStates = new ConcurrentHashMap<>();
    /** The start count of each node, which substitutes for a PID. */
    private final Map<Node, Long> startCounts = new ConcurrentHashMap<>();
    /** The error of each node's last failed restart; removed after a successful restart. */
    private final Map<Node, String> restartErrors = new ConcurrentHashMap<>();

    public ClusterEnvironment(Cluster cluster, boolean alreadyRunning) {
        this.cluster = cluster;
        this.alreadyRunning = alreadyRunning;
        this.nodes = IntStream.rangeClosed(1, cluster.nodes())
                .mapToObj(number -> new Node("n" + number))
                .toList();
        this.network = new ClusterLinks(cluster);
    }

    private <T> T as(Class<T> capability) {
        if (!capability.isInstance(cluster)) {
            throw new FaultException("the fault " + ClusterProvider.requires(cluster, capability));
        }
        return capability.cast(cluster);
    }

    private Optional<String> unsupportedReason(Class<?> capability) {
        return capability.isInstance(cluster)
                ? Optional.empty()
                : Optional.of("it " + ClusterProvider.requires(cluster, capability));
    }

    @Override
    public Optional<String> killUnsupportedReason() {
        return unsupportedReason(Killable.class);
    }

    @Override
    public Optional<String> pauseUnsupportedReason() {
        return unsupportedReason(Pausable.class);
    }

    private boolean ready(Node node, Duration timeout) {
        return UserCalls.tryCall(() -> cluster.ready(node.name()), timeout).orElse(false);
    }

    @Override
    public String name() {
        return "local";
    }

    @Override
    public List<Node> nodes() {
        return nodes;
    }

    @Override
    public List<NodeConfig> nodeConfigs() {
        return List.of();
    }

    /** Starts the cluster, which needs no command lines. */
    @Override
    public void start(Launcher launcher) {
        if (alreadyRunning) {
            return;
        }
        try {
            cluster.start();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new EnvironmentException("interrupted while starting the cluster", e);
        } catch (Exception e) {
            throw new EnvironmentException("the cluster failed to start: " + e, e);
        }
    }

    @Override
    public InetSocketAddress clientAddress(Node node) {
        return InetSocketAddress.createUnresolved(node.name(), 0); // only the cluster's own client can reach its nodes
    }

    @Override
    public ProcessControl processes() {
        return this;
    }

    @Override
    public NetworkControl network() {
        return network;
    }

    @Override
    public Optional<ClockControl> clocks() {
        return Optional.empty();
    }

    /** Returns the error from the node's last restart, if any, because the location of its log is unknown. */
    @Override
    public String logTail(Node node, int lines) {
        return restartErrors.getOrDefault(node, "");
    }

    @Override
    public State state(Node node) {
        State state = requestedStates.getOrDefault(node, State.RUNNING);
        return state == State.RUNNING || ready(node, PROBE_TIMEOUT) ? State.RUNNING : state;
    }

    @Override
    public Optional<Long> pid(Node node) {
        return state(node) == State.DEAD ? Optional.empty() : Optional.of(startCounts.getOrDefault(node, 1L));
    }

    @Override
    public void kill(Node node) {
        if (requestedStates.get(node) != State.DEAD) {
            UserCalls.runFaultStep(
                    "kill(" + node + ")", () -> as(Killable.class).kill(node.name()));
            requestedStates.put(node, State.DEAD);
        }
    }

    @Override
    public void terminate(Node node) {
        kill(node);
    }

    @Override
    public void start(Node node) {
        if (requestedStates.get(node) == State.DEAD) {
            try {
                UserCalls.runFaultStep(
                        "restart(" + node + ")", () -> as(Killable.class).restart(node.name()));
            } catch (FaultException e) {
                restartErrors.put(node, String.valueOf(e.getMessage()));
                Throwable cause = e.getCause();
                throw cause == null || cause instanceof InterruptedException
                        ? e
                        : new StartRefusedException(String.valueOf(e.getMessage()), cause);
            }
            restartErrors.remove(node);
            requestedStates.remove(node);
            startCounts.merge(node, 2L, (old, first) -> old + 1);
        }
    }

    @Override
    public void pause(Node node) {
        if (!requestedStates.containsKey(node)) {
            UserCalls.runFaultStep(
                    "pause(" + node + ")", () -> as(Pausable.class).pause(node.name()));
            requestedStates.put(node, State.PAUSED);
        }
    }

    @Override
    public void resume(Node node) {
        if (requestedStates.get(node) == State.PAUSED) {
            UserCalls.runFaultStep(
                    "resume(" + node + ")", () -> as(Pausable.class).resume(node.name()));
            requestedStates.remove(node);
        }
    }

    @Override
    public void close() {
        try {
            if (!alreadyRunning) {
                cluster.stop();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new EnvironmentException("interrupted while stopping the cluster", e);
        } catch (Exception e) {
            throw new EnvironmentException("the cluster failed to stop: " + e, e);
        }
    }
}
