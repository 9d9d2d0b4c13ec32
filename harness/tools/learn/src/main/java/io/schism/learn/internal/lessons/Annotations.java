package io.schism.learn.internal.lessons;

import io.schism.checkers.UsageException;
import io.schism.checkers.Verdict;
import io.schism.core.spi.run.LockStepService.State;
import io.schism.learn.internal.lessons.Commentary.Remark;
import io.schism.learn.internal.lessons.Recordings.Recorded;
import io.schism.learn.internal.lessons.Storyboard.Breach;
import java.util.List;
import java.util.function.BiPredicate;

/**
 * The comments of a schedule that {@code schism play} continues. They hold up to the first step that the user has
 * replaced. The sentences already end where the servers depart from the recording, as another release may. Immutable.
 */
public final class Annotations {
    private final Commentary commentary;

    /**
     * What the page shows of a lesson.
     *
     * @param remarks the sentences that tell the story
     * @param entries the marks that name log entries
     * @param breaches the lesson's requirements that the episode does not meet
     * @param verdict that of the checkers, or invalid if there is a breach
     * @param departure the first step to which the servers react otherwise, if that leaves out a sentence; otherwise 0
     */
    public record Shown(
            List<Remark> remarks, List<Mark> entries, List<Breach> breaches, Verdict verdict, int departure) {}

    /**
     * Reads the comments of a schedule, which need not have any.
     *
     * @throws UsageException if a mark is malformed; the message names its line
     */
    public Annotations(String schedule, String language) {
        commentary = Commentary.of(schedule, language);
    }

    /** Returns the step at which the page opens: that of the question, or else the last. */
    public int start() {
        return commentary.question().orElse(commentary.steps().size());
    }

    /**
     * Returns what to show with an episode.
     *
     * @throws UsageException if a requirement cannot be checked; the message names the line of a mark
     */
    public Shown shownWith(State episode) {
        Commentary valid = validFor(episode.steps());
        Recorded recorded = new Recorded(
                episode.software(), episode.recording(), episode.verdict(), episode.moments(), episode.calls());
        List<Breach> breaches = valid.marks(Mark.Kind.REQUIRE).isEmpty()
                ? List.of()
                : Storyboard.breaches(valid, new RecordedFacts(valid, recorded).all());
        return new Shown(
                valid.remarks(),
                valid.marks(Mark.Kind.ENTRY),
                breaches,
                breaches.isEmpty() ? episode.verdict() : Verdict.INVALID,
                departure(episode.steps()));
    }

    /** Returns the lines of a schedule file for the played steps, with the comments that hold for them. */
    public String annotate(List<String> played) {
        List<Remark> comments = validFor(played).comments();
        StringBuilder text = new StringBuilder();
        for (int step = 0; step <= played.size(); step++) {
            if (step > 0) {
                text.append(played.get(step - 1)).append('\n');
            }
            for (Remark comment : comments) {
                if (comment.step() == step) {
                    text.append(comment.text()).append('\n');
                }
            }
        }
        return text.toString();
    }

    /** Returns the comments that hold for the steps that have applied, each of which has its recording. */
    Commentary validFor(List<String> played) {
        return commentary.upTo(sameSteps(played), sameEffects(played));
    }

    /** Returns the {@link Shown#departure}. A step that the user has replaced is none. */
    int departure(List<String> played) {
        int told = sameEffects(played);
        boolean silenced =
                told < sameSteps(played) && commentary.remarks().stream().anyMatch(remark -> remark.step() > told);
        return silenced ? told + 1 : 0;
    }

    private int sameSteps(List<String> played) {
        return commonPrefix(played, (line, written) -> step(line).equals(step(written)));
    }

    private int sameEffects(List<String> played) {
        return commonPrefix(
                played,
                (line, written) -> step(line).equals(step(written))
                        && (effect(written).isEmpty() || effect(line).equals(effect(written))));
    }

    private int commonPrefix(List<String> played, BiPredicate<String, String> same) {
        List<String> steps = commentary.steps();
        int count = 0;
        while (count < Math.min(steps.size(), played.size()) && same.test(played.get(count), steps.get(count))) {
            count++;
        }
        return count;
    }

    private static String step(String line) {
        return line.split("->", 2)[0].strip();
    }

    private static String effect(String line) {
        return line.contains("->") ? line.split("->", 2)[1].strip() : "";
    }
}
