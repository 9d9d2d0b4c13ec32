package io.schism.nightly.internal.campaign;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Baseline;
import io.schism.nemesis.input.Spelling;
import io.schism.nemesis.plan.FaultLabel;
import io.schism.nightly.internal.report.CampaignDirectory;
import io.schism.results.spi.store.AtomicFile;
import io.schism.results.spi.store.Json;
import io.schism.results.spi.store.JsonLines;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A baseline file: a YAML list of accepted failures, which users edit and commit. Immutable.
 *
 * <pre>{@code
 * - id: "3fa9c2d1"
 *   failure: "durability on etcd 3.7, local"
 *   reason: "Fixed upstream; waiting for the release"
 *   issue: "https://example.com/issues/7"
 *   until: "2027-01-31"
 *   faults: "power,kill@all"
 *   max-violations: 3
 * }</pre>
 */
public final class BaselineFile {
    /** The file that is used if it exists and no other is named. */
    public static final String DEFAULT_NAME = "schism-baseline.yaml";

    /** The name of the baseline that ships with Schism. */
    public static final String KNOWN_BUGS = "builtin:known-bugs";

    /** The regular expression for the id of a failure that is not a known bug. */
    public static final String FINGERPRINT = "[0-9a-f]{8}";

    /** The copy of the effective baseline in a campaign's directory. */
    private static final String COPY = "baseline.jsonl";

    /** The same in the format of {@code --baseline}. */
    private static final String EXPORT = "baseline.yaml";

    private static final List<String> KEYS =
            List.of("id", "failure", "reason", "issue", "until", "faults", "max-violations");
    private static final String HEADER =
            "# Failures that do not fail schism nightly. Add one with schism nightly accept.\n";

    private final Path path;
    private final String text;
    private final List<Item> items = new ArrayList<>();

    /** An entry, and the lines that it spans, counted from 1. */
    private record Item(Baseline.Entry entry, int firstLine, int lastLine) {}

    private BaselineFile(Path path, String text) {
        this.path = path;
        this.text = text;
        YAMLFactory yaml = YAMLFactory.builder()
                .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                .build();
        try (JsonParser parser = yaml.createParser(text)) {
            // Concatenated baselines are a stream of documents, some of which may be empty.
            for (JsonToken document = parser.nextToken(); document != null; document = parser.nextToken()) {
                if (document == JsonToken.START_ARRAY) {
                    while (parser.nextToken() != JsonToken.END_ARRAY) {
                        items.add(item(parser));
                    }
                } else if (document != JsonToken.VALUE_NULL && !parser.getText().isEmpty()) {
                    throw invalid(line(parser), "a baseline must be a list of entries, each starting with '- id:'");
                }
            }
        } catch (JsonProcessingException e) {
            throw MatrixFile.malformed(path, e);
        } catch (IOException e) {
            throw new UncheckedIOException(e); // unreachable: the text is in memory
        }
    }

    /**
     * Combines baselines. An earlier one overrides a later one, and files override the shipped baseline.
     *
     * @param sources file names, or {@value #KNOWN_BUGS}
     * @throws IllegalArgumentException if a file is unreadable or invalid; the message names the line
     */
    public static Baseline load(Plugins plugins, List<String> sources) {
        Baseline baseline = Baseline.EMPTY;
        for (String source : sources) {
            if (source.startsWith("builtin:") && !source.equals(KNOWN_BUGS)) {
                throw new IllegalArgumentException("--baseline (" + source + ") is not built in; use " + KNOWN_BUGS);
            }
            if (!source.equals(KNOWN_BUGS)) {
                BaselineFile file = read(Path.of(source));
                file.requireKnownNames(plugins);
                baseline = baseline.plus(file.entries());
            }
        }
        return sources.contains(KNOWN_BUGS)
                ? baseline.plus(BugCatalog.of(plugins).baseline())
                : baseline;
    }

    /**
     * Adds entries to a file, which is created if necessary. An entry with the same id is replaced, and all other lines,
     * including comments, are kept.
     *
     * @param failures what each id stands for, for the readers of the file
     * @throws IllegalArgumentException if an entry or the file is invalid; the file is then unchanged
     */
    public static void add(Path path, List<Baseline.Entry> entries, Map<String, String> failures) {
        BaselineFile file = Files.exists(path) ? read(path) : new BaselineFile(path, HEADER);
        for (Baseline.Entry entry : entries) {
            problem(entry).ifPresent(problem -> {
                throw new IllegalArgumentException("--" + problem);
            });
            file = file.with(entry, failures.getOrDefault(entry.id(), ""));
        }
        AtomicFile.write(path.toAbsolutePath(), file.text);
    }

