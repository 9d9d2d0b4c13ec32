package io.schism.checkers.spi.progress;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AttemptsTest {
    private static final long MILLI = 1_000_000;

    private final Attempts attempts = new Attempts();
    private long index;
    private long time;

    @Test
    void forgetsStallsThatFaultsExcuseAndKeepsTheOthers() {
        stall();
        for (long fault = 0; fault < 200; fault++) {
            nemesis(fault, "begun");
            stall();
            nemesis(fault, "healed");
        }

        assertThat(attempts.totalStalls.all())
                .hasSizeLessThan(40)
                .first()
                .satisfies(stall -> assertThat(stall.from()).isZero());
        assertThat(attempts.sinceLastSuccess).isEmpty();
    }

    /** Adds five seconds of timeouts, and a success. */
    private void stall() {
        for (int i = 0; i <= 500; i++) {
            attempts.accept(new Operation(index++, time, 0, Type.INVOKE, "read", null, null, null));
            time += 10 * MILLI;
            boolean ok = i == 500;
            attempts.accept(new Operation(
                    index++, time, 0, ok ? Type.OK : Type.FAIL, "read", null, null, ok ? null : "timeout"));
        }
    }

    private void nemesis(long id, String phase) {
        attempts.accept(new Operation(
                index++, time, Operation.NEMESIS, Type.INFO, "kill", null, Map.of("id", id, "phase", phase), null));
    }
}
