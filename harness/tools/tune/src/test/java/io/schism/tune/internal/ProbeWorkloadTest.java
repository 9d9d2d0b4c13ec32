package io.schism.tune.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.cluster.ClusterClient;
import io.schism.api.cluster.Guarantees;
import io.schism.api.workload.ModelWorkload;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProbeWorkloadTest {
    private static final ModelWorkload<ClusterClient, Integer> OWN =
            ModelWorkload.of("own", 0, ClusterClient.class).read("get", (client, key) -> 0, n -> n);

    @Test
    void usesTheModelWorkloadThatAnAdapterDeclaresAsItsDefault() {
        assertThat(workloadOf(Guarantees.of(OWN))).isEqualTo("own");
        assertThat(workloadOf(Guarantees.of("set").and(OWN))).isEqualTo("set");
    }

    @ParameterizedTest
    @ValueSource(longs = {5, 6})
    void registerHasEnoughProcessesInPairs(long pendingWrites) {
        SampleProduct product = new SampleProduct() {
            @Override
            public Guarantees supportedWorkloads() {
                return Guarantees.of("register");
            }
        };
        ProbeWorkload probes =
                new ProbeWorkload(ProbeWorkload.workloadOf(SampleProduct.conditions(product)), Duration.ofMillis(10));

        assertThat(probes.processesPerNode(pendingWrites)).isEven().isGreaterThanOrEqualTo(pendingWrites + 3);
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
