package io.schism.results.spi.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;
import static org.assertj.core.api.Assertions.tuple;

import io.schism.base.spi.json.Json;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.results.spi.comparison.ReferenceComparison;
import io.schism.results.spi.format.FaultLine;
import io.schism.results.spi.format.RoleLine;
import io.schism.results.spi.format.StoredVerdict;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence;
import io.schism.results.spi.verdict.Trials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import shaded.schism.tools.jackson.databind.JsonNode;
import shaded.schism.tools.jackson.databind.ObjectMapper;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

/**
 * Pins the files of a run directory. In {@code version-1}, {@code run} and {@code search} are as Schism wrote them,
 * {@code rare} has the keys that those lack, and {@code early} has the first forms. Never edit them to make a test pass.
 */
class RunFormatsTest {
    private static final Path STORED = Path.of("src/test/resources/io/schism/results/spi/store/version-1");
    private static final ObjectMapper JSON = Json.plainMapper();

    /** The keys whose values have keys of their own choice. */
    private static final Set<String> FREE = Set.of(
            "details",
            "resolved",
            "versions",
            "settings",
            "key",
            "value",
            "error",
            "extras",
            "before",
            "measurements",
            "parameters");

    @TempDir
    private Path runs;

    @Test
    void readsTheVerdictsAndIds() {
        RunDirectory run = RunStore.open(STORED.resolve("run"));
        RunDirectory search = RunStore.open(STORED.resolve("search"));

        assertThat(run.readChecks().orElseThrow().verdict()).isEqualTo(Verdict.INVALID);
        assertThat(run.readFailures())
                .map(Failure::name, Failure::bug)
                .containsExactly(tuple("linearizable: nonlinearizable", "etcd-serializable-reads"));
        assertThat(run.readCards()).map(Failure.Card::id).containsExactly("etcd-serializable-reads");
        assertThat(run.readInfo().orElseThrow().settings()).containsEntry("read", "serializable");
        assertThat(run.readFaults())
                .anyMatch(FaultPeriod::verified)
                .noneMatch(fault -> fault.effects().isEmpty());
        assertThat(search.readCards()).map(Failure.Card::id).containsExactly("b20a46e9");
        assertThat(search.readFailures())
                .map(Failure::comparison)
                .containsExactly(new ReferenceEvidence.Sampled(new Trials(5, 5), new Trials(0, 5), false, 1));
        assertThat(search.readRoles()).isNotEmpty();
        assertThat(search.readSteps()).singleElement().asString().startsWith("read n1");
    }

    @Test
    void migratesTheEarlyForms() {
        RunDirectory run = RunStore.open(STORED.resolve("early"));
        ReferenceComparison comparison = RunFile.COMPARISON.read(run.path()).orElseThrow();

        assertThat(run.readInfo().orElseThrow().test().get(TestKey.SET)).containsOnly(entry("read", "serializable"));
        assertThat(run.readFailures())
                .map(Failure::bug, Failure::comparison)
                .containsExactly(tuple("a-bug", new ReferenceEvidence.NoReference()));
        assertThat(comparison.old())
                .map(old -> old.diagnosis().cause(), found -> found.lead().comparison())
                .containsExactly(tuple("a-bug", new ReferenceEvidence.SameBuild()));
        assertThat(comparison.undecided())
                .map(found -> found.lead().comparison())
                .containsExactly(ReferenceEvidence.Sampled.PENDING);
        assertThat(RunFile.CHANGE.read(run.path()).orElseThrow().unconfirmedDifferences())
                .isEqualTo(2);
    }

    @ParameterizedTest
    @MethodSource("files")
    void writesThePinnedKeys(String name) throws IOException {
        Path stored = STORED.resolve(name);
        boolean versioned = name.endsWith(".json") || name.endsWith("crash-points.jsonl");

        assertThat(objects(copy(stored)))
                .isEqualTo(objects(stored).stream()
                        .map(object -> versioned ? object.put("formatVersion", versionOf(name)) : object)
                        .toList());
    }

    @ParameterizedTest
    @MethodSource("files")
    void refusesEveryRenamedKey(String name) throws IOException {
        Path changed = runs.resolve(STORED.resolve(name).getFileName());
        Set<String> tried = new HashSet<>();
        for (ObjectNode object : objects(STORED.resolve(name))) {
            for (ObjectNode owner : ownersOfKeys(object).toList()) {
                for (String key : owner.propertyStream().map(Map.Entry::getKey).toList()) {
                    if (tried.add(key + owner.size())) {
                        owner.set("renamed", owner.remove(key));
                        Files.writeString(changed, object + "\n");
                        owner.set(key, owner.remove("renamed"));

                        assertThatThrownBy(() -> copy(changed), "without %s", key)
                                .isInstanceOf(RunStoreException.class)
                                .hasMessageStartingWith(changed.toString());
                    }
                }
            }
        }
        assertThat(tried).isNotEmpty();
    }

    @ParameterizedTest
    @MethodSource("files")
    void refusesANewerVersionByName(String name) throws IOException {
        int version = versionOf(name);
        Path newer = Files.writeString(
                runs.resolve(STORED.resolve(name).getFileName()), "{\"formatVersion\":%d}\n".formatted(version + 1));

        assertThatThrownBy(() -> copy(newer))
                .hasMessage(
                        "%s has format version %d, but this Schism reads only up to version %d; upgrade Schism",
                        newer, version + 1, version);
    }

