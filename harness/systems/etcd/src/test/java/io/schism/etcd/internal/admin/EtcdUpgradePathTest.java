package io.schism.etcd.internal.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.etcd.spi.server.EtcdVersion;
import io.schism.etcd.spi.settings.EtcdSettings;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class EtcdUpgradePathTest {
    @Test
    void aUserWithOnePrefixCanRollBackOnlyAPatchRelease() {
        Map<String, String> confined = Map.of(EtcdSettings.PREFIX.name(), "/app/");

        assertThat(denial("3.5.32", confined)).contains(EtcdDowngrade.NEEDS_ROOT);
        assertThat(denial("3.6.0", confined)).isEmpty();
        assertThat(denial("3.5.32", Map.of())).isEmpty();
    }

    private static Optional<String> denial(String from, Map<String, String> settings) {
        return EtcdUpgradePath.rollbackDeniedReason(
                EtcdVersion.tryParse(from).orElseThrow(),
                EtcdVersion.tryParse("3.6.17").orElseThrow(),
                settings);
    }
}
