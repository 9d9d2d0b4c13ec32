package io.schism.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.process.spi.Subprocess;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs without any system, environment or tool. */
class NoPluginsTest {
    @Test
    void hasOnlyTheBuiltInCommands() {
        assertThat(Main.commandLine().getSubcommands().keySet())
                .contains("test", "check", "doctor", "clean")
                .doesNotContain("nightly", "maelstrom", "tune", "learn");
    }

    @ParameterizedTest
    @CsvSource({
        "test, no system is installed",
        "doctor --env docker, no environment is installed",
        "doctor --images list, no installed environment builds images",
        "doctor --hosts a, no installed environment runs nodes on other hosts",
        "clean --hosts a, no installed environment runs nodes on other hosts"
    })
    void saysInOneLineWhatIsMissing(String arguments, String message) throws IOException {
        Subprocess.Result result = CommandRun.withoutSystems(arguments.split(" "));

        assertThat(result.exitCode()).isEqualTo(64);
        assertThat(result.output()).hasLineCount(1).contains(message);
    }
}
