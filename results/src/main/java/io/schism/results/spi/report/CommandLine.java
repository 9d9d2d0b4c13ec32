package io.schism.results.spi.report;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Formats commands for a POSIX shell. */
public final class CommandLine {
    /**
     * Matches a {@code schism} command within prose: the subcommand, its options, and arguments that look like ids or
     * paths. The first ordinary word ends the match.
     */
    private static final Pattern EMBEDDED = Pattern.compile(
            "\\bschism(?: --\\S+ \\S+)* [a-z]+(?: --[\\w-]+(?: [^-\\s]\\S*)?| [\\w.]*[-/\\d][\\w./-]*)*");

    /** The last digit of a number and the unit that follows it. */
    private static final String QUANTITY = "\\d (?:ns|µs|ms|s|min|h|%|[KMG]i?B|kB|bytes?)(?![\\w-])";

    private static final Pattern UNBREAKABLE = Pattern.compile(EMBEDDED + "|" + QUANTITY);
    private static final Pattern PART = Pattern.compile("(?:" + UNBREAKABLE + "|[^ ])++");

    private CommandLine() {}

    /**
     * Returns the name under which the user calls Schism, such as {@code ./schism} in a clone or {@code schism} if it is
     * on the {@code PATH}. The launcher script sets it. It is not quoted.
     */
    public static String launcher() {
        return System.getProperty("schism.launcher", "./schism");
    }

    /** Returns a command that runs Schism with the given arguments, ready to be pasted into the user's shell. */
    public static String schism(List<String> arguments) {
        return quote(launcher()) + " " + of(arguments);
    }

    /** Joins the arguments, quoting those that contain shell metacharacters. */
    public static String of(List<String> arguments) {
        return arguments.stream().map(CommandLine::quote).collect(Collectors.joining(" "));
    }

    private static String quote(String argument) {
        return argument.matches("[A-Za-z0-9_@%+=:,./-]+") ? argument : "'" + argument.replace("'", "'\\''") + "'";
    }

    /** Returns whether a line break before {@code index} would split a {@code schism} command or a quantity. */
    public static boolean isUnbreakable(String text, int index) {
        return UNBREAKABLE.matcher(text).results().anyMatch(found -> found.start() < index && index < found.end());
    }

    /** Splits prose at spaces for wrapping, but never within a {@code schism} command or before a number's unit. */
    public static List<String> unbreakableParts(String text) {
        return PART.matcher(text).results().map(MatchResult::group).toList();
    }
}
