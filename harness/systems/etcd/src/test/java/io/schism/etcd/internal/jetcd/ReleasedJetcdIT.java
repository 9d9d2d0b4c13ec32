package io.schism.etcd.internal.jetcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.system.Database;
import io.schism.etcd.internal.NeedsEtcd;
import io.schism.etcd.internal.TestEtcd;
import io.schism.etcd.spi.settings.EtcdSettings;
import io.schism.workloads.client.Leases;
import io.schism.workloads.client.Transactions;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReleasedJetcdIT {
    @BeforeEach
    void needsOldRelease() {
        NeedsEtcd.oldJetcd();
    }

    @Test
    void loadsFetchedReleaseInIsolation() throws Exception {
        ReleasedJetcdTest.assertIsolated(EtcdSettings.Client.RETRYING);
    }

    @Test
    void offersItsCapabilitiesAndRejectsSerializableReads() {
        Database system = TestEtcd.orSkip(Map.of("client", "jetcd-0.8.2"));
        assertThat(system.pinsClients()).isFalse();

        assertThat(system.capabilities()).contains(Transactions.class).doesNotContain(Leases.class);
        assertThatThrownBy(() -> TestEtcd.orSkip(Map.of("client", "jetcd-0.8.2", "read", "serializable")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("client=pinned");
    }
}
