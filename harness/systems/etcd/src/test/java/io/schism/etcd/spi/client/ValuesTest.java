package io.schism.etcd.spi.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import shaded.schism.com.google.protobuf.ByteString;

class ValuesTest {
    private static final String LARGE = "v17*300000";

    @Test
    void expandsAndContractsALargeValue() {
        assertThat(Values.encode(LARGE).size()).isEqualTo(300_000);
        assertThat(Values.decode(Values.encode(LARGE))).isEqualTo(LARGE);
    }

    @Test
    void revealsAFlippedBitAndATruncation() {
        byte[] flipped = Values.encode(LARGE).toByteArray();
        flipped[250_000] ^= 1;

        assertThat(Values.decode(ByteString.copyFrom(flipped))).isEqualTo(LARGE + " (damaged, 300000 bytes)");
        assertThat(Values.decode(Values.encode(LARGE).substring(0, 200_000))).contains("damaged, 200000 bytes");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "v17", "v17*3", "2*300000"})
    void leavesOtherValuesUnchanged(String value) {
        assertThat(Values.encode(value).toStringUtf8()).isEqualTo(value);
        assertThat(Values.decode(Bytes.of(value))).isEqualTo(value);
    }
}
