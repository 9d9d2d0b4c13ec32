package io.schism.harness.custom;

import io.schism.harness.environment.Environment;
import io.schism.harness.environment.LaunchSpec;
import io.schism.harness.environment.NodeConfig;
import io.schism.nemesis.target.Node;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A system under test whose user-defined {@link Cluster} starts its own nodes, and therefore also provides the
 * environment.
 */
record CustomSystem(String name, Cluster cluster, CustomNodes nodes) implements ClusterSystem {
    /** Creates the system. If {@code alreadyRunning} is true, the cluster is neither started nor stopped. */
    CustomSystem(String name, Cluster cluster, boolean alreadyRunning) {
        this(name, cluster, new CustomNodes(cluster, alreadyRunning));
    }

    @Override
    public Optional<Environment> environment() {
        return Optional.of(nodes);
    }

    @Override
    public LaunchSpec launch(NodeConfig site, List<NodeConfig> all) {
        throw new IllegalStateException(name + " starts its own nodes");
    }

    @Override
    public Optional<Node> leader(Environment environment, Duration deadline) {
        return reportedLeader(environment.nodes(), deadline).or(() -> firstReady(environment, deadline));
    }

    @Override
    public boolean knowsLeader() {
        return reportedLeader(nodes.nodes(), Duration.ofSeconds(1)).isPresent();
    }
}
