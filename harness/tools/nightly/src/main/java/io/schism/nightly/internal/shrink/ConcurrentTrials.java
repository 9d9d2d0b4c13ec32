package io.schism.nightly.internal.shrink;

import io.schism.api.environment.EnvironmentException;
import io.schism.base.InputException;
import io.schism.nightly.internal.process.ConcurrentRuns;
import io.schism.nightly.internal.process.MachineCapacity;
import io.schism.results.spi.store.RunStoreException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/** Plays trials of a {@link RunShrinker} side by side, before it asks for them. Not thread-safe. */
final class ConcurrentTrials {
    private final MachineCapacity capacity;
    private final ConcurrentRuns<Boolean> running;

    /** Plays one trial in the job with a number, and logs it. Is called on that job's thread. */
    interface Player {
        void play(int job);
    }

    ConcurrentTrials(MachineCapacity capacity) {
        this.capacity = capacity;
        running = new ConcurrentRuns<>(capacity);
    }

    /**
     * Starts trials in their order while the machine keeps up, and awaits them. Starts none after the first has ended,
     * whose result may make the others unnecessary. Does nothing if there is only one job or one trial.
     */
    void play(List<Player> trials) {
        if (capacity.jobs().realTime() == 1 || trials.size() < 2) {
            return;
        }
        Queue<Player> waiting = new ArrayDeque<>(trials);
        while (!waiting.isEmpty() || !running.isEmpty()) {
            if (!waiting.isEmpty() && running.hasRoom()) {
                Player next = waiting.remove();
                int job = running.freeJob();
                running.start(job, () -> tryToPlay(next, job));
            } else if (running.poll().isPresent()) {
                waiting.clear();
            }
        }
    }

    private static boolean tryToPlay(Player trial, int job) {
        try {
            trial.play(job);
            return true;
        } catch (EnvironmentException | RunStoreException | InputException e) {
            return false; // if the trial is needed, it is repeated alone, which reports the error
        }
    }
}