    /** Stores the baseline that a campaign used in its directory. */
    static void store(Baseline baseline, CampaignDirectory campaign) {
        campaign.write(
                COPY,
                baseline.entries().stream()
                        .map(entry -> Json.line(entry) + "\n")
                        .collect(Collectors.joining()));
    }

    /**
     * Writes a baseline into a campaign's directory, and returns the options that pass it to a run; none if it is empty.
     * Leaves out the bugs that no run can recognize, which a file must not name.
     */
    static List<String> export(Plugins plugins, Baseline baseline, CampaignDirectory campaign) {
        List<String> bugs = recognizableBugs(plugins);
        List<String> lines = baseline.entries().stream()
                .filter(entry -> entry.id().matches(FINGERPRINT) || bugs.contains(entry.id()))
                .flatMap(entry -> block(entry, "").stream())
                .toList();
        if (lines.isEmpty()) {
            return List.of();
        }
        campaign.write(EXPORT, String.join("\n", lines) + "\n");
        return List.of("--baseline", campaign.path().resolve(EXPORT).toString());
    }

    private static List<String> recognizableBugs(Plugins plugins) {
        return BugCatalog.of(plugins).recognizable().stream()
                .map(bug -> bug.id())
                .toList();
    }

    /** Returns the baseline that the campaign in a directory used. */
    static Baseline storedIn(Path campaign) {
        return new Baseline(JsonLines.read(campaign.resolve(COPY), Baseline.Entry.class).stream()
                .filter(entry -> problem(entry).isEmpty())
                .toList());
    }

