package io.schism.explore.internal.run;

import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.lockstep.spi.engine.cluster.SetupOptions;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.episode.Stepper;
import io.schism.lockstep.spi.engine.pool.Cutoff;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Verifies that a failure is the system's own, and no effect of static fields that its nodes shared. Not thread-safe.
 */
final class Confirmation {
    /** After this many unconfirmed failures, sharing classes between episodes costs more time than it saves. */
    private static final int MAX_UNCONFIRMED = 2;

    private final EpisodePool pool;
    private final LockStepRun run;
    private final Cutoff running;
    private final List<String> unconfirmed = new ArrayList<>();

    Confirmation(EpisodePool pool, LockStepRun run, Cutoff running) {
        this.pool = pool;
        this.run = run;
        this.running = running;
    }

    /** Returns why each unconfirmed failure leaves the run unknown. */
    List<String> unconfirmed() {
        return List.copyOf(unconfirmed);
    }

    /** Returns whether a failure {@link #recurs}. If not, it is saved and counted. */
    boolean confirm(Hit hit) throws IOException {
        // Saved first, so that it survives whatever happens to this process.
        Path file = run.save("unconfirmed-" + (unconfirmed.size() + 1), hit, List.of())
                .file();
        if (recurs(hit)) {
            run.deleteSchedule(file);
            return true;
        }
        unconfirmed.add(
                running.getAsBoolean()
                        ? "the failure in " + file
                                + " did not recur with fresh class loaders; if the nodes share static"
                                + " state, such as an executor, give each its own"
                                + (pool.application().isPresent()
                                        ? ", or test them in real time"
                                        : ", or return NodeIsolation.ALWAYS from isolation()")
                        : "the search was stopped before it had confirmed a failure; replay " + file);
        if (unconfirmed.size() < MAX_UNCONFIRMED) {
            pool.renewClasses();
        } else {
            pool.stopSharingClasses();
        }
        return false;
    }

    /** Replays a failure with fresh classes, unless its nodes had their own. No time limit ends that replay. */
    boolean recurs(Hit hit) throws IOException {
        Episode episode = hit.episode();
        List<ScheduleStep> steps = episode.steps();
        int failing = hit.step();
        Stepper.Script untilFailure = cluster -> {
            Stepper.Script.of(steps.subList(0, failing)).play(cluster);
            // Some anomalies are proven only by later reads.
            if (hit.in(cluster.check()).isEmpty()) {
                Stepper.Script.of(steps.subList(failing, steps.size())).play(cluster);
            }
        };
        return !pool.mayShareClasses(episode.shape())
                || pool.runFresh(
                                episode.shape(),
                                Stepper.Script.withSetup(SetupOptions.of(steps), untilFailure),
                                running)
                        .flatMap(hit::in)
                        .isPresent();
    }
}
