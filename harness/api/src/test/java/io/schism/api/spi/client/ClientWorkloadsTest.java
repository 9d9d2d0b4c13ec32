package io.schism.api.spi.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.cluster.ClusterClient;
import io.schism.api.cluster.Guarantees;
import io.schism.base.InputException;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.client.KeyValue;
import io.schism.workloads.client.RevisionedStore;
import io.schism.workloads.client.WatchableStore;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

    @Test
    void offersOnlyTheDeclaredWorkloadsInOrder() {
        ClientWorkloads declared = declaring(Guarantees.of("bank").and("append", "read-committed"));

        assertThat(declared.workloads()).extracting(SessionWorkload::name).containsExactly("bank", "append");
        assertThat(declared.nightlyWorkloads())
                .extracting(SessionWorkload::name)
                .containsExactly("bank", "append");
    }

    @Test
    void settingOverridesTheDeclaredGuarantee() {
        ClientWorkloads declared = declaring(Guarantees.of("append", "read-committed"));
        SessionWorkload append = declared.workloads().get(0);

        assertThat(declared.checkerOptions(append, Map.of()).consistency()).containsExactly("read-committed");
        assertThat(declared.checkerOptions(append, Map.of("consistency", "serializable"))
                        .consistency())
                .containsExactly("serializable");
    }

    @ParameterizedTest
    @CsvSource({
        "apend, serializable, did you mean append?",
        "store, linearizable, is not one that this client can run",
        "append, eventual, use an isolation level",
        "append, linearizable, use an isolation level",
        "set, read-committed, use linearizable or eventual",
        "bank, eventual, has no choice of guarantees"
    })
    void rejectsADeclarationThatCannotBeChecked(String workload, String guarantee, String hint) {
        assertThatThrownBy(() -> declaring(Guarantees.of(workload, guarantee)).workloads())
                .isInstanceOf(InputException.class)
                .hasMessageContaining(hint);
    }

    private static ClientWorkloads declaring(Guarantees guarantees) {
        return new ClientWorkloads(Set.of(ClusterClient.class), guarantees);
    }
}
