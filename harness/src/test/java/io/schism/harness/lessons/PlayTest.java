package io.schism.harness.lessons;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.harness.lessons.Experiment.OnServers;
import io.schism.harness.lessons.Experiment.Outcome;
import io.schism.harness.lessons.Experiment.Sign;
import io.schism.harness.lessons.Lesson.Prediction;
import io.schism.harness.lessons.Lesson.Remedy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Tests the flow of a lesson with scripted experiment outcomes. */
class PlayTest {
    private static final Experiment BROKEN = new OnServers("broken", Sign.FAULTS, Outcome.INVALID);
    private static final Experiment STILL_BROKEN = new OnServers("still broken", Sign.FAULTS, Outcome.INVALID);
    private static final Experiment MENDED = new OnServers("fixed", Sign.FAULTS, Outcome.VALID);
    private static final Lesson LESSON = new Lesson(
            3,
            1,
            List.of(new Prediction("predict", 'b', BROKEN), new Remedy("fix", 'b', List.of(STILL_BROKEN, MENDED))));
    private static final Phrases ENGLISH = Phrases.in("en");

    private final List<String> read = new ArrayList<>();
    private final List<Experiment> tried = new ArrayList<>();
    private UnaryOperator<ChoiceOrder> shuffle = UnaryOperator.identity();

    @Test
    void countsAPointForEachRightAnswer() {
        Play.Result result = play("bb", Outcome.INVALID, Outcome.VALID);

        assertThat(result).isEqualTo(new Play.Result(true, Optional.of(2)));
        assertThat(tried).containsExactly(BROKEN, MENDED);
        assertThat(read).contains(ENGLISH.say("right", 'b'), ENGLISH.say("score", 2, 2));
    }

    @Test
    void triesARemedyThatDoesNotHelpAndTakesAPointForIt() {
        Play.Result result = play("bab", Outcome.INVALID, Outcome.INVALID, Outcome.VALID);

        assertThat(result.points()).contains(1);
        assertThat(tried).containsExactly(BROKEN, STILL_BROKEN, MENDED);
        assertThat(read).contains(ENGLISH.say("choose-again"));
    }

    @Test
    void mapsShuffledLabelsBackToTheirChoices() {
        shuffle = order -> new ChoiceOrder(order.keys().size() == 3 ? List.of('c', 'a', 'b') : List.of('b', 'a'));

        Play.Result result = play("ca", Outcome.INVALID, Outcome.VALID);

        assertThat(result.points()).contains(2);
        assertThat(tried).containsExactly(BROKEN, MENDED);
        assertThat(read).contains(ENGLISH.say("right", 'c')).anyMatch(text -> text.contains("  c  Version 7"));
    }

    @Test
    void neverGoesBelowNoPoints() {
        Play.Result result = play("aaab", Outcome.INVALID, Outcome.INVALID, Outcome.INVALID, Outcome.VALID);

        assertThat(result.points()).contains(0);
    }

    @Test
    void repeatsARunThatShowedNothing() {
        Play.Result result = play("bb", Outcome.VALID, Outcome.NOTHING, Outcome.INVALID, Outcome.VALID);

        assertThat(result.shown()).isTrue();
        assertThat(tried).containsExactly(BROKEN, BROKEN, BROKEN, MENDED);
        assertThat(read.stream().filter(ENGLISH.say("again")::equals)).hasSize(2);
    }

    @Test
    void saysSoWhenNothingCouldBeShown() {
        Play.Result result = play("b", Outcome.VALID, Outcome.VALID, Outcome.VALID, Outcome.VALID);

        assertThat(result).isEqualTo(new Play.Result(false, Optional.empty()));
        assertThat(tried).hasSize(Play.ATTEMPTS);
        assertThat(read).contains(ENGLISH.say("not-shown", Play.ATTEMPTS)).doesNotContain(ENGLISH.say("right", 'b'));
    }

    /** A retry could hide a real violation. */
    @Test
    void doesNotRepeatAMendedRunThatIsInvalid() {
        Play.Result result = play("bb", Outcome.INVALID, Outcome.INVALID);

        assertThat(result.shown()).isFalse();
        assertThat(tried).containsExactly(BROKEN, MENDED);
        assertThat(read).contains(ENGLISH.say("not-expected"));
    }

    @Test
    void countsNoPointsWhenNobodyIsAsked() {
        Play.Result result = play("", Outcome.INVALID, Outcome.VALID);

        assertThat(result).isEqualTo(new Play.Result(true, Optional.empty()));
        assertThat(tried).containsExactly(BROKEN, MENDED);
    }

    /** Plays the lesson with the given answers (empty for non-interactive) and experiment outcomes, in order. */
    private Play.Result play(String answers, Outcome... outcomes) {
        Deque<Outcome> next = new ArrayDeque<>(List.of(outcomes));
        return new Play(
                        LESSON,
                        ENGLISH,
                        new Scripted(answers, read),
                        (experiment, attempt) -> {
                            tried.add(experiment);
                            return LessonResult.of(next.remove(), List.of());
                        },
                        shuffle)
                .play();
    }
}
