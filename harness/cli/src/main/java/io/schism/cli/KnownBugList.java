package io.schism.cli;

import io.schism.api.spi.bugs.KnownBugs;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.UsageException;
import io.schism.core.spi.plugin.Plugins;
import io.schism.results.spi.report.CommandLine;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.spec.TestSpec;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The output of {@code schism replay --list}. */
record KnownBugList(Plugins plugins) {

    /**
     * Returns a table of all bugs, or the details of one.
     *
     * @param name the name of a bug, with or without {@code builtin:}
     */
    String text(Optional<String> name) {
        List<KnownBug> bugs = plugins.systems().stream()
                .flatMap(system -> KnownBugs.listedBy(system).stream())
                .toList();
        if (name.isEmpty()) {
            return listing(bugs);
        }
        return details(bugs.stream()
                .filter(bug -> List.of(bug.id(), TestSpec.BUILTIN + bug.id()).contains(name.get()))
                .findFirst()
                .orElseThrow(() -> new UsageException("there is no bug " + name.get()
                        + "; add the --plugin that describes it, or see schism replay --list")));
    }

    private String details(KnownBug bug) {
        Map<String, String> rows = new LinkedHashMap<>();
        rows.put("symptom", bug.reason());
        // Descriptions are Markdown, whose links start in docs/reference.
        rows.put("details", bug.description().replaceAll("\\[[^]]*]\\(\\.\\./([^)]*)\\)", "docs/$1"));
        rows.put("reported", bug.issue());
        rows.put("workaround", bug.workaround());
        rows.put("standalone", bug.standalone());
        rows.put("reproducer", reproducer(bug));
        bug.reproducer().filter(test -> test.inlinePlan().isEmpty()).ifPresent(test -> {
            rows.put("reproduce", command(test));
            bug.control()
                    .filter(control -> control.inlinePlan().isEmpty())
                    .ifPresent(control -> rows.put("control run", command(test.overriddenBy(control))));
        });
        rows.values().removeIf(String::isEmpty);
        StringBuilder text = new StringBuilder(
                bug.id() + ": " + bug.software() + (bug.documented() ? " (documented behavior, not a bug)\n" : "\n"));
        rows.forEach((label, value) -> text.append("  %-13s %s\n".formatted(label, value)));
        return text.toString();
    }

    /** Returns the command line of a run. It names the plug-ins of this invocation. */
    private String command(TestSpec test) {
        return CommandLine.schism(Stream.of(CommandLine.withPlugin(plugins.path(), List.of("test")), test.arguments())
                .flatMap(List::stream)
                .toList());
    }

    private static String listing(List<KnownBug> entries) {
        String documented =
                entries.stream().filter(KnownBug::documented).map(KnownBug::id).collect(Collectors.joining(", "));
        List<Function<KnownBug, String>> columns =
                List.of(KnownBug::id, KnownBug::software, KnownBugList::reproducer, KnownBug::reason);
        return Formats.table(
                        List.of("NAME", "SOFTWARE", "REPRODUCER", "SYMPTOM"),
                        entries.stream().filter(entry -> !entry.documented()).toList(),
                        columns)
                + (documented.isEmpty() ? "" : "\nDocumented behavior: " + documented + "\n");
    }

    private static String reproducer(KnownBug bug) {
        if (bug.reproducer().isEmpty()) {
            return bug.reproducerFile().isEmpty() ? "none" : "schedule";
        }
        return bug.reproduced().isEmpty() ? "test" : "failed " + bug.reproduced();
    }
}
