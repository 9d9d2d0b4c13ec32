package io.schism.core.internal.recognition;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.results.spi.verdict.Failure;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RepeatedCheckTest {
    private static final Evidence FIRST = lost("Element 1 is missing.", 5);
    private static final Evidence SECOND = lost("Element 2 is missing.", 5);
    private static final Evidence LATER = lost("Element 3 is missing.", 9);

    @Test
    void findsTheListedViolationWithTheSameMessageAmongThoseOfOneMoment() {
        assertThat(listedFor(SECOND).evidence()).isEqualTo(SECOND);
    }

    @Test
    void findsAViolationThatIsDescribedAnewByItsTime() {
        assertThat(listedFor(lost("Other words.", 9)).evidence()).isEqualTo(LATER);
    }

    private static Failure listedFor(Evidence repeated) {
        Failure failure = Failure.in(run(repeated)).getFirst().withEvidence(null);
        return Recognition.anchored(failure, run(FIRST, SECOND, LATER));
    }

    private static CheckResult run(Evidence... violations) {
        return CheckResult.compose("run", List.of(CheckResult.invalid("set", "lost", Map.of(), List.of(violations))));
    }

    private static Evidence lost(String message, long time) {
        return new Evidence(Anomaly.LOST_WRITE, message, "", List.of(), Map.of(), null).withTime(time);
    }
}
