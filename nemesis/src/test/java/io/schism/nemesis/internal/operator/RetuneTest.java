package io.schism.nemesis.internal.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.FaultSkippedException;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.simulated.SimulatedCluster;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RetuneTest {
    private final SimulatedCluster cluster = new SimulatedCluster(3);
    private final Controls controls = cluster.allControls();

    @Test
    void pausesHalfWayAndThenCompletesInEitherDirection() {
        try (ActiveFault up = inject("rolling", "")) {
            assertThat(timeouts()).containsExactly("1s", "3s", "1s");
        }
        assertThat(timeouts()).containsOnly("3s");

        try (ActiveFault down = inject("rolling", "")) {
            assertThat(timeouts()).containsExactly("3s", "1s", "3s");
        }
        assertThat(timeouts()).containsOnly("1s");
    }

    @Test
    void revertsToTheSettingsFromBefore() {
        try (ActiveFault fault = inject("revert", "timeout=7s")) {
            assertThat(timeouts()).containsExactly("1s", "7s", "1s");
            assertThat(fault.verify().measurements()).isEqualTo(Map.of("timeout", "7s"));
        }
        assertThat(timeouts()).containsOnly("1s");
    }

    @Test
    void isSkippedWithoutARestartIfTheSystemRejectsTheSettings() {
        var pids = cluster.nodes().stream().map(controls.processes()::pid).toList();

        assertThatThrownBy(() -> inject("rolling", "colour=red")).isInstanceOf(FaultSkippedException.class);
        assertThat(cluster.nodes()).map(controls.processes()::pid).isEqualTo(pids);
    }

    @Test
    void isSkippedDuringAnotherChange() {
        try (ActiveFault first = inject("revert", "")) {
            assertThatThrownBy(() -> inject("revert", "")).hasMessageContaining("in progress");
        }
    }

    private ActiveFault inject(String variant, String set) {
        PlannedFault planned = new PlannedFault(
                1, Duration.ZERO, Duration.ZERO, "retune", variant, 1, Map.of("nodes", "n2", "set", set));
        return FaultCatalog.standard()
                .variant("retune", variant)
                .create(planned, controls, new Random(1))
                .inject();
    }

    private List<String> timeouts() {
        return cluster.nodes().stream()
                .map(node -> cluster.settings().installed(node).getOrDefault("timeout", "1s"))
                .toList();
    }
}
