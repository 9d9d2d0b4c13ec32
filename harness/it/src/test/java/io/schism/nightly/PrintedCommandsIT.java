package io.schism.nightly;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.process.Subprocess;
import io.schism.cli.Main;
import io.schism.linux.Requires;
import io.schism.results.spi.report.CommandLine;
import io.schism.results.spi.spec.TestFile;
import io.schism.results.spi.spec.TestKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Pastes the commands that Schism prints into a shell, in the directory where it has printed them. */
@Timeout(900)
class PrintedCommandsIT {
    private static final String STALE_READS = "--system etcd --nodes 3 --set read=serializable";

    @TempDir
    Path directory;

    @BeforeEach
    void writeLauncher() throws IOException {
        List<String> java = List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName());
        Path launcher =
                Files.writeString(directory.resolve("schism"), "#!/bin/sh\nexec " + CommandLine.of(java) + " \"$@\"\n");
        assertThat(launcher.toFile().setExecutable(true)).isTrue();
    }

    @Test
    void failingRun() throws IOException {
        String console = failInRealTime();
        String report = report();

        run(1, printed(report, "check"));
        run(0, printed(console, "nightly accept"));
        run(1, printed(console, "replay"));
        run(1, printed(report(), "test"));
    }

    @Test
    @Tag("soak")
    void shrunkRun() throws IOException {
        failInRealTime();

        run(1, printed(run(0, "./schism shrink runs/latest --budget 6m"), "replay"));
    }

    @Test
    void search() throws IOException {
        Requires.etcd();
        String console = run(1, "./schism explore --seed 1 --time-limit 5m " + STALE_READS);

        assertThat(console).containsPattern("at\\s+the\\s+violation\\s+\\(step");
        run(1, printed(console, "replay"));
        assertThat(TestFile.read(directory.resolve("runs/latest/test.yaml")).get(TestKey.STEPS))
                .isNotEmpty();
        assertThat(run(64, "./schism test runs/latest/test.yaml")).contains("schism replay FILE");
        assertThat(run(1, "./schism replay runs/latest")).doesNotContain("differs");
    }

    @Test
    void raftLab() throws IOException {
        Requires.program("python3", "python3");
        Files.copy(Path.of("../../examples/raft.py"), directory.resolve("raft.py"));
        run(1, "./schism maelstrom raft --bin raft.py --case commit-quorum -- eager");

        run(1, printed(report(), "replay"));
        assertThat(run(64, "./schism replay runs/latest --binary ./raft.py")).contains("--set args=VALUE");
    }

    @Test
    @Tag("soak")
    void campaign() throws IOException {
        Requires.etcd();
        Files.writeString(
                directory.resolve("matrix.yaml"),
                "{system: etcd, nodes: 3, set: {read: serializable}, against: none, time-limit: 30s, workloads: [register], faults: [partition@one]}");
        String console = run(1, "./schism nightly --matrix matrix.yaml --max-runs 1 --budget 8m");

        run(1, printed(console, "replay"));
        run(0, printed(console, "nightly accept"));
    }

    private String failInRealTime() throws IOException {
        Requires.etcd();
        Files.writeString(
                directory.resolve("my test.yaml"),
                "{rate: 100, time-limit: 5s, plan: [{at: 500ms, fault: partition@one, hold: 4s}]}");
        return run(1, "./schism test 'my test.yaml' --baseline builtin:known-bugs " + STALE_READS);
    }

    private String report() throws IOException {
        return Pattern.compile("&#(x?)(\\p{XDigit}+);")
                .matcher(Files.readString(directory.resolve("runs/latest/report.html")))
                .replaceAll(entity -> Matcher.quoteReplacement(Character.toString(
                        Integer.parseInt(entity.group(2), entity.group(1).isEmpty() ? 10 : 16))));
    }

    private static String printed(String text, String subcommand) {
        Matcher command =
                Pattern.compile("\\./schism " + subcommand + " [^<\"\n]+").matcher(text);
        assertThat(command.find()).as("%s in %.3000s", subcommand, text).isTrue();
        return command.group();
    }

    private String run(int exit, String command) throws IOException {
        Subprocess.Result result = Subprocess.run(
                Duration.ofMinutes(10),
                new ProcessBuilder("sh", "-c", command)
                        .directory(directory.toFile())
                        .redirectErrorStream(true));
        assertThat(result.exitCode()).as("%s%n%s", command, result.output()).isEqualTo(exit);
        return result.output();
    }
}
