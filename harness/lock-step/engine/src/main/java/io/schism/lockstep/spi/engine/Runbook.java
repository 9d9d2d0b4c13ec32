package io.schism.lockstep.spi.engine;

import io.schism.api.system.LockStep;
import io.schism.api.system.LockStep.Request;
import io.schism.api.system.LockStep.Task;
import io.schism.api.system.LockStep.Task.Option;
import io.schism.checkers.Anomaly;
import io.schism.checkers.SystemFailure;
import io.schism.lockstep.spi.engine.SteppedClients.Invocation;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import io.schism.results.Incident;
import io.schism.results.Incident.StallKind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The step {@code runbook}. Elsewhere, an error leaves a request indeterminate, so a feature that always fails would go
 * unnoticed. Single-use.
 */
public final class Runbook {
    /** The anomaly of a failed task with {@link Option#ONCE}. It ends the episode. */
    public static final Anomaly WRONG_RESPONSE =
            SystemFailure.IMPOSSIBLE_RESPONSE.anomaly(StallKind.RUNBOOK.signature());

    /** Outlasts the background work for which a task may wait, such as a change of the storage version. */
    private static final int MAX_ATTEMPTS = 30;

    /** With three voters, a partition leaves exactly a quorum, which determines the responses. */
    private static final int VOTERS_OF_PARTITION = 3;

    /** How many ticks a node gets to exit, which may involve querying its peers. */
    private static final int TICKS_TO_EXIT = 30;

    private final Stepper stepper;
    private final SteppedCluster cluster;
    private final String name;
    private final List<Task> tasks;
    private List<SteppedNode> voters = List.of();
    private Optional<SteppedNode> partitioned = Optional.empty();
    private Optional<String> site = Optional.empty();

    Runbook(Stepper stepper, ScheduleStep step) {
        this.stepper = stepper;
        cluster = stepper.cluster;
        name = step.subject();
        tasks = tasksOf(step, cluster.servers);
    }

    /** Returns the tasks that a step selects; none if the system lacks them. */
    public static List<Task> tasksOf(ScheduleStep step, LockStep.Servers servers) {
        return servers.runbooks().getOrDefault(step.subject(), List.of()).stream()
                .filter(task -> step.argument().equals(step.subject())
                        || alone(step, task).equals(Optional.of(step)))
                .toList();
    }

    /** Returns a step for each isolated operation that a {@code runbook} step selects. */
    public static List<ScheduleStep> isolatedSteps(ScheduleStep step, LockStep.Servers servers) {
        return tasksOf(step, servers).stream()
                .flatMap(task -> alone(step, task).stream())
                .toList();
    }

    private static Optional<ScheduleStep> alone(ScheduleStep step, Task task) {
        return isolatedOperation(task).map(operation -> step.with(step.subject() + " " + operation));
    }

    private static Optional<String> isolatedOperation(Task task) {
        return task.options().contains(Option.ISOLATED) && task.request() instanceof Request.Maintain maintain
                ? Optional.of(maintain.operation())
                : Optional.empty();
    }

    void run() throws IOException {
        voters = new Settling(stepper, cluster).awaitHealthyVoters(2);
        if (voters.isEmpty()) {
            return;
        } else if (!canRun(tasks, cluster.servers, voters.size())) {
            cluster.log.tolerate(Tolerance.WAIVED);
            return;
        }
        boolean missedSite = false;
        for (int i = 0; i < tasks.size(); i++) {
            Task task = tasks.get(i);
            boolean changesSite = !task.site().equals(site);
            if (changesSite) {
                arm(task.site());
            } else if (missedSite) {
                continue;
            } else if (task.options().contains(Option.UNPARKS) && partitioned.isPresent()) {
                cluster.threads.release(partitioned.get());
            }
            if (!needsPartition(task)) {
                endPartition();
            }
            if (stepper.ended()) {
                continue;
            }
            boolean stopsNode = task.options().contains(Option.STOPS_NODE);
            if (stopsNode) {
                complete(task.with(Option.ONCE));
            } else {
                complete(task);
            }
            missedSite = changesSite && site.isPresent() && !hasParkedThread() && !stepper.ended();
            if (missedSite) {
                cluster.log.tolerate(Tolerance.MISSED_SITE);
            }
            if (stopsNode) {
                awaitExit(task);
            }
        }
        if (site.isPresent()) {
            arm(Optional.empty());
        }
        endPartition();
    }

