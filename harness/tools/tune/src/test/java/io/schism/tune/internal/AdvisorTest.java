package io.schism.tune.internal;

import static io.schism.tune.internal.SampleDeployments.ETCD;
import static io.schism.tune.internal.SampleDeployments.advisor;
import static io.schism.tune.internal.SampleDeployments.evaluator;
import static io.schism.tune.internal.SampleDeployments.measured;
import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.system.timeouts.LogEvent;
import io.schism.api.system.timeouts.Timeouts;
import io.schism.checkers.Verdict;
import io.schism.tune.internal.observation.ClusterLogs;
import io.schism.tune.internal.observation.Observations;
import io.schism.tune.internal.observation.Period;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the decision for typical clusters with etcd's default timeouts. */
class AdvisorTest {

    @ParameterizedTest
    @CsvSource({
        "300ms/10s, TOLERATES_STALLS",
        "1200ms/1h, FEWER_ELECTIONS",
        "2500ms/1h, FEWER_ELECTIONS",
        "1100ms/2000h, RARE_ELECTIONS",
        "60s/1h, STALLS_TOO_LONG",
        "1200ms/1m 40s/240h, FEWER_ELECTIONS"
    })
    void decidesFromTheStalls(String spikes, Advice.Reason expected) {
        Advice advice = advisor(evaluator(ETCD, 0, 0, spikes.split(" "))).advise();

        assertThat(advice.reason()).isEqualTo(expected);
        if (advice.decision() == Advice.Decision.CHANGE) {
            assertThat(advice.proposed().toleratedPause())
                    .isGreaterThanOrEqualTo(advice.stall().multipliedBy(2));
            assertThat(advice.proposed().p90()).isLessThanOrEqualTo(Duration.ofSeconds(15));
        } else {
            assertThat(advice.proposed()).isEqualTo(advice.current());
        }
    }

    @ParameterizedTest
    @CsvSource({"1200, 8000, 1200ms/24h, 3000", "1500, 5000, 5ms/1h, 2500"})
    void changesToASettingThatMeetsTheRequirementsWhateverThePreferences(
            int pause, int maxOutage, String spike, int election) {
        Advice advice = advisor(evaluator(ETCD, pause, maxOutage, spike)).advise();

        assertThat(advice.decision()).isEqualTo(Advice.Decision.CHANGE);
        assertThat(advice.evaluation(advice.proposed()).verdict()).isEqualTo(Verdict.VALID);
        assertThat(advice.proposed().timeouts().election()).hasMillis(election);
    }

    @Test
    void shortensTheDefaultOnlyIfTheUserVouchesForTheLongestStall() {

        assertThat(advisor(evaluator(ETCD, 0, 0, "100ms/1m")).advise().decision())
                .isEqualTo(Advice.Decision.KEEP);
        assertThat(advisor(evaluator(ETCD, 100, 0)).advise().reason()).isEqualTo(Advice.Reason.FASTER_FAILOVER);
    }

    @Test
    void choosesAnotherSettingIfTheMeasurementRefutesTheFirst() {
        Advisor advisor = advisor(evaluator(ETCD, 1200, 0));
        Timeouts first = advisor.advise().proposed().timeouts();

        Advice second = advisor.with(Map.of(first, measured(first, IntStream.range(3000, 3010), 2, Verdict.VALID)))
                .advise();

        assertThat(second.decision()).isEqualTo(Advice.Decision.CHANGE);
        assertThat(second.proposed().timeouts()).isNotEqualTo(first);
    }

    @ParameterizedTest
    @CsvSource({"300, FASTER_FAILOVER", "1300, GAIN_NOT_CONFIRMED"})
    void shortensOnlyIfTheMeasurementShowsTheGain(int outage, Advice.Reason expected) {
        Advisor advisor = advisor(evaluator(ETCD, 100, 0));
        Timeouts current = ETCD.defaultTimeouts();
        Timeouts faster = advisor.advise().proposed().timeouts();

        Advice advice = advisor.with(Map.of(
                        current,
                        measured(current, IntStream.range(1300, 1320), 0, Verdict.VALID),
                        faster,
                        measured(faster, IntStream.range(outage, outage + 20), 0, Verdict.VALID)))
                .advise();

        assertThat(advice.reason()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"5, 20", "20, 5", "20, 0"})
    void isUnknownIfTooFewFailoversWereMeasuredToCompare(int before, int after) {
        Advisor advisor = advisor(evaluator(ETCD, 100, 0));
        Timeouts current = ETCD.defaultTimeouts();
        Timeouts faster = advisor.advise().proposed().timeouts();

        Advice advice = advisor.with(Map.of(
                        current,
                        measured(current, IntStream.range(1300, 1300 + before), 0, Verdict.VALID),
                        faster,
                        measured(faster, IntStream.range(300, 300 + after), 0, Verdict.VALID)))
                .advise();

        assertThat(advice.result().verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(advice.result().findings().get(0)).contains("they had " + before + " and " + after + " failovers");
    }

    @Test
    void fsyncSpikesDoNotStallARatisLeader() {
        Conditions ratis = SampleConditions.of("ratis", 3, Duration.ZERO, Duration.ZERO, 0, Duration.ZERO);

        assertThat(evaluator(ratis, 0, 0, "3s/1m").deployment().stalls().longest())
                .isZero();
    }

    @Test
    void namesASlowNodeOnlyIfChanceCannotExplainIt() {
        assertThat(observed("n2", "n2", "n2", "n2", "n2", "n2", "n2", "n2", "n1")
                        .slowNode())
                .contains("n2");
        assertThat(observed("n2", "n2", "n2", "n1").slowNode()).isEmpty();
    }

    private static StallProfile observed(String... nodes) {
        List<ClusterLogs.Stall> stalls = Stream.of(nodes)
                .map(node ->
                        new ClusterLogs.Stall(node, Duration.ofSeconds(2), LogEvent.Stall.Kind.FSYNC, Instant.EPOCH))
                .toList();
        Period period = new Period(Instant.EPOCH, Instant.EPOCH.plus(Duration.ofHours(6)));
        List<ClusterLogs.Member> members = Stream.of("n1", "n2", "n3")
                .map(name -> new ClusterLogs.Member(
                        name,
                        Optional.of(period),
                        0,
                        0,
                        Optional.empty(),
                        Duration.ZERO,
                        new ClusterLogs.LeaderView(true, period.from())))
                .toList();
        ClusterLogs logs = new ClusterLogs(
                "etcd",
                "",
                Optional.empty(),
                Optional.empty(),
                members,
                Optional.empty(),
                stalls,
                new TreeMap<>(),
                List.of(),
                0,
                0,
                true,
                List.of(),
                new ClusterLogs.OtherFiles(List.of(), List.of(), Map.of(), List.of()),
                new ClusterLogs.Mixed(List.of(), List.of()),
                List.of(),
                0);
        return StallProfile.observed(new Observations(Optional.of(logs), Optional.empty()), 3, Optional.empty());
    }
}
