package io.schism.nemesis.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ParameterTest {
    private static final Parameter<Double> SHARE =
            Parameter.number("probability", "0.2", "how many").restrict("0 to 1", share -> share >= 0 && share <= 1);
    private static final Parameter<Duration> DELAY = Parameter.duration("delay", "50ms", "how late");
    private static final Parameter<Integer> BITS = Parameter.count("bits", "3", "how many");
    private static final Parameter<Target> TARGET =
            Parameter.choice("target", "one", "whom", List.of(Target.ONE, Target.LEADER), Target::id);

    @Test
    void returnsPlanValueOrDefault() {
        PlannedFault fault = fault(Map.of("probability", "0.5", "target", "leader"));

        assertThat(fault.get(SHARE)).isEqualTo(0.5);
        assertThat(fault.get(TARGET)).isEqualTo(Target.LEADER);
        assertThat(fault.get(DELAY)).isEqualTo(Duration.ofMillis(50));
        assertThat(fault.get(DELAY, Duration.ofSeconds(7))).isEqualTo(Duration.ofSeconds(7));
    }

    @Test
    void errorDescribesValidValues() {
        assertRejected(SHARE, "much", "probability (much) must be a number, 0 to 1");
        assertRejected(SHARE, "1.5", "probability (1.5) must be a number, 0 to 1");
        assertRejected(SHARE, "NaN", "probability (NaN) must be a number, 0 to 1");
        assertRejected(DELAY, "50", "delay (50) must be a duration such as 500ms");
        assertRejected(DELAY, "-50ms", "delay (-50ms) must be a duration such as 500ms");
        assertRejected(BITS, "0", "bits (0) must be a whole number, 1 or more");
        assertRejected(BITS, "2.5", "bits (2.5) must be a whole number, 1 or more");
        assertRejected(TARGET, "all", "target (all) must be one of one, leader");
    }

    private static void assertRejected(Parameter<?> parameter, String value, String message) {
        assertThat(parameter.accepts(value)).isFalse();
        assertThatThrownBy(() -> fault(Map.of(parameter.name(), value)).get(parameter))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage(message);
    }

    private static PlannedFault fault(Map<String, String> parameters) {
        return new PlannedFault(4, Duration.ZERO, Duration.ZERO, "packet", "loss", 1, parameters);
    }
}
