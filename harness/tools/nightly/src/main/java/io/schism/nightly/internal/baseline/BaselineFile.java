package io.schism.nightly.internal.baseline;

import io.schism.api.spi.bugs.KnownBugs;
import io.schism.base.InputException;
import io.schism.base.spi.input.InputValue;
import io.schism.base.spi.input.Spelling;
import io.schism.base.spi.json.Json;
import io.schism.base.spi.text.TextFiles;
import io.schism.base.spi.text.Texts;
import io.schism.checkers.UsageException;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Baseline;
import io.schism.nemesis.plan.FaultLabel;
import io.schism.nightly.internal.format.BaselineLine;
import io.schism.nightly.internal.format.RetiredBugs;
import io.schism.nightly.internal.plan.MatrixFile;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.results.spi.format.StoredFormat;
import io.schism.results.spi.run.Cause;
import io.schism.results.spi.spec.BugMatch;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.spec.TestFile;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.store.AtomicFile;
import io.schism.results.spi.store.JsonLines;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads and edits baseline files: YAML lists of {@link KnownBug}s, which users commit. Stateless. */
public final class BaselineFile {
    /** The file that is used if it exists and no other is named. */
    public static final String DEFAULT_NAME = "schism-baseline.yaml";

    /** The regular expression for the id of a failure that is not a known bug. */
    public static final String FINGERPRINT = "[0-9a-f]{8}";

    /** The copy of the effective baseline in a campaign's directory. */
    private static final String COPY = "baseline.jsonl";

    /** The same in the format of {@code --baseline}. */
    public static final String EXPORT = "baseline.yaml";

    private static final StoredFormat<KnownBug> FORMAT =
            BaselineLine.FORMAT.as(keys -> KnownBug.fromMap((Map<?, ?>) keys), KnownBug::toMap);

    private static final String HEADER =
            "# Failures that do not fail schism nightly. Add one with schism nightly accept.\n";

    /** The keys that describe a bug, and mean nothing without {@code match}. */
    private static final List<String> DEFINITION = List.of("versions", "fixed", "settings", "corrupts");

    private BaselineFile() {}

    /**
     * Combines baselines. An earlier one overrides a later one, and files override the shipped baseline.
     *
     * @param sources file names, or {@value Baseline#KNOWN_BUGS}
     * @throws UsageException if a file is unreadable or invalid; the message names the line or the entry
     */
    public static Baseline load(Plugins plugins, List<String> sources) {
        BugCatalog catalog = BugCatalog.of(plugins);
        Baseline baseline = Baseline.EMPTY;
        for (String source : sources) {
            if (source.startsWith(TestSpec.BUILTIN) && !source.equals(Baseline.KNOWN_BUGS)) {
                throw new UsageException("--baseline (" + source + ") is not built in; use " + Baseline.KNOWN_BUGS);
            }
            if (!source.equals(Baseline.KNOWN_BUGS)) {
                Path path = InputValue.of("--baseline", source).path();
                baseline = baseline.plus(read(path).stream()
                        .map(entry -> resolve(plugins, catalog, path, RetiredBugs.migrate(entry)))
                        .toList());
            }
        }
        return sources.contains(Baseline.KNOWN_BUGS) ? baseline.plus(catalog.baseline()) : baseline;
    }

    /**
     * Returns the entries of a file as they are written.
     *
     * @throws UsageException if it is unreadable or malformed
     */
    public static List<KnownBug> read(Path path) {
        String text = TextFiles.read(path);
        try {
            return KnownBug.parse(text);
        } catch (InputException e) {
            throw new UsageException(path + ", " + e.getMessage(), e);
        }
    }

    /** Checks an entry, and includes its reproducer, so that a copy of the baseline needs no other file. */
    private static KnownBug resolve(Plugins plugins, BugCatalog catalog, Path path, KnownBug entry) {
        try {
            requireKnownNames(plugins, catalog, entry);
            return withTest(path, entry);
        } catch (InputException e) {
            throw new UsageException(path + ", entry " + entry.id() + ": " + e.getMessage(), e);
        }
    }

    private static KnownBug withTest(Path path, KnownBug entry) {
        return entry.reproducerFile()
                .map(file -> InputValue.of("reproducer", file).path())
                .map(file -> entry.with(
                        "reproducer", TestFile.read(path.resolveSibling(file)).toMap()))
                .orElse(entry);
    }

    /** Returns the text of a valid file in a form that needs no other file, for another machine. */
    public static String selfContained(Path path) {
        List<KnownBug> entries = read(path);
        return entries.stream().allMatch(entry -> entry.reproducerFile().isEmpty())
                ? TextFiles.read(path)
                : entries.stream().map(entry -> block(withTest(path, entry))).collect(Collectors.joining());
    }

