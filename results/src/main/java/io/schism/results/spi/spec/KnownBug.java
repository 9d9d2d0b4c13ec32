package io.schism.results.spi.spec;

import io.schism.base.InputException;
import io.schism.base.spi.input.InputValue;
import io.schism.checkers.Anomaly;
import io.schism.results.spi.format.TextFormat;
import java.time.LocalDate;
import java.time.format.DateTimeParseException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.fasterxml.jackson.annotation.JsonCreator;
import shaded.schism.com.fasterxml.jackson.annotation.JsonValue;

/**
 * An entry of a baseline, or of the list of bugs that ships with a system. An entry with {@linkplain #matches matches}
 * defines a bug. One without refers to a fingerprint or to a shipped bug. See {@code docs/reference/baseline.md}.
 * Immutable.
 *
 * <pre>{@code
 * - id: forgotten-vote
 *   reason: The vote is not synced
 *   system: my-store
 *   versions: [1.4]
 *   match:
 *     - anomaly: one-vote-per-term
 *       after: {fault: power, within: 10s}
 *   reproducer: forgotten-vote.yaml
 * }</pre>
 */
public final class KnownBug {
    private static final Map<String, ValueType<?>> SCALARS = Map.ofEntries(
            Map.entry(
                    "id",
                    ValueTypes.matching("[A-Za-z0-9][\\w.-]*", "must be a fingerprint such as 3fa9c2d1, or a name")),
            Map.entry("reason", ValueTypes.matching("(?s).*\\S.*", "is blank; say why the failure is accepted")),
            Map.entry("description", ValueTypes.TEXT),
            Map.entry("issue", ValueTypes.matching("https?://\\S+", "must be an http or https URL")),
            Map.entry("until", ValueTypes.TEXT),
            Map.entry("faults", ValueTypes.NAMES),
            Map.entry("max-violations", ValueTypes.matching("[1-9]\\d{0,17}", "must be a whole number above zero")),
            Map.entry("system", ValueTypes.TEXT),
            Map.entry("versions", ValueTypes.NAMES),
            Map.entry("fixed", ValueTypes.NAMES),
            Map.entry("documented", ValueTypes.SWITCH),
            Map.entry("replaces-rule", ValueTypes.SWITCH),
            Map.entry("corrupts", ValueTypes.SWITCH),
            Map.entry("leads-to", ValueTypes.matching("[\\w-]+", "must be an anomaly such as lost-write")),
            Map.entry("workaround", ValueTypes.TEXT),
            Map.entry(
                    "workaround-by",
                    ValueTypes.matching("operator|client|state-machine", "must be operator, client or state-machine")),
            Map.entry("standalone", ValueTypes.TEXT),
            Map.entry("reproduced", ValueTypes.matching("\\d{1,6} of [1-9]\\d{0,5}", "must be a rate such as 4 of 5")),
            Map.entry("builtin", ValueTypes.SWITCH));
    private static final List<String> KEYS = Stream.concat(
                    SCALARS.keySet().stream(),
                    Stream.of("settings", "needs", "match", "symptoms", "reproducer", "control"))
            .sorted()
            .toList();
    private static final String RELEASE = "\\d+\\.\\d+\\.\\d+";

    /** The accepted probability that all attempts of a reproducer miss the bug by chance. */
    private static final double MISS_PROBABILITY = 0.01;

    private static final int MAX_ATTEMPTS = 10;

    private final InputValue input;
    private final String id;
    private final String reason;
    private final ValuePattern settings;
    private final Optional<List<Need>> needs;
    private final List<BugMatch> matches;
    private final List<SymptomMatch> symptoms;
    private final Optional<TestSpec> reproducer;
    private final Optional<TestSpec> control;

    private KnownBug(InputValue input) {
        input.requireKeysAmong(KEYS);
        SCALARS.forEach((key, type) -> input.find(key).ifPresent(type::read));
        input.find("until").ifPresent(KnownBug::requireDate);
        this.input = input;
        id = input.get("id").text();
        reason = input.get("reason").text();
        if (!names("fixed").stream().allMatch(version -> version.matches(RELEASE))) {
            throw input.get("fixed").invalid("must list releases such as 3.5.13");
        }
        settings = ValuePattern.ofObject(input, "settings");
        needs = input.find("needs")
                .map(list -> list.items().stream()
                        .map(need -> BugMatch.constant(need, Need.values()))
                        .toList());
        matches = input.find("match").stream()
                .flatMap(list -> list.items().stream())
                .map(BugMatch::read)
                .toList();
        symptoms = input.find("symptoms").stream()
                .flatMap(list -> list.items().stream())
                .map(SymptomMatch::read)
                .toList();
        reproducer = input.find("reproducer").filter(test -> !test.isScalar()).map(TestFile::read);
        control = input.find("control").map(TestFile::read);
    }