    private void arm(Optional<String> next) throws IOException {
        site = next;
        Optional<SteppedNode> follower = follower();
        if (follower.isPresent() && !stepper.ended()) {
            cluster.threads.armForRunbook(follower.get(), next);
        }
    }

    private boolean hasParkedThread() {
        return partitioned.filter(node -> !node.parked().isEmpty()).isPresent();
    }

    /** Returns whether a cluster suits a runbook. A partitioned member must time out within the rounds of a task. */
    public static boolean canRun(List<Task> tasks, LockStep.Servers servers, int voters) {
        return tasks.stream().noneMatch(Runbook::needsPartition)
                || (voters == VOTERS_OF_PARTITION && LeaderChecks.timesOutSoon(servers));
    }

    private static boolean needsPartition(Task task) {
        return task.options().contains(Option.PARTITIONED);
    }

    private void partition(SteppedNode follower) throws IOException {
        partitioned = Optional.of(follower);
        cluster.log.milestone(follower.name() + " was isolated");
        cluster.driver.setPartitioned(follower.name(), true);
        stepper.applyToLinks(StepKind.CUT, follower.name());
    }

    private void endPartition() throws IOException {
        if (partitioned.isPresent()) {
            cluster.driver.setPartitioned(partitioned.get().name(), false);
            stepper.applyToLinks(StepKind.HEAL_LINK, partitioned.get().name());
            partitioned = Optional.empty();
        }
    }

    /** A runbook that ended halfway could leave the cluster unavailable, so it continues under any leader. */
    private void complete(Task task) throws IOException {
        List<Invocation> attempts = new ArrayList<>();
        if (attempt(task, attempts)) {
            return;
        }
        if (maxAttempts(task) > 1) {
            cluster.log.tolerate(Tolerance.REPEATED);
        }
        FairRounds rounds =
                partitioned.isPresent() ? FairRounds.duringPartition(stepper) : new FairRounds(stepper, cluster);
        while ((attempts.size() < maxAttempts(task) || isPending(attempts)) && rounds.next()) {

            if (rounds.attempts()) {
                rounds.elect();
                if (attempt(task, attempts)) {
                    return;
                }
            }
        }
        if (!stepper.ended() && attempts.stream().noneMatch(Invocation::succeeded)) {
            report(task, attempts, rounds);
        }
    }

    private void report(Task task, List<Invocation> attempts, FairRounds rounds) throws IOException {
        List<Node> nodes = attempts.isEmpty()
                ? voters.stream().map(SteppedNode::name).toList()
                : List.of(attempts.get(attempts.size() - 1).node);
        String request = (task.request() instanceof Request.Append ? "a write" : SteppedClients.name(task.request()))
                + (task.atLeader() ? " at the leader" : " at a follower")
                + OwedRequests.lastError(attempts);
        Optional<String> operation = isolatedOperation(task);
        if (maxAttempts(task) > 1 || attempts.isEmpty() || isPending(attempts)) {
            rounds.reportStall(StallKind.RUNBOOK, nodes, "the runbook " + name + " did not get past " + request);
        } else if (operation.isPresent()) {
            cluster.nonfatalFailures.add(wrongResponse(operation.get(), nodes.get(0), request));
        } else {
            cluster.failures.add(wrongResponse(StallKind.RUNBOOK.signature(), nodes.get(0), request));
        }
    }

    private Incident.Failed wrongResponse(String signature, Node node, String request) {
        return cluster.log.failure(
                SystemFailure.IMPOSSIBLE_RESPONSE,
                signature,
                node,
                "the runbook " + name + " failed in " + request,
                List.of());
    }

