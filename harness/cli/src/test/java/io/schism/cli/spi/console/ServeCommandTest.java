package io.schism.cli.spi.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.cli.CommandRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServeCommandTest {
    @TempDir
    private Path directory;

    @Test
    void rejectsPortOutOfRange() {
        CommandRun run = CommandRun.of("serve", "--port", "70000");

        assertThat(run.exit()).isEqualTo(ExitCode.USAGE.number());
        assertThat(run.err()).contains("--port (70000) must be between 0 and 65535");
    }

    @Test
    void rejectsFileAsRunsDirectory() throws IOException {
        Path file = Files.createFile(directory.resolve("file"));

        CommandRun run = CommandRun.of("serve", "--runs", file.toString());

        assertThat(run.exit()).isEqualTo(ExitCode.USAGE.number());
        assertThat(run.err()).contains("is a file");
    }

    @Test
    void rejectsMissingRunsDirectory() {
        CommandRun run =
                CommandRun.of("serve", "--runs", directory.resolve("misspelt").toString());

        assertThat(run.exit()).isEqualTo(ExitCode.USAGE.number());
        assertThat(run.err()).contains("misspelt) does not exist");
    }
}
