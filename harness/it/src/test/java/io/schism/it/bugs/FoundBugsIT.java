package io.schism.it.bugs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.schism.linux.Requires;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the reproducers in {@code docs/found} as a reader would: with Maven only, without Schism. */
@Tag("soak")
final class FoundBugsIT {
    private static final Path REPRODUCTIONS = Path.of("../../docs/found/ratis");
    /**
     * The maximum attempts to reproduce a bug. Elections are random, and on a busy machine the old leader may step down
     * early.
     */
    private static final int ATTEMPTS = 3;
    /** Maven's error messages for a failed download. */
    private static final List<String> UNREACHABLE =
            List.of("Could not transfer", "Cannot access", "No plugin found for prefix");

    @TempDir
    static Path project;

    @BeforeAll
    static void needsMavenCentral() throws Exception {
        Requires.program("mvn", "maven");
        copyProject();
        Run listing = Run.of("compile", "exec:java");
        assumeFalse(
                UNREACHABLE.stream().anyMatch(listing.output()::contains),
                () -> "needs Maven Central: " + listing.firstError());
        assertThat(listing.output()).contains("choose a bug");
    }

    @ParameterizedTest
    @ValueSource(strings = {"stale-read", "late-answers", "lost-write", "leader-without-followers"})
    void reproducesBugAndPassesControlRun(String bug) throws Exception {
        Run reproduction = Run.of("exec:java", "-Dbug=" + bug);
        for (int attempt = 1; attempt < ATTEMPTS && reproduction.exitCode() == 1; attempt++) {
            reproduction = Run.of("exec:java", "-Dbug=" + bug);
        }
        assertThat(reproduction.output()).contains("RESULT reproduced");
        assertThat(reproduction.exitCode()).isZero();

        Run control = Run.of("exec:java", "-Dbug=" + bug, "-Dcontrol");
        assertThat(control.output()).contains("RESULT not reproduced");
        assertThat(control.exitCode()).isOne();
    }

    private static void copyProject() throws IOException {
        try (Stream<Path> files = Files.walk(REPRODUCTIONS)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path relative = REPRODUCTIONS.relativize(file);
                if (!relative.startsWith("target")) {
                    Path copy = project.resolve(relative);
                    Files.createDirectories(copy.getParent());
                    Files.copy(file, copy);
                }
            }
        }
    }

    /** One Maven invocation in the copied project. */
    private record Run(int exitCode, String output) {
        static Run of(String... arguments) throws IOException, InterruptedException {
            List<String> command = new ArrayList<>(List.of("mvn", "--quiet", "--batch-mode"));
            command.addAll(List.of(arguments));
            Path output = project.resolve("output.txt");
            Process maven = new ProcessBuilder(command)
                    .directory(project.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            try {
                assertThat(maven.waitFor(5, TimeUnit.MINUTES)).as("mvn exits").isTrue();
            } finally {
                maven.destroyForcibly();
            }
            return new Run(maven.exitValue(), Files.readString(output));
        }

        String firstError() {
            return output.lines()
                    .filter(line -> line.contains("ERROR"))
                    .findFirst()
                    .orElse(output);
        }
    }
}
