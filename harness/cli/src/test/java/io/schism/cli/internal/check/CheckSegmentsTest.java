package io.schism.cli.internal.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.cli.CommandRun;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.store.AtomicFile;
import io.schism.results.spi.store.HistoryFiles;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStore;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks a killed run whose first segment writes 1, and whose second segment reads. */
class CheckSegmentsTest {
    @TempDir
    Path runs;

    @Test
    void findsViolationAcrossSegmentsAndReportsIt() throws IOException {
        Path report = runs.resolve("report.html");
        CommandRun check = CommandRun.of("check", run("null").path().toString(), "--report", report.toString());

        assertThat(check.exit()).as(check.out()).isEqualTo(1);
        assertThat(Files.readString(report).contains("2 operations against 1 node"))
                .isTrue();
    }

    @Test
    void findsNoViolationInControl() throws IOException {
        CommandRun check = CommandRun.of("check", run("1").path().toString());

        assertThat(check.exit()).isEqualTo(2);
        assertThat(check.out()).contains("the run did not finish");
    }

    /** Without the write, the read of 1 would look like a violation. */
    @Test
    void reportsUnknownWhenSegmentWasDeleted() throws IOException {
        RunDirectory run = run("1");
        run.history().delete(run.history().segments().get(0));

        CommandRun check = CommandRun.of("check", run.path().toString(), "--model", "register");

        assertThat(check.exit()).isEqualTo(2);
        assertThat(check.out()).contains("2 lines of the history were deleted");
    }

    @Test
    void namesViolationThatWasReportedBeforeTheKill() throws IOException {
        RunDirectory run = run("null");
        AtomicFile.write(run.interimFile(), """
                {"violations": [{"checker": "linearizable", "time": 3000000, "index": 4}]}""");
        run.history().delete(run.history().segments().get(0));

        CommandRun check = CommandRun.of("check", run.path().toString());

        assertThat(check.exit()).isEqualTo(2);
        assertThat(check.out()).containsIgnoringWhitespaces("linearizable reported a violation after 3");
    }

    private RunDirectory run(String read) throws IOException {
        RunDirectory run = RunStore.at(runs)
                .create(new RunInfo(
                        "register",
                        "ratis",
                        "local",
                        List.of("n1"),
                        1,
                        1,
                        Instant.EPOCH,
                        null,
                        null,
                        List.of(),
                        Map.of(),
                        Map.of()));
        HistoryFiles files = run.history();
        Files.writeString(run.historyFile(), line(0, "invoke", "write", "1") + line(1, "ok", "write", "1"));
        try (OutputStream next = files.roll(0, 2)) {
            String lines = line(2, "invoke", "read", "null") + line(3, "ok", "read", read) + "{\"index\":4,";
            next.write(lines.getBytes(StandardCharsets.UTF_8));
        }
        files.compress(files.segments().get(0));
        return run;
    }

    private static String line(int index, String type, String f, String value) {
        return "{\"index\":%d,\"time\":%d,\"process\":0,\"type\":\"%s\",\"f\":\"%s\",\"key\":0,\"value\":%s}\n"
                .formatted(index, 1_000_000 * index, type, f, value);
    }
}
