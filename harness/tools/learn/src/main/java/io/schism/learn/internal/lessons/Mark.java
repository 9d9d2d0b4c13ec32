package io.schism.learn.internal.lessons;

import io.schism.base.InputException;
import io.schism.checkers.UsageException;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A comment in a lesson's schedule that says what to draw or to verify; see {@code docs/how-to/write-a-lesson.md}.
 * Immutable.
 *
 * @param line its line in the file, counted from 1
 * @param step the number of steps above it
 */
record Mark(int line, int step, Kind kind, List<String> arguments) {
    enum Kind {
        QUESTION("", ""),
        SKIP("", ""),
        HIDE("servers", "servers"),
        ENTRY("\\S+ n\\d", "A n1"),
        CLIENT("\\S+", "Anna"),
        DRAW("(account|lock|file|value)( \\S+)+", "account|lock|file|value KEY"),
        CLOCK("\\S+ \\d+ \\d+(\\.\\d+)?", "Anna 20 0.5"),
        PAUSE("\\S+", "Anna"),
        RESUME("\\S+", "Anna"),
        EXPECT("[^ =]+=\\S+( [^ =]+=\\S+)*", "n1.role=leader"),
        REQUIRE("[^ =]+=\\S+", "total=100");

        private final Pattern arguments;
        private final String example;

        Kind(String arguments, String example) {
            this.arguments = Pattern.compile(arguments);
            this.example = example;
        }

        private String id() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Parses the text after {@code #:}, or throws a {@link UsageException}. */
    static Mark parse(int line, int step, String text) {
        List<String> words = List.of(text.strip().split("\\s+"));
        Kind kind = Stream.of(Kind.values())
                .filter(known -> known.id().equals(words.get(0)))
                .findFirst()
                .orElseThrow(() -> new UsageException("line " + line + ": unknown mark; use one of "
                        + Stream.of(Kind.values()).map(Kind::id).collect(Collectors.joining(", "))));
        Mark mark = new Mark(line, step, kind, words.subList(1, words.size()));
        if (!kind.arguments.matcher(String.join(" ", mark.arguments)).matches()) {
            throw mark.error(("the mark has the form #: " + kind.id() + " " + kind.example).strip());
        }
        return mark;
    }

    /** Returns the first argument. */
    String subject() {
        return arguments.get(0);
    }

    InputException error(String problem) {
        return new UsageException("line " + line + ": " + problem);
    }
}