    private static void requireDate(InputValue day) {
        try {
            var _ = LocalDate.parse(day.text());
        } catch (DateTimeParseException e) {
            throw day.invalid("must be a date such as 2027-01-31");
        }
    }

    /**
     * Parses a YAML list of entries, or several such documents.
     *
     * @throws InputException if the text is malformed; the message names the line
     */
    public static List<KnownBug> parse(String text) {
        Map<String, KnownBug> bugs = new LinkedHashMap<>();
        for (InputValue document : InputValue.parseAll(text)) {
            for (InputValue entry : TextFormat.BASELINE.read(document).items()) {
                KnownBug bug = new KnownBug(TextFormat.BASELINE.read(entry));
                if (bugs.put(bug.id, bug) != null) {
                    throw entry.get("id").invalid("is listed twice; remove one entry");
                }
            }
        }
        return List.copyOf(bugs.values());
    }

    /** Returns an entry that accepts every violation with a fingerprint, or of a shipped bug. */
    public static KnownBug of(String id, String reason) {
        return fromMap(new TreeMap<>(Map.of("id", id, "reason", reason)));
    }

    /**
     * The inverse of {@link #toMap}.
     *
     * @throws InputException if a key or a value is invalid
     */
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    public static KnownBug fromMap(Map<?, ?> json) {
        return new KnownBug(InputValue.of("the entry", json));
    }

    /** Returns the keys and values as a file has them, in a new map. Scalars are strings. */
    @JsonValue
    public Map<String, Object> toMap() {
        Map<String, Object> json = new LinkedHashMap<>();
        input.members().forEach((key, value) -> json.put(key, value.toJson()));
        return json;
    }

    /**
     * Returns a copy in which a key has a JSON value. An empty string removes the key.
     *
     * @throws InputException if the key or the value is invalid
     */
    public KnownBug with(String key, Object value) {
        Map<String, Object> json = toMap();
        json.put(key, value);
        json.remove(key, "");
        return fromMap(json);
    }

    /** Returns the name of the bug, or a fingerprint. */
    public String id() {
        return id;
    }

    /** Returns what goes wrong, or why it is accepted, in one line. */
    public String reason() {
        return reason;
    }

    /** Returns the details for readers; may be empty. */
    public String description() {
        return text("description");
    }

    /** Returns the HTTP or HTTPS URL of the bug report; may be empty. */
    public String issue() {
        return text("issue");
    }

    /** Returns the last day on which the entry applies, as {@code 2027-01-31}; empty if it never expires. */
    public String until() {
        return text("until");
    }

    /** Returns whether the entry no longer applies on a day. */
    public boolean expired(LocalDate today) {
        return !until().isEmpty() && today.isAfter(LocalDate.parse(until()));
    }

    /** Returns the fault families or variants of which a run must have had one; empty for any run. */
    public List<String> faults() {
        return names("faults");
    }

    /** Returns the most violations that the entry covers in one run. */
    public long maxViolations() {
        return input.find("max-violations").map(ValueTypes.LONG::read).orElse(Long.MAX_VALUE);
    }

    /** Returns the value of {@code --system}; empty if the entry defines no bug. */
    public String system() {
        return text("system");
    }

    /** Returns the ways in which the bug shows. A violation must meet one of them. */
    public List<BugMatch> matches() {
        return matches;
    }

    /** Returns the further ways in which the bug shows, by which a survey names an old failure. */
    public List<SymptomMatch> symptoms() {
        return symptoms;
    }

    /** Returns the worst anomaly that a client has seen because of the bug, if its matches show less than that. */
    public Optional<Anomaly> leadsTo() {
        return input.find("leads-to").map(InputValue::text).map(Anomaly::of);
    }

    /** Returns the anomalies that the entry names: what it {@link #leadsTo}, and those of its matches and symptoms. */
    public List<Anomaly> anomalies() {
        Stream<ValuePattern> patterns = Stream.concat(
                matches.stream().map(BugMatch::anomaly), symptoms.stream().map(SymptomMatch::anomaly));
        return Stream.concat(
                        leadsTo().stream(),
                        patterns.flatMap(ValuePattern::prefixes).map(Anomaly::of))
                .toList();
    }

    /** Returns all faults that the bug needs, which may be none; empty if the entry does not say. */
    public Optional<List<Need>> needs() {
        return needs;
    }

    /** Returns whether the entry says which versions or settings have the bug. */
    public boolean namesVersionsOrSettings() {
        return !versions().describe().isEmpty() || !settings.isEmpty();
    }

    /** Returns whether this is no bug, but the documented effect of a setting or of a misuse. */
    public boolean documented() {
        return input.flag("documented");
    }

    /**
     * Returns whether the setting keeps a guarantee by other means than the matched rule of Raft, as a leader lease
     * does. The rule then does not apply, so breaking it needs no baseline.
     */
    public boolean replacesRule() {
        return input.flag("replaces-rule");
    }

