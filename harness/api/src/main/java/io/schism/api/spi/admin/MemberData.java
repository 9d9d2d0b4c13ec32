package io.schism.api.spi.admin;

import io.schism.api.environment.Provisioning;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Node;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Deletes the data of nodes, but only while they are removed from the cluster. Thread-safe. */
public final class MemberData {
    private final Optional<Provisioning> provisioning;
    /** Bytes deleted so far for each node that is currently not a member. */
    private final Map<Node, Long> discarded = new ConcurrentHashMap<>();

    /**
     * Creates an instance for one environment.
     *
     * @param provisioning the environment's control for adding nodes and managing their data, or empty if it has none
     */
    public MemberData(Optional<Provisioning> provisioning) {
        this.provisioning = provisioning;
    }

    /** Returns a one-line reason and hint if this environment cannot delete node data, otherwise empty. */
    public Optional<String> unsupportedReason() {
        return provisioning.isPresent() ? Optional.empty() : Optional.of(Provisioning.UNSUPPORTED_REASON);
    }

    /** Returns a one-line reason and hint if this environment cannot add nodes, otherwise empty. */
    public Optional<String> growUnsupportedReason() {
        return unsupportedReason().or(() -> provisioning().addUnsupportedReason());
    }

    /**
     * Returns the environment's control for adding nodes and managing their data.
     *
     * @throws FaultException if {@link #unsupportedReason()} is not empty
     */
    public Provisioning provisioning() {
        return provisioning.orElseThrow(
                () -> new FaultException(unsupportedReason().orElseThrow()));
    }

    /** Records that the node was removed from the cluster, so its data may be deleted. */
    public void markRemoved(Node node) {
        discarded.put(node, 0L);
    }

    /** Records that the node is a member again or has been removed permanently. */
    public void clearRemoved(Node node) {
        discarded.remove(node);
    }

    /**
     * Deletes the data of a stopped node that is not a member.
     *
     * @return the total bytes deleted since the node was removed
     * @throws FaultException if the node is a member or its data cannot be deleted
     */
    public long discard(Node node) {
        Long before = discarded.get(node);
        if (before == null) {
            throw new FaultException(node + " is still a member; remove it from the cluster before deleting its data");
        }
        long bytes = before + provisioning().wipe(node);
        discarded.put(node, bytes);
        return bytes;
    }
}
