package io.schism.base.spi.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SubprocessTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    @Test
    void returnsExitCodeAndBothStreams() throws IOException {
        assertThat(Subprocess.run(LONG, "sh", "-c", "cat; echo out; echo err >&2; exit 3"))
                .isEqualTo(new Subprocess.Result(3, "out\nerr\n"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"exec sleep 120", "exec sleep 120 >&- 2>&-"})
    void timesOutWhetherOrNotTheOutputIsOpen(String script) {
        assertThatThrownBy(() -> Subprocess.run(Duration.ofMillis(100), "sh", "-c", script))
                .isInstanceOf(Subprocess.TimedOutException.class)
                .hasMessageContaining(script + " did not finish");
    }

    @Test
    void returnsLongOutputWhole() throws IOException {
        assertThat(Subprocess.run(LONG, "head", "-c", "3000000", "/dev/zero").output())
                .hasSize(3_000_000);
    }

    @Test
    void refusesEndlessOutput() {
        assertThatThrownBy(() -> Subprocess.run(LONG, "yes"))
                .hasMessage("the output of yes exceeds the limit of 16,777,216 bytes");
    }

    @Test
    void completesOnAnInterruptedThread() throws IOException {
        Thread.currentThread().interrupt();

        Subprocess.Result result = Subprocess.run(LONG, "echo", "done");

        assertThat(Thread.interrupted()).isTrue();
        assertThat(result.output()).isEqualTo("done\n");
    }
}
