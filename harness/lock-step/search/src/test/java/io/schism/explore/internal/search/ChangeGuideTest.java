package io.schism.explore.internal.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.explore.internal.search.SearchGuide.Proposal;
import io.schism.lockstep.spi.engine.cluster.ReachedLines;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ChangeGuideTest {
    private static final ClusterShape USUAL = new ClusterShape(3, 0, false, Map.of());
    private static final ClusterShape BATCHED = USUAL.withSettings(Map.of("batch", "on"));
    private static final List<ScheduleStep> STEPS = Collections.nCopies(100, ScheduleStep.parse("tick n1"));
    private static final ReachedLines AT_STEP_40 = new ReachedLines(Map.of(0, 40), Set.of());
    private static final int PASSED = Integer.MAX_VALUE;

    @Test
    void returnsToTheSettingsAndStepsOfARareLineUntilThatStopsReachingIt() {
        List<Proposal> proposals = proposalsOf(guide(10, AT_STEP_40, PASSED));

        assertThat(proposals).hasSize(40).allMatch(proposal -> proposal.shape().equals(BATCHED));
        assertThat(proposals)
                .map(proposal -> proposal.prefix().size())
                .contains(0, 40)
                .allMatch(steps -> steps <= 40);
        assertThat(proposalsOf(guide(10, AT_STEP_40, PASSED))).isEqualTo(proposals);
    }

    @Test
    void leavesTheSearchAloneIfMostEpisodesReachTheChange() {
        assertThat(proposalsOf(guide(90, AT_STEP_40, PASSED))).isEmpty();
    }

    @Test
    void repeatsNoFailure() {
        assertThat(proposalsOf(guide(10, AT_STEP_40, 40))).isEmpty();
    }

    @Test
    void countsInitializersWithoutReturningToThem() {
        ChangeGuide guide = guide(1, new ReachedLines(Map.of(), Set.of(0)), PASSED);

        assertThat(guide.reached()).containsExactly(0);
        assertThat(proposalsOf(guide)).isEmpty();
    }

    @Test
    void triesOtherSettingsWhileALineHasNotRun() {
        assertThat(proposalsOf(new ChangeGuide(1))).map(Proposal::shape).containsExactly(BATCHED, BATCHED);
        assertThat(proposalsOf(new ChangeGuide(0))).isEmpty();
    }

    /** Returns a guide that has seen 100 episodes, of which some have reached the only changed line. */
    private static ChangeGuide guide(int reaching, ReachedLines lines, int failedAt) {
        ChangeGuide guide = new ChangeGuide(1);
        for (int i = 0; i < 100; i++) {
            if (i < reaching) {
                guide.add(BATCHED, STEPS, lines, failedAt);
            } else {
                guide.add(USUAL, STEPS, new ReachedLines(Map.of(), Set.of()), PASSED);
            }
        }
        return guide;
    }

    private static List<Proposal> proposalsOf(ChangeGuide guide) {
        SplittableRandom random = new SplittableRandom(1);
        return Stream.generate(() -> guide.propose(USUAL, () -> BATCHED, random))
                .limit(300)
                .flatMap(Optional::stream)
                .toList();
    }
}
