package io.schism.harness.commands;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code schism test} end to end on Ratis. */
@Timeout(180)
class EndToEndTest {
    @TempDir
    Path tempDir;

    @Test
    void runsSmallClusterAndPrintsJson() throws IOException {
        CommandRun run =
                run("--json", "--nodes", "1", "--faults", "none", "--time-limit", "3s", "--rate", "100", "--seed", "7");

        assertThat(run.exit()).as(run.err()).isZero();
        JsonNode outcome = new ObjectMapper().readTree(run.out());
        assertThat(outcome.get("verdict").asText()).isEqualTo("valid");
        assertThat(outcome.get("seed").asLong()).isEqualTo(7);
        Path directory = Path.of(outcome.get("directory").asText());
        assertThat(directory.resolve("verdict.json")).isNotEmptyFile();
        assertThat(directory.resolve("report.html")).isNotEmptyFile();
        assertThat(Files.readString(directory.resolve("run.json"))).contains("\"--seed\", \"7\"");

        CommandRun recheck = CommandRun.of("check", directory.toString());
        assertThat(recheck.exit()).as(recheck.err()).isZero();
        assertThat(recheck.out()).startsWith("valid ");
    }

    private CommandRun run(String... arguments) {
        List<String> command = new ArrayList<>(
                List.of("test", "--runs", tempDir.resolve("runs").toString()));
        command.addAll(List.of(arguments));
        return CommandRun.of(command.toArray(new String[0]));
    }
}
