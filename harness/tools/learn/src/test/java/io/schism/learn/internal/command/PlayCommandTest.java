package io.schism.learn.internal.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.cli.CommandRun;
import io.schism.cli.spi.console.ExitCode;
import io.schism.cli.spi.console.LivePage;
import java.util.ServiceLoader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlayCommandTest {
    @ParameterizedTest
    @CsvSource({
        "play --nodes 8,          --nodes (8) must be between 1 and 7",
        "play --port 70000,       --port (70000)",
        "play --set read=quickly, read=quickly",
        "play --faults flood,     flood",
        "play --lock-step --faults kill, --faults has no effect in lock-step",
        "play --lock-step,        lock-step is not installed; add the module schism-explore",
        "play nowhere.schedule,   neither a readable schedule nor that of a lesson",
        "learn --export x --port 80, remove --port",
        "learn --export x 1,      remove the number",
        "learn --port 70000,      --port (70000)",
    })
    void rejectsInvalidOptionsBeforeServingThePage(String arguments, String reason) {
        CommandRun run = CommandRun.of(arguments.split(" "));

        assertThat(run.exit()).isEqualTo(ExitCode.USAGE.number());
        assertThat(run.err()).contains(reason).hasLineCount(1);
        assertThat(run.out()).isEmpty();
    }

    @Test
    void distributionHasThePageForTestLive() {
        assertThat(ServiceLoader.load(LivePage.class)).hasSize(1);
    }
}
