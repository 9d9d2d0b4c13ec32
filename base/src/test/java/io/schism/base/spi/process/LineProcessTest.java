package io.schism.base.spi.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class LineProcessTest {
    @Test
    void receivesLinesUntilTheProcessExits() throws IOException {
        LineProcess process = new LineProcess(new ProcessBuilder("head", "-n", "1"));

        process.send("one");

        assertThat(process.receive()).isEqualTo("one");
        assertThat(process.receive()).isNull();
    }

    @Test
    void refusesAnEndlessLine() throws IOException {
        LineProcess process = new LineProcess(new ProcessBuilder("cat", "/dev/zero"));
        try {
            assertThatIOException()
                    .isThrownBy(process::receive)
                    .withMessageEndingWith("limit of 16,777,216 characters");
            assertThatIOException().isThrownBy(process::receive).withMessageContaining("exceeds the limit");
        } finally {
            process.terminate();
        }
    }

    @Test
    void timesOutAndNeverReturnsALateResponse() throws IOException {
        LineProcess process = new LineProcess(new ProcessBuilder("cat"));
        try {
            assertThatIOException()
                    .isThrownBy(() -> process.receive(Duration.ofMillis(50)))
                    .withMessageContaining("did not respond");

            process.send("late");
            process.send("later");

            assertThatIOException().isThrownBy(process::receive);
        } finally {
            process.stop(Duration.ofSeconds(10));
        }
    }
}
