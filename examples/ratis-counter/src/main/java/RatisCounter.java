import io.schism.api.cluster.ClusterClient;
import io.schism.api.cluster.Guarantees;
import io.schism.api.process.ProcessCluster;
import io.schism.api.workload.ModelWorkload;
import java.time.Duration;
import java.util.List;

/** Connects Schism to the counter servers of compose.yaml. */
public class RatisCounter extends ProcessCluster {
    /** The product has one counter. An increment returns the new value, and every server serves linearizable reads. */
    static final ModelWorkload<ClusterClient, Integer> INCREMENTS =
            ModelWorkload.of("increments", 0, ClusterClient.class)
                    .update("increment", (client, key) -> client.invoke("increment", List.of()), n -> n + 1, n -> n + 1)
                    .read("get", (client, key) -> client.invoke("get", List.of()), n -> n);

    @Override
    public Guarantees supportedWorkloads() {
        return Guarantees.of(INCREMENTS);
    }

    @Override
    public ClusterClient client() {
        return new CounterClient();
    }

    /** A server is ready once it serves reads, for which the cluster needs a leader. */
    @Override
    public boolean ready(String node) throws Exception {
        CounterClient client = new CounterClient();
        client.open(address(node), Duration.ofSeconds(2));
        try {
            return client.invoke("get", List.of()) != null;
        } finally {
            client.close();
        }
    }
}
