package io.schism.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.cli.spi.console.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A warm-up ignores failures, so a wrong history would only show as slower starts. */
class WarmupHistoriesTest {
    @TempDir
    Path directory;

    @Test
    void haveTheVerdictsThatTheyAreMeantToWarmUp() throws IOException {
        assertThat(check(WarmupHistories.registers())).isEqualTo(ExitCode.VALID.number());
        assertThat(check(WarmupHistories.set())).isEqualTo(ExitCode.VALID.number());
        assertThat(check(WarmupHistories.INVALID)).isEqualTo(ExitCode.INVALID.number());
    }

    private int check(String history) throws IOException {
        Path file = Files.writeString(directory.resolve("history.jsonl"), history);
        return CommandRun.of("check", file.toString()).exit();
    }
}
