package io.schism.learn.internal.lessons;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.learn.internal.lessons.Experiment.ClusterRun;
import io.schism.learn.internal.lessons.Experiment.ExperimentOutcome;
import io.schism.learn.internal.lessons.Experiment.RequiredEvent;
import io.schism.learn.internal.lessons.Lesson.Prediction;
import io.schism.learn.internal.lessons.Lesson.Remedy;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Tests the flow of a lesson with scripted experiment outcomes. */
class PlaythroughTest {
    private static final Experiment BROKEN = new ClusterRun(
            TestSpec.EMPTY.with(TestKey.WORKLOAD, "broken"),
            List.of(),
            RequiredEvent.FAULTS,
            ExperimentOutcome.INVALID);
    private static final Experiment STILL_BROKEN = new ClusterRun(
            TestSpec.EMPTY.with(TestKey.WORKLOAD, "still broken"),
            List.of(),
            RequiredEvent.FAULTS,
            ExperimentOutcome.INVALID);
    private static final Experiment FIXED = new ClusterRun(
            TestSpec.EMPTY.with(TestKey.WORKLOAD, "fixed"), List.of(), RequiredEvent.FAULTS, ExperimentOutcome.VALID);
    private static final Lesson LESSON = new Lesson(
            3,
            List.of(new Prediction("q1", 'b', BROKEN), new Remedy("q2", 'b', List.of(STILL_BROKEN, FIXED))),
            LessonCatalog.builtIn().byNumber(12).texts());
    private static final Phrases ENGLISH = Phrases.in("en");

    private final List<String> output = new ArrayList<>();
    private final List<Experiment> experimentsRun = new ArrayList<>();
    private UnaryOperator<ChoiceOrder> shuffle = UnaryOperator.identity();

    @Test
    void awardsPointForEachCorrectAnswer() {
        Playthrough.Result result = play("bb", ExperimentOutcome.INVALID, ExperimentOutcome.VALID);

        assertThat(result).isEqualTo(new Playthrough.Result(true, Optional.of(2)));
        assertThat(experimentsRun).containsExactly(BROKEN, FIXED);
        assertThat(output).contains(ENGLISH.format("right", 'b'), ENGLISH.format("score", 2, 2));
    }

    @Test
    void runsWrongFixAndDeductsPoint() {
        Playthrough.Result result =
                play("bab", ExperimentOutcome.INVALID, ExperimentOutcome.INVALID, ExperimentOutcome.VALID);

        assertThat(result.points()).contains(1);
        assertThat(experimentsRun).containsExactly(BROKEN, STILL_BROKEN, FIXED);
        assertThat(output).contains(ENGLISH.format("choose-again"));
    }

    @Test
    void mapsShuffledLabelsBackToTheirChoices() {
        shuffle = order -> new ChoiceOrder(order.keys().size() == 3 ? List.of('c', 'a', 'b') : List.of('b', 'a'));

        Playthrough.Result result = play("ca", ExperimentOutcome.INVALID, ExperimentOutcome.VALID);

        assertThat(result.points()).contains(2);
        assertThat(experimentsRun).containsExactly(BROKEN, FIXED);
        assertThat(output).contains(ENGLISH.format("right", 'c')).anyMatch(text -> text.contains("  c  The old list"));
    }

    @Test
    void explainsWhyPredictionIsWrong() {
        play("cb", ExperimentOutcome.INVALID, ExperimentOutcome.VALID);

        assertThat(output).anyMatch(text -> text.startsWith("It was b.") && text.contains("cross the partition"));
    }

    @Test
    void scoreIsNeverNegative() {
        Playthrough.Result result = play(
                "aaab",
                ExperimentOutcome.INVALID,
                ExperimentOutcome.INVALID,
                ExperimentOutcome.INVALID,
                ExperimentOutcome.VALID);

        assertThat(result.points()).contains(0);
    }

    @Test
    void retriesInconclusiveRun() {
        Playthrough.Result result = play(
                "bb",
                ExperimentOutcome.VALID,
                ExperimentOutcome.INCONCLUSIVE,
                ExperimentOutcome.INVALID,
                ExperimentOutcome.VALID);

        assertThat(result.reproduced()).isTrue();
        assertThat(experimentsRun).containsExactly(BROKEN, BROKEN, BROKEN, FIXED);
        assertThat(output.stream().filter(ENGLISH.format("again")::equals)).hasSize(2);
    }

    @Test
    void reportsWhenProblemIsNotReproduced() {
        Playthrough.Result result = play(
                "b",
                ExperimentOutcome.VALID,
                ExperimentOutcome.VALID,
                ExperimentOutcome.VALID,
                ExperimentOutcome.VALID);

        assertThat(result).isEqualTo(new Playthrough.Result(false, Optional.empty()));
        assertThat(experimentsRun).hasSize(Playthrough.MAX_ATTEMPTS);
        assertThat(output)
                .contains(ENGLISH.format("not-shown", Playthrough.MAX_ATTEMPTS))
                .doesNotContain(ENGLISH.format("right", 'b'));
    }

    /**
     * An experiment that is unexpectedly invalid must not be retried, because a valid retry would hide a real
     * violation.
     */
    @Test
    void doesNotRetryUnexpectedViolation() {
        Playthrough.Result result = play("bb", ExperimentOutcome.INVALID, ExperimentOutcome.INVALID);

        assertThat(result.reproduced()).isFalse();
        assertThat(experimentsRun).containsExactly(BROKEN, FIXED);
        assertThat(output).contains(ENGLISH.format("not-expected"));
    }

    @Test
    void countsNoPointsWhenNonInteractive() {
        Playthrough.Result result = play("", ExperimentOutcome.INVALID, ExperimentOutcome.VALID);

        assertThat(result).isEqualTo(new Playthrough.Result(true, Optional.empty()));
        assertThat(experimentsRun).containsExactly(BROKEN, FIXED);
    }

    /** Plays the lesson with the given answers (empty for non-interactive) and experiment outcomes, in order. */
    private Playthrough.Result play(String answers, ExperimentOutcome... outcomes) {
        Deque<ExperimentOutcome> next = new ArrayDeque<>(List.of(outcomes));
        return new Playthrough(
                        LESSON,
                        ENGLISH,
                        new ScriptedLearner(answers, output),
                        (experiment, attempt) -> {
                            experimentsRun.add(experiment);
                            return new LessonResult(next.remove(), List.of(), Optional.empty(), Optional.empty());
                        },
                        shuffle)
                .play();
    }
}
