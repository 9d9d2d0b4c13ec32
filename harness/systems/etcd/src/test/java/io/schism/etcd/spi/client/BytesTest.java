package io.schism.etcd.spi.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BytesTest {
    @ParameterizedTest
    @CsvSource({"k, 6b", "é, c3a9", "k\\xff, 6bff", "k\\xff\\x00, 6bff00", "\\xffk, 5c7866666b"})
    void convertsKeysBothWays(String key, String hex) {
        assertThat(HexFormat.of().formatHex(Bytes.ofKey(key).toByteArray())).isEqualTo(hex);
        assertThat(Bytes.toKey(Bytes.ofKey(key))).isEqualTo(key);
    }
}
