package io.schism.cli;

import static io.schism.cli.PublishedSchemas.VERDICT;
import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.verdict.Judge;
import io.schism.base.spi.json.Json;
import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.GuaranteeTally;
import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.Exemption;
import io.schism.checkers.history.ExemptionRule;
import io.schism.checkers.history.Operation;
import io.schism.nemesis.spi.Coverage;
import io.schism.results.spi.format.StoredCheck;
import io.schism.results.spi.format.StoredFailure;
import io.schism.results.spi.format.StoredVerdict;
import io.schism.results.spi.result.Attribution;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.result.TestTarget;
import io.schism.results.spi.run.Cause;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.verdict.BugLabel;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import shaded.schism.tools.jackson.databind.JavaType;
import shaded.schism.tools.jackson.databind.JsonNode;
import shaded.schism.tools.jackson.databind.SerializationConfig;
import shaded.schism.tools.jackson.databind.introspect.BeanPropertyDefinition;
import shaded.schism.tools.jackson.databind.introspect.ClassIntrospector;

/**
 * Checks that the published schema of {@code verdict.json} matches the code. The verdict files of real runs are
 * validated by the tests that run clusters.
 */
class VerdictSchemaTest {
    private static final String PAGE = "reference/run-directory.md";

    @Test
    void acceptsTheDocumentedExample() {
        assertThat(PublishedSchemas.examples(PAGE, "json"))
                .isNotEmpty()
                .allSatisfy(example -> assertThat(VERDICT.validate(example)).isEmpty());
    }

    @Test
    void acceptsAFileWithEveryOptionalField(@TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("run.json"), "{}");
        Operation timeout =
                new Operation(1, 5, 0, Operation.Type.INFO, "write", 3L, 1L, "late", "n1", ErrorKind.TIMEOUT);
        Operation fault = new Operation(2, 6, Operation.NEMESIS, Operation.Type.INFO, "kill", null, null, null);
        Evidence evidence =
                new Evidence(Anomaly.LOST_ELEMENT, "Lost write.", "", List.of(timeout, fault), Map.of(), "<svg/>");
        GuaranteeTally tally = new GuaranteeTally("no-lost-element");
        tally.excuse(new ExemptionRule("some-rule", "it applies").on(List.of("n1"), 6, Exemption.OPEN));
        CheckResult result = CheckResult.invalid("set", "Lost write.", Map.of(), List.of(evidence))
                .withGuarantees(List.of(tally.counts()))
                .withUnchecked(List.of("key 2: timeout"));
        RunDirectory run = RunStore.open(directory);

        run.writeVerdict(
                Judge.run(
                        Observed.of(result, List.of(), true),
                        new Attribution(
                                Failure.in(result),
                                Optional.of(new BugLabel("some-bug", true, "it fits", "upgrade", "", false)),
                                Optional.of(new Cause(Cause.Rule.POWER_LOSS, "n1 lost power.", 6))),
                        List.of(Finding.of(
                                "3fa9c2d1",
                                TestTarget.ofHistory("history.jsonl"),
                                Status.NEW,
                                "not in the baseline",
                                Failure.in(result),
                                false))),
                List.of("a note"));

        PublishedSchemas.assertValidVerdict(directory);
        assertThat(Json.plainMapper().readTree(run.verdictFile().toFile()).propertyNames())
                .containsExactlyElementsOf(keys("/properties"));
        assertThat(run.readChecks().orElseThrow().parts()).containsExactly(result);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "verdict": "invalid" | "verdict": "passed"
            "formatVersion": 1   | "formatVersion": 2
            "notes": [],         | ''
            "notes": []          | "notes": [], "extra": 1
            "message"            | "contradiction"
            "node": "n1"         | "errorKind": "too slow"
            "linearizable"       | "coverage"
            "linearizable"       | "nemesis"
            """)
    void rejectsADamagedExample(String original, String replacement) {
        String example = PublishedSchemas.examples(PAGE, "json").get(0);

        assertThat(VERDICT.validate(example.replace(original, replacement))).isNotEmpty();
    }

    @Test
    void listsExactlyTheKeysOfTheCode() throws IOException {
        assertThat(keys("/$defs/checker/properties")).hasSameElementsAs(keys(StoredCheck.class));
        assertThat(keys("/$defs/evidence/properties")).hasSameElementsAs(keys(StoredCheck.Violation.class));
        assertThat(keys("/$defs/operation/properties")).hasSameElementsAs(keys(Operation.class));
        assertThat(keys("/$defs/knownBug/properties")).hasSameElementsAs(keys(StoredVerdict.Bug.class));
        assertThat(keys("/$defs/failure/properties")).hasSameElementsAs(keys(StoredFailure.class));
        assertThat(keys("/properties/results/properties")).hasSameElementsAs(keys(StoredVerdict.Results.class));
    }

    @Test
    void listsExactlyTheIdsOfTheCode() throws IOException {
        List<String> errorKinds =
                Arrays.stream(ErrorKind.values()).map(ErrorKind::id).toList();

        assertThat(VERDICT.at("/$defs/operation/properties/errorKind/enum"))
                .map(JsonNode::asString)
                .hasSameElementsAs(errorKinds);
        assertThat(VERDICT.at("/$defs/coverageDetails/propertyNames/enum"))
                .map(JsonNode::asString)
                .filteredOn(name -> !name.equals("unavailableFaults"))
                .hasSameElementsAs(
                        Arrays.stream(Coverage.values()).map(Coverage::id).toList());
        assertThat(Files.readString(Path.of("../../docs", PAGE)))
                .contains(errorKinds.stream().map(id -> "| `" + id + "` |").toList());
    }

    private static List<String> keys(String pointer) throws IOException {
        return VERDICT.at(pointer).properties().stream().map(Map.Entry::getKey).toList();
    }

    private static List<String> keys(Class<?> type) {
        SerializationConfig config = Json.plainMapper().serializationConfig();
        JavaType record = config.constructType(type);
        ClassIntrospector introspector = config.classIntrospectorInstance();
        return introspector
                .introspectForSerialization(record, introspector.introspectClassAnnotations(record))
                .findProperties()
                .stream()
                .map(BeanPropertyDefinition::getName)
                .toList();
    }
}
