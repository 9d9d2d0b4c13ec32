package io.schism.nemesis.internal.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Fault;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.Hazard;
import io.schism.nemesis.Verification;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.family.Hazards;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.simulated.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class NameOutageTest {
    private final SimulatedCluster cluster = new SimulatedCluster(3);
    private final Controls controls = cluster.allControls();

    @Test
    void restartsTheTargetWhileItsNamesAreHidden() {
        List<String> starts = new ArrayList<>();
        controls.processes()
                .observe(node -> starts.add(node + " " + cluster.names().clean()), node -> {});

        try (ActiveFault fault = create("restart", "n2").inject()) {
            assertThat(starts).containsExactly("n2 false");
            assertThat(fault.verify().message()).isEqualTo("n1 finds no store-n2; 2 lookups of n1 failed");
        }
        assertThat(starts).hasSize(1);
    }

    @Test
    void targetsOnlyThePeerThatItRestarts() {
        Fault fault = create("restart-peer", "n1,n2");

        assertThat(fault.name()).isEqualTo("dns n1,n2, restart n3");
        assertThat(fault.impact().targets()).containsExactly(cluster.node(3));
        assertThat(create("restart-peer", "n1,n2,n3").impact().targets()).hasSize(1);
    }

    @Test
    void startsNodeThatHasExitedOnlyOnceItsNamesResolve() {
        List<Boolean> resolved = new ArrayList<>();
        ActiveFault fault = create("restart", "n2").inject();
        cluster.processes().kill(cluster.node(2));
        controls.processes().observe(node -> resolved.add(cluster.names().clean()), node -> {});

        fault.close();

        assertThat(resolved).containsExactly(true);
        assertThat(cluster.healthy()).isTrue();
    }

    @Test
    void isNotHealedWhileANodeCannotBeStarted() {
        ActiveFault fault = create("restart", "n2").inject();
        cluster.processes().kill(cluster.node(2));
        controls.processes()
                .observe(
                        node -> {
                            throw new FaultException("the engine refuses");
                        },
                        node -> {});

        assertThatThrownBy(fault::close).hasMessage("the engine refuses");

        controls.processes().observe(node -> {}, node -> {});
        fault.close();
        assertThat(cluster.healthy()).isTrue();
    }

    @Test
    void exposesEveryNodeBecauseAnotherFaultMayStartIt() {
        create("no-restart", "n2").inject().close();

        for (Node node : cluster.nodes()) {
            assertThat(controls.hazards().of(node))
                    .extracting(Hazards.Period::hazard)
                    .containsExactly(Hazard.UNRESOLVED_NAME);
        }
    }

    @Test
    void doesNotCountIfTheNodesUseAddresses() {
        cluster.names().useAddresses();

        try (ActiveFault fault = create("restart", "n2").inject()) {
            Verification verification = fault.verify();

            assertThat(verification.verified()).isFalse();
            assertThat(verification.idle()).isTrue();
            assertThat(verification.message()).contains("no name was tested");
        }
    }

    @Test
    void isUnavailableWithoutNames() {
        assertThat(variant("restart").unsupportedReason(cluster.controls()).orElseThrow())
                .contains("find each other by name");
    }

    private static FaultVariant variant(String name) {
        return NameOutage.family().variant(name).orElseThrow();
    }

    private Fault create(String variant, String nodes) {
        PlannedFault planned =
                new PlannedFault(1, Duration.ZERO, Duration.ZERO, "dns", variant, 7, Map.of("nodes", nodes));
        return variant(variant).create(planned, controls, new Random(7));
    }
}
