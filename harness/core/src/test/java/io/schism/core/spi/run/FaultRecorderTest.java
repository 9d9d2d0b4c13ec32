package io.schism.core.spi.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.event.RunEvent.ReplicaObserved;
import io.schism.checkers.history.Effect;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.format.StoredEffects;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.checkers.spi.history.FaultTimeline;
import io.schism.checkers.spi.replica.Observation;
import io.schism.nemesis.Impact;
import io.schism.nemesis.Verification;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.spi.lifecycle.FaultEvent;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Before;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Begun;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Healed;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Planned;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Skipped;
import io.schism.nemesis.spi.lifecycle.NemesisProblem;
import io.schism.nemesis.spi.plan.Plan;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FaultRecorderTest {
    private static final PlannedFault KILL = new PlannedFault(
            1, Duration.ofSeconds(4), Duration.ofSeconds(6), "kill", "leader", -7, Map.of("keepQuorum", "true"));
    private static final PlannedFault PAUSE =
            new PlannedFault(2, Duration.ofSeconds(5), Duration.ZERO, "pause", "one", 9, Map.of());
    private static final List<Node> N2 = List.of(new Node("n2"));

    @TempDir
    Path runs;

    /**
     * Checkers excuse from the start of the injection, while the record claims a fault only once it has taken effect.
     */
    @Test
    void beginsAFaultInTheHistoryWithItsInjection() {
        RunDirectory directory = RunStore.at(runs).create(ScriptedRun.INFO);
        RunRecord record;
        try (ScriptedRun run = new ScriptedRun(directory, () -> 5_000_000)) {
            Before before = new Before(Map.of("n2", "running"), null, null);
            Begun begun = new Begun(Duration.ofMillis(3), Duration.ZERO, before, Impact.down(N2), List.of());
            run.fault(new FaultEvent(KILL, 5_000_000, "kill n2", N2, begun));
            record = run.conclude().record();
        }
        FaultPeriod checked = FaultTimeline.of(record.history()).periods().get(0);
        FaultPeriod recorded = record.faults().get(0);

        assertThat(checked.from()).isEqualTo(recorded.from()).isEqualTo(2_000_000);
        assertThat(checked.overlaps(0, 2_000_000)).isTrue();
        assertThat(recorded.overlaps(0, 4_999_999)).isFalse();
        assertThat(record.faults()).isEqualTo(directory.readFaults());
    }

    @Test
    void storesTheEffectsOfAPluginsFaultInTheHistoryAndTheLog() {
        PlannedFault suspend = new PlannedFault(1, Duration.ZERO, Duration.ZERO, "suspend", "one", 9, Map.of());
        RunDirectory directory = RunStore.at(runs).create(ScriptedRun.INFO);
        History history;
        try (ScriptedRun run = new ScriptedRun(directory, () -> 0)) {
            Begun begun = new Begun(Duration.ZERO, Duration.ZERO, Before.UNKNOWN, Impact.down(N2), List.of());
            run.fault(new FaultEvent(suspend, List.of(Effect.SUSPENDS), 0, "suspend n2", N2, begun));
            history = run.recorder().history();
        }

        assertThat(FaultTimeline.of(history).periods())
                .flatMap(FaultPeriod::effects)
                .containsExactly(Effect.SUSPENDS);
        assertThat(directory.readFaults()).flatMap(FaultPeriod::effects).containsExactly(Effect.SUSPENDS);
    }

    @Test
    void recordsEachLeaderOnceWhileAClockIsSkewed() {
        PlannedFault clock = new PlannedFault(1, Duration.ZERO, Duration.ZERO, "clock", "bump", 9, Map.of());
        Begun begun =
                new Begun(Duration.ZERO, Duration.ZERO, new Before(Map.of(), null, null), Impact.on(N2), List.of());
        History history;
        try (ScriptedRun run = new ScriptedRun(RunStore.at(runs).create(ScriptedRun.INFO), () -> 0)) {
            run.events.publish(status("n1", true, true, 1));
            run.fault(new FaultEvent(clock, List.of(Effect.SKEWS_CLOCK), 0, "clock", N2, begun));
            run.events.publish(status("n1", true, true, 1));
            run.events.publish(status("n1", false, true, 2));
            run.events.publish(status("n2", true, false, 2));
            run.events.publish(status("n3", true, true, 2));
            run.fault(new FaultEvent(clock, 0, "clock", N2, new Healed(Duration.ZERO, 1)));
            run.events.publish(status("n1", true, true, 3));
            history = run.recorder().history();
        }

        assertThat(history.operations())
                .filteredOn(operation -> operation.f().equals("leader"))
                .extracting(Operation::value)
                .containsExactly(
                        Map.of("phase", "leader-observed", "term", 1L, "leader", "n1"),
                        Map.of("phase", "leader-observed", "term", 2L, "leader", "n3"));
    }

    private static ReplicaObserved status(String node, boolean coherent, boolean leads, long term) {
        Observation.Timing timing = new Observation.Timing(0, 0, false);
        return new ReplicaObserved(new Observation.Status(node, timing, coherent, leads, term, null, null, 0, 0));
    }

    @Test
    void recordsFaultsForReadingAndReplay() {
        RunDirectory directory = RunStore.at(runs).create(ScriptedRun.INFO);
        History history;
        try (ScriptedRun run = new ScriptedRun(directory, () -> 0)) {
            run.fault(new FaultEvent(KILL, 0, "kill@leader", List.of(), new Planned()));
            run.fault(new FaultEvent(PAUSE, 0, "pause@one", List.of(), new Planned()));
            run.fault(new FaultEvent(
                    KILL,
                    List.of(Effect.KILLS),
                    20,
                    "kill n2",
                    N2,
                    new Begun(
                            Duration.ofMillis(3),
                            Duration.ZERO,
                            new Before(Map.of("n2", "running"), null, null),
                            Impact.down(N2),
                            List.of())));
            run.fault(new FaultEvent(
                    KILL,
                    30,
                    "kill n2",
                    N2,
                    new FaultEvent.Evidence(new Verification(true, "pid 7 is gone", Map.of()))));
            run.fault(new FaultEvent(KILL, 40, "kill n2", N2, new Healed(Duration.ofMillis(8), 2)));
            run.fault(new FaultEvent(PAUSE, 50, "pause@one", List.of(), new Skipped("the run ended first")));
            run.fault(new FaultEvent(
                    PAUSE,
                    60,
                    "pause@one",
                    List.of(),
                    new NemesisProblem(2, NemesisProblem.Kind.NOT_INJECTED, "no such process")));
            history = run.recorder().history();
        }

        assertThat(directory.readPlan()).isEqualTo(new Plan(List.of(KILL, PAUSE)));
        assertThat(directory.readFaults())
                .containsExactly(
                        new FaultPeriod(
                                1,
                                "kill",
                                "leader",
                                StoredEffects.byName("kill", "leader"),
                                "kill n2",
                                new FaultPeriod.Reach(List.of("n2"), List.of("n2"), List.of()),
                                new FaultPeriod.Timing(4_000_000_000L, 20L, 40L, 3.0, 40),
                                new FaultPeriod.MeasuredEffect(true, "pid 7 is gone", Map.of()),
                                ""),
                        new FaultPeriod(
                                2,
                                "pause",
                                "one",
                                StoredEffects.byName("pause", "one"),
                                "pause@one",
                                new FaultPeriod.Reach(List.of(), List.of(), List.of()),
                                new FaultPeriod.Timing(5_000_000_000L, null, null, null, 60),
                                new FaultPeriod.MeasuredEffect(null, "", Map.of()),
                                "no such process"));
        assertThat(history.operations())
                .extracting(Operation::value)
                .containsExactly(
                        Map.of(
                                "id",
                                1L,
                                "phase",
                                "begun",
                                "name",
                                "kill n2",
                                "targets",
                                List.of("n2"),
                                "variant",
                                "leader",
                                "effects",
                                List.of("kills"),
                                "since",
                                0L,
                                "down",
                                List.of("n2"),
                                "cut",
                                List.of()),
                        Map.of("id", 1L, "phase", "healed", "name", "kill n2", "targets", List.of("n2")));
    }
}
