package io.schism.core.internal.progress;

import io.schism.nemesis.control.Node;
import io.schism.workloads.spi.client.Replica.NodeStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides, from rounds of status polls, which replicas have yet to catch up with the first round and which of them are
 * stuck. Times are in nanoseconds. Not thread-safe.
 */
final class CatchUp {

    private final Map<Node, NodeStatus> beforeRestart;
    private final Map<Node, NodeStatus> latest = new HashMap<>();
    private final Map<Node, Long> idleSince = new HashMap<>();
    private final Set<Node> advanced = new HashSet<>();
    private long revision = Long.MAX_VALUE;
    private long appliedIndex = Long.MAX_VALUE;
    private long start;

    /** Starts a wait, in which each node must also regain the revision that it had before a restart. */
    CatchUp(long start, Map<Node, NodeStatus> beforeRestart) {
        this.start = start;
        this.beforeRestart = beforeRestart;
    }

    /** Consumes a round, and returns those of its nodes that are behind. */
    Set<Node> behind(long time, Map<Node, NodeStatus> round) {
        revision = Math.min(
                revision,
                round.values().stream().mapToLong(NodeStatus::revision).max().orElse(revision));
        appliedIndex = Math.min(
                appliedIndex,
                round.values().stream()
                        .mapToLong(NodeStatus::appliedIndex)
                        .max()
                        .orElse(appliedIndex));
        Set<Node> behind = new TreeSet<>();
        round.forEach((node, status) -> {
            NodeStatus previous = latest.put(node, status);
            if (previous != null
                    && (previous.appliedIndex() != status.appliedIndex() || previous.revision() != status.revision())) {
                advanced.add(node);
                idleSince.put(node, time);
            }
            // A lower revision at the same index is a divergence, which the comparison of the replicas reports.
            boolean lags = status.appliedIndex() < appliedIndex && !hasStaleIndex(status);
            if (lags
                    || status.revision()
                            < beforeRestart.getOrDefault(node, status).revision()) {
                behind.add(node);
            }
        });
        return behind;
    }

    /** Returns the nodes that count as caught up although their latest applied index is too low. */
    List<Node> withStaleIndex() {
        return latest.entrySet().stream()
                .filter(node -> hasStaleIndex(node.getValue()))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    /**
     * A snapshot can advance a node's state and commit index without its reported applied index. Without a commit
     * index, the revision decides. A leader is not excused: it installs no snapshot, and the first entry of its term
     * follows any that it has installed before.
     */
    private boolean hasStaleIndex(NodeStatus status) {
        return !status.isLeader()
                && status.appliedIndex() < appliedIndex
                && status.revision() >= revision
                && (status.commitIndex() >= appliedIndex || status.commitIndex() <= 0);
    }

    boolean hasAdvanced(Node node) {
        return advanced.contains(node);
    }

    /** Excuses the time until now for a node that is ready and has caught up, and so has nothing to apply. */
    void upToDate(Node node, long time) {
        idleSince.put(node, time);
    }

    /** Excuses all time until now. */
    void disturbed(long time) {
        start = time;
    }

    /** Returns for how long a node has applied nothing although no fault was active. */
    Duration idle(Node node, long time) {
        return Duration.ofNanos(time - Math.max(start, idleSince.getOrDefault(node, start)));
    }
}
