package io.schism.distribution.bugs;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.spi.replica.Observation;
import io.schism.checkers.spi.replica.ReplicaConsistency;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ForgottenVoteTest extends RecognitionFixture {
    @ParameterizedTest
    @CsvSource({
        "n1, 3, power, 35, ratis-forgotten-vote",
        "n2, 2, power, 35, ratis-forgotten-vote",
        "n1, 3, kill, 35, none",
        "n2, 2, kill, 35, none",
        "n1, 3, power, 15, none",
        "n1, 3, power, 25, none",
        "n2, 2, power, 25, none",
        "n2, 2, power, 45, none"
    })
    void needsAPowerFailureBetweenTheResponses(String node, long term, String family, int second, String expected) {
        fault(family, "", node, second, second + 1);
        checker = new ReplicaConsistency(List.of(leads("n2", 30, 3), leads("n2", 31, 3), leads(node, 40, term)));

        assertThat(outcome("ratis", RATIS)).isEqualTo(expected);
    }

    private Observation leads(String node, int second, long term) {
        Observation.Timing timing = new Observation.Timing(nanos(second), nanos(second), false);
        return new Observation.Status(node, timing, true, true, term, node, node, 1, 1);
    }
}
