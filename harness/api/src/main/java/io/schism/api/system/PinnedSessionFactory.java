package io.schism.api.system;

import io.schism.workloads.client.Session;
import io.schism.workloads.client.SessionFactory;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/**
 * Opens sessions that are each pinned to one node. Thread-safe.
 *
 * @param <N> the type that identifies a node, such as its address
 */
final class PinnedSessionFactory<N> implements SessionFactory {
    private final List<N> nodes;
    private final Function<N, Session> opener;

    /** Creates a factory that uses {@code opener} to open a session to a node. */
    PinnedSessionFactory(List<N> nodes, Function<N, Session> opener) {
        this.nodes = List.copyOf(nodes);
        this.opener = Objects.requireNonNull(opener, "opener");
    }

    @Override
    public int nodes() {
        return nodes.size();
    }

    @Override
    public Session open(int node) {
        return opener.apply(nodes.get(Math.floorMod(node, nodes.size())));
    }
}
