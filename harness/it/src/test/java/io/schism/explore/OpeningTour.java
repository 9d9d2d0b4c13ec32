package io.schism.explore;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.explore.internal.engine.Episode;
import io.schism.explore.internal.search.EpisodePool;
import io.schism.explore.internal.search.RandomSearch;
import io.schism.explore.internal.search.TourGuide;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;

/** Plays the tour with which a search opens if a function of a given name has changed. */
final class OpeningTour {
    private OpeningTour() {}

    static Episode play(EpisodePool pool, String changed) throws IOException {
        pool.open(Optional.of(pool.servers(pool.settingSpace().usual())));
        RandomSearch search = new RandomSearch(pool, 1);
        search.guideBy(new TourGuide(pool, OptionalInt.empty()));
        search.aimAt(Set.of(changed));
        List<Episode> played = new CopyOnWriteArrayList<>();
        RandomSearch.Examiner recorder = (episode, origin) -> {
            played.add(episode);
            return Optional.empty();
        };
        search.explore(OptionalInt.empty(), pool.settingSpace(), recorder, played::isEmpty);
        assertThat(played.get(0).stuck()).isEmpty();
        return played.get(0);
    }
}
