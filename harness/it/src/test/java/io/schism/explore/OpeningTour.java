package io.schism.explore;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.explore.internal.search.RandomSearch;
import io.schism.explore.internal.search.SearchGuide.Proposal;
import io.schism.explore.internal.search.TourGuide;
import io.schism.explore.internal.search.TourIndex;
import io.schism.lockstep.spi.change.SourceFunction;
import io.schism.lockstep.spi.engine.Episode;
import io.schism.lockstep.spi.engine.EpisodePool;
import io.schism.lockstep.spi.schedule.ClusterShape;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;

/** Plays a tour as the first episode of a search. */
final class OpeningTour {
    private OpeningTour() {}

    /** Returns a guide that opens with a tour. */
    static TourGuide guideTo(EpisodePool pool, String tour) {
        TourGuide guide = new TourGuide(pool, OptionalInt.empty(), TourIndex.parse("file\n  function " + tour));
        guide.aimAt(Set.of(new SourceFunction("file", "function")), false);
        return guide;
    }

    static Episode play(EpisodePool pool, String tour) throws IOException {
        pool.open(Optional.of(pool.servers(pool.settingSpace().usual())));
        ClusterShape usual = new ClusterShape(3, 0, false, pool.settingSpace().usual());
        Optional<Proposal> first = guideTo(pool, tour).propose(usual, () -> usual, new SplittableRandom(1));
        assertThat(first.flatMap(Proposal::tour).map(opening -> opening.id)).contains(tour);

        RandomSearch search = new RandomSearch(pool, 1);
        search.guideBy(guideTo(pool, tour));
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
