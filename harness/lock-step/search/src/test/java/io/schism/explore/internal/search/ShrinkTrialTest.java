package io.schism.explore.internal.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.explore.internal.search.ShrinkTrial.Item;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ShrinkTrialTest {
    @Test
    void dropsReadsAndOtherServicesButNeverTheLastCall() {
        ShrinkTrial program = trial(
                "call n1 Lease/LeaseGrant {\"TTL\":60}",
                "call n1 KV/Put as=u1 {\"key\":\"a\"}",
                "call n2 Lease/LeaseLeases {}",
                "crash n1",
                "call n2 KV/Range {\"key\":\"a\"}",
                "call n2 Lease/LeaseLeases {}");

        assertThat(program.withFewerCalls())
                .map(fewer -> fewer.items().stream().map(Item::number).toList())
                .containsExactly(List.of(1, 4, 6), List.of(1, 2, 4, 6));
    }

    @Test
    void aScheduleWithoutCallsHasNoSuchTrials() {
        assertThat(trial("write n1", "read n2").withFewerCalls()).isEmpty();
    }

    private static ShrinkTrial trial(String... steps) {
        return new ShrinkTrial(
                new ClusterShape(3, 0, false, Map.of()),
                IntStream.range(0, steps.length)
                        .mapToObj(i -> new Item(i + 1, ScheduleStep.parse(steps[i]), 0))
                        .toList());
    }
}
