package io.schism.core.internal.supervisor;

import io.schism.checkers.spi.replica.Observation;
import io.schism.checkers.spi.replica.Observation.Status;
import io.schism.nemesis.control.Node;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * Compares stalled nodes with their peers, to decide whether a busy machine can explain the stall. Load slows down all
 * nodes, so it does not explain why one stands still while a stable majority works. Immutable.
 */
final class PeerComparison {
    /** The longest time without a response to a status poll for which a node still counts as responsive. */
    private static final Duration MAX_SILENCE = Duration.ofSeconds(5);

    private final List<Node> nodes;
    private final boolean polled;
    private final Map<String, List<Status>> statuses;
    private final long from;
    private final long to;

    /**
     * Prepares the comparison for a stall. Ignores its first third, in which the peers may still recover from a fault.
     *
     * @param observations the polls of the whole run; empty if the system reports no status
     * @param end the end of the stall, in nanoseconds since the start of the run
     */
    PeerComparison(List<Node> nodes, List<Observation> observations, Duration stall, long end) {
        long start = end - stall.toNanos() * 2 / 3;
        this.nodes = List.copyOf(nodes);
        this.polled = !observations.isEmpty();
        this.from = start;
        this.to = end;
        this.statuses = observations.stream()
                .filter(Status.class::isInstance)
                .map(Status.class::cast)
                .filter(status -> status.occasion().responseTime() >= start)
                .collect(Collectors.groupingBy(Status::node));
    }

    /**
     * Returns whether load can explain a stall: no majority of other nodes is working, or each stalled node is still
     * advancing or starting.
     *
     * @param ready the nodes that serve requests now
     * @param restarted whether a node was started so recently that it may not be up yet
     */
    boolean loadExplains(List<Node> stalled, Set<Node> ready, Predicate<Node> restarted) {
        long working = nodes.stream()
                .filter(node -> !stalled.contains(node) && ready.contains(node))
                .filter(node -> !polled || (isResponsive(node) && !changed(node, Status::term)))
                .count();
        return 2 * working <= nodes.size()
                || stalled.stream()
                        .allMatch(node ->
                                changed(node, Status::applied) || (restarted.test(node) && !isResponsive(node)));
    }

    private boolean isResponsive(Node node) {
        long previous = from;
        for (Status status : statusesOf(node)) {
            long time = status.occasion().responseTime();
            if (time - previous > MAX_SILENCE.toNanos()) {
                return false;
            }
            previous = time;
        }
        return to - previous <= MAX_SILENCE.toNanos();
    }

    private boolean changed(Node node, ToLongFunction<Status> field) {
        return statusesOf(node).stream().mapToLong(field).distinct().count() > 1;
    }

    private List<Status> statusesOf(Node node) {
        return statuses.getOrDefault(node.name(), List.of());
    }
}
