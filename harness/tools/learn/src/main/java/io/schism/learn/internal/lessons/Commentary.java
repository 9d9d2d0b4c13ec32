package io.schism.learn.internal.lessons;

import io.schism.checkers.UsageException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A lesson's schedule and what its comments say. Each concerns the moment after the step above it. Immutable.
 *
 * @param steps the lines of the steps, with their recordings
 * @param remarks the sentences that tell the story
 * @param marks the comments that start with {@code #:}
 * @param comments all comments as they were written, in every language
 */
record Commentary(List<String> steps, List<Remark> remarks, List<Mark> marks, List<Remark> comments) {
    private static final Pattern TRANSLATION = Pattern.compile("# ([a-z]{2}): (.+)");
    private static final Pattern STORY = Pattern.compile("#(?!:)|#:\\s*expect\\s");
    private static final Pattern HEADER = Pattern.compile("(system|cluster|set|old)\\s.*");

    /** A sentence, and the number of steps above it. */
    record Remark(int step, String text) {}

    /**
     * Reads what follows the header, in a language as far as it is translated.
     *
     * @throws UsageException if a mark is malformed; the message names its line
     */
    static Commentary of(String schedule, String language) {
        List<String> steps = new ArrayList<>();
        List<Remark> remarks = new ArrayList<>();
        List<Mark> marks = new ArrayList<>();
        List<Remark> comments = new ArrayList<>();
        List<String> lines = schedule.lines().map(String::strip).toList();
        boolean begun = false;
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            Matcher translation = TRANSLATION.matcher(line);
            boolean header = HEADER.matcher(line).matches();
            begun |= header;
            if (!begun || header || line.isEmpty()) {
                continue;
            }
            if (!line.startsWith("#")) {
                steps.add(line);
                continue;
            }
            comments.add(new Remark(steps.size(), line));
            if (line.startsWith("#:")) {
                marks.add(Mark.parse(i + 1, steps.size(), line.substring("#:".length())));
            } else if (!translation.matches()) {
                remarks.add(new Remark(steps.size(), line.substring(1).strip()));
            } else if (translation.group(1).equals(language) && !remarks.isEmpty()) {
                remarks.set(remarks.size() - 1, new Remark(steps.size(), translation.group(2)));
            }
        }
        return new Commentary(steps, remarks, marks, comments);
    }

    /** Returns what concerns the first steps. The sentences, and the marks that back them, end at step {@code told}. */
    Commentary upTo(int last, int told) {
        return new Commentary(
                steps.subList(0, last),
                remarks.stream().filter(remark -> remark.step() <= told).toList(),
                marks.stream()
                        .filter(mark -> mark.step() <= (mark.kind() == Mark.Kind.EXPECT ? told : last))
                        .toList(),
                comments.stream()
                        .filter(comment ->
                                comment.step() <= (STORY.matcher(comment.text()).lookingAt() ? told : last))
                        .toList());
    }

    /** Returns the last step that the learner sees before answering, if the schedule marks it. */
    OptionalInt question() {
        return marks(Mark.Kind.QUESTION).stream().mapToInt(Mark::step).findFirst();
    }

    List<Mark> marks(Mark.Kind kind) {
        return marks.stream().filter(mark -> mark.kind() == kind).toList();
    }

    /** Returns the marks of a kind below one step. */
    List<Mark> marks(Mark.Kind kind, int step) {
        return marks(kind).stream().filter(mark -> mark.step() == step).toList();
    }

    /** Returns the words of a step, counted from 1. The two ends of a link are two words. */
    List<String> words(int step) {
        return step == 0
                ? List.of()
                : List.of(steps.get(step - 1).split("->", 2)[0].split("[\\s>]+"));
    }
}
