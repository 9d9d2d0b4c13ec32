package io.schism.nemesis.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlanTest {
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
    void ignoresOtherEventsAndParsesDurationStrings() {
        Map<String, Object> begun = Map.of("id", 1, "event", "begun", "time", 5);
        Map<String, Object> planned = line();
        planned.put("at", "3s");
        planned.put("hold", "250ms");
        planned.put("time", 0);
        planned.put("name", "kill@one");
        planned.put("parameters", Map.of("keepQuorum", true));

        Plan plan = Plan.fromMaps(List.of(begun, planned));

        assertThat(plan.faults()).hasSize(1);
        assertThat(plan.faults().get(0).at()).isEqualTo(Duration.ofSeconds(3));
        assertThat(plan.faults().get(0).hold()).isEqualTo(Duration.ofMillis(250));
        assertThat(plan.faults().get(0).parameters()).isEqualTo(Map.of("keepQuorum", "true"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "at; -1; plan line 1: \"at\" (-1) must not be negative",
                "hold; soon; plan line 1: \"hold\" (soon) must be a duration, written like 500ms, 1.5s or 1m30s",
                "at; 2; 'plan line 1: \"at\" (2) has no unit; write it like 500ms, 1.5s or 1m30s, in quotes'",
                "event; planed; plan line 1: \"event\" (planed) must be planned",
                "optional; yes; plan line 1: \"optional\" (yes) must be true or false",
                "id; 0; id (0) of a planned fault must be 1 or more",
                "seed; ; plan line 1: \"seed\", which is missing, must be a whole number",
                "fault; ; plan line 1: \"fault\", which is missing, must be text",
                "event; ; plan line 1: \"event\", which is missing, must be text",
            })
    void rejectsInvalidLine(String key, String value, String message) {
        Map<String, Object> line = line();
        if (value == null) {
            line.remove(key);
        } else {
            line.put(key, value.matches("-?\\d+") ? (Object) Integer.valueOf(value) : value);
        }

        assertThatThrownBy(() -> Plan.fromMaps(List.of(line)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage(message);
    }

    @Test
    void rejectsUnknownKeyInHandwrittenLine() {
        Map<String, Object> line = line();
        line.put("untill", Map.of("event", "role"));

        assertThatThrownBy(() -> Plan.fromMaps(List.of(line))).hasMessageContainingAll("\"untill\"", "is not known");
    }

    @Test
    void readsNanosecondsInRecordedLine() {
        Map<String, Object> line = line();
        line.put("time", 0);
        line.put("at", 3_000_000_000L);

        assertThat(end(Plan.fromMaps(List.of(line)))).isEqualTo(Duration.ofSeconds(3));
    }

    @Test
    void rejectsDuplicateIds() {
        assertThatThrownBy(() -> Plan.fromMaps(List.of(line(), line())))
                .hasMessage("two planned faults have the id 1; ids must be unique");
    }

    private static Map<String, Object> line() {
        Map<String, Object> line = new LinkedHashMap<>();
        line.put("id", 1);
        line.put("event", "planned");
        line.put("at", "3s");
        line.put("hold", 0);
        line.put("fault", "kill");
        line.put("variant", "one");
        line.put("seed", 12345678901L);
        return line;
    }

    /** Returns the time at which the last fault ends. */
    static Duration end(Plan plan) {
        return plan.faults().stream()
                .map(PlannedFault::end)
                .max(Duration::compareTo)
                .orElse(Duration.ZERO);
    }
}
