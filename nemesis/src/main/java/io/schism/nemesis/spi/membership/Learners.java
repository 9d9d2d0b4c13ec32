package io.schism.nemesis.spi.membership;

import io.schism.nemesis.control.MembershipControl;
import io.schism.nemesis.control.Node;

/**
 * A {@link MembershipControl} that supports learners: members that replicate data and respond to requests, but do not
 * vote. Used only if {@link #growUnsupportedReason} is empty.
 */
public interface Learners extends MembershipControl {
    /**
     * Adds a node like {@link #grow()}, but as a learner.
     *
     * @throws io.schism.nemesis.FaultException on failure, after rolling back any partial effect
     */
    Node addLearner();

    /**
     * Restarts a learner and promotes it to a voting member once it has caught up.
     *
     * @throws io.schism.nemesis.FaultException on timeout; the node may still be a learner
     */
    void promote(Node learner);
}
