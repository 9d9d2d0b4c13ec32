package io.schism.core.internal.faults;

import io.schism.api.spi.event.EventStream;
import io.schism.api.spi.event.RunEvent.ProcessExited;
import io.schism.api.spi.event.RunEvent.ProcessStarting;
import io.schism.api.spi.event.RunEvent.RoleChanged;
import io.schism.nemesis.control.Node;
import io.schism.results.RoleChange.Role;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The leader according to the run's role changes. Asking the nodes can take longer than a short election timeout, so
 * that the steps of one scenario would hit different leaders. Thread-safe.
 */
final class ReportedLeader {
    /** The latest role of each running process that has reported one. */
    private final Map<Node, RoleChanged> roles = new HashMap<>();
    /** The nodes that are down, whose last log lines may still arrive. */
    private final Set<Node> stopped = new HashSet<>();

    private final CompletableFuture<Duration> firstFailover = new CompletableFuture<>();
    /** When the leader was stopped, while it is the only node that is down and has no successor. */
    private OptionalLong failedAt = OptionalLong.empty();

    void follow(EventStream events) {
        events.subscribeDirect(ProcessStarting.class, this::starting);
        events.subscribeDirect(ProcessExited.class, this::exited);
        events.subscribeDirect(RoleChanged.class, this::changed);
    }

    private synchronized void starting(ProcessStarting start) {
        stopped.remove(start.node());
        roles.remove(start.node());
    }

    private synchronized void exited(ProcessExited exit) {
        if (exit.requested()) {
            boolean onlyLeader = stopped.isEmpty() && get().equals(Optional.of(exit.node()));
            failedAt = onlyLeader ? OptionalLong.of(exit.time()) : OptionalLong.empty();
        }
        roles.remove(exit.node());
        // Any other exit may be published after the restart.
        if (exit.requested()) {
            stopped.add(exit.node());
        }
    }

    private synchronized void changed(RoleChanged change) {
        if (change.role() == null || stopped.contains(change.node())) {
            roles.remove(change.node());
        } else {
            roles.put(change.node(), change);
            if (change.role() == Role.LEADER && failedAt.isPresent() && change.time() > failedAt.getAsLong()) {
                firstFailover.complete(Duration.ofNanos(change.time() - failedAt.getAsLong()));
            }
        }
    }

    /** Returns the time that the first election took for which a fault had stopped only the leader. */
    CompletableFuture<Duration> firstFailover() {
        return firstFailover;
    }

    /** Returns the leader with the highest term, or empty if no node reports that role. */
    synchronized Optional<Node> get() {
        return roles.values().stream()
                .filter(latest -> latest.role() == Role.LEADER)
                .max(Comparator.comparingLong(RoleChanged::term))
                .map(RoleChanged::node);
    }

    /** Returns whether the node's current process has reported a role. */
    synchronized boolean hasRole(Node node) {
        return roles.containsKey(node);
    }
}
