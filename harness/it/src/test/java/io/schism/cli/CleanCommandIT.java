package io.schism.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.cli.spi.console.ExitCode;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class CleanCommandIT {
    @TempDir
    Path directory;

    @Test
    void skipsContainersWhenDockerIsUnavailable() throws Exception {
        ForkedJvm.Result clean = ForkedJvm.run(
                Map.of("DOCKER_HOST", "tcp://127.0.0.1:1"),
                "clean",
                "--run",
                "no-such-run",
                "--runs",
                directory.resolve("runs").toString());

        assertThat(clean.output()).contains("containers were not checked: ", "127.0.0.1:1");
        assertThat(clean.exit()).isEqualTo(ExitCode.VALID.number());
    }
}
