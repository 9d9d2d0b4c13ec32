package io.schism.explore.internal.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.lockstep.spi.engine.Episode;
import io.schism.lockstep.spi.engine.EpisodePool;
import io.schism.lockstep.spi.engine.Stepper;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.lockstep.toy.PrimaryBackup;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScheduleTrialsTest {
    private final List<Episode> ofReference = new ArrayList<>();

    @Test
    void aMessageLoopIsNewAndShrunk() throws IOException {
        ScheduleTrials.Result result = compareBuilds("resending", "none", "read n1", "write n1", "settle");

        assertThat(result.sample().showsRise()).isTrue();
        assertThat(result.shrunk().steps()).map(ScheduleStep::toString).containsExactly("write n1", "settle");
        assertThat(result.shrunk().episode().counts().steps().get(StepKind.DELIVER))
                .isGreaterThan(5_000);
    }

    /** A timer ends the exchange of the reference. */
    @Test
    void aBriefLoopOfTheReferenceDoesNotHideAnEndlessOne() throws IOException {
        ScheduleTrials.Result result = compareBuilds("resending", "resending-briefly", "write n1", "settle");

        assertThat(result.reproduced()).isFalse();
        assertThat(result.sample().showsRise()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"ignoring, settle", "ignoring, heal", "mute-write, settle"})
    void aStallIsNewAndShrunk(String flaw, String check) throws IOException {
        ScheduleTrials.Result result = compareBuilds(flaw, "none", "read n1", "write n1", check);

        assertThat(result.sample().showsRise()).isTrue();
        assertThat(result.shrunk().steps()).map(ScheduleStep::toString).doesNotContain("read n1");
    }

    @Test
    void theReferencePlaysMoreSeedsIfTheyChangeItsOutput() throws IOException {
        assertThat(compareToys("none", ToyBuilds.script("write write write read"))
                        .sample()
                        .showsRise())
                .isTrue();
        int withIrrelevantSeeds = ofReference.size();
        ofReference.clear();

        assertThat(compareToys("dice", ToyBuilds.script("write write write read"))
                        .sample()
                        .showsRise())
                .isTrue();
        assertThat(ofReference.size()).isGreaterThanOrEqualTo(withIrrelevantSeeds + 3);
    }

    @ParameterizedTest
    @CsvSource({"tick n1, 100, 4", "tick n1, 600, 604", "park n1 Server.missing:call, 600, 4"})
    void onlyAVeryLongSequentialScheduleStopsShrinkingEarly(String first, int ticks, int remaining) throws IOException {
        List<ScheduleStep> steps = new ArrayList<>(Collections.nCopies(ticks, ScheduleStep.parse("tick n1")));
        steps.set(0, ScheduleStep.parse(first));
        Stream.of("write n1", "write n1", "write n1", "read n1")
                .map(ScheduleStep::parse)
                .forEach(steps::add);

        ScheduleTrials.Result result = compareToys("none", Stepper.Script.of(steps));

        assertThat(result.sample().showsRise()).isTrue();
        assertThat(result.shrunk().steps()).hasSize(remaining);
    }

    /** The tested build has a stale read after three writes. There is time for shrinking, but not for polishing. */
    private ScheduleTrials.Result compareToys(String referenceFlaw, Stepper.Script steps) throws IOException {
        try (ToyBuilds builds = new ToyBuilds("toy-store", "stale", referenceFlaw)) {
            Episode episode = builds.tested.runFresh(ToyBuilds.SHAPE, steps);
            Reference.ReferenceReplay replay = builds.reference.replay(episode);
            builds.reference.observe(ofReference::add);
            Catalog catalog = new Catalog(builds.system, builds.tested, builds.reference);
            return new ScheduleTrials(builds.tested, builds.reference, catalog, 1, () -> true, () -> false, () -> true)
                    .compare(Hit.of(episode, episode.violations().get(0)), replay, trial -> false);
        }
    }

    private ScheduleTrials.Result compareBuilds(String flaw, String referenceFlaw, String... steps) throws IOException {
        PrimaryBackup system = store(flaw);
        try (EpisodePool tested = new EpisodePool(system, Optional.empty(), 1);
                Reference reference = new Reference(store(referenceFlaw), Optional.empty(), Map.of(), Map.of())) {
            tested.open(Optional.empty());
            reference.open(3);
            Episode episode = tested.runFresh(
                    new ClusterShape(3, 0, false, Map.of()),
                    Stepper.Script.of(Stream.of(steps).map(ScheduleStep::parse).toList()));
            Hit hit = Hit.of(
                    episode, episode.violations().get(episode.violations().size() - 1));
            Reference.ReferenceReplay replay = reference.replay(episode);
            reference.observe(ofReference::add);
            Catalog catalog = new Catalog(system, tested, reference);
            return new ScheduleTrials(tested, reference, catalog, 1, () -> true, () -> true, () -> true)
                    .compare(hit, replay, trial -> false);
        }
    }

    private static PrimaryBackup store(String flaw) {
        return new PrimaryBackup() {
            @Override
            protected Map<String, String> settings() {
                return Map.of("flaw", flaw);
            }
        };
    }
}
