package io.schism.lockstep.spi.engine.steps;

import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Changes;
import io.schism.linux.spi.disk.PowerCut;
import io.schism.lockstep.LockStep.Message;
import io.schism.lockstep.LockStep.Request;
import io.schism.lockstep.spi.engine.cluster.ApplicationClients;
import io.schism.lockstep.spi.engine.cluster.ClusterState;
import io.schism.lockstep.spi.engine.cluster.HeldMessages.Held;
import io.schism.lockstep.spi.engine.cluster.SteppedCluster;
import io.schism.lockstep.spi.engine.cluster.SteppedNode;
import io.schism.lockstep.spi.engine.cluster.StoreClients;
import io.schism.lockstep.spi.engine.log.EpisodeLog;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Decides whether a {@link ClusterStep} applies, and tells the cluster what happens in it. Not thread-safe. */
final class StepSwitch {
    static final int MAX_OPEN_REQUESTS = 8;

    private final SteppedCluster cluster;
    private final ClusterState state;
    private final EpisodeLog log;
    private final TimeSteps time;

    StepSwitch(SteppedCluster cluster) {
        this.cluster = cluster;
        state = cluster.state();
        log = state.log();
        time = new TimeSteps(cluster);
    }

    /** Returns whether the step applied. */
    boolean apply(ClusterStep step) throws IOException {
        return switch (step) {
            case ClusterStep.Deliver(var message) -> deliver(message);
            case ClusterStep.Drop(var message) -> cluster.take(message).isPresent();
            case ClusterStep.Break(var message) -> breakConnection(message);
            case ClusterStep.Cut(var link) -> cluster.cut(link);
            case ClusterStep.HealLink(var link) -> cluster.heal(link);
            case ClusterStep.PassTime(var node, var kind) -> time.apply(node, kind);
            case ClusterStep.Crash(var node, var powerCut) ->
                node.restartable() && (powerCut.isEmpty() || state.shape().disks()) && crash(node, powerCut);
            case ClusterStep.Stop(var node) -> node.restartable() && stop(node);
            case ClusterStep.Start(var node) -> node.stopped() && start(node);
            case ClusterStep.Join(var node) -> node.mayJoin() && join(node);
            case ClusterStep.ArmFileFault(var node, var fault) ->
                node.admitsFileFaults() && cluster.armFileFault(node, fault);
            case ClusterStep.HoldSyncs(var node, var ofLog, var ofState) ->
                state.shape().disks() && holdSyncs(node, ofLog, ofState);
            case ClusterStep.Park(var node, var site, var skip) -> cluster.park(node, site, skip);
            case ClusterStep.Unpark(var node, var site) -> cluster.unpark(node, site);
            case ClusterStep.Send(var node, var request) -> send(node, request);
            case ClusterStep.SendToStore(var node, var request) ->
                store().hasRoomAt(node.name()) && store().admits(request) && sendToStore(node, request);
            case ClusterStep.Retry(var node, var request) ->
                store().hasRoomAt(node.name()) && cluster.store().retry(node, request);
            case ClusterStep.RequestProgress(var node) -> store().watchesAt(node.name()) && requestProgress(node);
            case ClusterStep.CancelWatch(var node, var wholeStream) ->
                store().watchesAt(node.name()) && cancelWatch(node, wholeStream);
            case ClusterStep.BackUp() -> supportsBackups() && backUp();
            case ClusterStep.Restore() -> supportsBackups() && cluster.restore();
        };
    }

    /** Heals the links, disarms the triggers, and restarts stopped and impaired nodes. Returns the equivalent steps. */
    List<ScheduleStep> endOutages() throws IOException {
        List<ScheduleStep> steps = new ArrayList<>();
        state.messages().cutLinks().forEach(link -> steps.add(new ScheduleStep(StepKind.HEAL_LINK, link, "", 0)));
        state.messages().cutLinks().forEach(cluster::heal);
        cluster.disarmFileFaults();
        for (SteppedNode node : state.nodes()) {
            if (node.impaired() && node.running()) {
                steps.add(ScheduleStep.of(StepKind.STOP, node.name()));
                var _ = stop(node);
            }
            if (node.stopped() && log.failures().isEmpty()) {
                steps.add(ScheduleStep.of(StepKind.START, node.name()));
                var _ = start(node);
            }
        }
        return steps;
    }

