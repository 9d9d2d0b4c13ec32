package io.schism.cli;

import io.schism.core.spi.plugin.Plugins;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** Suggests what a wrong argument stands for, where a similar spelling cannot show it. */
final class IntendedArguments {
    /** The commands and options of other tools, mostly Jepsen's, with their counterparts. */
    private static final Map<String, List<String>> SYNONYMS = Map.ofEntries(
            Map.entry("run", List.of("test")),
            Map.entry("analyze", List.of("check")),
            Map.entry("test-all", List.of("nightly")),
            Map.entry("--db", List.of("--system")),
            Map.entry("--duration", List.of("--time-limit", "--budget")),
            Map.entry("--nemesis-interval", List.of("--fault-interval")),
            Map.entry("--node", List.of("--nodes (the cluster size)", "--binary (the program)")),
            Map.entry("--nodes-file", List.of("--hosts")),
            Map.entry("--test-count", List.of("--repeat")),
            Map.entry("-w", List.of("--workload")));

    private IntendedArguments() {}

    /**
     * Returns the replacements for an argument that the command accepts; empty if none is known.
     *
     * @param typed the whole command line
     */
    static List<String> of(String argument, CommandLine command, List<String> typed) {
        List<String> candidates = SYNONYMS.get(argument.split("=", 2)[0]);
        if (candidates == null) {
            candidates =
                    asValue(argument.replaceFirst("^--", "")).or(() -> asListItem(argument, command, typed)).stream()
                            .toList();
        }
        return candidates.stream()
                .filter(candidate -> accepts(command, candidate.split(" ", 2)[0]))
                .toList();
    }

    /**
     * Throws a {@link ParameterException} if an optional file does not exist and is rather the value of an option, as
     * in {@code schism test etcd}.
     */
    static void rejectValueInPlaceOfFile(ParseResult root) {
        List<CommandLine> commands = root.asCommandLineList();
        CommandLine command = commands.getLast();
        for (PositionalParamSpec parameter : command.getParseResult().matchedPositionals()) {
            Object value = parameter.getValue();
            if (value instanceof Optional<?> given && given.orElse(null) instanceof Path file && !Files.exists(file)) {
                List<String> intended = of(file.toString(), command, root.originalArgs());
                if (!intended.isEmpty()) {
                    throw new ParameterException(
                            command, "unexpected argument " + file + "; did you mean " + intended.get(0) + "?");
                }
            }
        }
    }

    /** Puts the name of a system, an environment or a workload behind its option. */
    private static Optional<String> asValue(String name) {
        Plugins plugins = Plugins.installed();
        if (plugins.systemNames().contains(name)) {
            return Optional.of("--system " + name);
        }
        if (plugins.environments().stream()
                .anyMatch(environment -> environment.name().equals(name))) {
            return Optional.of("--env " + name);
        }
        if (plugins.workloads().stream().anyMatch(workload -> workload.name().equals(name))) {
            return Optional.of("--workload " + name);
        }
        return Optional.empty();
    }

    /** Joins a list whose items were separated by spaces. An argument that looks like a path is no item. */
    private static Optional<String> asListItem(String argument, CommandLine command, List<String> typed) {
        int end = typed.lastIndexOf(argument);
        int start = end;
        while (start >= 0 && !typed.get(start).startsWith("-")) {
            start--;
        }
        if (start < 0 || start == end || argument.matches(".*(/.*|\\.ya?ml)")) {
            return Optional.empty();
        }
        OptionSpec option = command.getCommandSpec().findOption(typed.get(start));
        if (option == null || !option.paramLabel().equals("LIST")) {
            return Optional.empty();
        }
        List<String> items = typed.stream()
                .skip(start + 1L)
                .takeWhile(item -> !item.startsWith("-"))
                .map(item -> item.replaceFirst(",$", ""))
                .toList();
        return Optional.of(option.longestName() + " " + String.join(",", items));
    }

    private static boolean accepts(CommandLine command, String name) {
        return command.getSubcommands().containsKey(name)
                || command.getCommandSpec().optionsMap().containsKey(name);
    }
}
