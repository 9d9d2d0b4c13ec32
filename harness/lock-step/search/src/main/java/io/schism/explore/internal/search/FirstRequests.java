package io.schism.explore.internal.search;

import io.schism.checkers.raft.RaftMessage;
import io.schism.lockstep.spi.engine.HeldMessages.Held;
import io.schism.lockstep.spi.engine.MemberTransitions;
import io.schism.lockstep.spi.engine.MemberTransitions.MemberTransition;
import io.schism.lockstep.spi.engine.RetriedWrites.WriteState;
import io.schism.lockstep.spi.engine.SteppedNode;
import io.schism.lockstep.spi.engine.Stepper;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.Optional;

/**
 * Sends a member reads, retries and writes right after its {@link MemberTransition}, before a message or a request to
 * another member can repair what it got wrong. Not thread-safe.
 */
final class FirstRequests implements MemberTransitions.TransitionListener {
    private static final int MAX_DELIVERIES = 12;

    private final Policy policy;
    private final Stepper cluster;
    private final Optional<StoreTraffic> traffic;
    private final double rate;

    /** A write can be a repair too, so some episodes send none. */
    private final double writes;

    /** Whether a {@code serve} step is still to come. It ends all faults, so an episode has at most one. */
    private boolean serves;

    private Optional<Node> latest = Optional.empty();

    FirstRequests(Policy policy, Optional<StoreTraffic> traffic) {
        this.policy = policy;
        this.traffic = traffic;
        cluster = policy.cluster;
        rate = policy.oneOf(0.1, 0.5, 0.9);
        writes = policy.oneOf(0, 0.3, 0.7);
        serves = policy.chance(0.5);
    }

    @Override
    public void after(SteppedNode node, MemberTransition transition) throws IOException {
        latest = Optional.of(node.name());
        boolean recovered = transition == MemberTransition.RESTART || transition == MemberTransition.SNAPSHOT;
        // Later writes to a store would cover what its recovery got wrong.
        if (recovered && (traffic.isPresent() || policy.chance(rate))) {
            read(node.name(), true);
        }
        if (policy.chance(rate)) {
            ask(node);
        }
        // Elections are far more frequent than the other transitions.
        if (policy.chance(transition == MemberTransition.ELECTION ? 0.05 : 0.25)) {
            serve();
        } else if (transition == MemberTransition.RESTART
                && cluster.membership().isAlone(node)
                && policy.chance(rate)) {
            cluster.apply(ScheduleStep.of(StepKind.TIMEOUT, node.name()));
        }
    }

    /** Requires the member with the latest transition to serve requests, if the episode still has that step to take. */
    void serve() throws IOException {
        if (serves && latest.isPresent()) {
            serves =
                    cluster.apply(ScheduleStep.of(StepKind.SERVE, latest.get())).isEmpty();
        }
    }

    private void ask(SteppedNode node) throws IOException {
        if (policy.chance(0.8)) {
            long firstMessage = cluster.messages().sent();
            read(node.name(), false);
            if (policy.chance(0.5)) {
                deliverWithoutData(firstMessage);
            }
        }
        for (WriteState state : WriteState.values()) {
            if (policy.chance(0.6)) {
                policy.retry(node, state);
            }
        }
        if (policy.chance(writes)) {
            if (traffic.isPresent()) {
                traffic.get().write(node.name());
            } else {
                cluster.apply(policy.newWrite(node.name()));
            }
        }
    }

    private void read(Node node, boolean local) throws IOException {
        cluster.apply(
                traffic.isPresent()
                        ? StoreTraffic.fullRead(node, local)
                        : ScheduleStep.of(local ? StepKind.READ_LOCAL : StepKind.READ, node));
    }

    /** Lets a read confirm the leadership and return, while the entries and snapshots that are on their way wait. */
    private void deliverWithoutData(long firstMessage) throws IOException {
        for (int i = 0; i < MAX_DELIVERIES; i++) {
            Optional<Held> next = cluster.messages().all().stream()
                    .filter(held -> held.id() >= firstMessage && !policy.network.isLate(held) && !carriesData(held))
                    .findFirst();
            if (next.isEmpty()) {
                return;
            }
            cluster.apply(cluster.messages().stepFor(next.get()));
        }
    }

    private static boolean carriesData(Held held) {
        return held.message()
                .raft()
                .filter(raft -> raft.type() == RaftMessage.MessageType.SNAPSHOT
                        || !raft.entries().isEmpty())
                .isPresent();
    }
}
