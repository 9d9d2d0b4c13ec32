package io.schism.harness.commands.tune;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Verdict;
import io.schism.harness.simulation.Outages.Way;
import io.schism.harness.tuning.Check;
import io.schism.harness.tuning.Conditions;
import io.schism.harness.tuning.Forecast;
import io.schism.harness.tuning.Grid;
import io.schism.harness.tuning.Measurement;
import io.schism.harness.tuning.Measurement.Consistency;
import io.schism.harness.tuning.Measurement.Failover;
import io.schism.harness.tuning.Recommendation;
import io.schism.harness.tuning.Timeouts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TuneReportTest {
    private static final Timeouts CHOSEN = new Timeouts(Duration.ofMillis(50), Duration.ofMillis(500));
    private static final Timeouts DEFAULTS = new Timeouts(Duration.ofMillis(100), Duration.ofSeconds(1));
    private static final Timeouts TOO_FAST = new Timeouts(Duration.ofMillis(20), Duration.ofMillis(200));

    @Test
    void startsWithRecommendationAndComparesAlternatives() {
        String text = report("etcd").text();

        assertThat(text)
                .startsWith("With 50 ms/500 ms and pre-vote, failover takes about 700 ms (p90 700 ms). Measured on 40"
                        + " failovers of the system 1.2.3. A leader pause of 400 ms caused no election in 40 trials; in the"
                        + " simulation, pauses up to 450 ms cause none. The default, 100 ms/1 s, fails over in 1.3 s."
                        + " 20 ms/200 ms fails over in 300 ms, but the cluster violated linearizability.");
    }

    @Test
    void writesFlagsForTheSystemThatWasMeasured() {
        assertThat(report("etcd").text())
                .contains("--heartbeat-interval=50 --election-timeout=500 --pre-vote=true")
                .doesNotContain("raft.server");
        assertThat(report("ratis").text())
                .contains("raft.server.rpc.timeout.min=100ms\n  raft.server.rpc.timeout.max=500ms\n"
                        + "  raft.server.leaderelection.leader.step-down.wait-time=500ms")
                .doesNotContain("--heartbeat-interval");
    }

    @Test
    void marksSettingsWithoutPauseTrials() {
        TuneReport report = report("etcd");

        assertThat(report.text())
                .containsPattern("100 ms/1 s .* pauses with an election: not tested;.*<- the default")
                .containsPattern("50 ms/500 ms .* pauses with an election: 0 of 40;.*<- chosen");
        assertThat(report.page()).contains("(the default)", ">not tested<");
        assertThat(report.json()).contains("\"pauses\":0,\"pausesWithElection\":null");
    }

    @Test
    void reportsMaximumWhenFailoversAreFew() {
        assertThat(TuneReport.summarize(measured(CHOSEN, 3, 700, 0, 0), "etcd 3.5.16"))
                .isEqualTo("With 50 ms/500 ms and pre-vote, failover takes about 700 ms (max 700 ms)."
                        + " Measured on only 3 failovers of etcd 3.5.16.");
    }

    @Test
    void rendersSelfContainedPage() {
        assertThat(report("etcd").page())
                .contains("50 ms/500 ms", "data-tune=\"front\"", "40 failovers")
                .doesNotContain("src=\"http");
    }

    @Test
    void rejectsSettingThatViolatesConsistency() {
        String rejection =
                "20 ms/200 ms is rejected: the cluster violated linearizability: read 3 on key 1 cannot be explained.";

        assertThat(report("etcd").text()).contains(rejection, "<- REJECTED");
        assertThat(report("etcd").page()).contains(rejection, ">rejected</strong>");
    }

    @Test
    void explainsUnconfirmedRecommendation() {
        Recommendation baseline = report("etcd").recommendation();
        Recommendation tooFast = new Recommendation(
                baseline.conditions(),
                baseline.pause(),
                baseline.disk(),
                baseline.grid(),
                baseline.chosen(),
                List.of(measured(DEFAULTS, 30, 1300, 0, 0), measured(CHOSEN, 3, 700, 3, 0)),
                List.of());

        assertThat(tooFast.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(new TuneReport(tooFast, Way.KILL, "the system 1.2.3", "").conclusion())
                .contains("The sample is too small to confirm the setting; increase --budget.");
    }

    @Test
    void omitsFlagsForRejectedSetting() {
        Recommendation baseline = report("etcd").recommendation();
        Recommendation rejected = new Recommendation(
                baseline.conditions(),
                baseline.pause(),
                baseline.disk(),
                baseline.grid(),
                Optional.of(baseline.grid().settings().get(0)),
                baseline.measured(),
                List.of());

        assertThat(new TuneReport(rejected, Way.KILL, "the system 1.2.3", "").text())
                .startsWith("20 ms/200 ms is rejected")
                .doesNotContain("--heartbeat-interval");
    }

    @Test
    void reportsPauseTrialsWhenCheckPasses() {
        Conditions conditions = new Conditions("etcd", 3, Duration.ZERO, Duration.ZERO, 0, Duration.ZERO);
        Check check = new Check(conditions, CHOSEN, Duration.ofMillis(400), Optional.empty());
        TuneCheck.Observation seen = new TuneCheck.Observation(
                "etcd 3.5.16",
                measured(CHOSEN, 20, 700, 20, 0),
                new Forecast(CHOSEN, Duration.ofMillis(680), Duration.ofMillis(900), Duration.ofMillis(450), true));

        assertThat(new TuneCheck(check, Way.KILL, Duration.ofMinutes(1), 1, Path.of("runs"), "")
                        .text(check.evaluate(seen.measured(), seen.simulated()), seen))
                .startsWith("VALID  50 ms/500 ms meets the requirements.")
                .contains("A leader pause of 400 ms caused no election in 20 trials; in the simulation, pauses up to"
                        + " 450 ms cause none.");
    }

    private static TuneReport report(String system) {
        Conditions conditions = new Conditions(system, 3, Duration.ZERO, Duration.ZERO, 0, Duration.ZERO);
        Forecast chosen =
                new Forecast(CHOSEN, Duration.ofMillis(680), Duration.ofMillis(900), Duration.ofMillis(450), true);
        Forecast tooFast =
                new Forecast(TOO_FAST, Duration.ofMillis(280), Duration.ofMillis(400), Duration.ofMillis(180), true);
        Recommendation recommendation = new Recommendation(
                conditions,
                Duration.ofMillis(400),
                Duration.ofMillis(2),
                new Grid(List.of(tooFast, chosen)),
                Optional.of(chosen),
                List.of(
                        measured(DEFAULTS, 30, 1300, 0, 0),
                        measured(CHOSEN, 40, 700, 40, 0),
                        measured(TOO_FAST, 12, 300, 12, 9)),
                List.of());
        return new TuneReport(recommendation, Way.KILL, "the system 1.2.3", "");
    }

    private static Measurement measured(Timeouts timeouts, int failovers, int outage, int pauses, int elections) {
        Failover each = new Failover(Duration.ofMillis(outage), Optional.empty(), Optional.empty());
        // The fastest setting violates linearizability.
        Consistency seen = timeouts.equals(TOO_FAST)
                ? new Consistency(Verdict.INVALID, "read 3 on key 1 cannot be explained", 100)
                : new Consistency(Verdict.VALID, "all is explained", 1000);
        return new Measurement(
                timeouts, Collections.nCopies(failovers, each), pauses, elections, 0, Optional.empty(), seen);
    }
}
