package io.schism.etcd.internal.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.etcd.spi.server.EtcdVersion;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SteppingStonesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            3.5.16 | 3.5.37 | ''
            3.4.23 | 3.5.16 | ''
            3.5.31 | 3.6.18 | 3.5.32 or a later 3.5
            3.5.32 | 3.6.0  | ''
            3.6.10 | 3.7.5  | 3.6.11 or a later 3.6
            3.6.11 | 3.7.5  | ''
            3.5.37 | 3.7.5  | 3.6.11 or a later 3.6
            3.3.25 | 3.7.5  | 3.4, 3.5.32 or a later 3.5, 3.6.11 or a later 3.6
            3.7.5  | 3.9.0  | 3.8
            """)
    void namesWhatMustBeInstalledFirst(String from, String to, String expected) {
        assertThat(String.join(
                        ", ",
                        SteppingStones.between(
                                EtcdVersion.tryParse(from).orElseThrow(),
                                EtcdVersion.tryParse(to).orElseThrow())))
                .isEqualTo(expected);
    }
}
