package io.schism.cli;

import io.schism.api.bugs.KnownBug;
import io.schism.api.bugs.KnownBug.Expected;
import io.schism.api.bugs.KnownBugs;
import io.schism.checkers.spi.Formats;
import io.schism.cli.spi.console.UsageException;
import io.schism.core.spi.plugin.Plugins;
import io.schism.results.spec.TestSpec;
import io.schism.results.spi.report.CommandLine;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The output of {@code schism replay --list}.
 *
 * @param globalOptions the options that preceded the command
 */
record KnownBugList(Plugins plugins, List<String> globalOptions) {

    /**
     * Returns a table of all bugs, or the details of one.
     *
     * @param name the name of a bug, with or without {@code builtin:}
     */
    String text(Optional<String> name) {
        List<KnownBug> bugs = plugins.systems().stream()
                .flatMap(system -> KnownBugs.of(system).knownBugs().stream())
                .toList();
        if (name.isEmpty()) {
            return listing(bugs);
        }
        return details(bugs.stream()
                .filter(bug ->
                        List.of(bug.name(), TestSpec.BUILTIN + bug.name()).contains(name.get()))
                .findFirst()
                .orElseThrow(() -> new UsageException("there is no bug " + name.get()
                        + "; add the --plugin that describes it, or see schism replay --list")));
    }

    private String details(KnownBug bug) {
        return String.join(
                "\n",
                bug.name() + ": " + bug.software() + (bug.documented() ? " (documented behavior, not a bug)" : ""),
                "  guarantee     " + bug.guarantee(),
                "  cause         " + bug.explanation(),
                "  reported      " + (bug.upstream().isEmpty() ? "no" : String.join(", ", bug.upstream())),
                "  needs         " + bug.requirements(),
                "  fault         " + bug.fault(),
                "  expected      " + (bug.expected() == Expected.SUSPECTED ? "valid or invalid" : "invalid")
                        + " within " + bug.attempts() + (bug.attempts() == 1 ? " run" : " runs"),
                "  measured      " + bug.measured().describe(),
                "  reproduce     " + command(bug, bug.reproduction()),
                "  control run   " + command(bug, bug.control()),
                "");
    }

    /** Returns the command line of a run. It names the plug-in of this invocation if that provides the system. */
    private String command(KnownBug bug, TestSpec test) {
        if (Plugins.installed().systemNames().contains(bug.system())) {
            return bug.command(test);
        }
        return CommandLine.schism(Stream.of(globalOptions(), List.of("test"), test.arguments())
                .flatMap(List::stream)
                .toList());
    }

    private static String listing(List<KnownBug> entries) {
        String documented = entries.stream()
                .filter(KnownBug::documented)
                .map(KnownBug::name)
                .collect(Collectors.joining(", "));
        return table(entries.stream().filter(entry -> !entry.documented()).toList())
                + (documented.isEmpty()
                        ? ""
                        : "\nDocumented behavior that replay builtin:NAME also reproduces: " + documented + "\n");
    }

    private static String table(List<KnownBug> bugs) {
        List<Function<KnownBug, String>> columns = List.of(
                KnownBug::name,
                KnownBug::software,
                KnownBug::workload,
                KnownBug::fault,
                bug -> bug.expected().label(),
                bug -> bug.measured().describe());
        return Formats.table(List.of("NAME", "SOFTWARE", "WORKLOAD", "FAULT", "EXPECTED", "MEASURED"), bugs, columns);
    }
}
