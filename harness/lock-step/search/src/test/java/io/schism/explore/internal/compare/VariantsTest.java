package io.schism.explore.internal.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.lockstep.spi.schedule.ScheduleFile.Line;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class VariantsTest {
    private static List<ScheduleStep> steps(String... lines) {
        return Stream.of(lines).map(ScheduleStep::parse).toList();
    }

    @Test
    void exchangesFollowersButNotTheLeaderOrLaterMembers() {
        List<ScheduleStep> original = steps("deliver append n1>n2 newer=1", "add-voter n3 n4");
        assertThat(Variants.withOtherFollowers(original, 3))
                .containsOnly(original, steps("deliver append n1>n3 newer=1", "add-voter n2 n4"));
        assertThat(Variants.withOtherFollowers(steps("write n1"), 1)).isEmpty();
    }

    @Test
    void parksEarlierAndLaterArrivalsAtTheSameSite() {
        assertThat(Variants.withOtherArrivals(steps("park n1 Log.append:lock skip=1 (Log.java:7)", "write n1")))
                .contains(
                        steps("park n1 Log.append:lock skip=0", "write n1"),
                        steps("park n1 Log.append:lock skip=2", "write n1"));
    }

    @Test
    void replacesOnlyTheWaitThatStartedAnElection() {
        List<ScheduleStep> original = steps("wait n1", "wait n2", "deliver heartbeat n1>n3", "deliver vote n2>n3");

        assertThat(Variants.withExplicitElections(original, Map.of(3, 1, 4, 2)))
                .isEqualTo(steps("wait n1", "timeout n2", "deliver heartbeat n1>n3", "deliver vote n2>n3"));
    }

    @Test
    void aFailureBeforeTheFirstStepHasNoVariants() {
        assertThat(Variants.of(List.of(), List.of(), 3)).isEmpty();
    }

    @Test
    void ticksOnlyTheNodeThatReactedDifferently() {
        ScheduleStep commit = ScheduleStep.parse("deliver append-response n2>n1");
        Line read = new Line(ScheduleStep.parse("read n3"), Optional.of("read-index to n1"));

        assertThat(Variants.withLaterMessages(
                        List.of(new Line(commit, Optional.of("heartbeat to n2")), read),
                        List.of(new Line(commit, Optional.of("nothing")), read)))
                .containsExactly(steps("deliver append-response n2>n1", "tick n1", "read n3"));
    }
}
