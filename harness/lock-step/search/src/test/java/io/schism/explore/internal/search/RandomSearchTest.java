package io.schism.explore.internal.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.system.SettingSpace;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.episode.Stepper;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ExtraSteps;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.toy.ToyStore;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RandomSearchTest {
    /** Returns the episodes of a search that ends at its first failure, or after the given number. */
    private static List<Episode> search(String flaw, long seed, int threads, int limit) throws IOException {
        List<Episode> episodes = new CopyOnWriteArrayList<>();
        try (EpisodePool pool = new EpisodePool(new ToyStore(), Optional.empty(), threads)) {
            pool.open(Optional.empty());
            new RandomSearch(pool, seed, EnumSet.allOf(ExtraSteps.class))
                    .explore(
                            OptionalInt.of(1),
                            SettingSpace.EMPTY.always("flaw", flaw),
                            (episode, origin) -> {
                                episodes.add(episode);
                                return episode.failures().stream()
                                        .findFirst()
                                        .map(failure -> new Hit(episode, failure));
                            },
                            () -> episodes.size() < limit);
        }
        return episodes;
    }

    @Test
    void stopsAtASeededBugThatTheControlLacks() throws IOException {
        List<Episode> seeded = search("amnesia", 1, 2, 50);

        assertThat(seeded)
                .filteredOn(episode -> !episode.failures().isEmpty())
                .containsExactly(seeded.get(seeded.size() - 1));
        assertThat(search("none", 1, 2, seeded.size()))
                .hasSameSizeAs(seeded)
                .allMatch(episode -> episode.failures().isEmpty());
    }

    @Test
    void theSeedDeterminesTheEpisodesOnAnyNumberOfThreads() throws IOException {
        var lines = search("none", 2, 1, 2).stream().map(Episode::lines).toList();

        assertThat(search("none", 2, 3, 2)).map(Episode::lines).isEqualTo(lines);
        assertThat(search("none", 3, 1, 2)).map(Episode::lines).isNotEqualTo(lines);
    }

    @Test
    void drawsNoLearnerForALibraryThatCannotAddOne() throws IOException {
        try (EpisodePool pool = new EpisodePool(new ToyStore(), Optional.empty(), 1)) {
            RandomSearch search = new RandomSearch(pool, 1, EnumSet.allOf(ExtraSteps.class));
            RandomGenerator random = new SplittableRandom(1);

            assertThat(Stream.generate(() -> search.draw(random, OptionalInt.empty(), false, SettingSpace.EMPTY))
                            .limit(100))
                    .allMatch(draw -> draw.shape().learners() == 0);
        }
    }

    @Test
    void drawsASettingThatFailsAtOnceRarelyAndOthersAsBefore() {
        FailingSettings guide = new FailingSettings();
        ClusterShape failing = new ClusterShape(1, 0, false, Map.of("read", "replied", "pre-vote", "on"));
        ClusterShape sound = failing.withSettings(Map.of("pre-vote", "on"));
        for (int i = 0; i < 3; i++) {
            guide.add(failing.settings(), true);
            guide.add(sound.settings(), false);
        }
        RandomGenerator random = new SplittableRandom(1);

        assertThat(Stream.generate(() -> guide.propose(failing, () -> sound, random))
                        .limit(100))
                .filteredOn(Optional::isEmpty)
                .hasSizeBetween(5, 30);
        assertThat(guide.propose(sound, () -> sound, random)).isEmpty();
    }

    @Test
    void abandonsAnEpisodeAtTheStepAfterItsLimit() throws IOException {
        AtomicInteger applied = new AtomicInteger();
        try (EpisodePool pool = new EpisodePool(new ToyStore(), Optional.empty(), 1)) {
            pool.open(Optional.empty());
            Stepper.Script ticks = cluster -> {
                for (; applied.get() < 100; applied.incrementAndGet()) {
                    cluster.apply(ScheduleStep.parse("tick n1"));
                }
            };

            assertThat(pool.run(new ClusterShape(1, 0, false, Map.of()), ticks, () -> applied.get() < 5))
                    .isEmpty();
            assertThat(applied).hasValue(5);
        }
    }
}
