import io.schism.api.cluster.ClusterClient;
import io.schism.api.cluster.Guarantees;
import io.schism.api.process.ProcessCluster;
import io.schism.api.system.ElectionTimeout;
import java.time.Duration;
import java.util.Map;

/** Connects Schism to the RheaKV stores of compose.yaml. */
public class Rheakv extends ProcessCluster implements ElectionTimeout {
    @Override
    public Guarantees supportedWorkloads() {
        return Guarantees.of("register").and("set").and("unique-ids");
    }

    @Override
    protected Map<String, String> settings() {
        return Map.of("election-ms", "1000", "storage", "RocksDB");
    }

    @Override
    public Duration electionTimeout() {
        return Duration.ofMillis(Long.parseLong(setting("election-ms")));
    }

    @Override
    public Map<String, String> timeoutSettings(Duration timeout) {
        return Map.of("election-ms", "" + timeout.toMillis());
    }

    @Override
    public ClusterClient client() {
        return new Client();
    }
}
