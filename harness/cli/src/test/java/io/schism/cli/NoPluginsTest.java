package io.schism.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.process.Subprocess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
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

    /** {@code .ci/run} runs this without a locale, where the encoding of the standard streams is ASCII. */
    @Test
    void printsUtf8InAnyLocale(@TempDir Path directory) throws IOException {
        Path history = Files.writeString(directory.resolve("history.jsonl"), """
                {"process": 0, "type": "invoke", "f": "write", "value": "tea"}
                {"process": 0, "type": "ok", "f": "write", "value": "tea"}
                {"process": 0, "type": "invoke", "f": "read", "value": null}
                {"process": 0, "type": "ok", "f": "read", "value": "café"}
                """);

        Subprocess.Result result = CommandRun.withoutSystems("check", "--model", "register", history.toString());

        assertThat(result.output()).contains("café");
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
