package io.schism.api.system;

import io.schism.workloads.client.Session;
import io.schism.workloads.client.SessionFactory;
import java.util.Optional;
import java.util.function.IntFunction;

/**
 * Opens sessions that are each pinned to one node. Thread-safe.
 *
 * @param contexts returns the current context of a zero-based node
 */
record PinnedSessionFactory(Database database, int nodes, IntFunction<ClientContext> contexts)
        implements SessionFactory {

    @Override
    public Session open(int node) {
        return database.connect(contextOf(node));
    }

    @Override
    public <T> Optional<T> context(int node, Class<T> type) {
        return Optional.of(contextOf(node)).filter(type::isInstance).map(type::cast);
    }

    private ClientContext contextOf(int node) {
        return contexts.apply(Math.floorMod(node, nodes));
    }
}
