package io.schism.docker.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ContainerLogsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            starting~gave up~                                              | gave up
            flag not defined: -x~Usage:~  --y  exit on error               | flag not defined: -x
            {"level":"fatal","msg":"no start","error":"no key","at":1}~bye | no start: no key
            ~                                                              | ''
            """)
    void findsTheLineThatExplainsAnExit(String log, String cause) {
        assertThat(ContainerLogs.cause(log.replace('~', '\n'))).isEqualTo(cause);
    }
}