    private static int maxAttempts(Task task) {
        return task.options().contains(Option.ONCE) || task.options().contains(Option.ISOLATED) ? 1 : MAX_ATTEMPTS;
    }

    /** Sends the request unless an attempt is pending or has succeeded, and returns whether the task is complete. */
    private boolean attempt(Task task, List<Invocation> attempts) throws IOException {
        Optional<SteppedNode> follower = follower();
        if (needsPartition(task) && partitioned.isEmpty() && follower.isPresent()) {
            partition(follower.get());
        }
        Optional<SteppedNode> target = task.atLeader() ? SteppedNode.leaderAmong(voters) : follower;
        if (target.isPresent() && attempts.isEmpty() && !task.delay().isZero()) {
            cluster.advance(target.get(), task.delay());
        }
        if (target.isPresent() && task.request() instanceof Request.ShutDown) {
            return restart(target.get(), task);
        }
        if (target.isPresent()
                && attempts.size() < maxAttempts(task)
                && !isPending(attempts)
                && attempts.stream().noneMatch(Invocation::succeeded)) {
            target.get().mustExit = task.options().contains(Option.STOPS_NODE);
            attempts.add(stepper.call(stepOf(task.request(), target.get().name()), target.get()));
        }
        boolean succeeded = attempts.stream().anyMatch(Invocation::succeeded);
        cluster.log.served += succeeded ? 1 : 0;
        return succeeded;
    }

    private static ScheduleStep stepOf(Request request, Node node) {
        if (request instanceof Request.Maintain maintain) {
            return ScheduleStep.of(StepKind.MAINTAIN, node).with(maintain.operation());
        }
        return ScheduleStep.of(((Request.Append) request).large() ? StepKind.WRITE_LARGE : StepKind.WRITE, node);
    }

    private static boolean isPending(List<Invocation> attempts) {
        return attempts.stream().anyMatch(call -> call.response.isEmpty());
    }

    private Optional<SteppedNode> follower() {
        return partitioned.or(() -> SteppedNode.leaderAmong(voters)
                .flatMap(leader -> voters.stream()
                        .filter(voter -> voter.running() && !voter.equals(leader))
                        .findFirst()));
    }

    private boolean restart(SteppedNode node, Task task) throws IOException {
        if (task.options().contains(Option.REFUSES_TO_START)) {
            requireRefusal(node);
            return true;
        }
        return stepper.perform(ScheduleStep.of(StepKind.RESTART, node.name()).with(task.atLeader() ? "handover" : ""));
    }

    private void requireRefusal(SteppedNode node) throws IOException {
        String cause = SteppedClients.name(cluster.invocations.get(cluster.invocations.size() - 1).request);
        node.mustExit = true;
        stepper.perform(ScheduleStep.of(StepKind.CRASH, node.name()));
        requireExit(node, "unsafe start", "did not refuse to start after " + cause);
    }

    private void awaitExit(Task task) throws IOException {
        for (SteppedNode voter : voters) {
            if (voter.mustExit) {
                cluster.threads.release(voter);
                requireExit(voter, "missing exit", "kept running after " + SteppedClients.name(task.request()));
            }
        }
    }

    /** Reports a violation unless a node exits within {@link #TICKS_TO_EXIT} ticks, and restarts it if it does. */
    private void requireExit(SteppedNode node, String signature, String violation) throws IOException {
        for (int i = 0; i < TICKS_TO_EXIT && node.running(); i++) {
            stepper.drain();
            stepper.perform(ScheduleStep.of(stepper.time.longestTick(), node.name()));
        }
        node.mustExit = false;
        if (node.running() && !stepper.ended()) {
            cluster.failures.add(cluster.log.failure(
                    SystemFailure.IMPOSSIBLE_RESPONSE,
                    signature,
                    node.name(),
                    node.name() + " " + violation + " in the runbook " + name,
                    List.of()));
        }
        stepper.perform(ScheduleStep.of(StepKind.START, node.name()));
    }
}
