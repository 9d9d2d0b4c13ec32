package io.schism.learn.internal.lessons;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What the comments of a lesson's schedule say. Each concerns the moment after the step above it. Immutable.
 *
 * @param remarks the sentences that tell the story
 * @param marks the comments that start with {@code #:}, which tell {@code lesson.js} what to draw
 */
record Commentary(List<Comment> remarks, List<Comment> marks) {
    private static final Pattern TRANSLATION = Pattern.compile("# ([a-z]{2}): (.+)");
    private static final Pattern HEADER = Pattern.compile("(system|cluster|set)\\s.*");

    /** A comment, and the number of steps above it. */
    record Comment(int step, String text) {}

    /** Reads the comments that follow the header, in a language as far as they are translated. */
    static Commentary of(String schedule, String language) {
        List<Comment> remarks = new ArrayList<>();
        List<Comment> marks = new ArrayList<>();
        @Nullable Integer steps = null;
        for (String line : schedule.lines().map(String::strip).toList()) {
            Matcher translation = TRANSLATION.matcher(line);
            if (HEADER.matcher(line).matches()) {
                steps = 0;
            }
            if (steps == null || line.isEmpty() || HEADER.matcher(line).matches()) {
                continue;
            }
            if (!line.startsWith("#")) {
                steps++;
            } else if (line.startsWith("#:")) {
                marks.add(new Comment(steps, line.substring("#:".length()).strip()));
            } else if (!translation.matches()) {
                remarks.add(new Comment(steps, line.substring(1).strip()));
            } else if (translation.group(1).equals(language) && !remarks.isEmpty()) {
                remarks.set(remarks.size() - 1, new Comment(steps, translation.group(2)));
            }
        }
        return new Commentary(remarks, marks);
    }
}
