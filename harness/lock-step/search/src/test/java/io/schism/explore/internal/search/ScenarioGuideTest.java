package io.schism.explore.internal.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.explore.internal.policy.ChoicePlayer;
import io.schism.explore.internal.policy.LockStepScenario;
import io.schism.explore.internal.search.SearchGuide.Proposal;
import io.schism.lockstep.spi.change.SourceFunction;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.lockstep.toy.PrimaryBackup;
import io.schism.lockstep.toy.ToyStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ScenarioGuideTest {
    private static final ClusterShape DRAWN = new ClusterShape(5, 1, false, Map.of());

    @Test
    void opensWithScenariosAndThenLeavesMostEpisodesRandom() throws IOException {
        int count = idsOf(new ToyStore(), true).size();
        List<Integer> positions = scenariosOf(new ToyStore(), OptionalInt.empty());

        assertThat(positions.subList(0, count))
                .isEqualTo(IntStream.range(0, count).boxed().toList());
        assertThat(positions.get(2 * count - 1)).isBetween(2 * count, 3 * count);
        assertThat(positions).filteredOn(position -> position >= 80).hasSize(4);
    }

    @Test
    void looksForRacesEarlierAndMoreOftenIfTheChangeAltersSynchronization() throws IOException {
        List<String> ordinary = openingWithPreemption(false);
        List<String> altered = openingWithPreemption(true);

        assertThat(altered.indexOf("races")).isNotNegative().isLessThan(ordinary.indexOf("races"));
        assertThat(Collections.frequency(altered, "races")).isGreaterThan(Collections.frequency(ordinary, "races"));
    }

    private static List<String> openingWithPreemption(boolean altersSynchronization) throws IOException {
        ToyStore preempted = new ToyStore() {
            @Override
            public List<String> preemptedClasses() {
                return List.of(ToyStore.Server.class.getName());
            }
        };
        try (EpisodePool pool = new EpisodePool(preempted, Optional.empty(), 1)) {
            ScenarioGuide guide = new ScenarioGuide(pool, OptionalInt.empty());
            guide.aimAt(Set.of(new SourceFunction("store/Cleaner", "clean")), altersSynchronization);
            return idsOf(take(guide, guide.openingLength()));
        }
    }

    private static List<String> idsOf(List<Proposal> proposals) {
        return proposals.stream()
                .map(proposal -> proposal.scenario().orElseThrow().id)
                .toList();
    }

    /** A broken build can leave a scenario with any roles. Here it has neither a visible leader nor a follower. */
    @Test
    void everyScenarioCopesWithMissingRoles() throws IOException {
        try (EpisodePool pool = new EpisodePool(new ToyStore(), Optional.empty(), 1)) {
            pool.open(Optional.of(pool.servers(Map.of())));
            for (LockStepScenario scenario :
                    LockStepScenario.allOf(pool.servers(Map.of()), OptionalInt.empty(), true, true)) {
                assertThat(pool.run(
                                new ClusterShape(1, 0, true, Map.of()),
                                cluster -> scenario.play(new ChoicePlayer(cluster), new SplittableRandom(1), true),
                                () -> true))
                        .as(scenario.id)
                        .hasValueSatisfying(
                                episode -> assertThat(episode.stuck()).isEmpty());
            }
        }
    }

    @Test
    void repeatsFirstTheScenarioThatRanAChangedLine() throws IOException {
        try (EpisodePool pool = new EpisodePool(new ToyStore(), Optional.empty(), 1)) {
            ScenarioGuide guide = new ScenarioGuide(pool, OptionalInt.empty());
            List<Proposal> opening = take(guide, guide.openingLength());
            guide.add(Map.of(), Set.of(7), opening.get(3).scenario());

            assertThat(opening).extracting(Proposal::scenario).doesNotHaveDuplicates();
            assertThat(take(guide, 3))
                    .extracting(Proposal::scenario)
                    .containsOnly(opening.get(3).scenario());
            assertThat(take(guide, 1).get(0).scenario())
                    .isEqualTo(opening.get(0).scenario());
        }
    }

    @Test
    void adoptsTheSettingsThatRanALineWhichTheOpeningMissed() throws IOException {
        try (EpisodePool pool = new EpisodePool(new ToyStore(), Optional.empty(), 1)) {
            ScenarioGuide guide = new ScenarioGuide(pool, OptionalInt.empty());
            take(guide, guide.openingLength()).forEach(scenario -> guide.add(Map.of(), Set.of(1), scenario.scenario()));

            guide.add(Map.of("flaw", "verbose"), Set.of(1), Optional.empty());
            assertThat(take(guide, 1).get(0).shape().settings()).isEmpty();
            guide.add(Map.of("flaw", "verbose"), Set.of(2), Optional.empty());
            assertThat(take(guide, 1).get(0).shape().settings()).containsEntry("flaw", "verbose");
        }
    }

    private static List<Proposal> take(ScenarioGuide guide, int count) {
        return Stream.generate(() -> guide.propose(DRAWN, () -> DRAWN, new SplittableRandom(1)))
                .flatMap(Optional::stream)
                .limit(count)
                .toList();
    }

    @Test
    void onlyARepeatHasDisruptions() throws IOException {
        try (EpisodePool pool = new EpisodePool(new ToyStore(), Optional.empty(), 1)) {
            ScenarioGuide guide = new ScenarioGuide(pool, OptionalInt.empty());

            assertThat(take(guide, guide.openingLength())).noneMatch(Proposal::disruptions);
            assertThat(take(guide, guide.openingLength())).allMatch(Proposal::disruptions);
        }
    }

    @Test
    void needsThreeVoters() throws IOException {
        assertThat(scenariosOf(new ToyStore(), OptionalInt.of(2))).isEmpty();
    }

    @Test
    void selectsOnlyWhatASystemSupportsAndGuarantees() throws IOException {
        PrimaryBackup withoutGuarantees = new PrimaryBackup() {
            @Override
            public Set<Guarantee> guarantees() {
                return Set.of();
            }
        };

        assertThat(idsOf(new ToyStore(), true))
                .contains("replicate", "crash-append")
                .doesNotContain("promote", "shrink");
        assertThat(idsOf(new ToyStore(), false)).contains("lose-power").doesNotContain("crash-append", "tear-writes");
        assertThat(idsOf(withoutGuarantees, true)).contains("promote").doesNotContain("shrink", "fail-reads");
        assertThat(idsOf(new PrimaryBackup(), true))
                .contains("promote", "shrink", "fail-reads")
                .doesNotHaveDuplicates();
    }

    @Test
    void demandsNoGuaranteeThatASystemLacks() throws IOException {
        try (EpisodePool pool = new EpisodePool(new ToyStore(), Optional.empty(), 1)) {
            pool.open(Optional.of(pool.servers(Map.of())));
            for (LockStepScenario scenario :
                    LockStepScenario.allOf(pool.servers(Map.of()), OptionalInt.empty(), true, true)) {
                Episode episode = pool.run(
                                new ClusterShape(1, 0, true, Map.of()),
                                cluster -> scenario.play(new ChoicePlayer(cluster), new SplittableRandom(1), false),
                                () -> true)
                        .orElseThrow();

                assertThat(episode.steps())
                        .as(scenario.id)
                        .extracting(ScheduleStep::kind)
                        .doesNotContain(StepKind.ADMINISTER, StepKind.CHECK_FAILOVER, StepKind.CHECK_STABILITY);
            }
        }
    }

    private static List<String> idsOf(ToyStore system, boolean hasCrashPoints) throws IOException {
        try (EpisodePool pool = new EpisodePool(system, Optional.empty(), 1)) {
            return LockStepScenario.allOf(pool.servers(Map.of()), OptionalInt.empty(), true, hasCrashPoints).stream()
                    .map(scenario -> scenario.id)
                    .toList();
        }
    }

    private static List<Integer> scenariosOf(ToyStore system, OptionalInt voters) throws IOException {
        try (EpisodePool pool = new EpisodePool(system, Optional.empty(), 1)) {
            ScenarioGuide guide = new ScenarioGuide(pool, voters);
            List<Integer> indexes = new ArrayList<>();
            for (int index = 0; index < 100; index++) {
                if (guide.propose(DRAWN, () -> DRAWN, new SplittableRandom(1)).isPresent()) {
                    indexes.add(index);
                }
            }
            return indexes;
        }
    }
}
