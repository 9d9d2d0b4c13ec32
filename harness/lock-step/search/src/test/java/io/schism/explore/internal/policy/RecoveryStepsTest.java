package io.schism.explore.internal.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.explore.RecoveringStore;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.episode.Stepper;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ExtraSteps;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.lockstep.toy.ToyStore;
import java.io.IOException;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecoveryStepsTest {
    private static final String UNSYNCED_WRITE = "write n1; crash-at n1 sync file=log-#; write-large n1; ";

    private static Episode play(ToyStore system, String flaw, Stepper.Script script) throws IOException {
        try (EpisodePool pool = new EpisodePool(system, Optional.empty(), 1)) {
            pool.open(Optional.of(pool.servers(Map.of())));
            return pool.run(new ClusterShape(1, 0, true, Map.of("flaw", flaw)), script, () -> true)
                    .orElseThrow();
        }
    }

    private static Episode play(String flaw, String steps) throws IOException {
        return play(new RecoveringStore(), flaw, script(steps));
    }

    private static Stepper.Script script(String steps) {
        return Stepper.Script.of(
                Stream.of(steps.split("; ")).map(ScheduleStep::parse).toList());
    }

    @ParameterizedTest
    @CsvSource({
        "length, " + UNSYNCED_WRITE + "STEP; heal, power n1 tear=50, power n1",
        "zeros, " + UNSYNCED_WRITE + "STEP; heal, power n1 zeros=0, power n1 tear=0",
        "marker, write n1; STEP; heal, power n1 rewind=100, power n1 undo=100",
        "careless, STEP; write n1; heal, fail-at n1 write, fail-at n1 write file=other",
        "careless, write n1; STEP; write n1; power n1; heal, fail-at n1 sync, crash-at n1 sync",
        "eof, write n1; STEP; crash n1; heal, fail-at n1 read skip=1, fail-at n1 read",
        "eof, write n1; STEP; crash n1; heal, fail-at n1 read file=log-# skip=1, fail-at n1 any skip=1",
        "eof, write n1; STEP; crash n1; crash n1; heal, fail-at n1 read skip=1, fail-at n1 read skip=4",
        "stream, write n1; STEP; heal, break chunk n1>n1, drop chunk n1>n1"
    })
    void exposesASeededBugThatASimilarStepMisses(String flaw, String steps, String needed, String similar)
            throws IOException {
        assertThat(play(flaw, steps.replace("STEP", needed)).failures()).isNotEmpty();
        assertThat(play(flaw, steps.replace("STEP", similar)).failures()).isEmpty();

        Episode control = play("none", steps.replace("STEP", needed));
        assertThat(control.failures()).isEmpty();
        assertThat(control.steps()).hasSameSizeAs(steps.split("; "));
    }

    @Test
    void theScenarioOfReadErrorsExposesAnErrorThatIsTakenForTheEndOfTheLog() throws IOException {
        Stepper.Script scenario = cluster -> {
            RecoveryScenarios steps = new RecoveryScenarios(new ChoicePlayer(cluster), new SplittableRandom(1));
            steps.failReads(false);
            steps.take(steps.moves.heal());
        };
        Episode found = play(new RecoveringStore(), "eof", scenario);

        assertThat(found.failures()).isNotEmpty();
        assertThat(play(new RecoveringStore(), "eof", Stepper.Script.of(found.steps()))
                        .lines())
                .isEqualTo(found.lines());
        assertThat(play(new RecoveringStore(), "none", scenario).failures()).isEmpty();
    }

    @Test
    void exposesARepairThatExpectsSectorsInOrder() throws IOException {
        StringBuilder steps = new StringBuilder();
        for (int seed = 0; seed < 30; seed++) {
            steps.append(UNSYNCED_WRITE + "power n1 scatter=" + seed + "; ");
        }

        assertThat(play("trailer", steps + "heal").failures()).isNotEmpty();
        assertThat(play("none", steps + "heal").failures()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "none, fail-at n1 write; write n1; heal, 0",
        "none, fail-at n1 sync; crash n1; heal, 0",
        "orderly_panic, fail-at n1 write; write n1; heal, 0",
        "nil_panic, fail-at n1 write; write n1; heal, 1",
        "unreadable_log, fail-at n1 write; write n1; heal, 1",
        "assert_log, fail-at n1 write; write n1; start n1; check-logs, 0",
        "assert_log, write n1; fail-at n1 write; write n1; start n1; check-logs, 1",
        "assert_log, fail-at n1 write; write n1; start n1; write n1; check-logs, 1"
    })
    void excusesANodeOnlyFromItsErrorToItsNextStart(String flaw, String steps, int failures) throws IOException {
        assertThat(play(new ToyStore(), flaw, script(steps)).failures()).hasSize(failures);
    }

    @Test
    void theFaultsOfASearchSpareACorrectStoreAndReplayExactly() throws IOException {
        Set<StepKind> missing = EnumSet.of(StepKind.CRASH_AT, StepKind.FAIL_AT, StepKind.BREAK);
        Set<ExtraSteps> extras = EnumSet.of(ExtraSteps.CRASH_POINTS, ExtraSteps.OUTAGES);
        for (int seed = 0; seed < 500 && !missing.isEmpty(); seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            Episode found = play(
                    new RecoveringStore(),
                    "none",
                    cluster -> new RandomEpisode(extras).play(new ChoicePlayer(cluster), random, 60));

            assertThat(found.failures()).as("seed %d", seed).isEmpty();
            if (missing.removeAll(found.steps().stream().map(ScheduleStep::kind).toList())) {
                String steps = String.join(
                        "; ", found.steps().stream().map(ScheduleStep::toString).toList());
                assertThat(play("none", steps).lines()).isEqualTo(found.lines());
            }
        }
        assertThat(missing).isEmpty();
    }

    @Test
    void selectsARareKindAboutHalfAsOftenAsAFrequentOne() {
        int rare = 0;
        int frequent = 0;
        SplittableRandom seeds = new SplittableRandom(1);
        for (int episode = 0; episode < 1_000; episode++) {
            EvenSampler sampler = new EvenSampler(seeds.nextLong(), 0.2);
            for (int i = 0; i < 100; i++) {
                frequent += sampler.selects("append") ? 1 : 0;
            }
            rare += sampler.selects("purge") ? 1 : 0;
        }

        assertThat(rare).isBetween(70, 130);
        assertThat(frequent).isBetween(150, 250);
    }
}
