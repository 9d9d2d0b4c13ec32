package io.schism.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.schism.base.spi.process.Subprocess;
import io.schism.docker.internal.RequiresDocker;
import io.schism.linux.Requires;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/** Builds stand-ins for the published images that the examples name. */
public final class StandInImages {
    private StandInImages() {}

    /** Skips the test without an engine, Compose and etcd. */
    public static void requireCompose() throws IOException {
        RequiresDocker.containers();
        Requires.etcd();
        Requires.program("docker", "docker.io");
        assumeTrue(
                Subprocess.run(Duration.ofMinutes(1), "sh", "-c", "docker compose version || docker-compose version")
                                .exitCode()
                        == 0,
                "needs Docker Compose");
    }

    /** Returns the image of a program, given by name or path. */
    public static String of(String program) throws IOException {
        return build(program, "");
    }

    /** Returns an image like {@code apache/kafka} with the jars in a directory. */
    public static String ofKafka(Path jars) throws IOException {
        return build(Path.of(System.getProperty("java.home"), "bin", "java").toString(), jars.toString());
    }

    private static String build(String program, String jars) throws IOException {
        Subprocess.Result result = Subprocess.run(
                Duration.ofMinutes(5),
                new ProcessBuilder("src/test/engine/stand-in-image.sh", program, jars)
                        .redirectError(ProcessBuilder.Redirect.INHERIT));
        assertThat(result.exitCode()).isZero();
        return result.output().strip();
    }
}
