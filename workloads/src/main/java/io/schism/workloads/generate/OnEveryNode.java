package io.schism.workloads.generate;

import io.schism.checkers.history.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Runs each task on several nodes, using any free thread of each node, and retries after a delay unless the task
 * completes {@code ok}. In round {@code j}, task {@code i} runs on node {@code (i + j) mod nodes}. Each node thus
 * starts with different tasks, so most tasks have run somewhere if time runs out. Nodes do not wait for each other
 * between rounds.
 */
final class OnEveryNode implements Generator {
    private final Plan plan;
    /** The number of tasks started, per node. */
    private final int[] begun;
    /** In-flight attempts by process. */
    private final Map<Integer, Attempt> open;

    private final List<Attempt> again;

    private OnEveryNode(Plan plan, int[] begun, Map<Integer, Attempt> open, List<Attempt> again) {
        this.plan = plan;
        this.begun = begun;
        this.open = open;
        this.again = again;
    }

    static Generator of(List<Task> tasks, int nodes, int copies, int tries, long pause) {
        return new OnEveryNode(
                new Plan(List.copyOf(tasks), nodes, copies, tries, pause), new int[nodes], Map.of(), List.of());
    }

    /**
     * The fixed parameters.
     *
     * @param nodes the number of nodes that have a thread
     * @param copies the number of nodes that run each task
     * @param tries the maximum number of attempts per task and node
     * @param pause the delay before a retry, in nanoseconds
     */
    private record Plan(List<Task> tasks, int nodes, int copies, int tries, long pause) {
        /** Returns the index of the node's next task after {@code before} tasks, or -1 if none is left. */
        int task(int node, int before) {
            int left = before;
            for (int round = 0; round < copies; round++) {
                int first = Math.floorMod(node - round, nodes);
                int count = (tasks.size() - first + nodes - 1) / nodes;
                if (left < count) {
                    return first + left * nodes;
                }
                left -= count;
            }
            return -1;
        }
    }

    /** A task on a node, with the number of earlier attempts and the earliest time to start. */
    private record Attempt(int task, int node, int tried, long from) {}

    @Override
    public Next next(Context context) {
        int some = context.someFreeThread();
        for (int i = 0; some >= 0 && i < context.threads(); i++) {
            int thread = context.firstThread() + (some - context.firstThread() + i) % context.threads();
            if (!context.isFree(thread)) {
                continue;
            }
            int node = thread % plan.nodes();
            for (int at = 0; at < again.size(); at++) {
                Attempt attempt = again.get(at);
                if (attempt.node() == node && attempt.from() <= context.time()) {
                    List<Attempt> others = new ArrayList<>(again);
                    others.remove(at);
                    return begin(context, thread, attempt, begun, others);
                }
            }
            int task = plan.task(node, begun[node]);
            if (task >= 0) {
                int[] after = begun.clone();
                after[node]++;
                return begin(context, thread, new Attempt(task, node, 0, 0), after, again);
            }
        }
        return finished() ? Next.exhausted() : new Pending(this);
    }

    private Next begin(Context context, int thread, Attempt attempt, int[] after, List<Attempt> others) {
        Operation operation = context.invocation(thread, plan.tasks().get(attempt.task()));
        Map<Integer, Attempt> now = new HashMap<>(open);
        now.put(operation.process(), attempt);
        return new Emit(operation, new OnEveryNode(plan, after, now, others));
    }

    private boolean finished() {
        for (int node = 0; node < begun.length; node++) {
            if (plan.task(node, begun[node]) >= 0) {
                return false;
            }
        }
        return open.isEmpty() && again.isEmpty();
    }

    @Override
    public Generator update(Context context, Operation event) {
        Attempt attempt = open.get(event.process());
        if (attempt == null || event.type() == Operation.Type.INVOKE) {
            return this;
        }
        Map<Integer, Attempt> now = new HashMap<>(open);
        now.remove(event.process());
        List<Attempt> later = again;
        if (event.type() != Operation.Type.OK && attempt.tried() + 1 < plan.tries()) {
            later = new ArrayList<>(again);
            later.add(new Attempt(attempt.task(), attempt.node(), attempt.tried() + 1, context.time() + plan.pause()));
        }
        return new OnEveryNode(plan, begun, now, later);
    }
}
