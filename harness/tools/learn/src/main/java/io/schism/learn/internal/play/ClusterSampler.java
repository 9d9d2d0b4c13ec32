package io.schism.learn.internal.play;

import io.schism.api.system.ClientContext;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Part;
import io.schism.core.spi.run.LiveCluster;
import io.schism.nemesis.Polling;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.Node;
import io.schism.results.spi.viewer.ViewerRecorder;
import io.schism.workloads.client.KeyValue.Versioned;
import io.schism.workloads.client.RevisionedStore;
import io.schism.workloads.client.Session;
import io.schism.workloads.spi.client.Replica;
import io.schism.workloads.spi.client.Replica.NodeStatus;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Polls the status of each node and the traffic on each link several times per second.
 * Each node has its own thread, so a paused node does not delay the others. Thread-safe.
 */
final class ClusterSampler {
    private static final Duration PERIOD = Duration.ofMillis(150);
    private static final Duration STATUS_TIMEOUT = Duration.ofMillis(700);

    /** The number of samples over which traffic is averaged, so that a link does not look idle between heartbeats. */
    private static final int RATE_SAMPLES = 6;

    private final LiveCluster cluster;
    private final BooleanSupplier running;
    private final Map<String, Reading> readings = new ConcurrentHashMap<>();
    private volatile Map<Link, Long> traffic = Map.of();

    /**
     * The last status that a node returned.
     *
     * @param time when it was requested, in nanoseconds since the start of the run
     * @param current false if the node has failed to respond since
     */
    record Reading(long time, NodeStatus status, boolean current) {}

    /** What was measured at one time. Both maps are empty if the system or the environment does not report them. */
    record Sample(Map<String, Reading> readings, Map<Link, Long> bytesPerSecond) {
        static final Sample NONE = new Sample(Map.of(), Map.of());
    }

    private record Counters(long time, Map<Link, Long> bytes) {}

    private ClusterSampler(LiveCluster cluster, BooleanSupplier running) {
        this.cluster = cluster;
        this.running = running;
    }

    /**
     * Starts polling, for as long as the condition holds.
     *
     * @param values receives each node's own copy of the user's register; null to leave it unread
     */
    static ClusterSampler start(LiveCluster cluster, BooleanSupplier running, @Nullable ViewerRecorder values) {
        ClusterSampler sampler = new ClusterSampler(cluster, running);
        if (cluster.system().capabilities().contains(Replica.class)) {
            for (Node node : cluster.environment().nodes()) {
                DaemonThread.start("schism-live-" + node, () -> sampler.pollStatus(node, values));
            }
        }
        DaemonThread.start("schism-live-links", sampler::sample);
        return sampler;
    }

    /** Returns the latest status of each node, with the latest traffic. */
    Sample latest() {
        return new Sample(Map.copyOf(readings), traffic);
    }

    private void pollStatus(Node node, @Nullable ViewerRecorder values) {
        try (Session session =
                cluster.system().connect(ClientContext.of(cluster.environment(), node, STATUS_TIMEOUT))) {
            do {
                long time = cluster.nanos();
                try {
                    NodeStatus status = session.require(Replica.class).status();
                    readings.put(node.name(), new Reading(time, status, true));
                } catch (RuntimeException unresponsive) {
                    readings.computeIfPresent(
                            node.name(), (name, last) -> new Reading(last.time(), last.status(), false));
                }
                if (values != null) {
                    localValue(session).ifPresent(value -> values.applied(cluster.nanos(), node.name(), value));
                }
            } while (Polling.sleep(PERIOD) && running.getAsBoolean());
        }
    }

    /** Reads without consensus. Empty if the key is missing, the node does not respond, or it has no such read. */
    private static Optional<String> localValue(Session session) {
        try {
            Get local = new Get(new Get(PlayWorkload.USER_KEY_NAME).keys(), 0, 0, null, Part.ENTRIES, true);
            return Versioned.read(session.require(RevisionedStore.class).execute(local))
                    .map(found -> OutsideWrites.display(found.value()));
        } catch (RuntimeException unavailable) {
            return Optional.empty();
        }
    }

    private void sample() {
        Deque<Counters> window = new ArrayDeque<>();
        do {
            Counters now = new Counters(
                    cluster.nanos(), cluster.environment().network().bytesSent());
            window.add(now);
            Counters before = window.size() > RATE_SAMPLES ? window.remove() : window.element();
            double seconds = Math.max(1, now.time() - before.time()) / 1e9;
            Map<Link, Long> rates = new HashMap<>();
            now.bytes()
                    .forEach((link, bytes) ->
                            rates.put(link, Math.round((bytes - before.bytes().getOrDefault(link, 0L)) / seconds)));
            traffic = rates;
        } while (Polling.sleep(PERIOD) && running.getAsBoolean());
    }
}
