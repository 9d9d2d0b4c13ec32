package io.schism.results.spi.report;

import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.verdict.Failure;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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

    /** A line of a baseline, which users copy. */
    private static final String ENTRY = "- \\{id: [^{}]*}";

    private static final Pattern PART = Pattern.compile("(?:" + EMBEDDED + "|" + QUANTITY + "|" + ENTRY + "|[^ ])++");

    private static final Pattern PLAIN = Pattern.compile("\\d[\\d.]*(ns|us|ms|s|m|h|[kKMGT]B|%)?|on|off|true|false");

    private CommandLine() {}

    /** Returns whether a value is a quantity, a version or a switch, and so can name no program, file or host. */
    public static boolean isPlain(String value) {
        return PLAIN.matcher(value).matches();
    }

    /**
     * Returns the command that replays a run, or its reproducer, on the same build. It repeats whatever could name a
     * program, because {@code schism replay} takes that only from its user.
     */
    public static String replay(RunInfo run, String path) {
        return replayOnSameBuild(run.plugin(), run.test().with(TestKey.SET, run.settings()), path);
    }

    /** Like {@link #replay(Optional, TestSpec, String)}, without the settings that the path itself can supply. */
    public static String replayOnSameBuild(Optional<String> plugin, TestSpec test, String path) {
        Map<String, String> settings = new LinkedHashMap<>(test.get(TestKey.SET));
        settings.values().removeIf(CommandLine::isPlain);
        return replay(plugin, test.with(TestKey.SET, settings), path);
    }

    /**
     * Returns the command that replays a path with the programs, hosts and settings of a test.
     *
     * @param plugin the value of {@code --plugin}
     */
    public static String replay(Optional<String> plugin, TestSpec test, String path) {
        List<String> arguments = new ArrayList<>(List.of("replay", path));
        Map<String, String> settings = new LinkedHashMap<>(test.get(TestKey.SET));
        test.find(TestKey.CLIENT).ifPresent(settings.values()::remove); // the option stands for its setting
        arguments.addAll(test.programsAndHosts().withSettings(settings).arguments());
        return schism(withPlugin(plugin, arguments));
    }

    /** Returns what the replay of a test's failures needs besides its own build: a leading space and options, or nothing. */
    public static String referenceFor(TestSpec test, List<Failure> failures) {
        return test.find(TestKey.AGAINST)
                .filter(reference -> failures.stream().anyMatch(Failure::differsInResponse))
                .map(reference -> " " + of(List.of("--against", reference)))
                .orElse("");
    }

    /**
     * Returns the name under which the user calls Schism, such as {@code ./schism} in a clone or {@code schism} if it
     * is on the {@code PATH}. The launcher script sets it. It is not quoted.
     */
    public static String launcher() {
        return System.getProperty("schism.launcher", "./schism");
    }

    /** Returns a command that runs Schism with the given arguments, ready to be pasted into the user's shell. */
    public static String schism(List<String> arguments) {
        return quote(launcher()) + " " + of(arguments);
    }

    /** Joins the arguments, with their {@link PathAliases}, and quotes those that contain shell metacharacters. */
    public static String of(List<String> arguments) {
        return arguments.stream()
                .map(PathAliases.OF_THIS_PROCESS::apply)
                .map(CommandLine::quote)
                .collect(Collectors.joining(" "));
    }

    /** Returns the arguments of a subcommand, preceded by {@code --plugin} if that has a value. */
    public static List<String> withPlugin(Optional<String> plugin, List<String> arguments) {
        return Stream.concat(plugin.stream().flatMap(path -> Stream.of("--plugin", path)), arguments.stream())
                .toList();
    }

    private static String quote(String argument) {
        return argument.matches("[A-Za-z0-9_@%+=:,./-]+") ? argument : "'" + argument.replace("'", "'\\''") + "'";
    }

    /** Splits prose at spaces for wrapping, but never within a command or a baseline's line, or before a unit. */
    public static List<String> unbreakableParts(String text) {
        return PART.matcher(text).results().map(MatchResult::group).toList();
    }
}
