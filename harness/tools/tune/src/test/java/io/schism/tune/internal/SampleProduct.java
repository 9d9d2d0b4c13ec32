package io.schism.tune.internal;

import io.schism.api.cluster.ClusterClient;
import io.schism.api.process.ProcessCluster;
import io.schism.api.process.ProcessNode;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.ElectionTimeout;
import io.schism.core.spi.plugin.Plugins;
import io.schism.results.spi.spec.TestSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The adapter of a product whose election timeout is in whole seconds. Its nodes never start. */
public class SampleProduct extends ProcessCluster implements ElectionTimeout {
    /** Returns the conditions of three nodes of an adapter, without latency. */
    public static Conditions conditions(DatabaseProvider adapter) {
        return new Conditions(
                adapter.name(),
                Topology.uniform(3, Duration.ZERO),
                Duration.ZERO,
                0,
                Duration.ZERO,
                false,
                Map.of(),
                TestSpec.EMPTY,
                Optional.empty(),
                Plugins.load(SampleProduct.class.getClassLoader(), List.of(adapter)));
    }

    @Override
    public String name() {
        return "product";
    }

    @Override
    protected List<String> command(ProcessNode node, List<ProcessNode> all) {
        return List.of("product");
    }

    @Override
    public ClusterClient client() {
        return (operation, arguments) -> null;
    }

    @Override
    protected Map<String, String> settings() {
        return Map.of("election-s", "4", "heartbeat-ms", "400");
    }

    @Override
    public Duration electionTimeout() {
        return Duration.ofSeconds(Long.parseLong(setting("election-s")));
    }

    @Override
    public Map<String, String> timeoutSettings(Duration timeout) {
        return Map.of("election-s", "" + timeout.toSeconds(), "heartbeat-ms", "" + timeout.toMillis() / 10);
    }
}
