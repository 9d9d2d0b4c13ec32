package io.schism.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.schism.api.cluster.ClusterClient;
import io.schism.api.cluster.Guarantees;
import io.schism.api.process.ProcessCluster;
import io.schism.api.process.ProcessNode;
import io.schism.base.spi.process.SearchPath;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sets up a product whose leader shows only in its Raft messages. etcd stands in for it. */
class UnreportedLeaderIT {
    private final Product product = new Product();

    @TempDir
    Path runs;

    @BeforeEach
    void requireEtcd() {
        assumeTrue(SearchPath.find("etcd").isPresent(), "needs etcd");
    }

    @Test
    void runSetsUpTheLeader() {
        var unused = ClusterTest.of(product)
                .runs(runs)
                .faults("none")
                .timeLimit(Duration.ofSeconds(1))
                .run();

        assertThat(product.setUpAt).containsExactly("n2");
    }

    @Test
    void doctorSetsUpTheLeader() {
        ClusterTest.of(product).runs(runs).verifyContract();

        assertThat(product.setUpAt).containsExactly("n2");
    }

    /** Accepts connections before any election, which n2 wins because the others wait much longer. */
    private static final class Product extends ProcessCluster {
        private final List<String> setUpAt = new CopyOnWriteArrayList<>();
        private final AtomicLong ids = new AtomicLong();

        @Override
        protected List<String> command(ProcessNode node, List<ProcessNode> all) {
            String members = all.stream()
                    .map(peer -> peer.name() + "=http://" + peer.advertisedAddress())
                    .collect(Collectors.joining(","));
            return List.of(
                    "etcd",
                    "--name=" + node.name(),
                    "--data-dir=" + node.data(),
                    "--listen-client-urls=http://" + node.clientAddress(),
                    "--advertise-client-urls=http://" + node.clientAddress(),
                    "--listen-peer-urls=http://" + node.peerAddress(),
                    "--initial-advertise-peer-urls=http://" + node.advertisedAddress(),
                    "--initial-cluster=" + members,
                    "--initial-election-tick-advance=false",
                    "--election-timeout=" + (node.number() == 2 ? 1_000 : 50_000));
        }

        @Override
        public void setUp(String node) {
            setUpAt.add(node);
        }

        @Override
        public Guarantees supportedWorkloads() {
            return Guarantees.of("unique-ids");
        }

        @Override
        public ClusterClient client() {
            return (operation, arguments) -> ids.incrementAndGet();
        }
    }
}
