package io.schism.cli.internal.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.verdict.Judge;
import io.schism.base.spi.json.Json;
import io.schism.base.spi.json.JsonStreams;
import io.schism.checkers.CheckResult;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.OperationWriter;
import io.schism.cli.CommandRun;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.result.TestTarget;
import io.schism.results.spi.store.RunStore;
import io.schism.workloads.Workload;
import io.schism.workloads.memory.Bug;
import io.schism.workloads.memory.MemoryCluster;
import io.schism.workloads.memory.SeededBugs;
import io.schism.workloads.memory.SimulatedRun;
import io.schism.workloads.spi.catalog.Workloads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import shaded.schism.tools.jackson.core.JsonGenerator;
import shaded.schism.tools.jackson.databind.JsonNode;

/** Tests that a history gets the same verdict from a run directory as from a plain file. It simulates every
 * workload with every seeded bug, which is too slow for the default suite. */
@Timeout(120)
class CheckSourceAgreementIT {
    @TempDir
    Path directory;

    static String[] workloads() {
        // The simulated store has no client library.
        return Workloads.all().stream()
                .filter(workload -> !workload.testsClients())
                .map(Workload::name)
                .toArray(String[]::new);
    }

    @ParameterizedTest
    @MethodSource("workloads")
    void agreesOnCorrectStore(String workload) throws IOException {
        checkAsRunAndAsFile(workload, recordHistory(workload, Bug.NONE));
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void agreesOnStoreWithSeededBug(String workload, Bug bug) throws IOException {
        JsonNode result = checkAsRunAndAsFile(workload, recordHistory(workload, bug));

        assertThat(result.get("verdict").asString()).isEqualTo("invalid");
        assertThat(result.get("anomalies")).isNotEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            set        | invalid | add 1 ~ add 1 ~ read null ~ read [1] ~ read null ~ read [] ~ read null ~ read [1]
            set        | valid   | add 1 ~ add 1 ~ read null ~ read [1] ~ read null ~ read [1]
            unique-ids | valid   | generate null ~ generate "b" ~ generate null ~ generate "a"
            lock       | valid   | acquire null ~ acquire null ~ release null ~ release null
            bank       | valid   | read null ~ read {"a":3,"b":4} ~ transfer {"from":"a","to":"b","amount":1} ~ transfer null ~ read null ~ read {"a":2,"b":5}
            """)
    void agreesOnHistoriesFromOtherClients(String workload, String verdict, String operations) throws IOException {
        StringBuilder lines = new StringBuilder();
        String[] events = operations.split(" ~ ", -1);
        for (int i = 0; i < events.length; i++) {
            String[] fields = events[i].strip().split(" ", 2);
            lines.append(String.format(
                    "{\"process\":0,\"type\":\"%s\",\"f\":\"%s\",\"value\":%s}%n",
                    i % 2 == 0 ? "invoke" : "ok", fields[0], fields[1]));
        }
        Path history = Files.writeString(directory.resolve("history.jsonl"), lines);

        assertThat(checkAsRunAndAsFile(workload, history).get("verdict").asString())
                .isEqualTo(verdict);
    }

    private Path recordHistory(String workload, Bug bug) throws IOException {
        History history =
                SimulatedRun.run(Workloads.named(workload), SimulatedRun.options(11), MemoryCluster.with(bug));
        Path file = directory.resolve("history.jsonl");
        try (JsonGenerator generator = JsonStreams.generator(Files.newOutputStream(file))) {
            for (Operation operation : history.operations()) {
                OperationWriter.write(generator, operation);
                generator.writeRaw('\n');
            }
        }
        return file;
    }

    /**
     * Turns the history's directory into a run directory, and asserts that checking the directory and checking the file
     * give the same result.
     */
    private JsonNode checkAsRunAndAsFile(String workload, Path history) throws IOException {
        Files.writeString(
                directory.resolve("run.json"),
                "{\"seed\":11,\"workload\":\"" + workload
                        + "\",\"nodes\":[\"n1\",\"n2\",\"n3\"],\"concurrency\":6,\"system\":\"\",\"resolved\":{},"
                        + "\"environment\": \"\", \"started\": \"2020-01-01T00:00:00Z\", \"ended\": null, \"versions\": {}}");
        RunStore.open(directory)
                .writeVerdict(
                        Judge.run(
                                Observed.of(
                                        CheckResult.compose("run", List.of(CheckResult.valid("nemesis", "no faults")))),
                                TestTarget.ofHistory("history.jsonl")),
                        List.of());
        JsonNode run = json("check", directory.toString(), "--json");
        JsonNode file = json("check", history.toString(), "--workload", workload, "--json");

        assertThat(file.get("verdict")).as("%s%n%s", run, file).isEqualTo(run.get("verdict"));
        assertThat(file.get("anomalies")).isEqualTo(run.get("anomalies"));
        return file;
    }

    private static JsonNode json(String... arguments) throws IOException {
        CommandRun run = CommandRun.of(arguments);
        assertThat(run.err()).isEmpty();
        return Json.plainMapper().readTree(run.out());
    }

    static Stream<Arguments> bugs() {
        return SeededBugs.bugs();
    }
}
