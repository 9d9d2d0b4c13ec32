package io.schism.kraft.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.kraft.internal.client.ControllerApi.Quorum;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VoterWaitTest {
    @Test
    void waitsUntilTheObserversHaveJoined() {
        AtomicInteger voters = new AtomicInteger(1);

        VoterWait.await(3, () -> Optional.of(new Quorum(1, voters.incrementAndGet())), Duration.ofMinutes(1));

        assertThat(voters).hasValue(3);
    }

    @ParameterizedTest
    @CsvSource({"1, has 1 voter and 2 observers", "5, 5 voters, but only 3", "0, the voters are unknown"})
    void refusesNodesThatAreNotTheVoters(int voters, String message) {
        Optional<Quorum> quorum = Optional.of(new Quorum(1, voters)).filter(_ -> voters > 0);

        assertThatThrownBy(() -> VoterWait.await(3, () -> quorum, Duration.ZERO))
                .hasMessageContaining(message);
    }
}
