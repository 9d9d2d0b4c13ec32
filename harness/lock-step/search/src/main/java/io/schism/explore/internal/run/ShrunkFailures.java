package io.schism.explore.internal.run;

import io.schism.api.spi.process.Sha256;
import io.schism.checkers.UsageException;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.explore.internal.search.ScheduleShrinker;
import io.schism.lockstep.spi.engine.Deadline;
import io.schism.lockstep.spi.engine.Episode;
import io.schism.lockstep.spi.engine.EpisodePool;
import io.schism.lockstep.spi.engine.Stepper;
import io.schism.lockstep.spi.schedule.ScheduleFile;
import io.schism.results.spi.store.RunStore;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Remembers the shrunk schedules of old failures in the directory for runs, so that later searches need not shrink them
 * again. A remembered schedule counts only if it still shows the failure, so the files may be deleted at any time.
 */
final class ShrunkFailures {
    private static final int NAME_DIGITS = 16;

    private final LockStepTarget target;
    private final EpisodePool pool;

    ShrunkFailures(LockStepTarget target, EpisodePool pool) {
        this.target = target;
        this.pool = pool;
    }

    /** Returns the failure in its remembered schedule, or else shrinks and remembers it. */
    Hit shrink(Hit example, ScheduleShrinker.Goal goal, Deadline deadline) throws IOException {
        String system = target.system().name();
        Path file = target.runs()
                .resolve(RunStore.SHRUNK)
                .resolve(Sha256.ofText(system + " " + example.failure().anomaly(), NAME_DIGITS) + ".schedule");
        Optional<Hit> remembered = Files.exists(file) ? replay(file, goal, deadline) : Optional.empty();
        if (remembered.isPresent()) {
            return remembered.get();
        }
        Hit shrunk = ScheduleShrinker.shrink(pool, example, goal, deadline);
        if (shrunk.step() < example.step()) {
            Episode episode = shrunk.episode();
            Files.createDirectories(file.getParent());
            LockStepRun.write(file, new ScheduleFile(system, episode.shape(), episode.lines()).format(List.of()));
        }
        return shrunk;
    }

    private Optional<Hit> replay(Path file, ScheduleShrinker.Goal goal, Deadline deadline) throws IOException {
        ScheduleFile schedule;
        try {
            schedule = ScheduleFile.parse(Files.readString(file));
            ScheduleReplay.requirePlainSettings(schedule, target.settings());
        } catch (UsageException | CharacterCodingException damaged) {
            return Optional.empty();
        }
        Optional<Episode> episode = pool.supports(schedule)
                ? pool.run(schedule.shape(), Stepper.Script.of(schedule.steps()), deadline)
                : Optional.empty();
        return episode.isEmpty() ? Optional.empty() : goal.in(episode.get());
    }
}
