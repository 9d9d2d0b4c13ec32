package io.schism.nemesis.control;

import io.schism.nemesis.spi.membership.Learners;
import io.schism.nemesis.spi.membership.MemberReplacement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Changes the cluster membership. Starts and stops the processes of new nodes that it creates; the caller does so for
 * all other nodes. Thread-safe.
 *
 * <p>To enable more faults, also implement {@link MemberReplacement} or {@link Learners}.
 */
public interface MembershipControl {
    /**
     * The extra time for a fault that changes the membership. A change may wait for other changes, for an isolated
     * leader to step down and for a new node to start and catch up, and then be rolled back.
     */
    Duration EXTRA_TIMEOUT = Duration.ofSeconds(90);

    /** Returns why membership changes are unsupported, with a hint, or empty if they are supported. */
    Optional<String> unsupportedReason();

    /**
     * Returns the current members according to a majority.
     *
     * @throws io.schism.nemesis.FaultException if no majority responded in time
     */
    List<Node> members();

    /** Returns the member list of each responding node. Some lists may not include the latest change. */
    Map<Node, List<Node>> views();

    /**
     * Removes a member, whether or not its process is running.
     *
     * @throws io.schism.nemesis.FaultException if the cluster did not commit the change in time
     */
    void remove(Node node);

    /**
     * Deletes the data of a removed, dead node without contacting the cluster.
     *
     * @return the number of bytes deleted since the node was removed
     * @throws io.schism.nemesis.FaultException if the node is still a member or its data could not be deleted
     */
    long discard(Node node);

    /**
     * Adds a removed, dead node back as an empty member, with its data {@link #discard discarded}. The caller starts
     * the node.
     *
     * @return the number of bytes of the node's data deleted since its removal
     * @throws io.schism.nemesis.FaultException if the cluster did not commit the change in time
     */
    long readmit(Node node);

    /** Returns why adding a node is unsupported, or empty if it is supported. Called before the run. */
    default Optional<String> growUnsupportedReason() {
        return unsupportedReason();
    }

    /**
     * Creates a new node, starts it and adds it as a member.
     *
     * @throws io.schism.nemesis.FaultException on failure, after rolling back any partial effect. A {@linkplain
     *     io.schism.nemesis.FaultException#rollBackWithRetry rollback} that fails is retried later, on another thread.
     */
    Node grow();

    /** Removes a new node, such as one from {@link #grow()}, stops its process and deletes its data. */
    void removeAdded(Node addedNode);
}
