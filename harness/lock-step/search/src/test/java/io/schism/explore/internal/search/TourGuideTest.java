package io.schism.explore.internal.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.system.SettingSpace;
import io.schism.explore.internal.search.SearchGuide.Proposal;
import io.schism.lockstep.spi.change.SourceFunction;
import io.schism.lockstep.spi.engine.EpisodePool;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.toy.ToyStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TourGuideTest {
    private static final ClusterShape DRAWN = new ClusterShape(5, 1, false, Map.of());

    private static final TourIndex INDEX = TourIndex.parse("""
            store/Cleaner
              clean vacuum diverge
              pause hold-syncs ...
            net/Sender
              send replicate diverge vacuum ...
            log/Output
              print diverge+flaw=verbose vacuum+flaw=verbose replicate+flaw=verbose
              flush replicate diverge+flaw=verbose vacuum+flaw=gone gone+flaw=verbose ...
            """);

    private static class OperatedStore extends ToyStore {
        @Override
        public Map<String, List<Task>> runbooks() {
            return Map.of("vacuum", List.of(new Task(new Request.Maintain("vacuum"), true)));
        }
    }

    private static final class VariedStore extends OperatedStore {
        @Override
        public SettingSpace lockStepSettings(Map<String, String> explicit) {
            return SettingSpace.EMPTY.sometimes("flaw", "verbose", "hesitant");
        }

        @Override
        public List<String> preemptedClasses() {
            return List.of(ToyStore.Server.class.getName());
        }
    }

    @Test
    void opensWithTheSettingThatAChangeNeedsAndKeepsItInRepeats() throws IOException {
        List<Proposal> proposals = proposalsFor("print", 9);

        assertThat(idsOf(proposals))
                .startsWith("diverge+flaw=verbose", "vacuum+flaw=verbose", "replicate+flaw=verbose");
        assertThat(proposals)
                .filteredOn(proposal -> !proposal.tour().orElseThrow().id.equals("races"))
                .allMatch(TourGuideTest::isVerbose)
                .anyMatch(Proposal::detours);
    }

    @Test
    void looksForRacesWithAndWithoutTheSettingThatAChangeNeeds() throws IOException {
        assertThat(idsOf(proposalsFor("print", 40))).contains("races+flaw=verbose", "races", "diverge");
    }

    @Test
    void variesOnlyTheListedTourIfAChangeRunsWithoutASettingToo() throws IOException {
        assertThat(idsOf(proposalsFor("flush", 19)))
                .startsWith("replicate", "diverge+flaw=verbose")
                .contains("races")
                .filteredOn(id -> id.contains("+"))
                .hasSize(1);
    }

    private static List<Proposal> proposalsFor(String function, int count) throws IOException {
        try (EpisodePool pool = new EpisodePool(new VariedStore(), Optional.empty(), 1)) {
            TourGuide guide = new TourGuide(pool, OptionalInt.empty(), INDEX);
            guide.aimAt(Set.of(new SourceFunction("log/Output", function)), false);
            return take(guide, count);
        }
    }

    private static boolean isVerbose(Proposal proposal) {
        return "verbose".equals(proposal.shape().settings().get("flaw"));
    }

    @Test
    void opensWithToursAndThenLeavesMostEpisodesRandom() throws IOException {
        assertThat(toursOf(new OperatedStore(), OptionalInt.empty()))
                .startsWith(0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 21, 22, 23, 25)
                .endsWith(34, 35, 37, 38, 41, 46);
    }

    @Test
    void opensWithTheToursThatRunTheChangeAndItsFile() throws IOException {
        try (EpisodePool pool = new EpisodePool(new OperatedStore(), Optional.empty(), 1)) {
            TourGuide guide = new TourGuide(pool, OptionalInt.empty(), INDEX);
            guide.aimAt(Set.of(new SourceFunction("store/Cleaner", "pause")), false);
            List<Proposal> opening = take(guide, guide.openingLength());

            assertThat(idsOf(opening))
                    .startsWith("hold-syncs", "vacuum", "diverge")
                    .doesNotHaveDuplicates();
        }
    }

    @Test
    void playsARunbookThatRunsTheChangeBeforeToursThatRankHigher() throws IOException {
        try (EpisodePool pool = new EpisodePool(new OperatedStore(), Optional.empty(), 1)) {
            TourGuide guide = new TourGuide(pool, OptionalInt.empty(), INDEX);
            guide.aimAt(Set.of(new SourceFunction("net/Sender", "send")), false);

            assertThat(idsOf(take(guide, 3))).containsExactly("vacuum", "replicate", "diverge");
        }
    }

    @Test
    void repeatsTheOnlyToursThatRunAChangeEarlyAndStillPlaysAllOthers() throws IOException {
        try (EpisodePool pool = new EpisodePool(new OperatedStore(), Optional.empty(), 1)) {
            TourGuide guide = new TourGuide(pool, OptionalInt.empty(), INDEX);
            guide.aimAt(Set.of(new SourceFunction("store/Cleaner", "clean")), false);
            List<String> all = Tour.allOf(pool.servers(Map.of()), OptionalInt.empty(), true).stream()
                    .map(tour -> tour.id)
                    .toList();

            assertThat(idsOf(take(guide, all.size() + 4)))
                    .startsWith("vacuum", "diverge", "vacuum", "diverge", "vacuum", "diverge", "hold-syncs")
                    .containsAll(all);
        }
    }

    @Test
    void looksForRacesEarlierAndMoreOftenIfTheChangeAltersSynchronization() throws IOException {
        List<String> ordinary = openingWithPreemption(false);
        List<String> altered = openingWithPreemption(true);

        assertThat(altered.indexOf("races")).isNotNegative().isLessThan(ordinary.indexOf("races"));
        assertThat(Collections.frequency(altered, "races")).isGreaterThan(Collections.frequency(ordinary, "races"));
    }

    private static List<String> openingWithPreemption(boolean altersSynchronization) throws IOException {
        ToyStore preempted = new OperatedStore() {
            @Override
            public List<String> preemptedClasses() {
                return List.of(ToyStore.Server.class.getName());
            }
        };
        try (EpisodePool pool = new EpisodePool(preempted, Optional.empty(), 1)) {
            TourGuide guide = new TourGuide(pool, OptionalInt.empty(), TourIndex.EMPTY);
            guide.aimAt(Set.of(new SourceFunction("store/Cleaner", "clean")), altersSynchronization);
            return idsOf(take(guide, guide.openingLength()));
        }
    }

    private static List<String> idsOf(List<Proposal> proposals) {
        return proposals.stream()
                .map(proposal -> proposal.tour().orElseThrow().id)
                .toList();
    }

    @Test
    void repeatsATourWithTheSettingThatIsNamedLikeTheChange() throws IOException {
        try (EpisodePool pool = new EpisodePool(new OperatedStore(), Optional.empty(), 1)) {
            TourGuide guide = new TourGuide(pool, OptionalInt.empty(), INDEX);
            guide.aimAt(Set.of(new SourceFunction("log/Output", "isVerbose")), false);
            take(guide, guide.openingLength());
            Iterator<ClusterShape> draws = Stream.iterate(0, i -> i + 1)
                    .map(i -> DRAWN.withSettings(Map.of("flaw", i == 5 ? "verbose" : "hesitant")))
                    .iterator();

            assertThat(guide.propose(DRAWN, draws::next, new SplittableRandom(1))
                            .orElseThrow()
                            .shape()
                            .settings())
                    .containsEntry("flaw", "verbose");
        }
    }

    /** A broken build can leave a tour with any roles. Here it has neither a visible leader nor a follower. */
    @Test
    void everyTourCopesWithMissingRoles() throws IOException {
        try (EpisodePool pool = new EpisodePool(new OperatedStore(), Optional.empty(), 1)) {
            pool.open(Optional.of(pool.servers(Map.of())));
            for (Tour tour : Tour.allOf(pool.servers(Map.of()), OptionalInt.empty(), true)) {
                assertThat(pool.run(
                                new ClusterShape(1, 0, true, Map.of()),
                                cluster -> tour.play(cluster, new SplittableRandom(1), true),
                                () -> true))
                        .as(tour.id)
                        .hasValueSatisfying(
                                episode -> assertThat(episode.stuck()).isEmpty());
            }
        }
    }

    @Test
    void repeatsFirstTheTourThatRanAChangedLine() throws IOException {
        try (EpisodePool pool = new EpisodePool(new OperatedStore(), Optional.empty(), 1)) {
            TourGuide guide = new TourGuide(pool, OptionalInt.empty(), INDEX);
            List<Proposal> opening = take(guide, guide.openingLength());
            guide.add(Map.of(), Set.of(7), opening.get(3).tour());

            assertThat(opening).extracting(Proposal::tour).doesNotHaveDuplicates();
            assertThat(take(guide, 3))
                    .extracting(Proposal::tour)
                    .containsOnly(opening.get(3).tour());
            assertThat(take(guide, 1).get(0).tour()).isEqualTo(opening.get(0).tour());
        }
    }

    @Test
    void adoptsTheSettingsThatRanALineWhichTheOpeningMissed() throws IOException {
        try (EpisodePool pool = new EpisodePool(new OperatedStore(), Optional.empty(), 1)) {
            TourGuide guide = new TourGuide(pool, OptionalInt.empty(), INDEX);
            take(guide, guide.openingLength()).forEach(tour -> guide.add(Map.of(), Set.of(1), tour.tour()));

            guide.add(Map.of("flaw", "verbose"), Set.of(1), Optional.empty());
            assertThat(take(guide, 1).get(0).shape().settings()).isEmpty();
            guide.add(Map.of("flaw", "verbose"), Set.of(2), Optional.empty());
            assertThat(take(guide, 1).get(0).shape().settings()).containsEntry("flaw", "verbose");
        }
    }

    private static List<Proposal> take(TourGuide guide, int count) {
        return Stream.generate(() -> guide.propose(DRAWN, () -> DRAWN, new SplittableRandom(1)))
                .flatMap(Optional::stream)
                .limit(count)
                .toList();
    }

    @Test
    void manyRunbooksDoNotCrowdOutTheOtherTours() throws IOException {
        ToyStore system = new ToyStore() {
            @Override
            public Map<String, List<Task>> runbooks() {
                List<Task> tasks = List.of(new Task(new Request.Maintain("vacuum"), true));
                return Map.of("a", tasks, "b", tasks, "c", tasks, "d", tasks);
            }
        };
        try (EpisodePool pool = new EpisodePool(system, Optional.empty(), 1)) {
            TourGuide guide = new TourGuide(pool, OptionalInt.empty(), TourIndex.EMPTY);

            guide.aimAt(Set.of(new SourceFunction("store/Cleaner", "pause")), false);

            assertThat(idsOf(take(guide, 6))).containsExactly("a", "b", "c", "replicate", "d", "diverge");
        }
    }

    @Test
    void onlyARepeatHasDetours() throws IOException {
        try (EpisodePool pool = new EpisodePool(new OperatedStore(), Optional.empty(), 1)) {
            TourGuide guide = new TourGuide(pool, OptionalInt.empty(), INDEX);

            assertThat(take(guide, guide.openingLength())).noneMatch(Proposal::detours);
            assertThat(take(guide, guide.openingLength())).allMatch(Proposal::detours);
        }
    }

    @Test
    void needsRunbooksAndThreeVoters() throws IOException {
        assertThat(toursOf(new ToyStore(), OptionalInt.empty())).isEmpty();
        assertThat(toursOf(new OperatedStore(), OptionalInt.of(2))).isEmpty();
    }

    private static List<Integer> toursOf(ToyStore system, OptionalInt voters) throws IOException {
        try (EpisodePool pool = new EpisodePool(system, Optional.empty(), 1)) {
            TourGuide guide = new TourGuide(pool, voters, INDEX);
            List<Integer> indexes = new ArrayList<>();
            for (int index = 0; index < 50; index++) {
                if (guide.propose(DRAWN, () -> DRAWN, new SplittableRandom(1)).isPresent()) {
                    indexes.add(index);
                }
            }
            return indexes;
        }
    }
}
