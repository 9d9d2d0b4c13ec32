package io.schism.etcd.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StartupSettingsTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            --election-timeout=1500                  | "election-timeout":"1.5s"                  | true
            --election-timeout=1500                  | "election-timeout":"1s"                    | false
            --auto-compaction-retention=8            | "auto-compaction-retention":"8h0m0s"       | true
            --experimental-corrupt-check-time=90m    | "corrupt-check-time-interval":"1h30m0s"    | true
            --experimental-initial-corrupt-check     | "initial-corrupt-check":true               | true
            --experimental-initial-corrupt-check=1   | "initial-corrupt-check":false              | false
            --feature-gates=InitialCorruptCheck=True | "feature-gates":"InitialCorruptCheck=true" | true
            --quota-backend-bytes 8589934592         | "quota-backend-bytes":8589934592           | true
            --max-request-bytes=10_485_760           | "max-request-bytes":10485760               | true
            --max-wals=010                           | "max-wals":8                               | true
            --max-wals=010                           | "max-wals":10                              | false
            --cors=*                                 | "cors":["*"]                               | true
            --host-whitelist=b,a,b                   | "host-whitelist":["a","b"]                 | true
            --host-whitelist=a                       | "host-whitelist":["*"]                     | false
            --max-wals=1                             | "max-wals":5                               | false
            """)
    void comparesAFlagWithItsLoggedField(String flag, String field, boolean same) {
        Map<String, String> written = StartupSettings.ofFlags(List.of(flag.split(" ")));
        Map<String, String> logged = StartupSettings.ofLog(List.of("{\"msg\":\"other\"}", start(field)));

        assertThat(written)
                .hasSize(1)
                .allSatisfy((name, value) -> assertThat(logged)
                        .hasEntrySatisfying(
                                name,
                                actual -> assertThat(StartupSettings.isSame(value, actual))
                                        .isEqualTo(same)));
    }

    @Test
    void readsARetentionOfRevisionsAsEtcdLogsIt() {
        Map<String, String> written =
                StartupSettings.ofFlags(List.of("--auto-compaction-retention=1000", "--auto-compaction-mode=revision"));

        assertThat(written).containsEntry("auto-compaction-retention", "1000ns");
        assertThat(StartupSettings.isSame("1000ns", "1µs")).isTrue();
    }

    @Test
    void leavesAValueOfZeroToEtcd() {
        assertThat(StartupSettings.ofFlags(List.of("--quota-backend-bytes=0", "--corrupt-check-time=0s")))
                .isEmpty();
    }

    private static String start(String field) {
        return "{\"msg\":\"starting an etcd server\"," + field + "}";
    }
}
