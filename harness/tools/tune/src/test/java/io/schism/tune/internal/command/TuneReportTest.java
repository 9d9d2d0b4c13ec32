package io.schism.tune.internal.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.system.timeouts.Timeouts;
import io.schism.checkers.Verdict;
import io.schism.simulation.FailoverStatistics.Way;
import io.schism.tune.internal.Advice;
import io.schism.tune.internal.Advisor;
import io.schism.tune.internal.Check;
import io.schism.tune.internal.Conditions;
import io.schism.tune.internal.Forecast;
import io.schism.tune.internal.Goals;
import io.schism.tune.internal.Grid;
import io.schism.tune.internal.Measurement;
import io.schism.tune.internal.Measurement.Consistency;
import io.schism.tune.internal.Measurement.Failover;
import io.schism.tune.internal.Recommendation;
import io.schism.tune.internal.SampleConditions;
import io.schism.tune.internal.StallProfile;
import io.schism.tune.internal.observation.Observations;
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
    void startsWithTheDecisionAndWhatWasMeasured() {
        assertThat(text(report("etcd")))
                .startsWith("CHANGE  Change to 50 ms/500 ms.\n")
                .contains(
                        "With 50 ms/500 ms and pre-vote, failover takes about 700 ms (p90 700 ms). Measured on 40"
                                + " failovers of the system 1.2.3.",
                        "A leader pause of 400 ms caused no election in 40 trials; in the simulation, pauses up to"
                                + " 450 ms cause none.",
                        "All members need the same values");
    }

    @Test
    void writesFlagsForTheSystemThatWasMeasured() {
        assertThat(text(report("etcd")))
                .contains("--heartbeat-interval=50 --election-timeout=500 --pre-vote=true")
                .doesNotContain("raft.server");
        assertThat(text(report("ratis")))
                .startsWith("CHANGE  Change to min 100 ms/max 500 ms.")
                .contains("raft.server.rpc.timeout.min=100ms\n  raft.server.rpc.timeout.max=500ms\n"
                        + "  raft.server.leaderelection.leader.step-down.wait-time=500ms")
                .doesNotContain("--heartbeat-interval");
    }

    @Test
    void marksSettingsWithoutPauseTrials() {
        TuneReport report = report("etcd");

        assertThat(text(report))
                .containsPattern("100 ms/1 s +real +30 +1.3 s .* not tested")
                .containsPattern("50 ms/500 ms +real +40 +700 ms .* 0 of 40");
        assertThat(report.page()).contains(">not tested<");
        assertThat(report.json()).contains("\"pauses\":0,\"pausesWithElection\":null");
    }

    @Test
    void reportsMaximumWhenFailoversAreFew() {
        assertThat(TuneReport.summarize(measured(CHOSEN, 3, 700, 0, 0), CHOSEN.toString(), "etcd 3.5.16"))
                .isEqualTo("With 50 ms/500 ms and pre-vote, failover takes about 700 ms (max 700 ms)."
                        + " Measured on only 3 failovers of etcd 3.5.16.");
    }

    @Test
    void rendersSelfContainedPage() {
        assertThat(report("etcd").page())
                .contains("50 ms/500 ms", "data-tune=\"front\"", "40 failovers", "ETCD_HEARTBEAT_INTERVAL")
                .doesNotContain("src=\"http");
    }

    @Test
    void rejectsSettingThatViolatesConsistency() {
        String rejection = "20 ms/200 ms is rejected: the run is invalid: read 3 on key 1 cannot be explained.";

        assertThat(text(report("etcd"))).contains(rejection, "REJECTED");
        assertThat(report("etcd").page()).contains(rejection, ">REJECTED<");
    }

    @Test
    void explainsUnconfirmedRecommendation() {
        TuneReport report = report("etcd", CHOSEN, measured(DEFAULTS, 30, 1300, 0, 0), measured(CHOSEN, 3, 700, 3, 0));

        assertThat(report.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(text(report)).contains("The sample is too small to confirm the setting; increase --budget.");
    }

    @Test
    void oneRealFailoverDoesNotConfirmTheVirtualOnes() {
        TuneReport report = report("etcd", CHOSEN, onBothClocks(1));

        assertThat(report.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(text(report))
                .contains("only 1 of the required 3 ran in real time", "increase --budget")
                .doesNotContain("disagree");
    }

    @Test
    void statesTheMedianOfEachClock() {
        TuneReport report = report("etcd", CHOSEN, onBothClocks(3));

        assertThat(report.verdict()).isEqualTo(Verdict.VALID);
        assertThat(text(report))
                .contains("takes about 700 ms", "3 failovers took about 780 ms", "only a gross difference");
    }

    @Test
    void omitsFlagsForRejectedSetting() {
        TuneReport report =
                report("etcd", TOO_FAST, measured(DEFAULTS, 30, 1300, 0, 0), measured(TOO_FAST, 12, 300, 12, 9));

        assertThat(text(report)).startsWith("INVALID  20 ms/200 ms is rejected").doesNotContain("--heartbeat-interval");
    }

    @Test
    void reportsPauseTrialsWhenCheckPasses() {
        Conditions conditions = SampleConditions.of("etcd", 3, Duration.ZERO, Duration.ZERO, 0, Duration.ZERO);
        Check check = new Check(conditions, CHOSEN, Duration.ofMillis(400), Optional.empty());
        Measurement measured = measured(CHOSEN, 20, 700, 20, 0);
        Forecast simulated =
                new Forecast(CHOSEN, Duration.ofMillis(680), Duration.ofMillis(900), Duration.ofMillis(450), true);

        assertThat(check.evaluate(measured, simulated).verdict()).isEqualTo(Verdict.VALID);
        assertThat(TuneCheck.details(check, "etcd 3.5.16", measured, simulated))
                .contains("A leader pause of 400 ms caused no election in 20 trials; in the simulation, pauses up to"
                        + " 450 ms cause none.");
    }

    private static String text(TuneReport report) {
        return report.text(false);
    }

    private static TuneReport report(String system) {
        return report(
                system,
                CHOSEN,
                measured(DEFAULTS, 30, 1300, 0, 0),
                measured(CHOSEN, 40, 700, 40, 0),
                measured(TOO_FAST, 12, 300, 12, 9));
    }

    private static TuneReport report(String system, Timeouts proposed, Measurement... measured) {
        Conditions conditions = SampleConditions.of(system, 3, Duration.ZERO, Duration.ZERO, 0, Duration.ZERO);
        Duration pause = Duration.ofMillis(400);
        Forecast current =
                new Forecast(DEFAULTS, Duration.ofMillis(1250), Duration.ofMillis(1700), Duration.ofMillis(820), true);
        Forecast chosen =
                new Forecast(proposed, Duration.ofMillis(680), Duration.ofMillis(900), Duration.ofMillis(450), true);
        Goals goals = new Goals(
                DEFAULTS, StallProfile.ofPause(pause), true, 1, Goals.DEFAULT_MAX_OUTAGE, Goals.Objective.DOWNTIME);
        Advice advice = new Advice(
                goals,
                Advice.Reason.FASTER_FAILOVER,
                current,
                chosen,
                pause,
                List.of(),
                new Grid(List.of(chosen, current)));
        Advisor advisor = new Advisor(conditions, goals, Way.KILL, Duration.ofMillis(2), 1);
        return new TuneReport(
                new Recommendation(conditions, advisor, advice, List.of(measured), Optional.empty()),
                new Diagnosis(Observations.NONE),
                new CurrentSetting(
                        goals.current(), conditions.timeouts().deployments().get(0), false, ""),
                Way.KILL,
                "the system 1.2.3",
                "",
                "schism tune");
    }

    private static Measurement onBothClocks(int realFailovers) {
        Measurement real = measured(CHOSEN, realFailovers, 780, realFailovers, 0);
        return new Measurement(
                CHOSEN,
                real.lost(),
                real.pauses(),
                0,
                0,
                real.problem(),
                real.consistency(),
                Optional.of(measured(CHOSEN, 100, 700, 20, 0)));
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
