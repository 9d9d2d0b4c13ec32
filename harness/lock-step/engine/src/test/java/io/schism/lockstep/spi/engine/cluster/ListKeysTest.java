package io.schism.lockstep.spi.engine.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ListKeysTest {
    @ParameterizedTest
    @CsvSource({"element/7, 7", "element/, -1", "element/7x, -1", "element/99999999999999999999, -1"})
    void decodesAForeignKeyOfTheListAsAnElementThatWasNeverAppended(String key, long element) {
        assertThat(ListKeys.elementOf(key)).isEqualTo(element);
    }
}
