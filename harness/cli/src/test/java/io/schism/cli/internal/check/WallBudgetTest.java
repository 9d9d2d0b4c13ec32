package io.schism.cli.internal.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.cli.CommandRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WallBudgetTest {
    @Test
    void keepsResultOfWorkThatEndsWhenInterrupted() throws IOException {
        assertThat(new WallBudget(Duration.ofMillis(1)).run(() -> {
                    while (!Thread.currentThread().isInterrupted()) {
                        LockSupport.park();
                    }
                    return "invalid";
                }))
                .contains("invalid");
    }

    @Test
    void abandonsWorkThatIgnoresTheInterrupt() throws IOException {
        Semaphore stuck = new Semaphore(0);

        assertThat(new WallBudget(Duration.ofMillis(1)).run(() -> {
                    stuck.acquireUninterruptibly();
                    return "valid";
                }))
                .isEmpty();
        stuck.release();
    }

    @Test
    void reportsUnknownWhenBudgetEndsTheReading(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("history.jsonl"), """
                {"process":0,"type":"invoke","f":"write","value":1}
                {"process":0,"type":"ok","f":"write","value":1}
                """.repeat(100_000));

        CommandRun run = CommandRun.of("check", file.toString(), "--model", "register", "--budget", "1ms");

        assertThat(run.exit()).isEqualTo(2);
        assertThat(run.out()).contains("ran out before the history was read");
    }
}
