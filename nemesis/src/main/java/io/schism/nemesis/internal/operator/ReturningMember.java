package io.schism.nemesis.internal.operator;

import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Verification;
import io.schism.nemesis.control.MembershipControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.SharedProcesses.Hold;
import io.schism.nemesis.spi.family.Recovery;
import java.util.function.Supplier;

/**
 * The handle of a fault that removed a member. Keeps the member dead until healing adds it back, starts it and waits
 * until it is healthy.
 */
final class ReturningMember implements ActiveFault {
    private final Node node;
    private final Controls controls;
    private final MembershipControl membership;
    private final Supplier<Verification> verifier;
    private final Hold killHold;
    private boolean readmitted;

    /** Stops the removed node with SIGTERM and keeps it dead until the fault is healed. */
    ReturningMember(Node node, Controls controls, MembershipControl membership, Supplier<Verification> verifier) {
        this.node = node;
        this.controls = controls;
        this.membership = membership;
        this.verifier = verifier;
        this.killHold = controls.processes().terminate(node);
    }

    @Override
    public Verification verify() {
        return verifier.get();
    }

    @Override
    public synchronized void close() {
        if (!readmitted) {
            membership.readmit(node);
            readmitted = true;
        }
        killHold.close();
        Recovery.require(controls, node, "it was added back");
    }
}
