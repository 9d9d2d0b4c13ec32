import io.schism.api.cluster.ClusterClient;
import io.schism.docker.ContainerCluster;
import io.schism.junit.ConsistencyTest;
import java.util.List;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.containers.wait.strategy.Wait;

class EtcdTest {
    final ContainerCluster cluster = new ContainerCluster(List.of(etcd("a"), etcd("b"), etcd("c"))) {
        @Override
        public ClusterClient client() {
            return new EtcdClient(node -> address(node, 2379));
        }
    };

    @ConsistencyTest(
            faults = {"partition", "clock", "kill"},
            timeLimit = "20s")
    void isLinearizable() {}

    static GenericContainer<?> etcd(String name) {
        return new GenericContainer<>(System.getenv().getOrDefault("ETCD_IMAGE", "quay.io/coreos/etcd:v3.5.30"))
                .withNetwork(Network.SHARED)
                .withNetworkAliases(name)
                .withCommand(
                        "etcd",
                        "--name=" + name,
                        "--initial-cluster=a=http://a:2380,b=http://b:2380,c=http://c:2380",
                        "--listen-client-urls=http://0.0.0.0:2379",
                        "--advertise-client-urls=http://" + name + ":2379",
                        "--listen-peer-urls=http://0.0.0.0:2380",
                        "--initial-advertise-peer-urls=http://" + name + ":2380")
                .waitingFor(Wait.forLogMessage(".*ready to serve client requests.*", 1));
    }
}
