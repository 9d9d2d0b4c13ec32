import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.support.Observers;
import io.etcd.jetcd.test.EtcdClusterExtension;
import io.schism.core.ApplicationInstance;
import io.schism.core.RunningCluster;
import io.schism.docker.ContainerCluster;
import io.schism.junit.FaultTest;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.extension.RegisterExtension;

class ElectionTest {
    @RegisterExtension
    static final EtcdClusterExtension ETCD =
            EtcdClusterExtension.builder().withNodes(3).build();

    final ContainerCluster containers =
            ContainerCluster.of("etcd", ETCD.cluster().containers());

    @FaultTest
    void standbyTakesOverWhenTheActiveInstanceIsPartitioned(RunningCluster cluster) throws Exception {
        ApplicationInstance a = cluster.instance("a");
        ApplicationInstance b = cluster.instance("b");
        try (Client first =
                        Client.builder().endpoints("http://" + a.address("n1")).build();
                Client second =
                        Client.builder().endpoints("http://" + b.address("n1")).build()) {
            campaign(first, "a").thenRun(() -> a.event("elected"));
            a.awaitEvent("elected");
            campaign(second, "b").thenRun(() -> b.event("elected"));

            try (var partition = a.isolate()) {
                b.awaitEvent("elected"); // a cannot renew its lease
            }
        }
    }

    /** The application's election: completes when this instance has become the active one. */
    static CompletableFuture<?> campaign(Client etcd, String name) throws Exception {
        long lease = etcd.getLeaseClient().grant(3).get().getID();
        etcd.getLeaseClient().keepAlive(lease, Observers.observer(renewed -> {}));
        ByteSequence election = ByteSequence.from("active", UTF_8);
        return etcd.getElectionClient().campaign(election, lease, ByteSequence.from(name, UTF_8));
    }
}