    private static int versionOf(String name) {
        return name.endsWith("run.json") ? 2 : 1;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            test.yaml    | seed:                | 'format-version: 2\\nseed:' | test.yaml has format version 2, but this Schism reads only up to version 1; upgrade Schism
            test.yaml    | seed:                | 'later: 1\\nseed:'          | test.yaml has the key "later", which format version 1 does not have; restore the file, or upgrade Schism
            run.json     | '"formatVersion" : 1' | '"formatVersion" : 3'      | run.json has format version 3, but this Schism reads only up to version 2; upgrade Schism
            verdict.json | '"formatVersion" : 1' | '"formatVersion" : 2'      | verdict.json has format version 2, but this Schism reads only up to version 1; upgrade Schism
            """)
    void listsARunOfALaterReleaseAsUnknownAndNotAsDamaged(String name, String text, String later, String reason)
            throws IOException {
        Path run = Files.createDirectories(runs.resolve("register/1"));
        for (String file : List.of("run.json", "test.yaml", "verdict.json")) {
            String content = Files.readString(STORED.resolve("run").resolve(file));
            Files.writeString(
                    run.resolve(file), file.equals(name) ? content.replace(text, later.translateEscapes()) : content);
        }

        assertThat(RunStore.at(runs).index().runs())
                .map(RunIndex.Entry::summary)
                .map(RunSummary::verdict, RunSummary::reason)
                .containsExactly(tuple(Verdict.UNKNOWN, reason));
    }

    static Stream<String> files() {
        return Stream.of(
                "run/run.json",
                "run/verdict.json",
                "run/cards.json",
                "run/faults.jsonl",
                "run/replicas.jsonl",
                "run/roles.jsonl",
                "run/resources.jsonl",
                "search/run.json",
                "search/verdict.json",
                "search/comparison.json",
                "search/change.json",
                "rare/run.json",
                "rare/verdict.json",
                "rare/comparison.json",
                "rare/change.json",
                "rare/interim.json",
                "rare/incidents.jsonl",
                "rare/crash-points.jsonl",
                "rare/replicas.jsonl",
                "rare/resources.jsonl");
    }

    /** Reads a file into the program's values, and writes those to a new file. */
    private Path copy(Path file) throws IOException {
        Path copy = Files.createTempDirectory(runs, "copy").resolve(file.getFileName());
        switch (file.getFileName().toString()) {
            case "run.json" -> copy(RunFile.INFO, file, copy);
            case "verdict.json" ->
                RunFile.VERDICT.write(
                        copy.resolveSibling(""),
                        converted(RunFile.VERDICT.read(file.resolveSibling("")).orElseThrow()));
            case "cards.json" -> copy(RunFile.CARDS, file, copy);
            case "comparison.json" -> copy(RunFile.COMPARISON, file, copy);
            case "change.json" -> copy(RunFile.CHANGE, file, copy);
            case "interim.json" -> copy(RunFile.INTERIM, file, copy);
            case "replicas.jsonl" -> copy(RunLines.REPLICAS, file, copy);
            case "resources.jsonl" -> copy(RunLines.RESOURCES, file, copy);
            case "incidents.jsonl" -> copy(RunLines.INCIDENTS, file, copy);
            case "crash-points.jsonl" -> copy(RunLines.CRASH_POINTS, file, copy);
            case "roles.jsonl" -> copy(RunLines.ofRun(RoleLine.FORMAT), file, copy);
            // The program reads these lines, but writes events.
            default ->
                JsonLines.read(file, FaultLine.FORMAT)
                        .forEach(line -> JsonLines.add(copy, FaultLine.FORMAT.members(line)));
        }
        return copy;
    }

    /** Passes the failures and the checkers through the program's values. */
    private static StoredVerdict converted(StoredVerdict file) {
        return new StoredVerdict(
                file.verdict(),
                file.reason(),
                file.status(),
                file.firstViolationNanos(),
                file.knownBug(),
                file.cause(),
                file.failedFast(),
                file.results(),
                file.failures().stream()
                        .map(VerdictFormats::read)
                        .map(VerdictFormats::stored)
                        .toList(),
                file.decisions(),
                file.notTested(),
                file.notes(),
                file.checkers().stream()
                        .map(CheckFormats::read)
                        .map(CheckFormats::stored)
                        .toList());
    }

    private static <T> void copy(RunFile<T> format, Path file, Path copy) {
        format.write(
                copy.resolveSibling(""), format.read(file.resolveSibling("")).orElseThrow());
    }

    private static <T> void copy(RunLines<T> format, Path file, Path copy) {
        format.read(file).forEach(value -> JsonLines.add(copy, format.line(value)));
    }

    private static List<ObjectNode> objects(Path file) throws IOException {
        return JSON.readerFor(ObjectNode.class)
                .<ObjectNode>readValues(Files.readString(file))
                .readAll();
    }

    private static Stream<ObjectNode> ownersOfKeys(JsonNode node) {
        return node instanceof ObjectNode object
                ? Stream.concat(
                        Stream.of(object),
                        object.propertyStream()
                                .filter(member -> !FREE.contains(member.getKey()))
                                .flatMap(member -> ownersOfKeys(member.getValue())))
                : node.valueStream().flatMap(RunFormatsTest::ownersOfKeys);
    }
}
