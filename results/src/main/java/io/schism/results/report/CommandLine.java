package io.schism.results.report;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Formats commands for a POSIX shell. */
public final class CommandLine {
    /** A subcommand with the options and name-like arguments around it; the next plain word ends it. */
    private static final Pattern EMBEDDED = Pattern.compile(
            "\\./schism(?: --\\S+ \\S+)* [a-z]+(?: --[\\w-]+(?: [^-\\s]\\S*)?| [\\w.]*[-/\\d][\\w./-]*)*");

    private static final Pattern PART = Pattern.compile("(?:" + EMBEDDED + "|[^ ])++");

    private CommandLine() {}

    /** Joins the arguments, quoting those that contain shell metacharacters. */
    public static String of(List<String> arguments) {
        return arguments.stream().map(CommandLine::quote).collect(Collectors.joining(" "));
    }

    private static String quote(String argument) {
        return argument.matches("[A-Za-z0-9_@%+=:,./-]+") ? argument : "'" + argument.replace("'", "'\\''") + "'";
    }

    /** Returns whether the character at {@code index} is inside a {@code ./schism} command quoted in prose. */
    public static boolean isInsideCommand(String text, int index) {
        return EMBEDDED.matcher(text).results().anyMatch(found -> found.start() < index && index < found.end());
    }

    /** Splits prose at spaces for wrapping, but keeps each {@code ./schism} command in one piece. */
    public static List<String> unbreakableParts(String text) {
        return PART.matcher(text).results().map(MatchResult::group).toList();
    }
}
