package io.schism.results.spi.logtext;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.results.spi.logtext.TimestampParser.Located;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TimestampParserTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "2026-02-28T23:59:59.123456789Z x | 2026-02-28T23:59:59.123456789Z",
                "2026/02/28 23:59:59,12-0530 x | 2026-03-01T05:29:59.120Z",
                "2026-02-28 01:00:00+01:00 | 2026-02-28T00:00:00Z",
                "[main] INFO 26/02/28 01:00:00. | 2026-02-28T01:00:00Z",
                "{\"ts\":\"2026-02-28T01:00:00.5Z\"} | 2026-02-28T01:00:00.500Z"
            })
    void readsFractionsAndOffsets(String line, Instant expected) {
        assertThat(new TimestampParser().parse(line)).contains(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"2026-02-29T00:00:00", "2026-02-28T24:00:00", "2026-02-28T00:00:0", "1970-01-01 00:00:00"})
    void ignoresImpossibleAndIncompleteTimes(String line) {
        assertThat(new TimestampParser().parse(line)).isEmpty();
    }

    @Test
    void locatesATimestampWithinALine() {
        assertThat(TimestampParser.firstIn("a label: 12:30 2026-02-28T01:00:00.5Z rest"))
                .contains(new Located(Instant.parse("2026-02-28T01:00:00.500Z"), 15, 37));
    }
}
