package io.schism.nemesis.spi.membership;

import io.schism.nemesis.control.MembershipControl;
import io.schism.nemesis.control.Node;

/**
 * A {@link MembershipControl} that replaces a member in one step, as joint consensus does. Used only if
 * {@link #growUnsupportedReason} is empty.
 */
public interface MemberReplacement extends MembershipControl {
    /**
     * Creates a new node and swaps it for a member in one configuration change. The old member counts as removed.
     *
     * @return the new node
     * @throws io.schism.nemesis.FaultException on failure, after rolling back any partial effect
     */
    Node replace(Node member);
}
