package io.schism.nemesis.spi.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.base.spi.thread.Deadline;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Fault;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.Verification;
import io.schism.nemesis.control.DiskControl.FileOperation;
import io.schism.nemesis.control.DiskControl.FileOperation.Kind;
import io.schism.nemesis.control.DiskControl.FileOperation.Phase;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.MessageControl.Message;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.simulated.NoOpPorts;
import io.schism.nemesis.simulated.SimulatedCluster;
import io.schism.nemesis.simulated.SimulatedSurroundings;
import io.schism.nemesis.spi.family.Procedure;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the contract that every fault in the catalog must satisfy. */
@Timeout(60)
@Execution(ExecutionMode.CONCURRENT)
class FaultContractTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    static Stream<String> variants() {
        return FaultCatalog.standard().families().stream()
                .flatMap(family -> family.variants().stream().map(variant -> family.name() + ":" + variant.name()));
    }

    @ParameterizedTest
    @MethodSource("variants")
    void isVerifiedAndHealsToHealthyCluster(String label) throws InterruptedException {
        SimulatedCluster cluster = new SimulatedCluster(5);
        Fault fault = create(label, cluster.allControls());

        ActiveFault activeFault = inject(fault);

        assertThat(awaitVerified(activeFault, cluster))
                .as(activeFault.verify().message())
                .isTrue();
        activeFault.close();
        assertThat(cluster.healthy()).isTrue();
        activeFault.close();
        assertThat(cluster.healthy()).isTrue();
        assertThat(fault.name()).isNotBlank().doesNotContain("\n");
        assertThat(activeFault.verify().message()).doesNotContain("\n");
    }

    @ParameterizedTest
    @MethodSource("variants")
    void targetsNodesNamedInPlan(String label) {
        String family = label.substring(0, label.indexOf(':'));
        FaultVariant variant = FaultCatalog.standard().family(family).variants().stream()
                .filter(each -> label.equals(family + ":" + each.name()))
                .findFirst()
                .orElseThrow();
        PlannedFault planned = new PlannedFault(
                1, Duration.ZERO, Duration.ofSeconds(1), family, variant.name(), 7, Map.of("nodes", "n4"));
        if (!variant.parameters().contains(PlannedFault.NODES)) {
            assertThatThrownBy(() -> variant.check(planned)).hasMessageContaining("parameter (nodes)");
            return;
        }
        variant.check(planned);

        Fault fault = variant.create(planned, new SimulatedCluster(5).allControls(), new Random(7));

        assertThat(fault.name()).contains("n4");
    }

    /**
     * Runs each fault against controls that do nothing: the fault must either fail to inject or fail its verification.
     */
    @ParameterizedTest
    @MethodSource("variants")
    void isNotVerifiedWhenPortsDoNothing(String label) {
        NoOpPorts inert = new NoOpPorts(5);
        Fault fault = create(label, inert.controls());

        Verification verification;
        try (ActiveFault activeFault = inject(fault)) {
            verification = activeFault.verify();
        } catch (FaultException e) {
            return;
        }

        assertThat(verification.verified()).as(verification.message()).isFalse();
    }

    @ParameterizedTest
    @MethodSource("variants")
    void isDeterministicForSeed(String label) {
        assertThat(create(label, new SimulatedCluster(5).allControls()).name())
                .isEqualTo(create(label, new SimulatedCluster(5).allControls()).name());
    }

    @ParameterizedTest
    @MethodSource("variants")
    void isSupportedWithAllPortsAndGivesHintOtherwise(String label) {
        String[] parts = label.split(":");
        FaultVariant variant = FaultCatalog.standard().variant(parts[0], parts[1]);

        assertThat(variant.unsupportedReason(new SimulatedCluster(5).allControls()))
                .isEmpty();
        variant.unsupportedReason(new SimulatedCluster(5).controls())
                .ifPresent(reason -> assertThat(reason).contains("; ").doesNotContain("\n"));
    }

    @ParameterizedTest
    @MethodSource("variants")
    void usesOnlyTheControlsItNeeds(String label) throws InterruptedException {
        String[] parts = label.split(":");
        FaultVariant variant = FaultCatalog.standard().variant(parts[0], parts[1]);
        SimulatedCluster cluster = new SimulatedCluster(5);
        Controls requiredControls = cluster.controls(variant.needs());

        assertThat(variant.unsupportedReason(requiredControls)).isEmpty();
        try (ActiveFault activeFault = inject(create(label, requiredControls))) {
            assertThat(awaitVerified(activeFault, cluster)).isTrue();
        }
    }

    private static ActiveFault inject(Fault fault) {
        ActiveFault activeFault = fault.inject();
        if (activeFault instanceof Procedure procedure) {
            procedure.carryOut(new SimulatedSurroundings());
        }
        return activeFault;
    }

    private static boolean awaitVerified(ActiveFault activeFault, SimulatedCluster cluster)
            throws InterruptedException {
        for (Node node : cluster.nodes()) {
            cluster.disks()
                    .report(new FileOperation(node, Kind.SYNC, Phase.BEFORE, "log", "", 1, 0, ByteBuffer.allocate(0)));
            cluster.nodes().stream()
                    .filter(peer -> !peer.equals(node))
                    .forEach(peer -> cluster.messages().send(new Message(new Link(node, peer), "vote", false, "vote")));
        }
        return Deadline.after(TIMEOUT).await(() -> activeFault.verify().verified(), Duration.ofMillis(1));
    }

    private static Fault create(String label, Controls controls) {
        String[] parts = label.split(":");
        PlannedFault planned = new PlannedFault(
                1, Duration.ZERO, Duration.ZERO, parts[0], parts[1], 17, Map.of("gap", "1ms", "age", "1ms"));
        return FaultCatalog.standard()
                .variant(parts[0], parts[1])
                .create(planned, controls, new Random(planned.seed()));
    }
}
