package io.schism.nemesis.operator;

import io.schism.nemesis.Healing;
import io.schism.nemesis.Proof;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.Recovery;
import io.schism.nemesis.family.SharedProcesses.Hold;
import io.schism.nemesis.target.MembershipControl;
import io.schism.nemesis.target.Node;
import java.util.function.Supplier;

/** Keeps a removed member dead. Healing adds it back once, starts it and waits until it is healthy. */
final class ReturningMember implements Healing {
    private final Node node;
    private final Controls controls;
    private final MembershipControl membership;
    private final Supplier<Proof> proof;
    private final Hold dead;
    private boolean readmitted;

    /** Stops the node. */
    ReturningMember(Node node, Controls controls, MembershipControl membership, Supplier<Proof> proof) {
        this.node = node;
        this.controls = controls;
        this.membership = membership;
        this.proof = proof;
        this.dead = controls.processes().terminate(node);
    }

    @Override
    public Proof prove() {
        return proof.get();
    }

    @Override
    public synchronized void close() {
        if (!readmitted) {
            membership.readmit(node);
            readmitted = true;
        }
        dead.close();
        Recovery.require(controls, node, "it was added back");
    }
}
