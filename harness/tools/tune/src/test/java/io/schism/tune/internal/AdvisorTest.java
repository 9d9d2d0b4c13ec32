package io.schism.tune.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.system.timeouts.LogEvent;
import io.schism.api.system.timeouts.Timeouts;
import io.schism.simulation.FailoverStatistics;
import io.schism.tune.internal.observation.ClusterLogs;
import io.schism.tune.internal.observation.Observations;
import io.schism.tune.internal.observation.Period;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the decision for typical clusters with etcd's default timeouts. */
class AdvisorTest {
    private static final Conditions ETCD =
            SampleConditions.of("etcd", 3, Duration.ofMillis(12), Duration.ZERO, 0, Duration.ZERO);

    @ParameterizedTest
    @CsvSource({
        "300ms/10s, TOLERATES_STALLS",
        "1200ms/1h, FEWER_ELECTIONS",
        "2500ms/1h, WAITING_COSTS_MORE",
        "1100ms/2000h, RARE_ELECTIONS",
        "12s/1h, STALLS_TOO_LONG",
        "1200ms/1m 40s/240h, FEWER_ELECTIONS_BUT_OUTLIERS"
    })
    void decidesFromTheStalls(String spikes, Advice.Reason expected) {
        StallProfile stalls =
                ETCD.stallsOf(Stream.of(spikes.split(" ")).map(Spike::parse).toList());

        Advice advice = advisor(ETCD.defaultTimeouts(), stalls, false).advise();

        assertThat(advice.reason()).isEqualTo(expected);
        if (advice.decision() == Advice.Decision.CHANGE) {
            assertThat(advice.proposed().toleratedPause())
                    .isGreaterThanOrEqualTo(advice.stall().multipliedBy(2));
            assertThat(advice.proposed().p90()).isLessThanOrEqualTo(Goals.DEFAULT_MAX_OUTAGE);
        } else if (expected != Advice.Reason.WAITING_COSTS_MORE) {
            assertThat(advice.proposed()).isEqualTo(advice.current());
        }
    }

    @Test
    void shortensTheDefaultOnlyIfTheUserVouchesForTheLongestStall() {
        StallProfile brief = StallProfile.ofPause(Duration.ofMillis(100));

        assertThat(advisor(ETCD.defaultTimeouts(), brief, false).advise().decision())
                .isEqualTo(Advice.Decision.KEEP);
        assertThat(advisor(ETCD.defaultTimeouts(), brief, true).advise().reason())
                .isEqualTo(Advice.Reason.FASTER_FAILOVER);
    }

    @Test
    void fsyncSpikesDoNotStallARatisLeader() {
        Conditions ratis = SampleConditions.of("ratis", 3, Duration.ZERO, Duration.ZERO, 0, Duration.ZERO);

        assertThat(ratis.stallsOf(List.of(Spike.parse("3s/1m"))).longest()).isZero();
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
                members,
                Optional.empty(),
                stalls,
                new TreeMap<>(),
                List.of(),
                0,
                0,
                true,
                List.of(),
                new ClusterLogs.OtherFiles(List.of(), List.of(), Map.of()),
                List.of(),
                0);
        return StallProfile.observed(new Observations(Optional.of(logs), Optional.empty()), 3, Optional.empty());
    }

    private static Advisor advisor(Timeouts current, StallProfile stalls, boolean complete) {
        Goals goals = new Goals(
                current, stalls, complete, Goals.DEFAULT_MARGIN, Goals.DEFAULT_MAX_OUTAGE, Goals.Objective.DOWNTIME);
        return new Advisor(ETCD, goals, FailoverStatistics.Way.KILL, ETCD.sync(), 1);
    }
}
