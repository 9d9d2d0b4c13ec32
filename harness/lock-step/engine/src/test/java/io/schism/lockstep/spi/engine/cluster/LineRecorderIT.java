package io.schism.lockstep.spi.engine.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.environment.LaunchSpec;
import io.schism.lockstep.spi.change.GoBuilds;
import io.schism.lockstep.spi.change.GoChanges;
import io.schism.lockstep.spi.step.SteppedProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class LineRecorderIT {
    @TempDir
    Path directory;

    @Test
    @Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void attributesTheLinesOfANodeThatHasExitedToTheNextSample() throws IOException {
        GoBuilds.require();
        Files.writeString(directory.resolve("go.mod"), "module example.org/store\ngo 1.20\n");
        Files.writeString(directory.resolve("main.go"), "package main\nfunc main() {\n\tprintln()\n}\n");
        Path diff = Files.writeString(
                directory.resolve("change.diff"), "--- a/main.go\n+++ b/main.go\n@@ -2,0 +3 @@\n+\tprintln()\n");
        Path program = GoBuilds.build(directory, "-cover");
        LineRecorder recorder = new LineRecorder(GoChanges.of(program, diff));

        try (SteppedProcess process = SteppedProcess.start(
                new LaunchSpec(List.of(program.toString()), Map.of()),
                directory,
                directory.resolve("log"),
                Duration.ofDays(1).toNanos())) {
            recorder.instrument(process);
            process.awaitIdle(() -> 0);
            assertThat(process.exitStatus()).hasValue(0);
        }
        recorder.sample(List.of(), 7);

        assertThat(recorder.result(List.of(), 9).firstSteps().values()).containsExactly(7);
    }
}
