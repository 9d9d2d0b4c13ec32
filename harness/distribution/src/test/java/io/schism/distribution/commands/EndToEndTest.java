package io.schism.distribution.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.json.Json;
import io.schism.cli.CommandRun;
import io.schism.cli.PublishedSchemas;
import io.schism.cli.spi.console.ExitCode;
import io.schism.results.spi.spec.TestFile;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.store.RunStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import shaded.schism.tools.jackson.databind.JsonNode;

/** Runs {@code schism test} end to end on Ratis, once for each definite verdict. These runs need only a JDK. */
@Timeout(600)
class EndToEndTest {
    private static final int LONGEST_RUN_SECONDS = 64;

    @TempDir
    Path runs;

    @Test
    void reportsValidWhenReadsGoThroughTheLog() throws IOException {
        CommandRun run = runWhile(
                Set.of(ExitCode.UNKNOWN),
                4,
                "--nodes 3 --set read=logged --faults partition@one --fault-interval 1s --rate 100");

        Path directory = assertVerdict(run, ExitCode.VALID, "valid");
        assertThat(directory.resolve("faults.jsonl"))
                .content(StandardCharsets.UTF_8)
                .contains("\"partition\"", "\"verified\"");
        assertThat(RunStore.open(directory).readInfo().orElseThrow().commandLine())
                .containsSequence("--seed", "7");
        assertThat(TestFile.read(directory.resolve(TestFile.NAME)).get(TestKey.SEED))
                .isEqualTo(7);
    }

    /** The seeded bug: a transfer reads and then writes without a transaction, so concurrent transfers collide. */
    @Test
    void reportsInvalidWhenTransfersAreNotAtomic() throws IOException {
        CommandRun run = runWhile(
                Set.of(ExitCode.UNKNOWN, ExitCode.VALID),
                2,
                "--nodes 1 --workload bank-naive --faults none --max-outage 1h");

        Path directory = assertVerdict(run, ExitCode.INVALID, "invalid");
        assertThat(directory.resolve("verdict.json"))
                .content(StandardCharsets.UTF_8)
                .contains("Inconsistent totals", "the longest outage was");
    }

    /** Doubles the time limit while the result is inconclusive. On a busy machine, a short run completes too little. */
    private CommandRun runWhile(Set<ExitCode> inconclusive, int seconds, String options) {
        List<String> command = new ArrayList<>(List.of("test", "--json", "--seed", "7", "--runs", runs.toString()));
        command.addAll(List.of((options + " --ready-timeout 4m --time-limit " + seconds + "s").split(" ")));
        CommandRun run = CommandRun.of(command.toArray(String[]::new));
        boolean repeat = inconclusive.stream().anyMatch(code -> code.number() == run.exit());
        return repeat && seconds < LONGEST_RUN_SECONDS ? runWhile(inconclusive, 2 * seconds, options) : run;
    }

    /** Asserts that the command, the run directory and {@code schism check} agree. Returns the run directory. */
    private static Path assertVerdict(CommandRun run, ExitCode exit, String verdict) throws IOException {
        assertThat(run.exit()).as(run.out() + run.err()).isEqualTo(exit.number());
        JsonNode outcome = Json.plainMapper().readTree(run.out());
        assertThat(outcome.get("verdict").asString()).isEqualTo(verdict);
        assertThat(outcome.get("seed").asLong()).isEqualTo(7);
        Path directory = Path.of(outcome.get("directory").asString());
        PublishedSchemas.assertValidVerdict(directory);
        assertThat(directory.resolve("report.html")).isNotEmptyFile();

        CommandRun recheck = CommandRun.of("check", directory.toString());
        assertThat(recheck.exit()).as(recheck.err()).isEqualTo(exit.number());
        assertThat(recheck.out()).startsWith(verdict + " ");
        return directory;
    }
}
