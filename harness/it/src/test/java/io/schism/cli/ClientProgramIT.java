package io.schism.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.docker.StandInImages;
import io.schism.linux.Requires;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code examples/redis} as a user would. */
@Timeout(400)
class ClientProgramIT {
    private static final String KILL_PRIMARY = """
            {"event":"planned","id":1,"at":"4s","hold":"500ms","fault":"kill","variant":"one","seed":1,"parameters":{"nodes":"n1"}}
            """;

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"yes, 0, VALID", "no, 1, lost"})
    void redisKeepsAcknowledgedWritesOnlyWithAnAppendOnlyFile(String appendOnly, int exit, String summary)
            throws Exception {
        StandInImages.requireCompose();
        Requires.program("redis-server", "redis-server");
        Requires.program("python3", "python3");

        ForkedJvm.Result result = ForkedJvm.Result.of(ForkedJvm.processBuilder(
                Map.of("REDIS_IMAGE", StandInImages.of("redis-server"), "APPENDONLY", appendOnly),
                "test",
                "--compose=../../examples/redis/compose.yaml",
                "--client=../../examples/redis/client.py",
                "--workload=set",
                "--rate=100",
                "--concurrency=2n",
                "--time-limit=6s",
                "--seed=1",
                "--plan=" + Files.writeString(directory.resolve("plan.jsonl"), KILL_PRIMARY),
                "--runs=" + directory));

        assertThat(result.output())
                .contains("n1 is primary:6379", "1 injected, 1 verified, 1 healed")
                .containsIgnoringCase(summary)
                .containsPattern(exit == 1 ? "replay .*--set .?program=" : "repeat .*--client");
        assertThat(result.exit()).as(result.output()).isEqualTo(exit);
    }

    @Test
    void campaignTargetPassesItsClientToRuns() throws IOException {
        Path matrix = Files.writeString(
                directory.resolve("nightly.yaml"), "targets: [{compose: absent.yaml, client: ./absent.py}]");

        CommandRun run = CommandRun.of("nightly", "--matrix=" + matrix, "--list", "--budget=2m");

        assertThat(run.out()).as(run.err()).contains("custom", "program=./absent.py");
        assertThat(run.exit()).isZero();
    }
}
