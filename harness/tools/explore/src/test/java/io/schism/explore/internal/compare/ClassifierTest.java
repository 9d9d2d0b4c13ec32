package io.schism.explore.internal.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.schism.explore.ToyStore;
import io.schism.explore.internal.engine.Episode;
import io.schism.explore.internal.engine.Stepper;
import io.schism.explore.internal.schedule.ClusterShape;
import io.schism.explore.internal.schedule.ScheduleStep;
import io.schism.explore.internal.search.EpisodePool;
import io.schism.explore.internal.search.RandomSearch.Hit;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClassifierTest {
    private static final String LOST_WRITE = "tick write crash read";

    private final List<Classifier> classifiers = new ArrayList<>();

    /** Classifies the steps, which are those of one node; empty unless they have a new failure. */
    private Optional<Hit> classify(String testedFlaw, String referenceFlaw, String kinds) throws IOException {
        Map<String, String> settings = Map.of("flaw", referenceFlaw);
        try (EpisodePool tested = new EpisodePool(new ToyStore(), Optional.empty(), Map.of("flaw", testedFlaw), 1);
                Reference reference = new Reference(new ToyStore(), Optional.empty(), Map.of(), Map.of())) {
            tested.open(Optional.empty());
            reference.open(1);
            List<ScheduleStep> steps = Stream.of(kinds.split(" "))
                    .map(kind -> ScheduleStep.parse(kind.matches("settle|check-logs") ? kind : kind + " n1"))
                    .toList();
            Episode episode = tested.runFresh(new ClusterShape(1, 0, false, settings), Stepper.Script.of(steps));
            if (episode.violations().isEmpty()) {
                return Optional.empty();
            }
            Classifier classifier = new Classifier(tested, reference, () -> () -> true);
            classifiers.add(classifier);
            return classifier.classify(episode, episode.violations());
        }
    }

    @Test
    void aFailureThatTheReferenceLacksIsNewAndShrunk() throws IOException {
        assertThat(classify("amnesia", "none", LOST_WRITE).orElseThrow().steps())
                .map(ScheduleStep::toString)
                .containsExactly("write n1", "crash n1", "read n1");
    }

    @Test
    void aFailureThatTheReferenceHasInTheSameStepIsOld() throws IOException {
        assertThat(classify("amnesia", "amnesia", LOST_WRITE)).isEmpty();

        assertThat(classifiers)
                .extracting(Classifier::oldEpisodes, Classifier::slipped)
                .containsExactly(tuple(1L, 0L));
    }

    @Test
    void anOldBugStaysOldWhenAChangeMovesTheRandomNumbers() throws IOException {
        assertThat(classify("heads", "tails", LOST_WRITE)).isEmpty();
        assertThat(classify("tails", "heads", LOST_WRITE)).isEmpty();

        assertThat(classifiers)
                .extracting(Classifier::oldEpisodes, Classifier::slipped)
                .containsExactly(tuple(1L, 1L));
    }

    @Test
    void anOldBugDoesNotHideANewOneWithTheSameAnomaly() throws IOException {
        Hit hit = classify("amnesia_stale", "amnesia", "write write write read crash read")
                .orElseThrow();

        assertThat(hit.steps())
                .map(ScheduleStep::toString)
                .containsExactly("write n1", "write n1", "write n1", "read n1");
    }

    @Test
    void comparesTheStepsWithinSettleIfTheBuildsSettleDifferently() throws IOException {
        assertThat(classify("amnesia_stale_hesitant", "amnesia", "write write write settle write crash read read")
                        .orElseThrow()
                        .steps())
                .map(ScheduleStep::toString)
                .containsExactly("write n1", "write n1", "write n1", "read n1", "read n1");
    }

    @Test
    void anOldBugThatOnlyALongerSettleReachesStaysOld() throws IOException {
        assertThat(classify("second_hesitant", "second", "write settle")).isEmpty();
        assertThat(classifiers).extracting(Classifier::oldEpisodes).containsExactly(1L);
    }

    @Test
    void aLoggedAssertionIsNewUnlessTheReferenceLogsOneInAnyClass() throws IOException {
        String kinds = "tick write read check-logs";

        assertThat(classify("assert_log", "none", kinds).orElseThrow().steps())
                .map(ScheduleStep::toString)
                .containsExactly("write n1", "check-logs");
        assertThat(classify("assert_log", "assert_log", kinds)).isEmpty();
        assertThat(classify("assert_renamed", "assert_log", kinds)).isEmpty();
        assertThat(classifiers).extracting(Classifier::oldEpisodes).containsExactly(0L, 1L, 1L);
    }

    @Test
    void anotherExceptionThatReplacesALoggedAssertionIsNew() throws IOException {
        assertThat(classify("assert_null", "assert_log", "write check-logs")).isPresent();
    }

    @Test
    void aRenamedAssertionDoesNotHideAnotherOfItsType() throws IOException {
        assertThat(classify("assert_renamed_twice", "assert_log", "write check-logs"))
                .isPresent();
        assertThat(classify("assert_renamed_twice", "assert_log_twice", "write check-logs"))
                .isEmpty();
    }

    @Test
    void rejectsAReferenceThatReplacesNoClass(@TempDir Path empty) {
        assertThatThrownBy(() -> new Reference(new ToyStore(), Optional.of(empty.toString()), Map.of(), Map.of()))
                .hasMessageContainingAll("the reference", "has no class of the library");
    }
}
