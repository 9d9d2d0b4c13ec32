package io.schism.explore.internal.policy;

import io.schism.lockstep.spi.engine.cluster.AcknowledgedMembers;
import io.schism.lockstep.spi.engine.cluster.ApiCalls;
import io.schism.lockstep.spi.engine.cluster.HeldMessages;
import io.schism.lockstep.spi.engine.cluster.RetriedWrites;
import io.schism.lockstep.spi.engine.cluster.SteppedNode;
import io.schism.lockstep.spi.engine.cluster.StoreClients;
import io.schism.lockstep.spi.engine.episode.Stepper;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import java.util.List;
import java.util.Optional;

/** The methods of a {@link Stepper} that only read. What they return has no public method that changes it. */
final class PolicyView {
    private final Stepper stepper;

    PolicyView(Stepper stepper) {
        this.stepper = stepper;
    }

    ClusterShape shape() {
        return stepper.shape();
    }

    List<SteppedNode> running() {
        return stepper.running();
    }

    List<SteppedNode> runningOrAll() {
        return stepper.runningOrAll();
    }

    List<Node> stopped() {
        return stepper.stopped();
    }

    List<Node> joining() {
        return stepper.joining();
    }

    int nodeCount() {
        return stepper.nodeCount();
    }

    AcknowledgedMembers membership() {
        return stepper.membership();
    }

    HeldMessages messages() {
        return stepper.messages();
    }

    RetriedWrites retries() {
        return stepper.retries();
    }

    Optional<StoreClients> store() {
        return stepper.store();
    }

    List<String> maintenance() {
        return stepper.maintenance();
    }

    StepKind longestTick() {
        return stepper.longestTick();
    }

    boolean survivesReadErrors() {
        return stepper.survivesReadErrors();
    }

    int length() {
        return stepper.length();
    }

    boolean failedToSettle() {
        return stepper.failedToSettle();
    }

    boolean ended() {
        return stepper.ended();
    }

    boolean hasOpenRequest(SteppedNode node) {
        return stepper.hasOpenRequest(node);
    }

    List<ApiCalls.Reply> replies() {
        return stepper.calls().replies();
    }

    boolean runsApplication() {
        return stepper.application().isPresent();
    }

    /** Returns how many commands the application of a node has been given, or 0 if there is none. */
    int commandsAt(Node node) {
        return stepper.application()
                .map(application -> application.commandsAt(node))
                .orElse(0);
    }
}
