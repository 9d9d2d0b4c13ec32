package io.schism.workloads.generate;

import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.Operation;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Runs each task on several nodes, using any free thread of each node, and retries after a delay unless the task
 * completes {@code ok}. In round {@code j}, task {@code i} runs on node {@code (i + j) mod nodes}. Each node thus
 * starts with different tasks, so most tasks have run somewhere if time runs out. Nodes do not wait for each other
 * between rounds.
 *
 * <p>A node that uses up the attempts of a task and is still not the leader skips the tasks that have succeeded
 * elsewhere. Otherwise its refusals would outlast the leader's work, and look like an outage of the cluster.
 */
final class OnEveryNode implements Generator {
    private final Plan plan;
    /** The number of tasks started, per node. */
    private final int[] started;
    /** In-flight attempts by process. */
    private final Map<Integer, Attempt> open;

    private final List<Attempt> retries;

    /** The tasks that have completed {@code ok} on some node. */
    private final BitSet succeeded;

    /** The nodes whose last finished task ended with "not the leader". */
    private final BitSet followers;

    private OnEveryNode(
            Plan plan,
            int[] started,
            Map<Integer, Attempt> open,
            List<Attempt> retries,
            BitSet succeeded,
            BitSet followers) {
        this.plan = plan;
        this.started = started;
        this.open = open;
        this.retries = retries;
        this.succeeded = succeeded;
        this.followers = followers;
    }

    static Generator of(List<Task> tasks, int nodes, int copies, int maxAttempts, long retryDelayNanos) {
        return new OnEveryNode(
                new Plan(List.copyOf(tasks), nodes, copies, maxAttempts, retryDelayNanos),
                new int[nodes],
                Map.of(),
                List.of(),
                new BitSet(),
                new BitSet());
    }

    /**
     * The fixed parameters.
     *
     * @param nodes the number of nodes that have a thread
     * @param copies the number of nodes that run each task
     * @param maxAttempts the maximum number of attempts per task and node
     * @param retryDelayNanos the delay before a retry, in nanoseconds
     */
    private record Plan(List<Task> tasks, int nodes, int copies, int maxAttempts, long retryDelayNanos) {
        /**
         * Returns the index of the next task of a node that has already started {@code before} tasks, or -1 if none is
         * left.
         */
        int task(int node, int before) {
            int remaining = before;
            for (int round = 0; round < copies; round++) {
                int first = Math.floorMod(node - round, nodes);
                int count = (tasks.size() - first + nodes - 1) / nodes;
                if (remaining < count) {
                    return first + remaining * nodes;
                }
                remaining -= count;
            }
            return -1;
        }
    }

    /** A task on a node, with the number of earlier attempts and the earliest time to start. */
    private record Attempt(int task, int node, int previousAttempts, long notBefore) {}

    @Override
    public Next next(Context context) {
        int firstCandidate = context.randomFreeThread();
        for (int i = 0; firstCandidate >= 0 && i < context.threads(); i++) {
            int thread = context.firstThread() + (firstCandidate - context.firstThread() + i) % context.threads();
            if (!context.isFree(thread)) {
                continue;
            }
            int node = thread % plan.nodes();
            for (int at = 0; at < retries.size(); at++) {
                Attempt attempt = retries.get(at);
                if (attempt.node() == node && attempt.notBefore() <= context.time()) {
                    List<Attempt> others = new ArrayList<>(retries);
                    others.remove(at);
                    return begin(context, thread, attempt, started, others);
                }
            }
            int task = plan.task(node, started[node]);
            if (task >= 0) {
                int[] after = started.clone();
                after[node]++;
                return begin(context, thread, new Attempt(task, node, 0, 0), after, retries);
            }
        }
        return finished() ? Next.exhausted() : new Pending(this);
    }

    private Next begin(Context context, int thread, Attempt attempt, int[] after, List<Attempt> others) {
        Operation operation = context.invocation(thread, plan.tasks().get(attempt.task()));
        Map<Integer, Attempt> newOpen = new HashMap<>(open);
        newOpen.put(operation.process(), attempt);
        return new Emit(operation, new OnEveryNode(plan, after, newOpen, others, succeeded, followers));
    }

    private boolean finished() {
        for (int node = 0; node < started.length; node++) {
            if (plan.task(node, started[node]) >= 0) {
                return false;
            }
        }
        return open.isEmpty() && retries.isEmpty();
    }

    @Override
    public Generator update(Context context, Operation event) {
        Attempt attempt = open.get(event.process());
        if (attempt == null || event.type() == Operation.Type.INVOKE) {
            return this;
        }
        Map<Integer, Attempt> newOpen = new HashMap<>(open);
        newOpen.remove(event.process());
        List<Attempt> newRetries = new ArrayList<>(retries);
        BitSet newSucceeded = (BitSet) succeeded.clone();
        BitSet newFollowers = (BitSet) followers.clone();
        if (event.type() == Operation.Type.OK) {
            newSucceeded.set(attempt.task());
            newFollowers.clear(attempt.node());
        } else if (attempt.previousAttempts() + 1 < plan.maxAttempts()) {
            newRetries.add(new Attempt(
                    attempt.task(),
                    attempt.node(),
                    attempt.previousAttempts() + 1,
                    context.time() + plan.retryDelayNanos()));
        } else {
            newFollowers.set(attempt.node(), event.errorKind() == ErrorKind.NOT_LEADER);
        }
        newRetries.removeIf(retry -> newFollowers.get(retry.node()) && newSucceeded.get(retry.task()));
        int[] newStarted = started.clone();
        newFollowers.stream().forEach(node -> newStarted[node] = skip(node, newSucceeded));
        return new OnEveryNode(plan, newStarted, newOpen, newRetries, newSucceeded, newFollowers);
    }

    /** Returns the number of tasks that a node has started, once it has passed over its next ones among these. */
    private int skip(int node, BitSet tasks) {
        int count = started[node];
        while (plan.task(node, count) >= 0 && tasks.get(plan.task(node, count))) {
            count++;
        }
        return count;
    }
}
