package io.schism.harness.custom;

import io.schism.harness.environment.Environment;
import io.schism.harness.environment.EnvironmentException;
import io.schism.harness.environment.Launcher;
import io.schism.harness.environment.NodeConfig;
import io.schism.nemesis.DaemonThread;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.target.ClockControl;
import io.schism.nemesis.target.NetworkControl;
import io.schism.nemesis.target.Node;
import io.schism.nemesis.target.ProcessControl;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;

/** The environment of a cluster that starts and stops its own nodes. Faults are verified by probing the node. */
final class CustomNodes implements Environment, ProcessControl {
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

    /** Runs calls into user code on daemon threads, because a call to a paused node may block forever. */
    private static final ExecutorService CALL_EXECUTOR =
            Executors.newCachedThreadPool(DaemonThread.named("schism-ready"));

    CustomNodes(Cluster cluster, boolean alreadyRunning) {
        this.cluster = cluster;
        this.alreadyRunning = alreadyRunning;
        this.nodes = IntStream.rangeClosed(1, cluster.nodes())
                .mapToObj(number -> new Node("n" + number))
                .toList();
        this.network = new CustomLinks(cluster);
    }

    /** A call into user code that injects or heals a fault. An exception means that the attempt failed. */
    interface Step {
        void run() throws Exception;
    }

    static void runFaultStep(String description, Step step) {
        try {
            step.run();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FaultException(description + " was interrupted", e);
        } catch (Exception e) {
            throw new FaultException(description + " failed: " + e, e);
        }
    }

    boolean ready(Node node, Duration timeout) {
        return tryCall(() -> cluster.ready(node.name()), timeout).orElse(false);
    }

    /** Calls user code and returns its result, or empty if it throws or times out. */
    static <T> Optional<T> tryCall(Callable<T> callable, Duration timeout) {
        try {
            return Optional.ofNullable(call(callable, timeout));
        } catch (StoreException unresponsive) {
            return Optional.empty(); // the node is dead, paused or partitioned
        }
    }

    /**
     * Calls user code with a timeout.
     *
     * @throws StoreException if the call throws or times out
     */
    static <T> T call(Callable<T> callable, Duration timeout) {
        Future<T> future = CALL_EXECUTOR.submit(callable);
        try {
            return future.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException(Kind.OTHER, "interrupted", e);
        } catch (ExecutionException e) {
            throw new StoreException(Kind.OTHER, String.valueOf(e.getCause()), e);
        } catch (TimeoutException e) {
            future.cancel(true);
            throw new StoreException(Kind.TIMEOUT, "no response within " + timeout.toMillis() + " ms", e);
        }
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
        throw new IllegalStateException("a user-defined cluster does not expose client addresses");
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

    /**
     * Returns the exception from {@link Cluster#restart} or {@link Cluster#ready} in place of a log tail, because the
     * location of the node's log is unknown.
     */
    @Override
    public String logTail(Node node, int lines) {
        String restartError = restartErrors.get(node);
        if (restartError != null) {
            return restartError;
        }
        return tryCall(
                        () -> {
                            try {
                                cluster.ready(node.name());
                                return "";
                            } catch (Exception e) {
                                return "ready(" + node + ") throws " + e;
                            }
                        },
                        PROBE_TIMEOUT)
                .orElse("");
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
            runFaultStep("kill(" + node + ")", () -> cluster.kill(node.name()));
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
                runFaultStep("restart(" + node + ")", () -> cluster.restart(node.name()));
            } catch (FaultException e) {
                restartErrors.put(node, String.valueOf(e.getMessage()));
                throw e;
            }
            restartErrors.remove(node);
            requestedStates.remove(node);
            startCounts.merge(node, 2L, (old, first) -> old + 1);
        }
    }

    @Override
    public void pause(Node node) {
        if (!requestedStates.containsKey(node)) {
            runFaultStep("pause(" + node + ")", () -> cluster.pause(node.name()));
            requestedStates.put(node, State.PAUSED);
        }
    }

    @Override
    public void resume(Node node) {
        if (requestedStates.get(node) == State.PAUSED) {
            runFaultStep("resume(" + node + ")", () -> cluster.resume(node.name()));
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
