package io.schism.kraft.internal.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LoggedPropertiesTest {
    @Test
    void readsOnlyTheFirstStartWithoutItsPasswords() {
        String log = """
                INFO OtherConfig values:
                \tnum.io.threads = 1
                INFO KafkaConfig values:
                \tnum.io.threads = 2
                \tssl.key.password = [hidden]
                \tmax.connections.per.ip.overrides =
                INFO KafkaConfig values:
                \tnum.io.threads = 3
                """;

        assertThat(LoggedProperties.of(log.lines().toList()))
                .isEqualTo(Map.of("num.io.threads", "2", "max.connections.per.ip.overrides", ""));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            +04000              | 4000                | true
            4000                | 2000                | false
            9223372036854775806 | 9223372036854775807 | false
            .50                 | 0.5                 | true
            1                   | 0.5                 | false
            TRUE                | true                | true
            false               | true                | false
            a ,b                | [a, b]              | true
            a                   | [a, b]              | false
            ''                  | []                  | true
            x.Policy            | class x.Policy      | true
            x.Policy            | null                | false
            """)
    void comparesValuesAsKafkaParsesThem(String written, String logged, boolean same) {
        assertThat(LoggedProperties.isSame(written, logged)).isEqualTo(same);
    }
}
