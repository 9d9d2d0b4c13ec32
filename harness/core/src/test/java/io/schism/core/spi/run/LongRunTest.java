package io.schism.core.spi.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Checker;
import io.schism.checkers.Verdict;
import io.schism.checkers.catalog.Models;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import io.schism.checkers.linear.Linearizable;
import io.schism.core.spi.engine.Recorder;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.nemesis.Polling;
import io.schism.results.spi.store.HistoryFiles.Segment;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.verdict.Announcement;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Records histories that outgrow {@code history.jsonl}, which a small disk budget makes happen early. */
@Timeout(120)
@Tag("ci")
class LongRunTest {
    private static final List<Checker> CHECKERS = List.of(Linearizable.of(Models.named("register")));

    @TempDir
    Path runs;

    @Test
    void reportsViolationInTheMiddleFromSegments() {
        RunDirectory directory = RunStore.at(runs).create(ScriptedRun.INFO);
        RunOutcome outcome = record(directory, 4_000_000, 12_000, 6_001);

        assertThat(outcome.combined().verdict()).isEqualTo(Verdict.INVALID);
        assertThat(directory.historyFile()).doesNotExist();
        assertThat(directory.history().describeMissing()).isEmpty();
        List<Segment> segments = directory.history().segments();
        assertThat(segments.subList(0, segments.size() - 1)).isNotEmpty().allMatch(Segment::compressed);
        assertThat(outcome.record().isExcerpt()).isTrue();
        assertThat(outcome.record().activity().ok()).isEqualTo(12_000);
        assertThat(outcome.record().history().operations())
                .extracting(Operation::value)
                .contains(-1L);
        assertThat(directory.reportFile()).content(StandardCharsets.UTF_8).contains("only around the violation");
    }

    @Test
    void deletesOnlyCheckedSegmentsAndStaysValid() {
        RunDirectory directory = RunStore.at(runs).create(ScriptedRun.INFO);
        RunOutcome outcome = record(directory, 1_000_000, 60_000, -1);

        assertThat(outcome.combined().verdict()).as(outcome.combined().reason()).isEqualTo(Verdict.VALID);
        assertThat(outcome.record().activity().invocations()).isEqualTo(60_000);
        assertThat(directory.history().segments().get(0).from()).isPositive();
        assertThat(outcome.record().notes()).anyMatch(note -> note.contains("cannot be checked again"));
    }

    @Test
    void storesViolationUntilTheVerdictReplacesIt() {
        RunDirectory directory = RunStore.at(runs).create(ScriptedRun.INFO);
        try (ScriptedRun run = new ScriptedRun(directory, CHECKERS, Long.MAX_VALUE, () -> 7)) {
            run.recorder().record(0, Type.INVOKE, "read", 0L, null, null);
            run.recorder().record(0, Type.OK, "read", 0L, -1L, null);
            while (directory.readAnnouncements().isEmpty()) {
                assertThat(Polling.sleep(Duration.ofMillis(10))).isTrue();
            }
            assertThat(directory.readAnnouncements()).containsExactly(new Announcement("linearizable", 7, 2));

            run.conclude();
        }
        assertThat(directory.path().resolve("interim.json")).doesNotExist();
    }

    /** Records writes and reads of registers. The call with the given number reads a value that was never written. */
    private static RunOutcome record(RunDirectory directory, long diskBudget, int calls, int wrongCall) {
        AtomicLong clock = new AtomicLong();
        try (ScriptedRun run = new ScriptedRun(directory, CHECKERS, diskBudget, clock::get)) {
            Recorder recorder = run.recorder();
            for (long call = 0; call < calls; call++) {
                boolean read = call % 2 == 1;
                String f = read ? "read" : "write";
                long key = call / 50;
                Long value = call == wrongCall ? -1 : read ? call - 1 : call;
                clock.addAndGet(1_000);
                recorder.record(0, Type.INVOKE, f, key, read ? null : value, null);
                recorder.record(0, Type.OK, f, key, value, null);
                if (call % 1_000 == 0) {
                    run.events.catchUp();
                }
            }
            return run.conclude();
        }
    }
}
