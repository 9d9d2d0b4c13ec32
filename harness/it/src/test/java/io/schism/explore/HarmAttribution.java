package io.schism.explore;

import io.schism.api.system.DatabaseProvider;
import io.schism.checkers.spi.check.Harm;
import io.schism.explore.internal.compare.Catalog;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.episode.Stepper;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.schedule.ScheduleFile;
import io.schism.results.spi.spec.KnownBug;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Shows which known bugs a search would name for a schedule, without any shrinking. */
final class HarmAttribution {
    private HarmAttribution() {}

    /** Plays a schedule, and returns the known bug behind each wrong result that a client saw, or an empty string. */
    static List<String> of(DatabaseProvider system, EpisodePool pool, String text) throws IOException {
        ScheduleFile schedule = ScheduleFile.parse(text);
        pool.open(Optional.empty());
        Episode episode = pool.runFresh(schedule.shape(), Stepper.Script.of(schedule.steps()));
        Map<String, String> description = pool.describe(schedule.shape().settings());
        return episode.violations().stream()
                .filter(violation -> Harm.of(violation.anomaly()).compareTo(Harm.OUTAGE) < 0)
                .map(violation -> Catalog.bugBehind(system, Hit.of(episode, violation), description))
                .map(bug -> bug.map(KnownBug::id).orElse(""))
                .toList();
    }
}
