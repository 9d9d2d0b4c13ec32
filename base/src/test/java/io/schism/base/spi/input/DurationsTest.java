package io.schism.base.spi.input;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DurationsTest {
    @ParameterizedTest
    @CsvSource({
        "7ns, PT0.000000007S",
        "7us, PT0.000007S",
        "7µs, PT0.000007S",
        "500ms, PT0.5S",
        "1.5ms, PT0.0015S",
        "0.6ms, PT0.0006S",
        "1.5s, PT1.5S",
        ".5s, PT0.5S",
        "-30s, PT-30S",
        "-1.5s, PT-1.5S",
        "5m, PT5M",
        "1m30s, PT1M30S",
        "1h0m0.25s, PT1H0.25S",
        "1s500ms, PT1.5S",
        "2h, PT2H",
        "0s, PT0S",
    })
    void parsesValidDurations(String text, Duration duration) {
        assertThat(Durations.parse(text)).contains(duration);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "-",
                "5",
                "s",
                ".s",
                "1.s",
                "1,5s",
                "1..5s",
                "0.5ns",
                "5 s",
                "5d",
                "+5s",
                "5S",
                "30s1m",
                "1m30",
                "1s1s",
                "99999999999h",
                "-999999999999s"
            })
    void rejectsMalformedDurations(String text) {
        assertThat(Durations.parse(text)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1.5ms, 1500us", "1m30s, 90s", "1.5s, 1500ms", "7ns, 7ns", "-300ms, -300ms", "0ms, 0s"})
    void formatRoundTrips(String text, String formatted) {
        Duration duration = Durations.parse(text).orElseThrow();

        assertThat(Durations.format(duration)).isEqualTo(formatted);
        assertThat(Durations.parse(formatted)).contains(duration);
    }
}
