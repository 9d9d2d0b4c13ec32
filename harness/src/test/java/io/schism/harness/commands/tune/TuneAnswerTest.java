package io.schism.harness.commands.tune;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Verdict;
import io.schism.harness.simulation.Outages.Way;
import io.schism.harness.timeouts.Check;
import io.schism.harness.timeouts.Conditions;
import io.schism.harness.timeouts.Forecast;
import io.schism.harness.timeouts.Grid;
import io.schism.harness.timeouts.Measurement;
import io.schism.harness.timeouts.Measurement.Consistency;
import io.schism.harness.timeouts.Measurement.LostLeader;
import io.schism.harness.timeouts.Recommendation;
import io.schism.harness.timeouts.Timeouts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TuneAnswerTest {
    private static final Timeouts CHOSEN = new Timeouts(Duration.ofMillis(50), Duration.ofMillis(500));
    private static final Timeouts USUAL = new Timeouts(Duration.ofMillis(100), Duration.ofSeconds(1));
    private static final Timeouts HASTY = new Timeouts(Duration.ofMillis(20), Duration.ofMillis(200));

    @Test
    void answersFirstAndSaysWhatAFasterSettingCosts() {
        String text = answer("etcd").text();

        assertThat(text)
                .startsWith("With 50 ms/500 ms and pre-vote, failover takes about 700 ms (p90 700 ms). Measured on 40"
                        + " failovers of the system 1.2.3. A leader pause of 400 ms caused no election in 40 trials; in the"
                        + " simulation, pauses up to 450 ms cause none. The default, 100 ms/1 s, fails over in 1.3 s."
                        + " 20 ms/200 ms fails over in 300 ms, but the cluster violated linearizability.");
    }

    @Test
    void writesFlagsForTheSystemThatWasMeasured() {
        assertThat(answer("etcd").text())
                .contains("--heartbeat-interval=50 --election-timeout=500 --pre-vote=true")
                .doesNotContain("raft.server");
        assertThat(answer("ratis").text())
                .contains("raft.server.rpc.timeout.min=100ms\n  raft.server.rpc.timeout.max=500ms\n"
                        + "  raft.server.leaderelection.leader.step-down.wait-time=500ms")
                .doesNotContain("--heartbeat-interval");
    }

    @Test
    void saysWhereNoPauseWasTried() {
        TuneAnswer answer = answer("etcd");

        assertThat(answer.text())
                .containsPattern("100 ms/1 s .* pauses with an election: not tested;.*<- the default")
                .containsPattern("50 ms/500 ms .* pauses with an election: 0 of 40;.*<- chosen");
        assertThat(answer.page()).contains("(the default)", ">not tested<");
        assertThat(answer.json()).contains("\"pauses\":0,\"pausesWithElection\":null");
    }

    @Test
    void saysWhenAFewLostLeadersAreAllThereWere() {
        assertThat(TuneAnswer.sentence(measured(CHOSEN, 3, 700, 0, 0), "etcd 3.5.16"))
                .isEqualTo("With 50 ms/500 ms and pre-vote, failover takes about 700 ms (max 700 ms)."
                        + " Measured on only 3 failovers of etcd 3.5.16.");
    }

    @Test
    void drawsAPageThatNeedsNothingElse() {
        assertThat(answer("etcd").page())
                .contains("50 ms/500 ms", "data-tune=\"front\"", "40 failovers")
                .doesNotContain("src=\"http");
    }

    @Test
    void saysWhichSettingIsOutBecauseTheClusterBrokeItsPromise() {
        String broken =
                "20 ms/200 ms is rejected: the cluster violated linearizability: read 3 on key 1 cannot be explained.";

        assertThat(answer("etcd").text()).contains(broken, "<- REJECTED");
        assertThat(answer("etcd").page()).contains(broken, ">rejected</strong>");
    }

    @Test
    void saysWhyItIsNotConfirmed() {
        Recommendation fine = answer("etcd").found();
        Recommendation hasty = new Recommendation(
                fine.conditions(),
                fine.pause(),
                fine.disk(),
                fine.grid(),
                fine.chosen(),
                List.of(measured(USUAL, 30, 1300, 0, 0), measured(CHOSEN, 3, 700, 3, 0)),
                List.of());

        assertThat(hasty.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(new TuneAnswer(hasty, Way.KILL, "the system 1.2.3", "").answer())
                .contains("The sample is too small to confirm the setting; increase --budget.");
    }

    @Test
    void givesNoFlagsForASettingThatIsOut() {
        Recommendation fine = answer("etcd").found();
        Recommendation out = new Recommendation(
                fine.conditions(),
                fine.pause(),
                fine.disk(),
                fine.grid(),
                Optional.of(fine.grid().settings().get(0)),
                fine.measured(),
                List.of());

        assertThat(new TuneAnswer(out, Way.KILL, "the system 1.2.3", "").text())
                .startsWith("20 ms/200 ms is rejected")
                .doesNotContain("--heartbeat-interval");
    }

    @Test
    void aPassedCheckAnswersForThePause() {
        Conditions conditions = new Conditions("etcd", 3, Duration.ZERO, Duration.ZERO, 0, Duration.ZERO);
        Check check = new Check(conditions, CHOSEN, Duration.ofMillis(400), Optional.empty());
        TuneCheck.Seen seen = new TuneCheck.Seen(
                "etcd 3.5.16",
                measured(CHOSEN, 20, 700, 20, 0),
                new Forecast(CHOSEN, Duration.ofMillis(680), Duration.ofMillis(900), Duration.ofMillis(450), true));

        assertThat(new TuneCheck(check, Way.KILL, Duration.ofMinutes(1), 1, Path.of("runs"), "")
                        .text(check.judge(seen.measured(), seen.simulated()), seen))
                .startsWith("VALID  50 ms/500 ms meets the requirements.")
                .contains("A leader pause of 400 ms caused no election in 20 trials; in the simulation, pauses up to"
                        + " 450 ms cause none.");
    }

    private static TuneAnswer answer(String system) {
        Conditions conditions = new Conditions(system, 3, Duration.ZERO, Duration.ZERO, 0, Duration.ZERO);
        Forecast chosen =
                new Forecast(CHOSEN, Duration.ofMillis(680), Duration.ofMillis(900), Duration.ofMillis(450), true);
        Forecast hasty =
                new Forecast(HASTY, Duration.ofMillis(280), Duration.ofMillis(400), Duration.ofMillis(180), true);
        Recommendation found = new Recommendation(
                conditions,
                Duration.ofMillis(400),
                Duration.ofMillis(2),
                new Grid(List.of(hasty, chosen)),
                Optional.of(chosen),
                List.of(
                        measured(USUAL, 30, 1300, 0, 0),
                        measured(CHOSEN, 40, 700, 40, 0),
                        measured(HASTY, 12, 300, 12, 9)),
                List.of());
        return new TuneAnswer(found, Way.KILL, "the system 1.2.3", "");
    }

    private static Measurement measured(Timeouts timeouts, int lost, int outage, int pauses, int elections) {
        LostLeader each = new LostLeader(Duration.ofMillis(outage), Optional.empty(), Optional.empty());
        // The fastest setting violates linearizability.
        Consistency seen = timeouts.equals(HASTY)
                ? new Consistency(Verdict.INVALID, "read 3 on key 1 cannot be explained", 100)
                : new Consistency(Verdict.VALID, "all is explained", 1000);
        return new Measurement(timeouts, Collections.nCopies(lost, each), pauses, elections, 0, Optional.empty(), seen);
    }
}
