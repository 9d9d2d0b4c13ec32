package io.schism.api.system;

import io.schism.api.environment.Environment;
import io.schism.nemesis.control.ClusterView;
import io.schism.nemesis.control.Node;
import io.schism.workloads.client.StoreException;
import java.time.Duration;
import java.util.Optional;

/**
 * A {@link Database} that can identify its leader. Faults can then target the leader, and a cluster counts as ready
 * only once it has one.
 */
@FunctionalInterface
public interface Leadership {
    /**
     * Returns the current leader, or empty if none is found within the timeout. If nodes disagree, prefer the leader
     * that most of them report.
     */
    Optional<Node> leader(Environment environment, Duration timeout);

    /**
     * Returns whether the nodes report their leader; true by default. If false, {@link #leader} is a guess or a
     * stand-in.
     */
    default boolean knowsLeader() {
        return true;
    }

    /**
     * Returns whether {@link #leader} rests on evidence, so that faults can be aimed at the leader or a follower. By
     * default, it does if the nodes {@linkplain #knowsLeader report} their leader. Also called before the nodes start.
     */
    default boolean findsLeader() {
        return knowsLeader();
    }

    /**
     * Receives the view from which the faults of a run choose their targets, before the nodes start. It may know the
     * leader from Raft messages even if this database does not. Does nothing by default.
     */
    default void observe(ClusterView cluster) {}

    /** Returns the database's implementation, or one that substitutes the first ready node for the leader. */
    static Leadership of(Database database) {
        return database instanceof Leadership leadership ? leadership : firstReadyNode(database);
    }

    /**
     * Returns an implementation for a system without a known leader, in which the first ready node stands in for it.
     */
    static Leadership firstReadyNode(Database database) {
        return new Leadership() {
            @Override
            public Optional<Node> leader(Environment environment, Duration timeout) {
                return environment.nodes().stream()
                        .filter(node -> isReady(ClientContext.of(environment, node, timeout)))
                        .findFirst();
            }

            private boolean isReady(ClientContext context) {
                try {
                    return database.ready(context);
                } catch (StoreException e) {
                    return false;
                }
            }

            @Override
            public boolean knowsLeader() {
                return false;
            }
        };
    }
}
