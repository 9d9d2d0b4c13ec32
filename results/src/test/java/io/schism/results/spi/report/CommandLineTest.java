package io.schism.results.spi.report;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CommandLineTest {
    @Test
    void neverSplitsCommand() {
        assertThat(CommandLine.unbreakableParts("Run ./schism clean --hosts a,b or ./schism bugs stale-read to see"))
                .containsExactly("Run", "./schism clean --hosts a,b", "or", "./schism bugs stale-read", "to", "see");
    }

    @Test
    void neverSeparatesNumberFromUnit() {
        assertThat(CommandLine.unbreakableParts("at 14.506 s, (340 µs) 4 min 7 s 10 % 64 MiB 3 seeds"))
                .containsExactly("at", "14.506 s,", "(340 µs)", "4 min", "7 s", "10 %", "64 MiB", "3", "seeds");
    }
}
