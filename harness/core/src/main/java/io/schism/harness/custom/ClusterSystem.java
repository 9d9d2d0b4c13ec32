package io.schism.harness.custom;

import io.schism.harness.environment.Environment;
import io.schism.harness.environment.EnvironmentException;
import io.schism.harness.system.CompositeSession;
import io.schism.harness.system.PinnedSessionFactory;
import io.schism.harness.system.TestedSystem;
import io.schism.nemesis.target.Node;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.SessionFactory;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Adapts a user-defined {@link Cluster} to {@link TestedSystem} for one run. */
interface ClusterSystem extends TestedSystem {
    /** Returns the user's implementation. */
    Cluster cluster();

    @Override
    default Map<String, String> description() {
        Map<String, String> description = new LinkedHashMap<>();
        description.put("software", name());
        description.put("version", "");
        return description;
    }

    @Override
    default boolean healthy(Environment environment, Node node, Duration deadline) {
        return CustomNodes.tryCall(() -> cluster().ready(node.name()), deadline).orElse(false);
    }

    /** Returns the leader that the cluster reports, or empty if that leader is not one of the given nodes. */
    default Optional<Node> reportedLeader(List<Node> nodes, Duration deadline) {
        return CustomNodes.tryCall(cluster()::leader, deadline)
                .flatMap(leader -> leader)
                .map(Node::new)
                .filter(nodes::contains);
    }

    /** Returns the first ready node, which substitutes for the leader if the cluster reports none. */
    default Optional<Node> firstReady(Environment environment, Duration deadline) {
        return environment.nodes().stream()
                .filter(node -> healthy(environment, node, deadline))
                .findFirst();
    }

    @Override
    default Set<Class<?>> capabilities() {
        return Set.of(ClusterClient.class);
    }

    @Override
    default SessionFactory sessionFactory(Environment environment, Duration callDeadline) {
        return new PinnedSessionFactory<>(environment.nodes(), this::session);
    }

    private Session session(Node node) {
        ClusterClient client = cluster().client();
        try {
            client.open(node.name());
        } catch (Exception e) {
            throw new EnvironmentException(
                    "cannot open a client for " + node + ": " + e
                            + "; open() must not throw when a node is down, so fail in invoke() instead",
                    e);
        }
        Runnable closing = () -> {
            try {
                client.close();
            } catch (Exception e) {
                // A failure to close does not affect the operations that the client has recorded.
            }
        };
        return new CompositeSession(closing, client);
    }
}
