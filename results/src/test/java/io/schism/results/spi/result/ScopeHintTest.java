package io.schism.results.spi.result;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.spi.format.StoredEffects;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.nemesis.spi.Coverage;
import io.schism.results.spi.run.RunInfo;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ScopeHintTest {
    private static final Scope SCOPE = Scope.of(
            ScopeItem.checked(ScopeItem.Kind.CONDITION, Coverage.STALE_LEADER_READ.id(), 0),
            ScopeItem.checked(ScopeItem.Kind.CONDITION, Coverage.ISOLATED_NODE_READ.id(), 0));

    @Test
    void advisesNoFaultThatTheRunHad() {
        FaultPeriod had = new FaultPeriod(
                1,
                "partition",
                "leader",
                StoredEffects.byName("partition", "leader"),
                "partition n1",
                new FaultPeriod.Reach(List.of("n1"), List.of(), List.of()),
                new FaultPeriod.Timing(0L, 1L, 2L, 0.0, 2),
                new FaultPeriod.MeasuredEffect(true, "", Map.of()),
                "");

        assertThat(ScopeHint.of(SCOPE, run("register", List.of("schism", "test")), List.of(had)))
                .hasValue("To test more, run for longer or with --faults pause@leader");
    }

    @Test
    void advisesNoOptionToATestInCode() {
        assertThat(ScopeHint.of(SCOPE, run("register", List.of()), List.of()).orElseThrow())
                .doesNotContain("--");
        assertThat(ScopeHint.of(SCOPE, run(RunInfo.NO_WORKLOAD, List.of()), List.of()))
                .isEmpty();
    }

    private static RunInfo run(String workload, List<String> command) {
        return new RunInfo(
                workload, "etcd", "local", List.of("n1"), 1, 1, Instant.EPOCH, null, null, command, Map.of(), Map.of());
    }
}
