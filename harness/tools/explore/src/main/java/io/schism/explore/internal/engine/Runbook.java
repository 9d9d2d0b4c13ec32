package io.schism.explore.internal.engine;

import io.schism.api.system.LockStep.Request;
import io.schism.api.system.LockStep.Task;
import io.schism.explore.internal.engine.SteppedClients.Invocation;
import io.schism.explore.internal.schedule.ScheduleStep;
import io.schism.explore.internal.schedule.StepKind;
import io.schism.nemesis.control.Node;
import io.schism.results.Incident.StallKind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The step {@code runbook}. Elsewhere, an error leaves a request indeterminate, so a feature that always fails would go
 * unnoticed. Single-use.
 */
final class Runbook {
    /** Outlasts the background work for which a task may wait, such as a change of the storage version. */
    private static final int MAX_ATTEMPTS = 30;

    private final Stepper stepper;
    private final SteppedCluster cluster;
    private final String name;
    private List<SteppedNode> voters = List.of();

    Runbook(Stepper stepper, String name) {
        this.stepper = stepper;
        this.name = name;
        cluster = stepper.cluster;
    }

    void run() throws IOException {
        voters = new Settling(stepper, cluster).awaitHealthyVoters(2);
        for (Task task : Objects.requireNonNull(cluster.servers.runbooks().get(name))) {
            if (!voters.isEmpty() && !stepper.ended()) {
                complete(task);
            }
        }
    }

    /** A runbook that ended halfway could leave the cluster unavailable, so it continues under any leader. */
    private void complete(Task task) throws IOException {
        List<Invocation> attempts = new ArrayList<>();
        if (attempt(task, attempts)) {
            return;
        }
        cluster.log.repeated++;
        FairRounds rounds = new FairRounds(stepper, cluster);
        while ((attempts.size() < MAX_ATTEMPTS || isPending(attempts)) && rounds.next()) {
            if (rounds.attempts()) {
                rounds.elect();
                if (attempt(task, attempts)) {
                    return;
                }
            }
        }
        if (!stepper.ended() && attempts.stream().noneMatch(Invocation::succeeded)) {
            rounds.reportStall(
                    StallKind.RUNBOOK,
                    attempts.isEmpty()
                            ? voters.stream().map(SteppedNode::name).toList()
                            : List.of(attempts.get(attempts.size() - 1).node),
                    "the runbook " + name + " did not get past "
                            + (task.request() instanceof Request.Append
                                    ? "a write"
                                    : SteppedClients.name(task.request()))
                            + (task.atLeader() ? " at the leader" : " at a follower")
                            + OwedRequests.lastError(attempts));
        }
    }

    /** Sends the request unless an attempt is pending or has succeeded, and returns whether the task is complete. */
    private boolean attempt(Task task, List<Invocation> attempts) throws IOException {
        Optional<SteppedNode> target = targetOf(task);
        if (target.isPresent() && task.request() instanceof Request.ShutDown) {
            return stepper.perform(
                    ScheduleStep.of(StepKind.RESTART, target.get().name()).with(task.atLeader() ? "handover" : ""));
        }
        if (target.isPresent() && !isPending(attempts) && attempts.stream().noneMatch(Invocation::succeeded)) {
            attempts.add(stepper.call(stepOf(task.request(), target.get().name()), target.get()));
        }
        boolean succeeded = attempts.stream().anyMatch(Invocation::succeeded);
        cluster.log.served += succeeded ? 1 : 0;
        return succeeded;
    }

    private static ScheduleStep stepOf(Request request, Node node) {
        if (request instanceof Request.Maintain maintain) {
            return ScheduleStep.of(StepKind.MAINTAIN, node).with(maintain.operation());
        } else if (request instanceof Request.Append append) {
            return ScheduleStep.of(append.large() ? StepKind.WRITE_LARGE : StepKind.WRITE, node);
        }
        return ScheduleStep.of(StepKind.STEP_DOWN, node);
    }

    private static boolean isPending(List<Invocation> attempts) {
        return attempts.stream().anyMatch(call -> call.response.isEmpty());
    }

    private Optional<SteppedNode> targetOf(Task task) {
        return SteppedNode.leaderAmong(voters)
                .flatMap(leader -> voters.stream()
                        .filter(voter -> voter.running() && voter.equals(leader) == task.atLeader())
                        .findFirst());
    }
}
