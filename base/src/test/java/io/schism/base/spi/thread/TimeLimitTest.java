package io.schism.base.spi.thread;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.base.spi.text.InputLimit;
import io.schism.base.spi.text.LimitExceededException;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class TimeLimitTest {
    @Test
    void abandonsAnExchangeThatNeverEnds() {
        CompletableFuture<String> response = new CompletableFuture<>();
        assertThatThrownBy(() ->
                        TimeLimit.call(Duration.ofMillis(20), InputLimit.RESPONSE_TIME, "the response", response::join))
                .isInstanceOf(LimitExceededException.class)
                .hasMessageStartingWith("the time for the response exceeds the limit of");
        response.complete("late");
    }

    @Test
    void passesOnTheResultOrTheException() throws IOException {
        IOException failure = new IOException("refused");
        assertThat(TimeLimit.call(InputLimit.RESPONSE_TIME, "it", () -> "body")).isEqualTo("body");
        assertThatThrownBy(() -> TimeLimit.call(InputLimit.RESPONSE_TIME, "it", () -> {
                    throw failure;
                }))
                .isSameAs(failure);
    }
}
