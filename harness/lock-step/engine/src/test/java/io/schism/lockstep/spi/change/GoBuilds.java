package io.schism.lockstep.spi.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.schism.base.spi.process.Subprocess;
import io.schism.lockstep.spi.step.SteppedProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/** Builds small Go programs as etcd's releases are built. */
public final class GoBuilds {
    private GoBuilds() {}

    /** Skips the test unless this machine can build and step such a program. */
    public static void require() throws IOException {
        assumeTrue(SteppedProcess.unsupportedReason().isEmpty(), "needs Linux");
        assumeTrue(
                Subprocess.run(Duration.ofMinutes(1), "sh", "-c", "go help build")
                        .output()
                        .contains("-coverpkg"),
                "needs Go 1.20 or newer");
    }

    /** Builds the module in a directory with one more flag, and returns the stripped program. */
    public static Path build(Path directory, String flag) throws IOException {
        ProcessBuilder go = new ProcessBuilder(
                "go", "build", "-trimpath", "-buildvcs=false", "-ldflags=-s -w", flag, "-o", "server");
        go.environment().put("CGO_ENABLED", "0");
        Subprocess.Result result = Subprocess.run(
                Duration.ofMinutes(5), go.directory(directory.toFile()).redirectErrorStream(true));
        assertThat(result.exitCode()).as(result.output()).isZero();
        return directory.resolve("server");
    }
}
