package io.schism.explore.internal.schedule;

import io.schism.api.system.LockStep.Task;
import java.util.List;
import java.util.Map;

/**
 * What an episode leaves out so that an expensive failure can be replayed often. Such an episode is only a trial: a
 * failure in it is never reported or saved, unless it recurs in full. Immutable.
 *
 * @param shortCpuLimit whether a native node gets only a fraction of its CPU limit
 * @param shortExchanges whether an exchange of messages counts as a loop after a fraction of its usual steps
 * @param runbooks by the name of a runbook, its first tasks, after which it ends
 * @param shortLastTask whether the last of those tasks counts as stalled after a fraction of its usual rounds
 */
public record Abridgment(
        boolean shortCpuLimit, boolean shortExchanges, Map<String, List<Task>> runbooks, boolean shortLastTask) {
    /** Leaves nothing out. */
    public static final Abridgment NONE = new Abridgment(false, false, Map.of(), false);

    public Abridgment {
        runbooks = Map.copyOf(runbooks);
    }

    /** Returns which tasks of a runbook to run. A build whose runbook starts with other tasks runs all of them. */
    public List<Task> select(String runbook, List<Task> tasks) {
        List<Task> first = runbooks.getOrDefault(runbook, tasks);
        return first.size() < tasks.size() && tasks.subList(0, first.size()).equals(first) ? first : tasks;
    }

    /** Returns whether the last of the {@linkplain #select selected} tasks of a runbook gets fewer rounds. */
    public boolean shortensLastOf(String runbook, List<Task> selected) {
        return shortLastTask && selected.equals(runbooks.get(runbook));
    }
}
