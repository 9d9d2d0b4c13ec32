package io.schism.results.spi.report;

import io.schism.results.spi.run.RunInfo;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Removes the directories of the machine that ran a test from text that is meant for other people. Immutable. */
final class LocalPaths {
    /** The options that affect only where and how the result is reported. */
    private static final Set<String> OUTPUT_FLAGS = Set.of("--json", "--live", "--keep-data", "--no-keep-data");

    private static final Set<String> OUTPUT_OPTIONS = Set.of("--runs", "--baseline");
    private static final Set<String> FILE_OPTIONS = Set.of("--plan", "--binary", "--plugin", "--bin");
    private static final Pattern TOP_DIRECTORY = Pattern.compile("(?:^|[= ])(/[^/\\s]+)");

    private final List<String> commandLine;
    private final Pattern directories;

    /** Keys and RPC names look like paths too, so only the top-level directories that the run used count as local. */
    LocalPaths(RunInfo info, Path run) {
        commandLine = info.commandLine();
        List<String> own = List.of(
                run.toAbsolutePath().toString(), System.getProperty("user.home"), System.getProperty("java.io.tmpdir"));
        String tops = Stream.of(own, commandLine, info.versions().values())
                .flatMap(texts -> texts.stream()
                        .flatMap(text -> TOP_DIRECTORY.matcher(text).results()))
                .map(found -> Pattern.quote(found.group(1)))
                .distinct()
                .collect(Collectors.joining("|"));
        directories = Pattern.compile("(?<![\\w./])(?:" + tops + ")/(?:[^\\s\"',:;=]*/)?");
    }

    /** Reduces each local path to its file name. */
    String removeFrom(String text) {
        return directories.matcher(text).replaceAll("./");
    }

    /** Returns the command that repeats the run elsewhere, with its files in the working directory; may be empty. */
    List<String> portableCommand() {
        List<String> command = new ArrayList<>();
        for (Iterator<String> arguments =
                        commandLine.stream().flatMap(LocalPaths::split).iterator();
                arguments.hasNext(); ) {
            String argument = arguments.next();
            if (command.isEmpty()) {
                command.add("schism");
            } else if (OUTPUT_OPTIONS.contains(argument) && arguments.hasNext()) {
                arguments.next();
            } else if (FILE_OPTIONS.contains(argument) && arguments.hasNext()) {
                command.addAll(List.of(argument, arguments.next().replaceAll("[^:]*/(?=[^:])", "./")));
            } else if (!OUTPUT_FLAGS.contains(argument)) {
                command.add(removeFrom(argument));
            }
        }
        return command;
    }

    private static Stream<String> split(String argument) {
        String[] parts = argument.split("=", 2);
        return OUTPUT_OPTIONS.contains(parts[0]) || FILE_OPTIONS.contains(parts[0])
                ? Stream.of(parts)
                : Stream.of(argument);
    }
}
