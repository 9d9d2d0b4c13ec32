package io.schism.harness.environment.docker.image;

import io.schism.harness.environment.EnvironmentException;
import io.schism.harness.environment.process.SearchPath;
import io.schism.harness.environment.process.Subprocess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/** Programs installed on this machine. Stateless. */
public final class Programs {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private Programs() {}

    /**
     * Where a program is that must be there.
     *
     * @param debianPackage the package to name when it is missing
     */
    public static Path need(String name, String debianPackage) {
        return SearchPath.findAnywhere(name)
                .orElseThrow(() -> new EnvironmentException("no " + name
                        + " on this machine to build an image of; install it (Debian: apt-get install " + debianPackage
                        + ")"));
    }

    /** What a program prints, both streams. */
    static String output(String... command) {
        try {
            Subprocess.Result result = Subprocess.run(TIMEOUT, command);
            if (result.exitCode() != 0) {
                throw new EnvironmentException(String.join(" ", command) + " failed: "
                        + result.output().strip());
            }
            return result.output();
        } catch (IOException e) {
            throw new EnvironmentException("cannot run " + command[0] + ": " + e.getMessage(), e);
        }
    }
}
