package io.schism.results.spi.spec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.base.InputException;
import io.schism.base.spi.input.InputValue;
import io.schism.checkers.history.Effect;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BugMatchTest {
    @Test
    void readsFaultsEffectsOrBoth() {
        assertThat(after("fault: power").effects()).isEmpty();
        assertThat(after("effect: loses-unsynced").faults()).isEmpty();
        BugMatch.After both = after("fault: power, effect: [suspends, starves]");
        assertThat(both.faults()).containsExactly("power");
        assertThat(both.effects()).containsExactly(Effect.SUSPENDS, Effect.STARVES);
    }

    @ParameterizedTest
    @CsvSource({"node: any, fault", "effect: [], fault", "effect: pause, must be one of"})
    void rejectsAConditionThatNoFaultCouldMeet(String keys, String error) {
        assertThatThrownBy(() -> after(keys)).isInstanceOf(InputException.class).hasMessageContaining(error);
    }

    private static BugMatch.After after(String keys) {
        return BugMatch.read(InputValue.parse("{anomaly: lost-write, after: {within: 1s, " + keys + "}}"))
                .after()
                .orElseThrow();
    }
}
