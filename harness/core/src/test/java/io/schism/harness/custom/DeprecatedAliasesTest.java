package io.schism.harness.custom;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.workloads.client.Replica;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Checks that plug-ins that use the former method names keep working. */
@SuppressWarnings("deprecation")
class DeprecatedAliasesTest {
    @Test
    void callsOverridesOfFormerNames() throws Exception {
        ProcessCluster cluster = new Legacy();

        assertThat(cluster.unsupportedReason()).contains("no license");
        assertThat(cluster.droppedMessages("n1", "n2")).isEqualTo(5);
        assertThat(cluster.stateHash("n1")).isEqualTo(new ProcessCluster.StateHash(7, -1));
    }

    @Test
    void detectsOverridesOfFormerNames() {
        assertThat(new ProcessSystem("legacy", new Legacy()).capabilities()).contains(Replica.class);
        assertThat(CustomFaults.unsupportedReason(new Legacy(), false, "droppedMessages"))
                .isEmpty();
        assertThatThrownBy(() -> CustomFaults.rejectIgnoredOverrides(new Legacy()))
                .hasMessageStartingWith("Legacy overrides lost,");
    }

    @Test
    void ignoresUnrelatedMethodWithNewName() {
        assertThat(new ProcessSystem("plain", new Plain()).capabilities()).doesNotContain(Replica.class);
    }

    @Test
    void callsContainerClusterOverrideOfFormerName() {
        Cluster cluster = new ContainerCluster(List.of()) {
            @Override
            public Optional<String> missing() {
                return Optional.of("no image");
            }

            @Override
            public ClusterClient client() {
                return (operation, arguments) -> null;
            }
        };

        assertThat(cluster.unsupportedReason()).contains("no image");
    }

    @Test
    void keepsFormerAccessorsAndFactory() {
        ProcessNode node = new ProcessNode("n1", 1, 100, List.of(101), List.of(201), "data", false);

        assertThat(node.reachedAt()).isEqualTo("127.0.0.1:201");
        assertThat(node.reachedPorts()).containsExactly(201);
        assertThat(NotAppliedException.refused("conflict").processed()).isTrue();
    }

    private static class Plain extends ProcessCluster {
        @Override
        protected List<String> command(ProcessNode node, List<ProcessNode> all) {
            return List.of("true");
        }

        @Override
        public ClusterClient client() {
            return (operation, arguments) -> null;
        }

        /** An unrelated overload of {@code stateHash(String)}, which must not count as an override. */
        public long stateHash() {
            return 0;
        }
    }

    private static final class Legacy extends Plain {
        @Override
        public Optional<String> missing() {
            return Optional.of("no license");
        }

        @Override
        public long lost(String from, String to) {
            return 5;
        }

        @Override
        public Copy copy(String node) {
            return new Copy(7, -1);
        }
    }
}