    /**
     * Rejects an entry that misspells a bug, a system, a fault, a cause or a matcher, or has a bound that would be
     * ignored.
     *
     * @throws UsageException in that case
     */
    public static void requireKnownNames(Plugins plugins, BugCatalog catalog, KnownBug entry) {
        entry.faults().forEach(fault -> requireFault(plugins, fault));
        if (entry.matches().isEmpty()) {
            List<String> bugs =
                    catalog.recognizable().stream().map(KnownBug::id).toList();
            if (!entry.id().matches(FINGERPRINT) && !bugs.contains(entry.id())) {
                throw new UsageException("id (" + entry.id()
                        + ") is neither a fingerprint such as 3fa9c2d1 nor a known bug, and has no match"
                        + "; copy the id from the failure, or see schism replay --list");
            }
            DEFINITION.stream().filter(entry.toMap()::containsKey).findFirst().ifPresent(key -> {
                throw new UsageException(key + " applies only together with match; add that, or remove " + key);
            });
            return;
        }
        if (entry.id().matches(FINGERPRINT) || entry.system().isEmpty()) {
            throw new UsageException("an entry with match defines a bug; give it a name as its id, and a system");
        }
        Set<String> matchers =
                KnownBugs.of(plugins.system(entry.system())).matchers().keySet();
        List<String> causes = Stream.of(Cause.Rule.values()).map(Cause.Rule::id).toList();
        for (BugMatch match : entry.matches()) {
            match.causes().forEach(cause -> requireAmong("cause", cause, causes));
            match.matcher().ifPresent(name -> requireAmong("matcher", name, matchers));
            match.after().stream()
                    .flatMap(after -> after.faults().stream())
                    .filter(fault -> !fault.equals(BugMatch.After.ANY_DISTURBANCE))
                    .forEach(fault -> requireFault(plugins, fault));
        }
    }

    private static void requireAmong(String key, String value, Collection<String> known) {
        if (!known.contains(value)) {
            throw new UsageException(key + " (" + value + ") is not known" + Spelling.hint(value, known));
        }
    }

    private static void requireFault(Plugins plugins, String fault) {
        var _ = MatrixFile.lookUp(plugins.faults(), FaultLabel.parse(fault));
    }

    /**
     * Adds entries to a file, which is created if necessary. An entry with the same id is replaced, and all other
     * lines, including comments, are kept.
     *
     * @throws UsageException if the file is invalid; it is then unchanged
     */
    public static void add(Path path, List<KnownBug> entries) {
        Map<String, KnownBug> expected = new LinkedHashMap<>();
        String text = HEADER;
        if (Files.exists(path)) {
            read(path).forEach(entry -> expected.put(entry.id(), entry));
            text = TextFiles.read(path).replaceFirst("(?m)^\\[]$", "").stripTrailing() + "\n";
        }

        List<String> lines =
                new ArrayList<>(text.lines().map(line -> line + "\n").toList());
        List<InputValue> written = InputValue.parseAll(text).stream()
                .flatMap(document -> document.items().stream())
                .toList();
        for (KnownBug entry : entries) {
            written.stream()
                    .filter(old -> old.get("id").text().equals(entry.id()))
                    .findFirst()
                    .ifPresentOrElse(
                            old -> {
                                Collections.fill(lines.subList(old.line(), old.lastLine()), "");
                                lines.set(old.line() - 1, block(entry));
                            },
                            () -> lines.add(block(entry)));
            expected.put(entry.id(), entry);
        }
        text = String.join("", lines);
        if (!parsesAs(text, List.copyOf(expected.values()))) {
            throw new UsageException(path + " has a layout that cannot be edited safely; add the entry by hand");
        }
        AtomicFile.write(path.toAbsolutePath(), text);
    }

    private static boolean parsesAs(String text, List<KnownBug> entries) {
        try {
            return KnownBug.parse(text).equals(entries);
        } catch (InputException e) {
            return false;
        }
    }

    /** Returns the lines of an entry. A JSON value is also a YAML value. */
    private static String block(KnownBug entry) {
        return entry.toMap().entrySet().stream()
                .map(member ->
                        member.getKey() + ": " + Texts.escape(Json.line(member.getValue()), BaselineFile::needsEscape))
                .collect(Collectors.joining("\n  ", "- ", "\n"));
    }

    /** Returns whether YAML forbids a character that JSON allows, or takes it for a line break. */
    private static boolean needsEscape(int character) {
        return Character.isISOControl(character) || character == 0x2028 || character == 0x2029 || character >= 0xFFFE;
    }

    /** Stores the baseline that a campaign used in its directory. */
    public static void store(Baseline baseline, CampaignDirectory campaign) {
        campaign.write(COPY, FORMAT, baseline.entries());
    }

    /** Returns the baseline that the campaign in a directory used. */
    public static Baseline storedIn(Path campaign) {
        return new Baseline(JsonLines.read(campaign.resolve(COPY), FORMAT));
    }

    /**
     * Writes a baseline into a campaign's directory, and returns the options that pass it to a run; none if it is
     * empty.
     */
    public static List<String> export(Baseline baseline, CampaignDirectory campaign) {
        if (baseline.entries().isEmpty()) {
            return List.of();
        }
        campaign.write(
                EXPORT,
                baseline.entries().stream()
                        .map(entry -> block(entry.with("reproducer", "")))
                        .collect(Collectors.joining()));
        return List.of("--baseline", campaign.path().resolve(EXPORT).toString());
    }
}
