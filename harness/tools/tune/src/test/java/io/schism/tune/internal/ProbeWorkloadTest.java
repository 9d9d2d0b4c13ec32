package io.schism.tune.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.cluster.ClusterClient;
import io.schism.api.cluster.Guarantees;
import io.schism.api.workload.ModelWorkload;
import org.junit.jupiter.api.Test;

class ProbeWorkloadTest {
    private static final ModelWorkload<ClusterClient, Integer> OWN =
            ModelWorkload.of("own", 0, ClusterClient.class).read("get", (client, key) -> 0, n -> n);

    @Test
    void usesTheModelWorkloadThatAnAdapterDeclaresAsItsDefault() {
        assertThat(workloadOf(Guarantees.of(OWN))).isEqualTo("own");
        assertThat(workloadOf(Guarantees.of("set").and(OWN))).isEqualTo("set");
    }

    private static String workloadOf(Guarantees declared) {
        SampleProduct product = new SampleProduct() {
            @Override
            public Guarantees supportedWorkloads() {
                return declared;
            }
        };
        return ProbeWorkload.workloadOf(SampleProduct.conditions(product)).name();
    }
}
