package io.schism.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.cli.spi.console.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** This module's class path lacks lock-step, like a Schism that was built without it. */
class WithoutLockStepTest {
    @Test
    void exploreNamesTheMissingModule() {
        assertNamesTheModule(CommandRun.of("explore", "--system", "ratis"));
    }

    @Test
    void replayOfAScheduleNamesTheMissingModule(@TempDir Path directory) throws IOException {
        Path schedule = Files.writeString(directory.resolve("a.schedule"), "system ratis\n");

        assertNamesTheModule(CommandRun.of("replay", schedule.toString()));
    }

    private static void assertNamesTheModule(CommandRun run) {
        assertThat(run.exit()).isEqualTo(ExitCode.USAGE.number());
        assertThat(run.err()).contains("add the module schism-explore").hasLineCount(1);
    }
}
