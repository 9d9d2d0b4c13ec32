package io.schism.checkers.spi.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.checkers.UsageException;
import io.schism.checkers.history.Effect;
import io.schism.checkers.history.Exemption;
import io.schism.checkers.history.ExemptionRule;
import io.schism.checkers.history.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class FaultTimelineTest {
    private static final ExemptionRule RULE = new ExemptionRule("rule", "it applies");

    private final FaultTimeline timeline = new FaultTimeline();

    @Test
    void exemptionLastsFromTheInjectionToTheEndOfTheRecovery() {
        Duration recovery = Duration.ofNanos(5);
        begin(1, "full", 10);
        assertThat(timeline.exemption(RULE, fault -> true, 99, 99))
                .contains(RULE.on(List.of("n2"), 10, Exemption.OPEN));

        heal(1, 20);
        assertThat(timeline.exemption(RULE, fault -> true, 0, 9, recovery)).isEmpty();
        assertThat(timeline.exemption(RULE, fault -> true, 25, 30, recovery)).contains(RULE.on(List.of("n2"), 10, 25));
        assertThat(timeline.exemption(RULE, fault -> true, 26, 30, recovery)).isEmpty();
    }

    @Test
    void takesTheEffectsFromTheNameOnlyIfNoneAreRecorded() {
        assertThat(effectsOfFullDisk(List.of())).containsExactly(Effect.FAILS_IO);
        assertThat(effectsOfFullDisk(List.of("suspends"))).containsExactly(Effect.SUSPENDS);
        assertThatThrownBy(() -> effectsOfFullDisk(List.of("melts")))
                .isInstanceOf(UsageException.class)
                .hasMessageStartingWith("effect (melts) of a fault is not known");
    }

    private static List<Effect> effectsOfFullDisk(List<String> recorded) {
        return FaultTimeline.begunBy(disk(1, Map.of("id", 1, "phase", "begun", "variant", "full", "effects", recorded)))
                .orElseThrow()
                .effects();
    }

    @Test
    void lagExcusesNothing() {
        Map<String, Object> begun = Map.of("id", 1, "phase", "begun", "targets", List.of("n2"));

        for (String family : List.of("lag", "packet")) {
            FaultTimeline faults = new FaultTimeline();
            faults.accept(new Operation(0, 10, Operation.NEMESIS, Operation.Type.INFO, family, null, begun, null));

            assertThat(faults.exemption(RULE, fault -> true, 0, 99).isPresent()).isEqualTo(family.equals("packet"));
        }
    }

    @Test
    void queriesAgreeWithAScanOfAllFaults() {
        Random random = new Random(1);
        List<FaultPeriod> all = new ArrayList<>();
        for (long id = 0; id < 40; id++) {
            long from = random.nextInt(500);
            begin(id, "full", from);
            all.add(heal(id, from + 1 + random.nextInt(30)));
        }
        for (int i = 0; i < 500; i++) {
            long from = i;
            long to = from + random.nextInt(40);
            assertThat(timeline.overlapping(from, to))
                    .hasSameSizeAs(all.stream()
                            .filter(fault -> fault.from() <= to && from <= fault.to())
                            .toList());
            assertThat(timeline.nanosDuring(fault -> true, from, to))
                    .isEqualTo(LongStream.range(from, to)
                            .filter(time -> all.stream().anyMatch(fault -> fault.from() <= time && time < fault.to()))
                            .count());
        }
    }

    private void begin(long id, String variant, long since) {
        timeline.accept(disk(
                since + 1,
                Map.of("id", id, "phase", "begun", "variant", variant, "since", since, "targets", List.of("n2"))));
    }

    private FaultPeriod heal(long id, long time) {
        return timeline.accept(disk(time, Map.of("id", id, "phase", "healed"))).orElseThrow();
    }

    private static Operation disk(long time, Map<String, Object> value) {
        return new Operation(0, time, Operation.NEMESIS, Operation.Type.INFO, "disk", null, value, null);
    }
}
