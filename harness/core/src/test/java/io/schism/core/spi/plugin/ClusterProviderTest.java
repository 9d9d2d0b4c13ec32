package io.schism.core.spi.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.cluster.Cluster;
import io.schism.api.cluster.ClusterClient;
import io.schism.api.system.Database;
import io.schism.api.system.ElectionTimeout;
import io.schism.api.system.SystemOptions;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ClusterProviderTest {
    @Test
    void forwardsElectionTimeoutAndVersion() {
        Database database = databaseOf(new Described());

        assertThat(ElectionTimeout.of(database)).contains(Duration.ofSeconds(5));
        assertThat(database.description()).isEqualTo(Map.of("software", "Described", "version", "1.2.3"));
    }

    @Test
    void statesNeitherByDefault() {
        Database database = databaseOf(new Minimal());

        assertThat(ElectionTimeout.of(database)).isEmpty();
        assertThat(database.description()).containsEntry("version", "");
    }

    private static Database databaseOf(Cluster cluster) {
        return ClusterProvider.of(cluster, false).create(SystemOptions.local(Map.of(), Optional.empty()));
    }

    private static class Minimal implements Cluster {
        @Override
        public void start() {}

        @Override
        public ClusterClient client() {
            return (operation, arguments) -> null;
        }
    }

    private static final class Described extends Minimal implements ElectionTimeout {
        @Override
        public Duration electionTimeout() {
            return Duration.ofSeconds(5);
        }

        @Override
        public String softwareVersion() {
            return "1.2.3";
        }
    }
}
