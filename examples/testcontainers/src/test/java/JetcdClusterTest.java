import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.test.EtcdClusterExtension;
import io.schism.docker.ContainerCluster;
import io.schism.junit.ConsistencyTest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.extension.RegisterExtension;

class JetcdClusterTest {
    @RegisterExtension
    static final EtcdClusterExtension ETCD = EtcdClusterExtension.builder().withNodes(3).build();

    final ContainerCluster cluster = ContainerCluster.of("etcd", ETCD.cluster().containers());

    @ConsistencyTest(workload = "store", faults = "kill@all", timeLimit = "10s")
    void survivesKills() {}

    @AfterAll
    static void endpointsStillWork() throws Exception {
        try (Client client = Client.builder().endpoints(ETCD.clientEndpoints()).build()) {
            client.getKVClient().get(ByteSequence.from("key", UTF_8)).get(10, SECONDS);
        }
    }
}