    /** Returns whether the bug does lasting damage that could hide another. A run with it is at best unknown. */
    public boolean corrupts() {
        return input.flag("corrupts");
    }

    /** Returns how to avoid the bug, as a clause such as {@code run with --set read=logged}; may be empty. */
    public String workaround() {
        return text("workaround");
    }

    /** Returns the release that a version should be upgraded to, as a clause, or else the {@link #workaround}. */
    public String advice(String version) {
        return versions().firstFixAfter(version).map(fix -> "upgrade to " + fix).orElse(workaround());
    }

    /** Returns who can follow the {@link #advice}, as the start of a sentence. An upgrade is up to the operator. */
    public String actor(String version) {
        return switch (versions().firstFixAfter(version).isPresent() ? "" : text("workaround-by")) {
            case "client" -> "Author of a client";
            case "state-machine" -> "Author of the state machine";
            default -> "Operator";
        };
    }

    /** Returns the path of a reproduction that does not need Schism; may be empty. */
    public String standalone() {
        return text("standalone");
    }

    /** Returns whether the entry ships with its system. */
    public boolean builtin() {
        return input.flag("builtin");
    }

    /** Returns the test that shows the bug, if the entry contains one. */
    public Optional<TestSpec> reproducer() {
        return reproducer.map(test -> system().isEmpty()
                ? test
                : TestSpec.EMPTY.with(TestKey.SYSTEM, system()).overriddenBy(test));
    }

    /** Returns the file that has the reproducer, relative to the file of this entry. */
    public Optional<String> reproducerFile() {
        return input.find("reproducer").filter(InputValue::isScalar).map(InputValue::text);
    }

    /** Returns the overrides of the reproducer that remove only the cause of the bug. */
    public Optional<TestSpec> control() {
        return control;
    }

    /** Returns how many runs of the reproducer were seen to fail, such as {@code 4 of 5}; may be empty. */
    public String reproduced() {
        return text("reproduced");
    }

    /**
     * Returns how many attempts make it unlikely that all miss the bug. By the rule of succession, the run after
     * {@code f} failures in {@code n} runs misses with probability {@code (n - f + 1) / (n + 2)}. A bug that never
     * showed gets one.
     */
    public int attempts() {
        Expectation recorded =
                reproducer.flatMap(test -> test.find(TestKey.EXPECT)).orElse(Expectation.of(""));
        String[] rate = reproduced().split(" of ", -1);
        int runs = rate.length == 2 ? Integer.parseInt(rate[1]) : recorded.runs();
        int failed = Math.min(runs, rate.length == 2 ? Integer.parseInt(rate[0]) : recorded.failed());
        double miss = (runs - failed + 1.0) / (runs + 2.0);
        return runs > 0 && failed == 0
                ? 1
                : Math.min(MAX_ATTEMPTS, (int) Math.ceil(Math.log(MISS_PROBABILITY) / Math.log(miss)));
    }

    /** Describes the affected software, such as {@code etcd before 3.4.31, 3.5.13}. */
    public String software() {
        return (system() + " " + versions().describe()).strip();
    }

    /** Returns whether the bug can occur with these settings, by their names in the {@code versions} of a run. */
    public boolean appliesTo(Map<String, String> actual) {
        return settings.matches(actual);
    }

    /** Returns the names of the settings that the bug, its {@link #matches} or its {@link #symptoms} depend on. */
    public Set<String> settingNames() {
        Stream<InputValue> ways = Stream.of("match", "symptoms")
                .flatMap(key -> input.find(key).stream())
                .flatMap(list -> list.items().stream());
        return Stream.concat(Stream.of(input), ways)
                .flatMap(entry -> entry.find("settings").stream())
                .flatMap(names -> names.members().keySet().stream())
                .collect(Collectors.toSet());
    }

    /** Returns whether a version is known or {@linkplain AffectedVersions presumed} to have the bug. */
    public boolean affects(String version) {
        return versions().includes(version);
    }

    /** Returns {@code known up to 3.7.5} if the bug has no fix, and the version is newer than all that showed it. */
    public Optional<String> caveat(String version) {
        return versions().knownUpTo(version).map(newest -> "known up to " + newest);
    }

    /** Returns the text, followed by the {@link #caveat} in parentheses if there is one. */
    public String withCaveat(String text, String version) {
        return text + caveat(version).map(caveat -> " (" + caveat + ")").orElse("");
    }

    private AffectedVersions versions() {
        return new AffectedVersions(names("versions"), names("fixed"));
    }

    private String text(String key) {
        return input.find(key).map(ValueTypes.TEXT::read).orElse("");
    }

    private List<String> names(String key) {
        return input.find(key).map(ValueTypes.NAMES::read).orElse(List.of());
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof KnownBug bug && toMap().equals(bug.toMap());
    }

    @Override
    public int hashCode() {
        return id.hashCode();
    }

    @Override
    public String toString() {
        return toMap().toString();
    }
}
