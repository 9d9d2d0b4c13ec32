package io.schism.results.spi.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.results.SampleRuns;
import io.schism.results.spi.run.RunRecord;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FaultsAtViolationTest {
    private static final RunRecord RUN = SampleRuns.invalid(300);

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            1  ; No recorded fault was active at the violation (1.000 s), and none came before it.
            8  ; Active at the violation (8.000 s): "partition n1,n2 | n3,n4,n5", "kill n4".
            12 ; No recorded fault was active at the violation (12.000 s). The last one, "kill n4", \
            was healed at 11.000 s.
            21 ; Active at the violation (21.000 s): "partition n3 | rest" (not verified).
            40 ; Active at the violation (40.000 s): "kill n1".
            """)
    void namesTheActiveFaultsOrSaysThatThereWasNone(long seconds, String sentence) {
        assertThat(FaultsAtViolation.at(RUN, seconds * 1_000_000_000)).isEqualTo(sentence);
    }
}
