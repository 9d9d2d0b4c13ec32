package io.schism.core.spi.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation.Type;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.core.internal.event.EventBus;
import io.schism.core.spi.recording.StallDetector;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStore;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the detection and recording of harness stalls with a fake clock. */
class StallTest {
    private static final long SECOND = 1_000_000_000L;

    private final AtomicLong clock = new AtomicLong();

    private RunDirectory directory;

    @BeforeEach
    void createRun(@TempDir Path runs) {
        directory = RunStore.at(runs).create(ScriptedRun.INFO);
    }

    @Test
    void reportsLongGapsOnceAndIgnoresHiccups() {
        List<String> stalls = new ArrayList<>();
        EventBus events = new EventBus(Duration.ZERO);
        events.useClock(clock::get);
        events.subscribeDirect(StallDetector.Stalled.class, stall -> stalls.add(stall.since() + "-" + stall.time()));
        StallDetector detector = new StallDetector(events);

        for (long gap : new long[] {SECOND / 2, SECOND / 2, 20 * SECOND, SECOND - 1}) {
            clock.addAndGet(gap);
            detector.tick();
        }
        detector.close();
        clock.addAndGet(20 * SECOND);
        detector.close();

        assertThat(stalls).containsExactly(SECOND + "-" + 21 * SECOND);
    }

    @Test
    void recordsAStallThatIsNeitherReplayedNorCountedAsInjected() {
        RunOutcome outcome;
        try (ScriptedRun run = new ScriptedRun(directory, clock::get)) {
            run.recorder().record(0, Type.INVOKE, "read", "k", null, null);
            clock.set(20 * SECOND);
            run.recorder().record(0, Type.OK, "read", "k", null, null);
            outcome = run.conclude();
        }

        assertThat(directory.faultsFile()).isEmptyFile();
        assertThat(outcome.record().stalls())
                .extracting(FaultPeriod::begun, FaultPeriod::healed)
                .containsExactly(tuple(0L, 20 * SECOND));
        assertThat(outcome.record().notes()).singleElement().asString().startsWith("the harness stalled for 20");
        assertThat(directory.path().resolve("report.html"))
                .content(StandardCharsets.UTF_8)
                .contains("harness stall of 20");
        assertThat(directory.readPlan().faults()).isEmpty();
        assertThat(directory.readFaults()).isEmpty();
    }

    @Test
    void acceptsLateLeaseExpiryDuringStall() {
        History history = readAfterStall(2, true);
        History withoutStall = History.of(history.operations().stream()
                .filter(operation -> operation.ofClient())
                .toList());

        assertThat(ScriptedLease.verdict(history)).isEqualTo(Verdict.VALID);
        assertThat(ScriptedLease.verdict(withoutStall)).isEqualTo(Verdict.INVALID);
    }

    @Test
    void reportsEarlyLeaseExpiryDespiteStall() {
        assertThat(ScriptedLease.verdict(readAfterStall(60, false))).isEqualTo(Verdict.INVALID);
    }

    private History readAfterStall(long ttlSeconds, boolean found) {
        try (ScriptedRun run = new ScriptedRun(directory, clock::get)) {
            ScriptedLease.grant(run, ttlSeconds);
            clock.set(20 * SECOND);
            if (found) {
                ScriptedLease.stillExists(run);
            } else {
                ScriptedLease.expired(run);
            }
            run.close();
            return run.recorder().history();
        }
    }
}
