package io.schism.lockstep.spi.engine.steps;

import io.schism.checkers.store.StoreRequest;
import io.schism.linux.spi.disk.PowerCut;
import io.schism.lockstep.spi.engine.cluster.ClusterState;
import io.schism.lockstep.spi.engine.cluster.SteppedNode;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import java.util.List;
import java.util.Optional;

/**
 * A step that acts on the cluster directly, with its nodes looked up. Each is explained at its {@link StepKind}. The
 * other kinds, such as {@code heal}, consist of these.
 */
sealed interface ClusterStep {
    record Deliver(ScheduleStep message) implements ClusterStep {}

    record Drop(ScheduleStep message) implements ClusterStep {}

    record Break(ScheduleStep message) implements ClusterStep {}

    record Cut(List<Node> link) implements ClusterStep {}

    record HealLink(List<Node> link) implements ClusterStep {}

    record PassTime(SteppedNode node, StepKind kind) implements ClusterStep {}

    record Crash(SteppedNode node, Optional<PowerCut> powerCut) implements ClusterStep {}

    record Stop(SteppedNode node) implements ClusterStep {}

    record Start(SteppedNode node) implements ClusterStep {}

    record Join(SteppedNode node) implements ClusterStep {}

    record ArmFileFault(SteppedNode node, ScheduleStep fault) implements ClusterStep {}

    record HoldSyncs(SteppedNode node, boolean ofLog, boolean ofState) implements ClusterStep {}

    record Park(SteppedNode node, String site, int skip) implements ClusterStep {}

    record Unpark(SteppedNode node, String site) implements ClusterStep {}

    record Send(SteppedNode node, ScheduleStep request) implements ClusterStep {}

    record SendToStore(SteppedNode node, StoreRequest request) implements ClusterStep {}

    record Retry(SteppedNode node, StoreRequest request) implements ClusterStep {}

    record RequestProgress(SteppedNode node) implements ClusterStep {}

    record CancelWatch(SteppedNode node, boolean wholeStream) implements ClusterStep {}

    record BackUp() implements ClusterStep {}

    record Restore() implements ClusterStep {}

    /**
     * Resolves a step of a schedule. Empty if its first node is unknown, or down although the step needs its process.
     *
     * @throws IllegalArgumentException if the step consists of others
     */
    static Optional<ClusterStep> of(ScheduleStep step, ClusterState state) {
        Optional<SteppedNode> known = step.nodes().stream().findFirst().flatMap(state::find);
        Optional<SteppedNode> running = known.filter(SteppedNode::running);
        boolean bare = step.argument().isEmpty();
        return switch (step.kind()) {
            case DELIVER -> Optional.of(new Deliver(step));
            case DROP -> known.map(_ -> new Drop(step));
            case BREAK -> known.map(_ -> new Break(step));
            case CUT -> known.map(_ -> new Cut(step.nodes()));
            case HEAL_LINK -> known.map(_ -> new HealLink(step.nodes()));
            case TICK, WAIT, TIMEOUT, PAUSE -> running.map(node -> new PassTime(node, step.kind()));
            case CRASH -> known.map(node -> new Crash(node, Optional.empty()));
            case POWER -> known.map(node -> new Crash(node, Optional.of(PowerCut.parse(step.argument()))));
            case STOP -> running.map(Stop::new);
            case START -> known.map(Start::new);
            case JOIN -> known.map(Join::new);
            case CRASH_AT, FAIL_AT -> known.map(node -> new ArmFileFault(node, step));
            case HOLD_SYNC ->
                running.map(node -> new HoldSyncs(node, node.holdsSyncs() || bare, node.holdsStateSyncs() || !bare));
            case SYNC -> running.map(node -> new HoldSyncs(node, false, false));
            case PARK -> running.map(node -> new Park(node, step.subject(), step.option("skip")));
            case UNPARK -> running.map(node -> new Unpark(node, step.subject()));
            case WRITE,
                    WRITE_LARGE,
                    READ,
                    READ_LOCAL,
                    TRANSFER,
                    ADD_VOTER,
                    ADD_LEARNER,
                    PROMOTE,
                    REMOVE,
                    REPLACE,
                    COMPACT,
                    PREFER,
                    STEP_DOWN,
                    MAINTAIN -> running.map(node -> new Send(node, step));
            case REQUEST ->
                running.map(node -> new SendToStore(node, step.request().orElseThrow()));
            case RETRY -> running.map(node -> new Retry(node, step.request().orElseThrow()));
            case PROGRESS -> running.map(RequestProgress::new);
            case CANCEL ->
                running.map(node -> new CancelWatch(node, step.argument().equals("stream")));
            case BACKUP -> Optional.of(new BackUp());
            case RESTORE -> Optional.of(new Restore());
            case CALL,
                    HANG_UP,
                    JUMP,
                    QUIESCE,
                    RESTART,
                    CHECK_LOGS,
                    CHECK_SETUP,
                    SETTLE,
                    SERVE,
                    ADMINISTER,
                    CHECK_FAILOVER,
                    CHECK_STABILITY,
                    CHECK_ELECTION,
                    HEAL -> throw new IllegalArgumentException(step + " consists of other steps");
        };
    }
}
