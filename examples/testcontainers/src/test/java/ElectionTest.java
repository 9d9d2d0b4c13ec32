import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.support.Observers;
import io.etcd.jetcd.test.EtcdClusterExtension;
import io.schism.core.RunningCluster;
import io.schism.docker.ContainerCluster;
import io.schism.junit.FaultTest;
import java.util.concurrent.Future;
import org.junit.jupiter.api.extension.RegisterExtension;

class ElectionTest {
    @RegisterExtension
    static final EtcdClusterExtension ETCD = EtcdClusterExtension.builder().withNodes(3).build();

    final ContainerCluster containers = ContainerCluster.of("etcd", ETCD.cluster().containers());

    @FaultTest
    void standbyTakesOverWhenTheActiveInstanceIsPartitioned(RunningCluster cluster) throws Exception {
        try (Client a = Client.builder().endpoints("http://" + cluster.address("n1")).build();
                Client b = Client.builder().endpoints("http://" + cluster.address("n2")).build()) {
            campaign(a, "a").get(10, SECONDS);
            Future<?> standby = campaign(b, "b");
            try (var partition = cluster.isolate("n1")) {
                standby.get(30, SECONDS); // a cannot renew its lease
            }
        }
    }

    /** The application's election: completes when this instance has become the active one. */
    static Future<?> campaign(Client etcd, String name) throws Exception {
        long lease = etcd.getLeaseClient().grant(3).get().getID();
        etcd.getLeaseClient().keepAlive(lease, Observers.observer(renewed -> {}));
        ByteSequence election = ByteSequence.from("active", UTF_8);
        return etcd.getElectionClient().campaign(election, lease, ByteSequence.from(name, UTF_8));
    }
}