    static BaselineFile read(Path path) {
        try {
            return new BaselineFile(path, Files.readString(path));
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "--baseline " + path + " cannot be read; check the path and its permissions", e);
        }
    }

    /** Rejects an entry that no failure can ever match, because it misspells a bug or a fault. */
    private void requireKnownNames(Plugins plugins) {
        List<String> bugs = recognizableBugs(plugins);
        for (Item item : items) {
            String id = item.entry.id();
            if (!id.matches(FINGERPRINT) && !bugs.contains(id)) {
                throw invalid(
                        item.firstLine,
                        "id (" + id + ") is neither a fingerprint such as 3fa9c2d1 nor a known bug"
                                + Spelling.hint(id, bugs));
            }
            try {
                requireKnownFaults(plugins, item.entry.faults());
            } catch (IllegalArgumentException e) {
                throw invalid(item.firstLine, String.valueOf(e.getMessage()));
            }
        }
    }

    /**
     * Checks the fault families and variants of an entry.
     *
     * @throws IllegalArgumentException if one is unknown; the message lists the choices
     */
    public static void requireKnownFaults(Plugins plugins, List<String> faults) {
        for (String fault : faults) {
            FaultLabel label = FaultLabel.parse(fault);
            var unused = label.variant().isEmpty()
                    ? plugins.faults().family(label.fault())
                    : plugins.faults().variant(label.fault(), label.variant());
        }
    }

    List<Baseline.Entry> entries() {
        return items.stream().map(Item::entry).toList();
    }

    /** Returns the lines of an entry. */
    private static List<String> block(Baseline.Entry entry, String failure) {
        List<String> values = List.of(
                entry.id(),
                failure,
                entry.reason(),
                entry.issue(),
                entry.until(),
                String.join(",", entry.faults()),
                entry.maxViolations() == 0 ? "" : Long.toString(entry.maxViolations()));
        List<String> block = new ArrayList<>();
        for (int i = 0; i < KEYS.size(); i++) {
            if (!values.get(i).isEmpty()) {
                // A JSON string is also a YAML string.
                block.add((i == 0 ? "- " : "  ") + KEYS.get(i) + ": " + Json.line(values.get(i)));
            }
        }
        return block;
    }

    private BaselineFile with(Baseline.Entry entry, String failure) {
        List<String> block = block(entry, failure);
        List<String> lines = new ArrayList<>(text.lines().toList());
        if (items.isEmpty()) {
            lines.removeIf(line -> line.strip().equals("[]"));
        }
        List<Baseline.Entry> expected = new ArrayList<>(entries());
        Optional<Item> old = items.stream()
                .filter(item -> item.entry.id().equals(entry.id()))
                .findFirst();
        if (old.isPresent()) {
            List<String> replaced = lines.subList(old.get().firstLine - 1, old.get().lastLine);
            replaced.clear();
            replaced.addAll(block);
            expected.set(items.indexOf(old.get()), entry);
        } else {
            lines.addAll(block);
            expected.add(entry);
        }
        String byHand =
                path + " has a layout that cannot be edited safely; add the entry for " + entry.id() + " by hand";
        BaselineFile edited;
        try {
            edited = new BaselineFile(path, String.join("\n", lines) + "\n");
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(byHand, e);
        }
        if (!edited.entries().equals(expected)) {
            throw new IllegalArgumentException(byHand);
        }
        return edited;
    }

    /** Reads scalars as they are written, so that an id such as {@code 012345e7} does not become a number. */
    private Item item(JsonParser parser) throws IOException {
        int firstLine = line(parser);
        int lastLine = firstLine;
        if (parser.currentToken() != JsonToken.START_OBJECT) {
            throw invalid(firstLine, "an entry must have keys such as id and reason");
        }
        Map<String, String> values = new LinkedHashMap<>();
        while (parser.nextToken() != JsonToken.END_OBJECT) {
            String key = parser.getText();
            if (!KEYS.contains(key)) {
                throw invalid(
                        line(parser), "'" + key + "' is not a known key; expected one of " + String.join(", ", KEYS));
            }
            JsonToken value = parser.nextToken();
            if (!value.isScalarValue()
                    || value == JsonToken.VALUE_NULL
                    || parser.getText().isEmpty()) {
                throw invalid(line(parser), key + " must have a single value");
            }
            values.put(key, parser.getText());
            JsonLocation end = parser.currentLocation();
            lastLine = end.getColumnNr() == 1
                    ? end.getLineNr() - 1
                    : end.getLineNr(); // a block scalar ends after its line break
        }
        String maxViolations = values.get("max-violations");
        if (maxViolations != null && !maxViolations.matches("[1-9]\\d{0,17}")) {
            throw invalid(firstLine, "max-violations (" + maxViolations + ") must be a whole number above zero");
        }
        String faults = values.get("faults");
        Baseline.Entry entry = new Baseline.Entry(
                values.getOrDefault("id", ""),
                values.getOrDefault("reason", ""),
                values.getOrDefault("issue", ""),
                values.getOrDefault("until", ""),
                faults == null ? List.of() : List.of(faults.strip().split("\\s*,\\s*", -1)),
                maxViolations == null ? 0 : Long.parseLong(maxViolations),
                false);
        problem(entry).ifPresent(problem -> {
            throw invalid(firstLine, problem);
        });
        if (items.stream().anyMatch(item -> item.entry.id().equals(entry.id()))) {
            throw invalid(firstLine, "id " + entry.id() + " is listed twice; remove one entry");
        }
        return new Item(entry, firstLine, lastLine);
    }

    /** Returns what is wrong with an entry, starting with the name of the key. */
    private static Optional<String> problem(Baseline.Entry entry) {
        if (!entry.id().matches("[A-Za-z0-9][\\w.-]*")) {
            return Optional.of(
                    "id (" + entry.id() + ") must be a fingerprint such as 3fa9c2d1, or the name of a known bug");
        }
        if (entry.reason().isBlank()) {
            return Optional.of("reason is missing; say why " + entry.id() + " is accepted");
        }
        if (!entry.issue().isEmpty() && !entry.issue().matches("https?://\\S+")) {
            return Optional.of("issue (" + entry.issue() + ") must be an http or https URL");
        }
        if (!entry.faults().stream().allMatch(fault -> fault.matches("[a-z][\\w:@-]*"))) {
            return Optional.of(
                    "faults (" + String.join(",", entry.faults()) + ") must be names such as power,kill@all");
        }
        try {
            var unused = entry.until().isEmpty() ? LocalDate.EPOCH : LocalDate.parse(entry.until());
            return Optional.empty();
        } catch (DateTimeParseException e) {
            return Optional.of("until (" + entry.until() + ") must be a date such as 2027-01-31");
        }
    }

    private static int line(JsonParser parser) {
        return parser.currentTokenLocation().getLineNr();
    }

    private IllegalArgumentException invalid(int line, String reason) {
        return new IllegalArgumentException(path + ", line " + line + ": " + reason);
    }
}
