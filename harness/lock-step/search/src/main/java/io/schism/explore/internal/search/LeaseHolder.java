package io.schism.explore.internal.search;

import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Grant;
import io.schism.checkers.store.StoreRequest.KeepAlive;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.lockstep.spi.engine.SteppedNode;
import io.schism.lockstep.spi.engine.Stepper;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.List;
import java.util.Set;

/**
 * A client that keeps a lease alive through a fault that outlasts its TTL, as a lock holder does. Independent requests
 * almost never renew a lease in time, so they cannot show that it ends early. Single-use.
 */
final class LeaseHolder {
    private static final long TTL_SECONDS = 2;
    /** Above the IDs of drawn grants. */
    private static final long FIRST_LEASE = 100_000;

    private static final int MAX_RENEWALS = 4;

    private final Policy policy;
    private final Stepper cluster;
    private final long lease;

    enum Fault {
        PARTITION,
        PAUSE,
        SLOW_LOG,
        SLOW_STATE,
        /** A slow log and a partition, so that the node neither times out nor hears of its successor. */
        STALL,
        KILL
    }

    LeaseHolder(Policy policy) {
        this.policy = policy;
        cluster = policy.cluster;
        lease = FIRST_LEASE + cluster.length();
    }

    /** Like {@link #run(Fault)}, with any fault. */
    void run() throws IOException {
        run(policy.anyOf(List.of(Fault.values())));
    }

    /** Takes a lease, injects a fault, renews the lease at other nodes and the faulty one, and ends the fault. */
    void run(Fault fault) throws IOException {
        policy.network.isolate(Set.of());
        SteppedNode victim = policy.anyNode(0.9, SteppedNode::leads);
        send(victim, new Grant(TTL_SECONDS, lease));
        if (!send(victim, new Put("holder", "h" + lease, lease, false))) {
            return;
        }
        inject(fault, victim.name());
        for (int i = policy.random.nextInt(2, MAX_RENEWALS); i >= 0; i--) {
            SteppedNode endpoint = policy.anyNode(1, node -> !node.equals(victim));
            if (cluster.running().stream().filter(SteppedNode::leads).allMatch(victim::equals)) {
                policy.expireLeaderFor(endpoint);
                policy.apply(StepKind.TIMEOUT, endpoint.name());
                policy.deliverPromptly(held -> true);
            }
            send(endpoint, new KeepAlive(lease));
            // A keep-alive binds the store only once a commit has shown that its leader was current.
            policy.apply(StepKind.WRITE, endpoint.name());
            policy.deliverPromptly(held -> true);
            for (SteppedNode node : cluster.running()) {
                if (fault != Fault.PAUSE || !node.equals(victim)) {
                    policy.apply(StepKind.PAUSE, node.name());
                }
            }
        }
        // The node may still believe that it leads, and that the lease has expired.
        send(victim, new KeepAlive(lease));
        policy.network.isolate(Set.of());
        policy.apply(fault == Fault.KILL ? StepKind.START : StepKind.SYNC, victim.name());
        policy.deliverPromptly(held -> true);
        send(policy.anyNode(1, SteppedNode::leads), new KeepAlive(lease));
    }

    private void inject(Fault fault, Node victim) throws IOException {
        switch (fault) {
            case PARTITION, PAUSE -> policy.network.isolate(Set.of(victim));
            case KILL -> policy.apply(StepKind.STOP, victim);
            case SLOW_LOG, SLOW_STATE -> {
                cluster.apply(
                        ScheduleStep.of(StepKind.HOLD_SYNC, victim).with(fault == Fault.SLOW_STATE ? "state" : ""));
                // A slow disk has no effect until there is something to sync.
                policy.apply(StepKind.WRITE, victim);
                policy.deliverPromptly(held -> true);
            }
            case STALL -> {
                inject(Fault.SLOW_LOG, victim);
                inject(Fault.PARTITION, victim);
            }
        }
    }

    private boolean send(SteppedNode node, StoreRequest request) throws IOException {
        return StoreTraffic.complete(policy, node.name(), request);
    }
}
