package io.schism.core.spi.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Verdict;
import io.schism.checkers.history.Effect;
import io.schism.checkers.history.History;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.checkers.spi.history.FaultTimeline;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.spi.lifecycle.FaultEvent;
import io.schism.results.spi.store.RunStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AbortedInjectionTest {
    private static final Duration ATTEMPT = Duration.ofSeconds(12);

    @TempDir
    Path runs;

    @Test
    void excusesLateLeaseExpiry() {
        assertThat(ScriptedLease.verdict(lateExpiry(new FaultEvent.Aborted(ATTEMPT, true))))
                .isEqualTo(Verdict.VALID);
    }

    @Test
    void skippedFaultExcusesNothing() {
        assertThat(ScriptedLease.verdict(lateExpiry(new FaultEvent.Skipped("no snapshot"))))
                .isEqualTo(Verdict.INVALID);
    }

    @Test
    void doesNotClaimTheEffectOfTheFault() {
        assertThat(FaultTimeline.of(lateExpiry(new FaultEvent.Aborted(ATTEMPT, true)))
                        .periods())
                .singleElement()
                .satisfies(period -> {
                    assertThat(period.family()).isEqualTo("aborted");
                    assertThat(period.effects()).isEmpty();
                    assertThat(period.down()).isEmpty();
                    assertThat(period.to() - period.from()).isEqualTo(ATTEMPT.toNanos());
                });
    }

    @Test
    void lastsUntilTheEndOfTheRunIfRollbackFailed() {
        assertThat(FaultTimeline.of(lateExpiry(new FaultEvent.Aborted(ATTEMPT, false)))
                        .periods())
                .extracting(fault -> fault.healed() != null)
                .containsExactly(false);
    }

    /** Records a key that outlives its lease, and the end of an attempt to restore a snapshot. */
    private History lateExpiry(FaultEvent.Details outcome) {
        AtomicLong clock = new AtomicLong();
        try (ScriptedRun run = new ScriptedRun(RunStore.at(runs).create(ScriptedRun.INFO), clock::get)) {
            ScriptedLease.grant(run, 2);
            clock.set(ATTEMPT.toNanos());
            ScriptedLease.stillExists(run);
            PlannedFault planned =
                    new PlannedFault(1, Duration.ZERO, Duration.ZERO, "restore", "snapshot", 1, Map.of());
            run.fault(new FaultEvent(
                    planned,
                    List.of(Effect.RESTORES_SNAPSHOT),
                    clock.get(),
                    "restore",
                    List.of(new Node("n1")),
                    outcome));
            run.close();
            // The jump of the clock is also recorded as a stall, which would excuse the expiry by itself.
            return History.of(run.recorder().history().operations().stream()
                    .filter(operation -> !operation.f().equals(FaultPeriod.STALL))
                    .toList());
        }
    }
}
