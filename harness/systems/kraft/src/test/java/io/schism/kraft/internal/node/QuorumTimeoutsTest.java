package io.schism.kraft.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QuorumTimeoutsTest {
    @ParameterizedTest
    @CsvSource({
        "2000, 1000, 6000, 6000, 3000",
        "3000, 3000, 1500, 1500, 1500",
        "2000, 1000,  400, 1000,  500",
        " 600,  333,  600,  600,  333"
    })
    void keepsRatioAndProposesNoFetchTimeoutThatIdleQuorumExceeds(
            long fetch, long election, long wanted, String newFetch, String newElection) {
        QuorumTimeouts current = new QuorumTimeouts(Duration.ofMillis(fetch), Duration.ofMillis(election));

        assertThat(current.withFetch(Duration.ofMillis(wanted)).properties())
                .isEqualTo(Map.of(
                        "controller.quorum.fetch.timeout.ms", newFetch,
                        "controller.quorum.election.timeout.ms", newElection));
    }
}
