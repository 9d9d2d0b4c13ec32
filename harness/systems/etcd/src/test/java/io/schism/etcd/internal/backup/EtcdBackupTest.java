package io.schism.etcd.internal.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.secret.Secrets;
import java.util.List;
import org.junit.jupiter.api.Test;

class EtcdBackupTest {
    @Test
    void masksTheKeysThatABrokenMemberLogsButNotThoseOfTheHistory() {
        EtcdBackup.hideLoggedKeys();
        String log = """
                {"level":"panic","caller":"mvcc/key_index.go:1","msg":"broken","key":"%s","main":7}
                panic: key[3]=(hex)%s on leaf page(9)
                """;
        String operation = "{\"f\":\"read\",\"key\":\"k00\"}";

        assertThat(Secrets.blankProse(log.formatted("/s\\\"$1", "6162"))).isEqualTo(log.formatted("******", "****"));
        assertThat(Secrets.mask(log.formatted("/s", "61") + operation))
                .isEqualTo(log.formatted("**", "**") + operation);
    }

    @Test
    void masksWhatEachFieldOfAFatalEntryQuotes() {
        EtcdBackup.hideLoggedKeys();
        String log = """
                {"level":"fatal","msg":"lost \\"%s","error":"at \\"%s"}
                {"level":"info","msg":"joined \\"n1\\""}
                """;

        assertThat(Secrets.blankProse(log.formatted("/a", "/bc"))).isEqualTo(log.formatted("**", "***"));
    }

    @Test
    void takesTheLastQuotaAsEtcdDoes() {
        String flag = "--quota-backend-bytes=";

        assertThat(EtcdBackup.quota(List.of("--max-wals=1"))).isEqualTo(2L << 30);
        assertThat(EtcdBackup.quota(List.of(flag + 5, flag + 7))).isEqualTo(7);
        assertThat(EtcdBackup.quota(List.of(flag + 5, flag + 0))).isEqualTo(2L << 30);
        assertThat(EtcdBackup.quota(List.of(flag + -1))).isEqualTo(Long.MAX_VALUE);
    }
}
