package io.schism.explore;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.explore.internal.search.RandomSearch;
import io.schism.explore.internal.search.ScenarioGuide;
import io.schism.explore.internal.search.SearchGuide;
import io.schism.explore.internal.search.SearchGuide.Proposal;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ExtraSteps;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Plays a scenario as the first episode of a search. */
final class SingleScenario {
    private SingleScenario() {}

    static Episode play(EpisodePool pool, String id) throws IOException {
        pool.open(Optional.of(pool.servers(pool.settingSpace().usual())));
        Proposal proposal = firstPlayOf(pool, id);
        RandomSearch search = new RandomSearch(pool, 1, EnumSet.allOf(ExtraSteps.class));
        search.guideBy(new SearchGuide() {
            @Override
            public void observe(Episode episode, Optional<Proposal> origin) {}

            @Override
            public Optional<Proposal> propose(
                    ClusterShape drawn, Supplier<ClusterShape> others, RandomGenerator random) {
                return Optional.of(proposal);
            }
        });
        List<Episode> played = new CopyOnWriteArrayList<>();
        RandomSearch.Examiner recorder = (episode, origin) -> {
            played.add(episode);
            return Optional.empty();
        };
        search.explore(OptionalInt.empty(), pool.settingSpace(), recorder, played::isEmpty);
        assertThat(played.get(0).stuck()).isEmpty();
        return played.get(0);
    }

    private static Proposal firstPlayOf(EpisodePool pool, String id) {
        ScenarioGuide guide = new ScenarioGuide(pool, OptionalInt.empty());
        ClusterShape usual = new ClusterShape(3, 0, false, pool.settingSpace().usual());
        return Stream.generate(() -> guide.propose(usual, () -> usual, new SplittableRandom(1)))
                .flatMap(Optional::stream)
                .takeWhile(proposal -> !proposal.disruptions())
                .filter(proposal -> proposal.scenario().orElseThrow().id.equals(id))
                .findFirst()
                .orElseThrow(() -> new AssertionError("the system has no scenario " + id));
    }
}
