package io.schism.results.spi.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.text.TimeFormat;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DetailTreeTest {
    @ParameterizedTest
    @CsvSource({
        "firstViolationNanos, STEPS, step 4",
        "firstViolationNanos, SECONDS, 4.000 s",
        "longestOutageNanos, STEPS, 4.00 s"
    })
    void showsMomentsInTheFormatOfTheRun(String key, TimeFormat times, String text) {
        assertThat(DetailTree.of(Map.of(key, 4_000_000_000L), times).branches())
                .extracting(branch -> branch.tree().text())
                .containsExactly(text);
    }
}
