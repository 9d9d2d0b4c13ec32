package io.schism.linux.spi.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class ProgramSessionTest {
    @Test
    void returnsTheOutputOfACommand() {
        assertThat(shellThatPrints("a\nb\n\n--schism-end-of-output-1 0\n", 1).run("ls"))
                .isEqualTo("a\nb");
    }

    @Test
    void refusesAnEndlessLine() {
        assertThatThrownBy(() -> shellThatPrints("x".repeat(1 << 16), 1_000).run("ls"))
                .hasMessage("a line from n1 exceeds the limit of 16,777,216 characters; cannot run: ls");
    }

    @Test
    void refusesEndlessLines() {
        assertThatThrownBy(() -> shellThatPrints("y\n".repeat(1 << 15), 1_000).run("ls"))
                .hasMessage("the output of n1 exceeds the limit of 16,777,216 bytes; cannot run: ls");
    }

    private static MachineShell shellThatPrints(String piece, int times) {
        return new MachineShell(new ProgramSession("n1", () -> {}) {
            @Override
            public void send(String text) {
                for (int i = 0; i < times; i++) {
                    handleOutput(piece);
                }
            }

            @Override
            public void close() {}
        });
    }
}
