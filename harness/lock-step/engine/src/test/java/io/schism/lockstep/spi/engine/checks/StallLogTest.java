package io.schism.lockstep.spi.engine.checks;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.results.spi.run.Incident.LoggedError;
import org.junit.jupiter.api.Test;

class StallLogTest {
    @Test
    void keepsTheLastOccurrenceOfEachExceptionWithItsPhase() {
        String before = "WARN java.io.IOException: call 1 failed\nINFO ignoring a.IllegalStateException: closed\n";
        String during = "INFO elected\nWARN java.io.IOException: call 27 failed\n\tat a.B.c(B.java:1)\n";

        assertThat(StallLog.exceptions(before, during))
                .containsExactly(
                        new LoggedError("IllegalStateException: closed", false),
                        new LoggedError("IOException: call 27 failed", true));
    }

    @Test
    void selectsTheExceptionsWhoseMessageNamesANode() {
        String log = """
                java.io.IOException: n3->n1: call 1 failed
                java.io.IOException: n3->n2: call 2 failed
                java.io.IOException: n3->n10: call 3 failed
                [n1] java.lang.IllegalStateException: closed
                """;

        assertThat(StallLog.exceptionsNaming("n1", log)).containsExactly("IOException: n3->n1: call 1 failed");
    }
}
