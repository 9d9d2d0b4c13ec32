package io.schism.learn.internal.lessons;

import io.schism.checkers.UsageException;
import io.schism.learn.internal.lessons.Commentary.Remark;
import java.util.List;
import java.util.function.BiPredicate;

/**
 * What {@code schism play} shows of a lesson while it continues its schedule. Immutable.
 *
 * @param steps the lines of the schedule's steps, with their recordings
 * @param remarks the sentences that tell the story
 * @param entries the marks that name log entries
 * @param start the step at which the page opens: that of the question, or else the last
 */
public record Annotations(List<String> steps, List<Remark> remarks, List<Mark> entries, int start) {
    /**
     * Reads the comments of a schedule, which need not have any.
     *
     * @throws UsageException if a mark is malformed; the message names its line
     */
    public static Annotations of(String schedule, String language) {
        Commentary commentary = Commentary.of(schedule, language);
        List<String> steps = commentary.steps();
        return new Annotations(
                steps,
                commentary.remarks(),
                commentary.marks(Mark.Kind.ENTRY),
                commentary.question().orElse(steps.size()));
    }

    /**
     * Returns the annotations up to the first step that the user has replaced. The sentences already end where the
     * servers depart from the recording, as another release may.
     *
     * @param played the steps that have applied, each with its recording
     */
    public Annotations validFor(List<String> played) {
        int sameSteps = commonPrefix(played, (line, written) -> step(line).equals(step(written)));
        int sameEffects = commonPrefix(
                played,
                (line, written) -> step(line).equals(step(written))
                        && (effect(written).isEmpty() || effect(line).equals(effect(written))));
        return new Annotations(
                steps.subList(0, sameSteps),
                remarks.stream().filter(remark -> remark.step() <= sameEffects).toList(),
                entries.stream().filter(entry -> entry.step() <= sameSteps).toList(),
                start);
    }

    private int commonPrefix(List<String> played, BiPredicate<String, String> same) {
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