    private boolean deliver(ScheduleStep step) throws IOException {
        if (state.find(step.nodes().get(1)).filter(SteppedNode::running).isEmpty()) {
            cluster.discard(step);
            return false;
        }
        Optional<Held> held = cluster.take(step);
        if (held.isEmpty()) {
            return false;
        }
        if (step.argument().equals("snapshot") && state.application().isEmpty()) {
            log.milestone(step.nodes().get(1) + " received a snapshot");
        }
        cluster.deliver(held.get());
        return true;
    }

    private boolean breakConnection(ScheduleStep step) throws IOException {
        Optional<Message> message = cluster.take(step).map(Held::message);
        if (message.isPresent()) {
            log.milestone("the connection between " + message.get().from() + " and "
                    + message.get().to() + " broke");
            cluster.disconnect(message.get());
        }
        return message.isPresent();
    }

    private boolean crash(SteppedNode node, Optional<PowerCut> powerCut) throws IOException {
        log.milestone(node.name() + (powerCut.isPresent() ? " lost power" : " was killed") + " and restarted");
        cluster.kill(node);
        if (powerCut.isPresent()) {
            cluster.losePower(node, powerCut.get());
        }
        return cluster.start(node);
    }

    private boolean stop(SteppedNode node) throws IOException {
        log.milestone(node.name() + " was killed");
        cluster.stop(node);
        return true;
    }

    private boolean start(SteppedNode node) throws IOException {
        log.milestone(node.name() + " restarted");
        return cluster.start(node);
    }

    private boolean join(SteppedNode node) throws IOException {
        boolean joined = cluster.start(node);
        if (joined) {
            log.milestone(node.name() + " joined");
        }
        return joined;
    }

    private boolean holdSyncs(SteppedNode node, boolean ofLog, boolean ofState) throws IOException {
        boolean changes = node.holdsSyncs() != ofLog || node.holdsStateSyncs() != ofState;
        if (changes) {
            cluster.holdSyncs(node, ofLog, ofState);
        }
        return changes;
    }

    /** Sends a request that is supported, names the right kinds of node, and finds room at its receiver. */
    private boolean send(SteppedNode node, ScheduleStep step) throws IOException {
        Request request = state.clients().request(step);
        Optional<Node> newcomer = step.newcomer();
        List<Node> members = step.nodes().subList(0, step.nodes().size() - (newcomer.isPresent() ? 1 : 0));
        boolean removes = step.kind() == StepKind.REMOVE || step.kind() == StepKind.REPLACE;
        if (!cluster.clients().supports(request)
                // A call may have changed the list.
                || (request instanceof Request.Read && state.calls().begun())
                // An impaired node needs a restart, which a removal would rule out.
                || (removes
                        && state.find(members.get(1))
                                .filter(SteppedNode::impaired)
                                .isPresent())
                || (state.application().isPresent() && ApplicationClients.lacksRequest(step))
                || state.clients().openAt(node.name()) >= MAX_OPEN_REQUESTS
                || newcomer.flatMap(state::find).isPresent()
                || !members.stream().allMatch(this::hasStarted)) {
            return false;
        } else if (step.callId() > 0) {
            return cluster.clients().attempt(node, step);
        }
        if (newcomer.isPresent()) {
            cluster.nominate(newcomer.get());
        }
        if (removes) {
            cluster.dismiss(state.node(members.get(1)));
        }
        var _ = cluster.clients().invoke(node, step);
        return true;
    }

    private boolean hasStarted(Node node) {
        return state.find(node)
                .filter(found -> found.started() && !found.stopped())
                .isPresent();
    }

    private StoreClients store() {
        return state.store().orElseThrow();
    }

    private boolean sendToStore(SteppedNode node, StoreRequest request) throws IOException {
        if (request instanceof Changes watch) {
            cluster.store().watch(node, watch);
        } else {
            var _ = cluster.store().execute(node, request);
        }
        return true;
    }

    private boolean requestProgress(SteppedNode node) throws IOException {
        cluster.store().requestProgress(node);
        return true;
    }

    private boolean cancelWatch(SteppedNode node, boolean wholeStream) throws IOException {
        cluster.store().cancelScheduled(node, wholeStream);
        return true;
    }

    /**
     * A copy would bypass the disk model, and would take back neither the watches nor a change of the members. No
     * search takes a cluster back in time, because that loses writes.
     */
    private boolean supportsBackups() {
        return !state.shape().disks()
                && state.store().isEmpty()
                && state.nodes().stream()
                        .allMatch(node -> state.voters().contains(node.name()) && !node.removalRequested());
    }

    private boolean backUp() throws IOException {
        cluster.backUp();
        return true;
    }
}
