package io.schism.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.Await;
import io.schism.cli.spi.console.ExitCode;
import io.schism.linux.Requires;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code schism replay builtin:NAME} against real clusters. */
class ReplayKnownBugIT {
    @Test
    @Timeout(600)
    void startsNoFurtherRunWhenStopped(@TempDir Path directory) throws Exception {
        Requires.etcd();
        Path runs = directory.resolve("runs");
        Path log = directory.resolve("bugs.log");
        Process bugs =
                ForkedJvm.start(log, "replay", "builtin:naive-bank", "--repeat", "50", "--runs", runs.toString());
        Await.until(
                "a run has started",
                Duration.ofMinutes(3),
                () -> countHistories(runs) > 0 ? Optional.of(true) : Optional.empty());

        bugs.destroy();

        assertThat(bugs.waitFor(180, TimeUnit.SECONDS)).isTrue();
        assertThat(bugs.exitValue()).isIn(ExitCode.INVALID.number(), ExitCode.UNKNOWN.number());
        assertThat(Files.readString(log)).doesNotContain("control");
        assertThat(countHistories(runs)).isEqualTo(1);
    }

    private static long countHistories(Path runs) {
        Path bank = runs.resolve("bank-naive");
        if (!Files.isDirectory(bank)) {
            return 0;
        }
        try (Stream<Path> directories = Files.list(bank)) {
            return directories
                    .filter(run -> !Files.isSymbolicLink(run) && Files.exists(run.resolve("history.jsonl")))
                    .count();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Reproduces the known bug with the shortest run, end to end. */
    @Test
    @Timeout(300)
    void reproducesNaiveBankAndPassesControlRun(@TempDir Path runs) {
        Requires.etcd();

        CommandRun run = CommandRun.of("replay", "builtin:naive-bank", "--runs", runs.toString());

        assertThat(run.exit()).as(run.out() + run.err()).isEqualTo(ExitCode.INVALID.number());
        assertThat(run.out()).containsPattern("failed: .*total").contains("1 of 1 failed", "control passed");
    }
}
