package io.schism.explore.internal.schedule;

import io.schism.api.system.LockStep.Task;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What an episode leaves out so that an expensive failure can be replayed often. Such an episode is only a trial: a
 * failure in it is never reported or saved, unless it recurs in full. Immutable.
 *
 * @param shortened the limit that the failure had to wait for, of which only a fraction applies
 * @param runbooks by the name of a runbook, its first tasks, after which it ends
 */
public record Abridgment(Optional<Limit> shortened, Map<String, List<Task>> runbooks) {
    /** Leaves nothing out. */
    public static final Abridgment NONE = new Abridgment(Optional.empty(), Map.of());

    /** A limit beyond which the system has failed. */
    public enum Limit {
        /** The CPU time of a native node for one input. A tenth still leaves the time of two starts. */
        CPU_TIME(10),
        /** The messages that are delivered before an exchange counts as endless. */
        EXCHANGE(5),
        /** The rounds in which a cluster must settle or heal. */
        RECOVERY(5),
        /** The rounds for which an invariant may be broken. */
        INVARIANT(5),
        /** The number of clock ticks within which a graceful shutdown must finish. */
        SHUTDOWN(10),
        /** The attempts at the last of the {@linkplain Abridgment#select selected} tasks of a runbook. */
        TASK(6);

        private final int divisor;

        Limit(int divisor) {
            this.divisor = divisor;
        }
    }

    public Abridgment {
        runbooks = Map.copyOf(runbooks);
    }

    /** Returns whether only a fraction of a limit applies. */
    public boolean shortens(Limit limit) {
        return shortened.equals(Optional.of(limit));
    }

    /** Returns the number by which the usual value of a limit is divided, which is 1 unless it is shortened. */
    public int divisorOf(Limit limit) {
        return shortens(limit) ? limit.divisor : 1;
    }

    /** Returns which tasks of a runbook to run. A build whose runbook starts with other tasks runs all of them. */
    public List<Task> select(String runbook, List<Task> tasks) {
        List<Task> first = runbooks.getOrDefault(runbook, tasks);
        return first.size() < tasks.size() && tasks.subList(0, first.size()).equals(first) ? first : tasks;
    }

    /** Returns whether the last of the {@linkplain #select selected} tasks of a runbook gets fewer rounds. */
    public boolean shortensLastOf(String runbook, List<Task> selected) {
        return shortens(Limit.TASK) && selected.equals(runbooks.get(runbook));
    }
}
