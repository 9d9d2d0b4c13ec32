package io.schism.base.spi.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Locale;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FormatsTest {
    @ParameterizedTest
    @ValueSource(longs = {0, 999, 1_000, 123_456, 1_234_567, -999, -1_000, -123_456, Long.MAX_VALUE, Long.MIN_VALUE})
    void groupsDigitsAsTheJdkDoes(long number) {
        assertThat(Formats.count(number)).isEqualTo(String.format(Locale.ROOT, "%,d", number));
    }

    @ParameterizedTest
    @ValueSource(doubles = {0, 1e-9, 0.005, 0.056, 1.005, 2.3, 9.995, 9.996, 1234.5, 1e12})
    void roundsAsTheJdkDoes(double number) {
        assertThat(Formats.decimal(number, 2)).isEqualTo(String.format(Locale.ROOT, "%.2f", number));
        assertThat(Formats.decimal(number, 0)).isEqualTo(String.format(Locale.ROOT, "%.0f", number));
    }
}
