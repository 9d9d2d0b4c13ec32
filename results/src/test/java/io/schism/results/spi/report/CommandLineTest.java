package io.schism.results.spi.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Anomaly;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.verdict.Failure;
import java.util.List;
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

    @Test
    void neverSplitsTheLineOfABaseline() {
        assertThat(CommandLine.unbreakableParts("add: - {id: \"019d61dc\", reason: intended}"))
                .containsExactly("add:", "- {id: \"019d61dc\", reason: intended}");
    }

    @Test
    void onlyADifferentResponseIsReplayedWithItsReference() {
        TestSpec test = TestSpec.EMPTY.with(TestKey.AGAINST, "./old build");
        Failure response = new Failure("reference", Anomaly.of("response-differs (a read)"), "", 1, "");
        Failure violation = new Failure("replay", Anomaly.STALE_READ, "", 1, "");

        assertThat(CommandLine.referenceFor(test, List.of(response))).isEqualTo(" --against './old build'");
        assertThat(CommandLine.referenceFor(test, List.of(violation))).isEmpty();
    }
}
