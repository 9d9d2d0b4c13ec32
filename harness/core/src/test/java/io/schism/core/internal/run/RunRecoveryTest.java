package io.schism.core.internal.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.replica.Observation;
import io.schism.nemesis.control.Node;
import java.util.List;
import org.junit.jupiter.api.Test;

class RunRecoveryTest {
    @Test
    void distinguishesANodeThatLostItsProgressFromOneThatMadeNone() {
        List<Observation> observations = List.of(status("n1", 900), status("n2", 0), status("n1", 0));

        assertThat(RunRecovery.highestApplied(observations, new Node("n1"))).contains(900L);
        assertThat(RunRecovery.highestApplied(observations, new Node("n2"))).contains(0L);
    }

    private static Observation status(String node, long applied) {
        return new Observation.Status(
                node, new Observation.Timing(0, 0, false), true, false, 1, null, null, applied, applied);
    }
}
