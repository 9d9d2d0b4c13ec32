package io.schism.distribution.reference;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.core.spi.plugin.Plugins;
import io.schism.nightly.internal.baseline.BugCatalog;
import io.schism.results.spi.spec.KnownBug;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Generates the table in {@code docs/found/README.md}, with one row per report. A catalog's entry belongs to the report
 * that has its id as its name, or that its description names.
 */
public final class FoundBugsPage {
    private static final Path ROOT = Path.of("../..");
    private static final Path FOUND = ROOT.resolve("docs/found");

    /** The catalogs of the plug-ins that the distribution does not include. */
    private static final List<String> FURTHER_CATALOGS = List.of(
            "harness/systems/sofajraft/src/main/resources/META-INF/schism/bugs/sofajraft.yaml",
            "examples/jgroups-raft/src/main/resources/META-INF/schism/bugs/jgroups-store.yaml");

    /** The software, by the first word of a report's file name. */
    private static final Map<String, String> SOFTWARE = Map.of(
            "grpc", "etcd gRPC proxy",
            "jgroups", "jgroups-raft",
            "jraft", "SOFAJRaft",
            "kraft", "Kafka",
            "microraft", "MicroRaft",
            "ratis", "Ratis");

    /** What a report may give as its harm, in the order of the table. */
    private static final List<String> HARMS = List.of(
            "lost write",
            "wrong state",
            "stale read",
            "lost lock or lease",
            "crash",
            "stall",
            "wrong watch events",
            "wrong response",
            "broken Raft rule");

    private static final Pattern TABLE = Pattern.compile("(?m)(^\\|.*\n)+");
    private static final Pattern TITLE = Pattern.compile("^# (.*)");
    private static final Pattern HARM = Pattern.compile("(?m)^- \\*\\*Harm\\*\\*: (.*)");
    private static final Pattern STANDALONE_LINK =
            Pattern.compile("\\(\\.\\./\\.\\./findings/|\\(README\\.md#run-the-");

    /** The kinds of evidence, from strongest to weakest. */
    private enum Strength {
        STANDALONE,
        REPLAY,
        OBSERVED,
        WITHHELD
    }

    private FoundBugsPage() {}

    /** Returns the page with a current table. Fails if a report names no harm, or reproduces a crash or a stall. */
    public static String text() {
        String rows = reports().stream()
                .sorted(Comparator.comparing((FoundReport report) -> HARMS.indexOf(report.harm()))
                        .thenComparing(FoundReport::evidence)
                        .thenComparing(FoundReport::name))
                .map(FoundReport::row)
                .collect(Collectors.joining());
        String table = "| Software | Report | Harm | Evidence | Status |\n| --- | --- | --- | --- | --- |\n" + rows;
        Matcher current = TABLE.matcher(read(FOUND.resolve("README.md")));
        assertThat(current.find()).as("docs/found/README.md has a table").isTrue();
        return current.replaceFirst(Matcher.quoteReplacement(table));
    }

    private static List<FoundReport> reports() {
        List<KnownBug> bugs = new ArrayList<>(BugCatalog.of(Plugins.installed()).all());
        FURTHER_CATALOGS.forEach(file -> bugs.addAll(KnownBug.parse(read(ROOT.resolve(file)))));
        return Stream.of(Objects.requireNonNull(FOUND.toFile().list()))
                .filter(file -> file.endsWith(".md") && !file.equals("README.md"))
                .map(file -> report(file, bugs))
                .toList();
    }

    private static FoundReport report(String file, List<KnownBug> bugs) {
        String name = file.replace(".md", "");
        List<KnownBug> entries = bugs.stream()
                .filter(bug -> bug.id().equals(name) || bug.description().contains("found/" + file))
                .toList();
        FoundReport report = new FoundReport(name, read(FOUND.resolve(file)), entries);
        assertThat(report.harm()).as("the harm in %s", file).isIn(HARMS);
        if (List.of("crash", "stall").contains(report.harm())) {
            assertThat(report.evidence()).as("the evidence of %s", file).isEqualTo(Strength.WITHHELD);
        }
        return report;
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private record FoundReport(String name, String markdown, List<KnownBug> entries) {
        String row() {
            String prefix = name.substring(0, name.indexOf('-'));
            return "| %s | [%s](%s.md) | %s | %s | %s |\n"
                    .formatted(
                            SOFTWARE.getOrDefault(prefix, prefix),
                            find(TITLE),
                            name,
                            harm(),
                            evidence().name().toLowerCase(Locale.ROOT),
                            status());
        }

        String harm() {
            return find(HARM);
        }

        Strength evidence() {
            if (STANDALONE_LINK.matcher(markdown).find()
                    || entries.stream().anyMatch(bug -> !bug.standalone().isEmpty())) {
                return Strength.STANDALONE;
            }
            if (Files.exists(FOUND.resolve(name + ".schedule"))
                    || entries.stream().anyMatch(BugPage::hasReproducer)) {
                return Strength.REPLAY;
            }
            return markdown.contains(" withheld ") ? Strength.WITHHELD : Strength.OBSERVED;
        }

        private String status() {
            String upstream = entries.stream()
                    .filter(bug -> !bug.issue().isEmpty())
                    .map(bug -> "[known upstream](" + bug.issue() + ")")
                    .findFirst()
                    .orElse("not filed");
            boolean recognized = entries.stream().anyMatch(bug -> !bug.matches().isEmpty());
            return upstream + (recognized ? ", recognized" : "");
        }

        private String find(Pattern line) {
            Matcher matcher = line.matcher(markdown);
            return matcher.find() ? matcher.group(1) : "";
        }
    }
}
