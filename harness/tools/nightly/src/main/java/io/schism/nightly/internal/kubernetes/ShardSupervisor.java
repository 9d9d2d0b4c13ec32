package io.schism.nightly.internal.kubernetes;

import io.schism.nightly.internal.kubernetes.JobStatus.Ended;
import io.schism.nightly.internal.kubernetes.JobStatus.Obstacle;
import io.schism.nightly.internal.kubernetes.JobStatus.Running;
import io.schism.nightly.internal.kubernetes.JobStatus.State;
import io.schism.nightly.internal.kubernetes.JobStatus.Waiting;
import io.schism.nightly.internal.shard.RemoteShards;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Keeps one shard connected to whichever pod Kubernetes gives it, and decides when to give up. Not thread-safe. */
final class ShardSupervisor {
    /** How long a configuration error may last. Some, such as a registry's rate limit, do go away. */
    private static final Duration CONFIGURATION_TIMEOUT = Duration.ofMinutes(1);

    /** The longest time by which the Job controller delays the replacement of a pod. */
    private static final Duration MAX_JOB_BACKOFF = Duration.ofMinutes(10);

    /**
     * How long a pod that is terminating or on a silent node may send nothing. One that still works is polled often.
     */
    private static final Duration LOST_POD_TIMEOUT = Duration.ofSeconds(30);

    /** Each connection is a process of the caller, so more shards than this take turns. */
    static final int MAX_CONNECTIONS = 6;

    /** The least time between two turns of a shard, each of which starts a JVM in its pod. */
    private static final Duration TURN_INTERVAL = Duration.ofSeconds(30);

    private final RemoteShards shards;
    private final int number;
    private final Duration startTimeout;
    private final Supplier<ShardClient> newClient;
    private final Consumer<String> progress;

    private @Nullable PodConnection connection;
    private @Nullable ShardClient client;
    private String pod = "";
    private String connectionError = "";
    private Optional<String> silentNode = Optional.empty();
    private Optional<String> problem = Optional.empty();

    /** What keeps the shard from running, and since when. */
    private Obstacle obstacle = Obstacle.NONE;

    private long sinceNanos = System.nanoTime();
    private long turnNanos = sinceNanos;

    ShardSupervisor(
            RemoteShards shards,
            int number,
            Duration startTimeout,
            Supplier<ShardClient> newClient,
            Consumer<String> progress) {
        this.shards = shards;
        this.number = number;
        this.startTimeout = startTimeout;
        this.newClient = newClient;
        this.progress = progress;
    }

    int number() {
        return number;
    }

    /** Returns when the shard last had its turn. */
    long turnNanos() {
        return turnNanos;
    }

    /** Returns why the shard was given up, if it was. */
    Optional<String> problem() {
        return problem;
    }

    /**
     * Returns whether there is an open connection to a pod.
     *
     * @throws RuntimeException if the last connection has found that the campaign cannot run
     */
    boolean connected() {
        boolean open = connection != null && connection.isOpen();
        if (client != null && client.hasReported()) {
            obstacle = Obstacle.NONE;
            sinceNanos = System.nanoTime();
        }
        if (connection != null && !open) {
            connectionError = connection.awaitEnd().orElse("");
            connection = null;
        }
        return open;
    }

    /** Returns whether the shard has finished or was given up. */
    boolean done() {
        return !connected() && (problem.isPresent() || shards.finished(number));
    }

    /** Connects to the shard's running pod, if it may. Calls {@code onDisconnect} when that connection ends. */
    void update(Kubectl kubectl, JobStatus status, boolean mayConnect, Runnable onDisconnect) {
        watchPod(status);
        if (connected() || problem.isPresent()) {
            return;
        }
        boolean finished = shards.finished(number);
        State state = status.of(number);
        if (state instanceof Running running && mayConnect) {
            connect(kubectl, running.pod(), onDisconnect);
        } else if (!finished && state instanceof Waiting waiting) {
            await(waiting);
        } else if (!finished && state instanceof Ended ended) {
            problem = Optional.of(ended.reason());
        }
    }

    /** Reports a silent node, and ends a connection to it, which would otherwise stay open for many minutes. */
    private void watchPod(JobStatus status) {
        Optional<String> node = status.silentNodeOf(pod);
        if (node.isPresent() && !node.equals(silentNode)) {
            progress.accept("[" + number + "] node " + node.get()
                    + " does not respond; unless it returns, the shard moves to a new pod");
            shards.nodeLost(node.get());
        }
        silentNode = node;
        if (connection != null && !status.isHealthy(pod)) {
            connection.breakIfSilentFor(LOST_POD_TIMEOUT);
        }
    }

    private void connect(Kubectl kubectl, String runningPod, Runnable onDisconnect) {
        boolean stays = shards.count() <= MAX_CONNECTIONS;
        if (client == null || !runningPod.equals(pod)) {
            progress.accept("[" + number + "] pod " + runningPod + (pod.isEmpty() ? "" : " replaces " + pod));
            pod = runningPod;
            client = newClient.get();
            sinceNanos = System.nanoTime();
        } else if (shards.finished(number) || (!stays && System.nanoTime() - turnNanos < TURN_INTERVAL.toNanos())) {
            return;
        } else if (obstacle == Obstacle.SILENT_NODE) {
            obstacle = Obstacle.NONE;
            sinceNanos = System.nanoTime();
        } else if (!connectionError.isEmpty() && hasWaited(startTimeout)) {
            problem = Optional.of("cannot connect to pod " + pod + " with kubectl exec: " + connectionError);
            return;
        }
        turnNanos = System.nanoTime();
        connection = new PodConnection(kubectl, pod, client, stays, onDisconnect);
    }

    private void await(Waiting waiting) {
        // A failed pull alternates with new attempts, which must not restart the timeout.
        boolean retrying = obstacle == Obstacle.CONFIGURATION && waiting.obstacle() == Obstacle.NONE;
        if (waiting.obstacle() != obstacle && !retrying) {
            obstacle = waiting.obstacle();
            sinceNanos = System.nanoTime();
            if (obstacle == Obstacle.CAPACITY) {
                progress.accept("[" + number + "] waiting for room in the cluster");
            }
        }
        Duration timeout = switch (waiting.obstacle()) {
            case CONFIGURATION ->
                CONFIGURATION_TIMEOUT.compareTo(startTimeout) < 0 ? CONFIGURATION_TIMEOUT : startTimeout;
            case BACKOFF, SILENT_NODE -> startTimeout.plus(MAX_JOB_BACKOFF);
            case NONE, CAPACITY -> startTimeout;
        };
        if (hasWaited(timeout)) {
            problem = Optional.of(waiting.reason());
        }
    }

    private boolean hasWaited(Duration time) {
        return System.nanoTime() - sinceNanos >= time.toNanos();
    }

    /** Closes the connection, if there is one. */
    void disconnect() {
        if (connection != null) {
            connection.close();
            connection = null;
        }
    }
}
