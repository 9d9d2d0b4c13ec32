package io.schism.explore.internal.compare;

import static io.schism.explore.internal.compare.ToyBuilds.SHAPE;
import static io.schism.explore.internal.compare.ToyBuilds.script;
import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.json.Json;
import io.schism.explore.RacyStore;
import io.schism.explore.internal.search.EpisodeSource;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.episode.Stepper;
import io.schism.lockstep.spi.engine.pool.Cutoff;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.process.Preemption.Arrival;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.results.spi.store.ComparisonFormats;
import io.schism.results.spi.verdict.ReferenceEvidence;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares a build that has a race with references that never reach the place at which its thread is parked. */
class RaceComparisonTest {
    private static final String SITE = "RacyStore$Racer.readEarly:readLock";
    private static final String PARK = "park n1 " + SITE;
    private static final String UNPARK = "unpark n1 " + SITE;
    private static final List<ScheduleStep> RACE = steps(PARK, "write n1", "write n1", UNPARK, "heal");

    /** Exceeds the mutations that the reference must play before a race can be new. */
    private static final int EPISODES = 100;

    private final AtomicInteger played = new AtomicInteger();
    private boolean altersSynchronization = true;

    /** Whether the run is stopped after {@link #EPISODES}, rather than out of time. */
    private boolean stops;

    private record Outcome(Optional<Suspect> found, ListedFailures listed) {}

    /** Episodes without a race, which also measure the budget. */
    private final class QuietSource implements EpisodeSource {
        @Override
        public Optional<Episode> play(EpisodePool build, long index, BooleanSupplier proceed) throws IOException {
            played.incrementAndGet();
            return build.run(SHAPE, script("write read"), proceed);
        }

        @Override
        public Stepper.Script continuation(long seed) {
            played.incrementAndGet();
            return script("check-logs");
        }
    }

    @Test
    void aRaceThatTheReferenceLacksIsNewOnceTheBudgetIsSpent() throws IOException {
        ReferenceEvidence evidence = compareWith("none").found().orElseThrow().evidence();

        assertThat(evidence.describe()).contains("could not be parked at the same places");
        assertThat(Json.line(ComparisonFormats.stored(evidence))).contains("\"parksDiffered\":true");
        assertThat(ComparisonFormats.read(ComparisonFormats.stored(evidence))).isEqualTo(evidence);
        assertThat(Json.line(ComparisonFormats.stored(ReferenceEvidence.Sampled.PENDING)))
                .doesNotContain("parksDiffered");
    }

    @Test
    void aRaceIsUndecidedWithoutAChangeOfSynchronization() throws IOException {
        altersSynchronization = false;

        Outcome outcome = compareWith("none");

        assertThat(outcome.found()).isEmpty();
        assertThat(outcome.listed().undecidedEpisodes()).isOne();
    }

    @Test
    void aRaceIsUndecidedIfTheSearchIsStopped() throws IOException {
        stops = true;

        Outcome outcome = compareWith("none");

        assertThat(outcome.found()).isEmpty();
        assertThat(outcome.listed().undecidedEpisodes()).isOne();
    }

    @Test
    void aRaceThatTheReferenceHasInAnotherWindowIsOld() throws IOException {
        Outcome outcome = compareWith("race");

        assertThat(outcome.found()).isEmpty();
        assertThat(outcome.listed().oldEpisodes()).isOne();
    }

    @Test
    void aReplayThatRepeatsOneOfTwoParksAtAPlaceHasMissedTheOther() throws IOException {
        try (EpisodePool tested = new EpisodePool(store("window"), Optional.empty(), 1);
                Reference reference = new Reference(store("race"), Optional.empty(), Map.of(), Map.of())) {
            tested.open(Optional.empty());
            reference.open(1);
            Episode twice = tested.runFresh(
                    SHAPE, Stepper.Script.of(steps(PARK, "write n1", PARK, "write n1", UNPARK, "heal")));
            Episode once = tested.runFresh(SHAPE, Stepper.Script.of(RACE));
            Hit hit = Hit.of(twice, twice.violations().get(0));
            Arrival place = once.parks().get(0).stop().arrival();
            assertThat(twice.parks()).map(park -> park.stop().arrival()).containsExactly(place, place);

            assertThat(once.parksMissedOf(twice, hit.step()))
                    .containsExactly(twice.parks().get(1));
            assertThat(OtherWindows.of(hit, reference, once).orElseThrow()).isNotEmpty();
            assertThat(OtherWindows.of(hit, reference, twice).orElseThrow()).isEmpty();
        }
    }

    @Test
    void aScheduleThatIsTooLongHasNoOtherWindows() throws IOException {
        try (EpisodePool tested = new EpisodePool(store("window"), Optional.empty(), 1);
                Reference reference = new Reference(store("race"), Optional.empty(), Map.of(), Map.of())) {
            tested.open(Optional.empty());
            reference.open(1);
            Episode race = tested.runFresh(SHAPE, Stepper.Script.of(RACE));
            Episode replay = reference.replay(race).episode();
            int windows = OtherWindows.of(Hit.of(race, race.violations().get(0)), reference, replay)
                    .orElseThrow()
                    .size();
            List<ScheduleStep> padded = new ArrayList<>(RACE);
            padded.addAll(
                    RACE.size() - 1,
                    Collections.nCopies(OtherWindows.MAX_TOTAL_STEPS / windows, ScheduleStep.parse("tick n1")));
            Episode longRace = tested.runFresh(SHAPE, Stepper.Script.of(padded));

            assertThat(OtherWindows.of(Hit.of(longRace, longRace.violations().get(0)), reference, replay))
                    .isEmpty();
        }
    }

    private static List<ScheduleStep> steps(String... lines) {
        return Stream.of(lines).map(ScheduleStep::parse).toList();
    }

    private Outcome compareWith(String referenceFlaw) throws IOException {
        try (EpisodePool tested = new EpisodePool(store("window"), Optional.empty(), 1);
                Reference reference = new Reference(store(referenceFlaw), Optional.empty(), Map.of(), Map.of())) {
            tested.open(Optional.empty());
            reference.open(1);
            if (altersSynchronization) {
                reference.expectOtherSynchronization();
            }
            Cutoff budget = new Cutoff(() -> played.get() < EPISODES);
            Cutoff running = stops ? budget : new Cutoff(() -> true);
            BuildComparison comparison = new BuildComparison(
                    tested,
                    reference,
                    new Catalog(store("window"), tested, reference, false),
                    new QuietSource(),
                    new BuildComparison.Limits(running, budget, budget, Duration.ofHours(1)),
                    Episode::violations);
            Episode episode = tested.runFresh(SHAPE, Stepper.Script.of(RACE));

            assertThat(comparison.add(episode, episode.violations()))
                    .as("the budget is not spent yet")
                    .isEmpty();
            return new Outcome(comparison.finish(), ListedFailures.of(comparison));
        }
    }

    private static RacyStore store(String flaw) {
        return new RacyStore() {
            @Override
            protected Map<String, String> settings() {
                return Map.of("flaw", flaw);
            }
        };
    }
}
