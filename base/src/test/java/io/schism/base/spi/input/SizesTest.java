package io.schism.base.spi.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SizesTest {
    @ParameterizedTest
    @CsvSource({"0, 0", "1GB, 1000000000", "1.5g, 1500000000", "500MB, 500000000", "1.001kB, 1001", "2TB, 2000000000000"
    })
    void readsWhatItFormats(String text, long bytes) {
        assertThat(Sizes.parse("--preload", text)).isEqualTo(bytes);
        assertThat(Sizes.parse("--preload", Sizes.format(bytes))).isEqualTo(bytes);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "100", "-1GB", "1GiB", "99999999999999999999GB"})
    void rejectsOtherText(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Sizes.parse("--preload", text))
                .withMessageStartingWith("--preload (" + text + ") is not a size");
    }
}
