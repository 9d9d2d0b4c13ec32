package io.schism.lockstep.spi.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.environment.LaunchSpec;
import io.schism.lockstep.spi.step.SteppedProcess;
import io.schism.results.spi.comparison.ChangeCoverage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class GoChangeIT {
    private static final String HUNK = """
             package main
             import ("os"; "time")
            +const limit = 1
             func main() {
            +    // Not code.
            +    if len(os.Args) > limit {
            +        return
            +    }
                 if len(os.Args) == 0 {
            -        println("deleted")
                     return
                 }
            +    time.Sleep(time.Hour)
             }
            """;

    @TempDir
    Path directory;

    private Optional<UnifiedDiff> diff;

    @BeforeEach
    void writeSources() throws IOException {
        GoBuilds.require();
        Files.writeString(directory.resolve("go.mod"), "module example.org/store/server/v3\ngo 1.20\n");
        Files.write(
                directory.resolve("main.go"),
                HUNK.lines()
                        .filter(line -> !line.startsWith("-"))
                        .map(line -> line.substring(1))
                        .toList());
        diff = Optional.of(UnifiedDiff.read(Files.writeString(
                directory.resolve("change.diff"),
                "--- a/server/main.go\n+++ b/server/main.go\n@@ -1,8 +1,13 @@\n" + HUNK
                        + "--- a/tool/main.go\n+++ b/tool/main.go\n@@ -4,0 +5 @@\n+\trun()\n")));
    }

    @Test
    void readsTheCountersOfAStrippedProgramWhileItRuns() throws Exception {
        Path program = build("-cover");
        GoChange change = (GoChange) GoChange.of(program, diff);
        // Stepping a process restricts its thread for good.
        FutureTask<BitSet> run = new FutureTask<>(() -> {
            try (SteppedProcess process = SteppedProcess.start(
                    new LaunchSpec(List.of(program.toString()), Map.of()),
                    directory,
                    directory.resolve("log"),
                    Duration.ofDays(1).toNanos())) {
                process.awaitIdle(() -> 0);
                return change.reachedBy(process);
            }
        });
        new Thread(run).start();

        ChangeCoverage coverage = change.coverage(run.get().stream().boxed().collect(Collectors.toSet()));

        assertThat(coverage.lines()).isEqualTo(4);
        assertThat(coverage.missed())
                .containsExactly(new ChangeCoverage.SourceLines("example.org/store/server/v3/main.go", List.of(7, 10)));
        assertThat(coverage.note()).contains("tool/main.go", "1 line without a counter");
    }

    @Test
    @Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void readsTheCountersOfAProgramThatExits() throws IOException {
        assertThat(missedAtExit(List.of("argument"), process -> {})).containsExactly(10, 12);
    }

    @Tag("smoke")
    @Test
    @Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void readsTheCountersOfAProgramThatASignalEnds() throws IOException {
        assertThat(missedAtExit(List.of(), SteppedProcess::terminate)).containsExactly(7, 10);
    }

    /** A crash point kills its node in the middle of a step. */
    @Test
    @Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void readsTheCountersOfAProgramThatIsKilled() throws IOException {
        assertThat(missedAtExit(List.of(), SteppedProcess::signalKill)).containsExactly(7, 10);
    }

    /** Runs the program, reads its coverage counters only at its exit, and returns the lines that never ran. */
    private List<Integer> missedAtExit(List<String> arguments, Consumer<SteppedProcess> whenIdle) throws IOException {
        Path program = build("-cover");
        GoChange change = (GoChange) GoChange.of(program, diff);
        List<String> command = new ArrayList<>(List.of(program.toString()));
        command.addAll(arguments);
        Set<Integer> reached = new HashSet<>();
        try (SteppedProcess process = SteppedProcess.start(
                new LaunchSpec(command, Map.of()),
                directory,
                directory.resolve("log"),
                Duration.ofDays(1).toNanos())) {
            process.beforeExit(() -> change.reachedBy(process).stream().forEach(reached::add));
            process.awaitIdle(() -> 0);
            whenIdle.accept(process);
            process.awaitIdle(() -> 0);

            assertThat(process.exitStatus()).isPresent();
        }
        return change.coverage(reached).missed().get(0).lines();
    }

    @Test
    @Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aProgramThatPanicsIsNotIdleBeforeItsExit() throws IOException {
        Files.writeString(directory.resolve("main.go"), "package main\nfunc main() { panic(\"seeded\") }\n");
        LaunchSpec program = new LaunchSpec(List.of(build("-cover=false").toString()), Map.of());
        Path log = directory.resolve("log");

        try (SteppedProcess process =
                SteppedProcess.start(program, directory, log, Duration.ofDays(1).toNanos())) {
            process.awaitIdle(() -> 0);

            assertThat(process.exitStatus()).hasValue(2);
            assertThat(log).content().contains("panic: seeded");
        }
    }

    @Test
    void saysWhatIsMissing() throws IOException {
        assertThat(GoChange.of(build("-cover=false"), diff).coverage(Set.of()).note())
                .contains("go build -cover");
        assertThat(GoChange.of(build("-cover"), Optional.empty())
                        .coverage(Set.of())
                        .note())
                .contains("git diff");
    }

    private Path build(String flag) throws IOException {
        return GoBuilds.build(directory, flag);
    }
}
