package io.schism.tune.internal.command.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.cli.CommandRun;
import io.schism.cli.spi.console.ExitCode;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SimulateCommandTest {
    private static final Path GUIDE = Path.of("../../../docs/how-to/simulate-elections.md");

    @TempDir
    Path directory;

    /** Simulations are deterministic, so the guide's examples must match exactly. */
    @Test
    void matchesExamplesInGuide() throws IOException {
        Matcher example =
                Pattern.compile("```\\n\\$ ./schism (.*)\\n([^`]*)```").matcher(Files.readString(GUIDE));
        List<String> commands = new ArrayList<>();
        while (example.find()) {
            CommandRun run = CommandRun.of(splitArguments(example.group(1)));
            assertThat(run.out())
                    .as("the example in %s is out of date", GUIDE)
                    .endsWith(example.group(2).replaceFirst("^…\n", ""));
            commands.add(example.group(1));
        }
        assertThat(commands).hasSize(2);
    }

    private static String[] splitArguments(String command) {
        return Pattern.compile("'([^']*)'|(\\S+)")
                .matcher(command)
                .results()
                .map(token -> token.group(1) == null ? token.group(2) : token.group(1))
                .toArray(String[]::new);
    }

    @Test
    void writesReportMarkedAsSimulated() throws IOException {
        Path page = directory.resolve("page.html");

        CommandRun run = CommandRun.of(
                "simulate", "--fault", "2s partition leader from others for 2s", "--page", page.toString(), "--json");

        assertThat(run.exit()).isZero();
        assertThat(run.out()).startsWith("{\"simulated\":true");
        assertThat(page)
                .content(StandardCharsets.UTF_8)
                .contains("Simulated, not measured", "data-cluster", "\"leader\"");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--system ratis --election-timeout 5s | rpc.timeout.min 200 ms, rpc.timeout.max 5 s",
                "--system ratis --timeouts rpc.timeout.min=5s,rpc.timeout.max=5200ms | rpc.timeout.min 5 s",
                "--disk-delay 400ms | An fsync pauses the leader, and 13% of these fsyncs last longer",
                "--election-timeout 1s,2500ms | n3 (heartbeat 100 ms, election timeout 2.50 s)",
                "--rtt 1ms,70ms | with the leader in zone b"
            })
    @Tag("slow")
    void explainsWhatItSimulated(String arguments, String expected) {
        assertThat(CommandRun.of(("simulate --trials 100 " + arguments).split(" "))
                        .out())
                .contains(expected);
    }

    @Test
    void acceptsFractionalMilliseconds() {
        CommandRun run = CommandRun.of(
                ("simulate --heartbeat 100ms --election-timeout 2s --rtt 1.5ms --pause 2500ms --trials 100")
                        .split(" "));

        assertThat(run.exit()).isZero();
        assertThat(run.out()).contains("round trip 1.50 ms", "A pause of 2.50 s causes an election in ");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--fault | 2s kill n9 | there is no n9",
                "--fault | kill leader | must look like",
                "--fault | 2s partition others from others | is only valid opposite named nodes",
                "--fault | 2x kill leader | is not a duration",
                "--loss | much | must be a percentage",
                "--loss | 100% | must be at least 0 and below 1",
                "--nodes | 1 | must be 2 to 31",
                "--trials | 0 | must be at least 1",
                "--election-timeout | 200ms | must be at least five heartbeats",
                "--page | /nowhere/page.html | cannot be written"
            })
    void reportsUsageErrorOnOneLine(String option, String value, String reason) {
        CommandRun run = CommandRun.of("simulate", option, value);

        assertThat(run.exit()).isEqualTo(ExitCode.USAGE.number());
        assertThat(run.err()).contains(reason).hasLineCount(1);
        assertThat(run.out()).isEmpty();
    }

    @Test
    @Timeout(120)
    @Tag("slow")
    void libraryExamplePrintsDocumentedOutput() throws Exception {
        String guide = Files.readString(GUIDE);
        Matcher code = Pattern.compile("```java\\n(.*?)```", Pattern.DOTALL).matcher(guide);
        Matcher expectedOutput = Pattern.compile("This prints `([^`]+)`").matcher(guide);
        assertThat(code.find() && expectedOutput.find()).isTrue();
        Path source = Files.writeString(directory.resolve("Example.java"), code.group(1));
        ByteArrayOutputStream diagnostics = new ByteArrayOutputStream();

        int compilerExit = ToolProvider.getSystemJavaCompiler()
                .run(null, diagnostics, diagnostics, "-proc:none", "-d", directory.toString(), source.toString());
        assertThat(compilerExit)
                .as(diagnostics.toString(StandardCharsets.UTF_8))
                .isZero();

        String classPath = directory + File.pathSeparator + System.getProperty("java.class.path");
        Path outputFile = directory.resolve("printed");
        Process example = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-cp", classPath, "Example")
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .redirectOutput(outputFile.toFile())
                .start();
        assertThat(example.waitFor(100, TimeUnit.SECONDS)).isTrue();
        assertThat(outputFile).content(StandardCharsets.UTF_8).startsWith(expectedOutput.group(1));
    }
}
