package io.schism.api.spi.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.cluster.ClusterClient;
import io.schism.api.cluster.Guarantees;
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
        List<SessionWorkload> workloads =
                new ClientWorkloads(Set.of(ClusterClient.class), Guarantees.UNDECLARED).workloads();

        assertThat(workloads.get(0).name()).isEqualTo("register");
        assertThat(workloads.get(0).requiredCapabilities()).containsExactly(ClusterClient.class);
        assertThat(workloads)
                .extracting(SessionWorkload::name)
                .doesNotHaveDuplicates()
                .contains("fencing", "store");
    }

    @Test
    void prefersTypedCapabilities() {
        assertThat(new ClientWorkloads(Set.of(ClusterClient.class, KeyValue.class), Guarantees.UNDECLARED).workloads())
                .filteredOn(workload -> workload.name().equals("register"))
                .singleElement()
                .matches(workload -> !ClientWorkloads.usesOperations(workload));
    }

    @Test
    void campaignRunsOnlyWorkloadsThatTheClientIsKnownToSupport() {
        assertThat(new ClientWorkloads(Set.of(ClusterClient.class), Guarantees.UNDECLARED).nightlyWorkloads())
                .extracting(SessionWorkload::name)
                .containsExactly("register");
        assertThat(new ClientWorkloads(Set.of(ClusterClient.class, RevisionedStore.class), Guarantees.UNDECLARED)
                        .nightlyWorkloads())
                .extracting(SessionWorkload::name)
                .doesNotContain("store");
        assertThat(new ClientWorkloads(
                                Set.of(ClusterClient.class, RevisionedStore.class, WatchableStore.class),
                                Guarantees.UNDECLARED)
                        .nightlyWorkloads())
                .extracting(SessionWorkload::name)
                .contains("register", "store")
                .doesNotContain("counter");
    }
}
