package io.schism.base.spi.input;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpellingTest {

    @ParameterizedTest
    @CsvSource({"kitten,sitting,3", "read,read,0", "'',abc,3", "ab,ba,2"})
    void computesEditDistance(String left, String right, int edits) {
        assertThat(Spelling.editDistance(left, right)).isEqualTo(edits);
    }
}
