package io.schism.explore.internal.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.core.spi.verdict.StatusRule;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.episode.Stepper;
import io.schism.lockstep.spi.engine.pool.Cutoff;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.lockstep.toy.PrimaryBackup;
import io.schism.lockstep.toy.ToyStore;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.Status;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScheduleTrialsTest {
    private final List<Episode> ofReference = new ArrayList<>();

    private record Result(Hit shrunk, boolean isNew) {}

    @Test
    void aMessageLoopIsNewAndShrunk() throws IOException {
        Result result = compareBuilds("resending", "none", "read n1", "write n1", "settle");

        assertThat(result.isNew()).isTrue();
        assertThat(result.shrunk().steps()).map(ScheduleStep::toString).containsExactly("write n1", "settle");
        assertThat(result.shrunk().episode().counts().steps().get(StepKind.DELIVER))
                .isGreaterThan(5_000);
    }

    /** A timer ends the exchange of the reference. */
    @Test
    void aBriefLoopOfTheReferenceDoesNotHideAnEndlessOne() throws IOException {
        Result result = compareBuilds("resending", "resending-briefly", "write n1", "settle");

        assertThat(result.isNew()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"ignoring, settle", "ignoring, heal", "mute-write, settle"})
    void aStallIsNewAndShrunk(String flaw, String check) throws IOException {
        Result result = compareBuilds(flaw, "none", "read n1", "write n1", check);

        assertThat(result.isNew()).isTrue();
        assertThat(result.shrunk().steps()).map(ScheduleStep::toString).doesNotContain("read n1");
    }

    @Test
    void theReferencePlaysMoreSeedsIfTheyChangeItsOutput() throws IOException {
        assertThat(compareToys("none", ToyBuilds.script("write write write read"))
                        .isNew())
                .isTrue();
        int withIrrelevantSeeds = ofReference.size();
        ofReference.clear();

        assertThat(compareToys("dice", ToyBuilds.script("write write write read"))
                        .isNew())
                .isTrue();
        assertThat(ofReference.size()).isGreaterThanOrEqualTo(withIrrelevantSeeds + 3);
    }

    /** The tested build has a stale read after three writes.  */
    private Result compareToys(String referenceFlaw, Stepper.Script steps) throws IOException {
        try (ToyBuilds builds = new ToyBuilds("toy-store", "stale", referenceFlaw)) {
            Episode episode = builds.tested.runFresh(ToyBuilds.SHAPE, steps);
            return shrinkAndPlay(
                    builds.system,
                    builds.tested,
                    builds.reference,
                    Hit.of(episode, episode.violations().get(0)));
        }
    }

    private Result compareBuilds(String flaw, String referenceFlaw, String... steps) throws IOException {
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
            return shrinkAndPlay(system, tested, reference, hit);
        }
    }

    private Result shrinkAndPlay(ToyStore system, EpisodePool tested, Reference reference, Hit hit) throws IOException {
        reference.observe(ofReference::add);
        Catalog catalog = new Catalog(system, tested, reference, false);
        Cutoff never = new Cutoff(() -> true);
        Hit shrunk = new FailureShrinker(tested, reference, catalog, new ReferenceFailures(reference, catalog), never)
                .shrink(hit, never);
        ReferenceEvidence trials = new ScheduleTrials(tested, reference, catalog, never).play(shrunk, 1, never);
        return new Result(shrunk, StatusRule.of(trials) == Status.NEW);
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
