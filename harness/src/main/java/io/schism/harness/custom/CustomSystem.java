package io.schism.harness.custom;

import io.schism.harness.environment.Environment;
import io.schism.harness.environment.Launch;
import io.schism.harness.environment.Site;
import io.schism.nemesis.target.Node;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A cluster that starts its own nodes and therefore provides its own environment. */
record CustomSystem(String name, Cluster cluster, CustomNodes nodes) implements ClusterSystem {
    /** Creates the system. If {@code runs} is true, the cluster is neither started nor stopped. */
    CustomSystem(String name, Cluster cluster, boolean runs) {
        this(name, cluster, new CustomNodes(cluster, runs));
    }

    @Override
    public Optional<Environment> environment() {
        return Optional.of(nodes);
    }

    @Override
    public Launch launch(Site site, List<Site> all) {
        throw new IllegalStateException(name + " starts its own nodes");
    }

    @Override
    public Optional<Node> leader(Environment environment, Duration deadline) {
        return named(environment.nodes(), deadline).or(() -> firstReady(environment, deadline));
    }

    @Override
    public boolean knowsLeader() {
        return named(nodes.nodes(), Duration.ofSeconds(1)).isPresent();
    }
}
