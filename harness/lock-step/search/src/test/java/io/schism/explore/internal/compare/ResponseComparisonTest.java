package io.schism.explore.internal.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.explore.internal.compare.Responses.Request;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ResponseComparisonTest {
    private static final List<ScheduleStep> STEPS = Stream.of(
                    "call n2 KV/Put {}", "call n2 KV/Range {}", "write n1", "call n1 KV/Put {}")
            .map(ScheduleStep::parse)
            .toList();

    private static boolean raceInLastStep(int... asked) {
        List<Request> ended =
                IntStream.of(asked).mapToObj(step -> new Request(step, "any")).toList();
        return ResponseComparison.callsRace(STEPS, ended, STEPS.size());
    }

    @Test
    void waitingCallsThatEndTogetherRace() {
        assertThat(raceInLastStep(1, 2)).isTrue();
    }

    @Test
    void aCallThatReleasesOneOtherDoesNotRace() {
        assertThat(raceInLastStep(1, 4)).isFalse();
        assertThat(raceInLastStep(1, 3)).isFalse();
    }
}
