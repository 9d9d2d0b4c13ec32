package io.schism.lockstep.spi.engine.episode;

import io.schism.lockstep.LockStep.Request;
import io.schism.lockstep.spi.engine.cluster.ClusterState;
import io.schism.lockstep.spi.engine.cluster.SteppedClients;
import io.schism.lockstep.spi.engine.cluster.SteppedClients.Invocation;
import io.schism.lockstep.spi.engine.cluster.SteppedCluster;
import io.schism.lockstep.spi.engine.cluster.SteppedNode;
import io.schism.lockstep.spi.engine.steps.StepRunner;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import io.schism.results.spi.run.Incident.StallKind;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * The requests of the step {@code administer}. Whatever a cluster has been through, its leader must hand over to a
 * voter, remove one, or add a member and remove it again. A request is repeated while it fails. Not thread-safe.
 */
final class AdminService implements OwedRequests {
    private final StepRunner steps;
    private final SteppedCluster cluster;
    private final ClusterState state;
    private final SteppedNode leader;
    private final Deque<ScheduleStep> owed;
    private final boolean skipped;

    /** The attempts at the first of the owed requests. */
    private final List<Invocation> attempts = new ArrayList<>();

    private int owedSince;

    AdminService(StepRunner steps, ScheduleStep administer, SteppedNode leader) throws IOException {
        this.steps = steps;
        this.leader = leader;
        cluster = steps.cluster();
        state = steps.state();
        owed = new ArrayDeque<>(leader.running() ? validRequests(administer.argument()) : List.of());
        skipped = owed.isEmpty();
    }

    /** Returns no request if a correct leader could reject one, as for a learner, a priority or a pending removal. */
    private List<ScheduleStep> validRequests(String operation) throws IOException {
        List<Node> voters = HealthyVoters.listedBy(cluster, leader).stream()
                .map(SteppedNode::name)
                .toList();
        Node at = leader.name();
        if (voters.isEmpty() || state.membership().mayHavePriorities() || isHandingOver()) {
            return List.of();
        }
        for (StepKind needsFollower : List.of(StepKind.TRANSFER, StepKind.REMOVE)) {
            if (operation.equals(needsFollower.id())) {
                Node next = voters.get((voters.indexOf(at) + 1) % voters.size());
                return next.equals(at) ? List.of() : List.of(ScheduleStep.of(needsFollower, at, next));
            }
        }
        return ClusterShape.nodes(ScheduleStep.MAX_NODES).stream()
                .filter(node -> state.find(node).isEmpty())
                .limit(1)
                .flatMap(newcomer -> changesOf(operation).stream().map(kind -> ScheduleStep.of(kind, at, newcomer)))
                .toList();
    }

    /** A leader takes no proposals until its transfer ends, and may drop them without a response. */
    private boolean isHandingOver() {
        return state.clients().invocations().stream()
                .anyMatch(call -> call.request() instanceof Request.Transfer
                        && call.node().equals(leader.name())
                        && call.response().isEmpty());
    }

    private static List<StepKind> changesOf(String operation) {
        return operation.equals(StepKind.ADD_LEARNER.id())
                ? List.of(StepKind.ADD_LEARNER, StepKind.PROMOTE, StepKind.REMOVE)
                : List.of(StepKind.ADD_VOTER, StepKind.REMOVE);
    }

    /** Sends at most one request, so that the cluster settles between two changes. */
    @Override
    public List<SuspectedStall> attempt(int round) throws IOException {
        if (owed.isEmpty() || !leader.running()) {
            return List.of();
        }
        ScheduleStep request = owed.element();
        if (attempts.isEmpty()) {
            owedSince = round;
            if (!steps.perform(request)) {
                return List.of();
            }
            attempts.add(state.clients().invocations().getLast());
            steps.drain();
        } else if (attempts.stream().allMatch(call -> call.response().isPresent() && !call.succeeded())) {
            attempts.add(steps.call(request, leader));
        }
        if (attempts.stream().anyMatch(Invocation::succeeded)) {
            state.log().servedRequest();
            attempts.clear();
            owed.remove();
            owedSince = round;
        }
        return owed.isEmpty() ? List.of() : List.of(stallOf(owed.element()));
    }

    @Override
    public int owedSince() {
        return owedSince;
    }

    /** Returns whether there were requests, and all have succeeded. The last may have done so since its attempt. */
    boolean completed() {
        return !skipped
                && (owed.isEmpty() || (owed.size() == 1 && attempts.stream().anyMatch(Invocation::succeeded)));
    }

    private SuspectedStall stallOf(ScheduleStep request) {
        return new SuspectedStall(
                request.kind() == StepKind.TRANSFER ? StallKind.REFUSED_TRANSFER : StallKind.REFUSED_CHANGE,
                leader.name(),
                leader.name() + " led a settled cluster, but did not complete "
                        + SteppedClients.name(state.clients().request(request)) + OwedRequests.lastError(attempts));
    }
}
