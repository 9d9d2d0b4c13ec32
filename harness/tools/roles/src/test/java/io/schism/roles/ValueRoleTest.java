package io.schism.roles;

import static io.schism.roles.RoleHistory.Kind.COMPACTED;
import static io.schism.roles.RoleHistory.Kind.ENDED;
import static io.schism.roles.RoleHistory.Kind.RECEIVED;
import static io.schism.roles.RoleHistory.Kind.STARTED;
import static io.schism.roles.RoleHistory.Kind.WRITTEN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.base.InputException;
import java.util.List;
import org.junit.jupiter.api.Test;

class ValueRoleTest {
    private static final Role LATEST = new ValueRole("key", "%d", false, (self, listener) -> {});
    private static final Role EVERY = new ValueRole("key", "%d", true, (self, listener) -> {});

    /**
     * Value N is written at N s, for N up to 9. Instance a starts after the first, and receives values from 10 s on.
     */
    private static Script receives(int... values) {
        Script script = new Script().report(1.5, "a", STARTED);
        for (int value = 1; value <= 9; value++) {
            script.report(value, RoleRun.TEST, WRITTEN, value);
        }
        for (int i = 0; i < values.length; i++) {
            script.report(10 + i, "a", RECEIVED, values[i]);
        }
        return script;
    }

    @Test
    void reportsGoingBackButNotARepetitionOrARestart() {
        assertThat(receives(2, 4, 3).anomaly(LATEST)).isEqualTo("value-went-back");
        assertThat(receives(2, 2, 3).anomaly(EVERY)).isEqualTo("none");
        assertThat(receives(9, 8)
                        .report(10.2, "a", ENDED)
                        .report(10.5, "a", STARTED)
                        .anomaly(LATEST))
                .isEqualTo("none");
    }

    @Test
    void reportsGapsAndEarlyEventsOnlyIfEveryEventIsGuaranteed() {
        assertThat(receives(1, 4).anomaly(LATEST)).isEqualTo("none");
        assertThat(receives(1, 2).anomaly(EVERY)).isEqualTo("early-event");
        assertThat(receives(2, 4).anomaly(EVERY)).isEqualTo("skipped-event");
    }

    @Test
    void excusesOnlyTheGapThatWasCompactedBehindThatInstance() {
        assertThat(receives(2, 5).report(5.5, "a", COMPACTED).anomaly(EVERY)).isEqualTo("none");
        assertThat(receives(2, 5).report(5.5, "b", COMPACTED).anomaly(EVERY)).isEqualTo("skipped-event");
        assertThat(receives(2, 5, 7).report(5.5, "a", COMPACTED).anomaly(EVERY)).isEqualTo("skipped-event");
    }

    @Test
    void requiresTheNewestValue() {
        assertThat(ValueRole.stale(receives(9).until(20), List.of("a"), 0)).isEmpty();
        assertThat(ValueRole.stale(receives(8).until(20), List.of("a"), 0).map(RoleViolation::message))
                .contains("Stale value: a was still at value 8, but etcd had value 9");
    }

    @Test
    void rejectsBadArgumentsBeforeStartingACluster() {
        Object captured = new Object();
        assertThatThrownBy(() -> Etcd.watchedValue("key", "x=1", (self, listener) -> {}))
                .isInstanceOf(InputException.class)
                .hasMessageContaining("has no %d");
        assertThatThrownBy(() -> Etcd.watchedValue("key", (self, listener) -> listener.accept(captured.toString()))
                        .run())
                .isInstanceOf(InputException.class)
                .hasMessageContaining("captures an instance of java.lang.Object");
    }
}
