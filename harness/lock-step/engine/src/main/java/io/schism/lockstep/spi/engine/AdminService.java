package io.schism.lockstep.spi.engine;

import io.schism.lockstep.LockStep.Request;
import io.schism.lockstep.spi.engine.SteppedClients.Invocation;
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
    private final Stepper stepper;
    private final SteppedCluster cluster;
    private final SteppedNode leader;
    private final Deque<ScheduleStep> owed;
    private final boolean skipped;

    /** The attempts at the first of the owed requests. */
    private final List<Invocation> attempts = new ArrayList<>();

    private int owedSince;

    AdminService(Stepper stepper, ScheduleStep administer, SteppedNode leader) throws IOException {
        this.stepper = stepper;
        this.leader = leader;
        cluster = stepper.cluster;
        owed = new ArrayDeque<>(leader.running() ? validRequests(administer.argument()) : List.of());
        skipped = owed.isEmpty();
    }

    /** Returns no request if a correct leader could reject one, as for a learner, a priority or a pending removal. */
    private List<ScheduleStep> validRequests(String operation) throws IOException {
        List<Node> voters = cluster.membership.healthyVoters(leader).stream()
                .map(SteppedNode::name)
                .toList();
        Node at = leader.name();
        if (voters.isEmpty() || cluster.membership.mayHavePriorities() || isHandingOver()) {
            return List.of();
        }
        for (StepKind needsFollower : List.of(StepKind.TRANSFER, StepKind.REMOVE)) {
            if (operation.equals(needsFollower.id())) {
                Node next = voters.get((voters.indexOf(at) + 1) % voters.size());
                return next.equals(at) ? List.of() : List.of(ScheduleStep.of(needsFollower, at, next));
            }
        }
        return ClusterShape.nodes(ScheduleStep.MAX_NODES).stream()
                .filter(node -> cluster.find(node).isEmpty())
                .limit(1)
                .flatMap(newcomer -> changesOf(operation).stream().map(kind -> ScheduleStep.of(kind, at, newcomer)))
                .toList();
    }

    /** A leader takes no proposals until its transfer ends, and may drop them without a response. */
    private boolean isHandingOver() {
        return cluster.invocations.stream()
                .anyMatch(call -> call.request instanceof Request.Transfer
                        && call.node.equals(leader.name())
                        && call.response.isEmpty());
    }

    private static List<StepKind> changesOf(String operation) {
        return operation.equals(StepKind.ADD_LEARNER.id())
                ? List.of(StepKind.ADD_LEARNER, StepKind.PROMOTE, StepKind.REMOVE)
                : List.of(StepKind.ADD_VOTER, StepKind.REMOVE);
    }

    /** Sends at most one request, so that the cluster settles between two changes. */
    @Override
    public List<Settling.Stall> attempt(int round) throws IOException {
        if (owed.isEmpty() || !leader.running()) {
            return List.of();
        }
        ScheduleStep request = owed.element();
        if (attempts.isEmpty()) {
            owedSince = round;
            if (!stepper.perform(request)) {
                return List.of();
            }
            attempts.add(cluster.invocations.getLast());
            stepper.drain();
        } else if (attempts.stream().allMatch(call -> call.response.isPresent() && !call.succeeded())) {
            attempts.add(stepper.call(request, leader));
        }
        if (attempts.stream().anyMatch(Invocation::succeeded)) {
            cluster.log.served++;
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

    private Settling.Stall stallOf(ScheduleStep request) {
        return new Settling.Stall(
                request.kind() == StepKind.TRANSFER ? StallKind.REFUSED_TRANSFER : StallKind.REFUSED_CHANGE,
                leader.name(),
                leader.name() + " led a settled cluster, but did not complete "
                        + SteppedClients.name(cluster.clients.request(request)) + OwedRequests.lastError(attempts));
    }
}
