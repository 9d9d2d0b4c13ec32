package io.schism.api.spi.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.cluster.ClusterClient;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.client.KeyValue;
import io.schism.workloads.client.RevisionedStore;
import io.schism.workloads.client.WatchableStore;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ClientWorkloadsTest {
    @Test
    void sendsOperationsToAClientWithoutTypedCapabilities() {
        List<SessionWorkload> workloads = ClientWorkloads.of(Set.of(ClusterClient.class));

        assertThat(workloads.get(0).name()).isEqualTo("register");
        assertThat(workloads.get(0).requiredCapabilities()).containsExactly(ClusterClient.class);
        assertThat(workloads)
                .extracting(SessionWorkload::name)
                .doesNotHaveDuplicates()
                .contains("fencing", "store");
    }

    @Test
    void prefersTypedCapabilities() {
        assertThat(ClientWorkloads.of(Set.of(ClusterClient.class, KeyValue.class)))
                .filteredOn(workload -> workload.name().equals("register"))
                .singleElement()
                .matches(workload -> !ClientWorkloads.usesOperations(workload));
    }

    @Test
    void campaignRunsOnlyWorkloadsThatTheClientIsKnownToSupport() {
        assertThat(ClientWorkloads.nightly(Set.of(ClusterClient.class)))
                .extracting(SessionWorkload::name)
                .containsExactly("register");
        assertThat(ClientWorkloads.nightly(Set.of(ClusterClient.class, RevisionedStore.class)))
                .extracting(SessionWorkload::name)
                .doesNotContain("store");
        assertThat(ClientWorkloads.nightly(Set.of(ClusterClient.class, RevisionedStore.class, WatchableStore.class)))
                .extracting(SessionWorkload::name)
                .contains("register", "store")
                .doesNotContain("counter");
    }
}
