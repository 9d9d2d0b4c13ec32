package io.schism.nemesis.spi.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.nemesis.plan.PlannedFault;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

public class PlanTest {
    @Test
    void ordersItsFaultsByTime() {
        Plan plan = new Plan(List.of(
                new PlannedFault(
                        2,
                        Duration.ofSeconds(9),
                        Duration.ofMillis(1500),
                        "kill",
                        "leader",
                        -5L,
                        Map.of("keepQuorum", "true")),
                new PlannedFault(
                        1, Duration.ofSeconds(3), Duration.ZERO, "clock", "bump", 7L, Map.of("target", "one"))));

        assertThat(plan.faults()).extracting(PlannedFault::id).containsExactly(1, 2);
        assertThat(end(plan)).isEqualTo(Duration.ofMillis(10_500));
    }

    @Test
    void rejectsDuplicateIds() {
        assertThatThrownBy(() -> new Plan(List.of(PlannedFault.DEFAULTS, PlannedFault.DEFAULTS)))
                .hasMessage("two planned faults have the id 1; ids must be unique");
    }

    /** Returns the time at which the last fault ends. */
    public static Duration end(Plan plan) {
        return plan.faults().stream()
                .map(PlannedFault::end)
                .max(Duration::compareTo)
                .orElse(Duration.ZERO);
    }
}
