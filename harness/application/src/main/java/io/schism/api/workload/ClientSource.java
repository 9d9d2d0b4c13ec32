package io.schism.api.workload;

import io.schism.api.spi.client.UserCalls;
import io.schism.api.system.ClientContext;
import io.schism.workloads.client.Session;
import java.util.List;
import java.util.function.Supplier;

/** Where the clients of a {@link ModelWorkload} come from. */
sealed interface ClientSource<C> {

    /** A client, and what to close when it is no longer needed. */
    record Opened<C>(C client, AutoCloseable resource) {}

    List<Class<?>> requiredCapabilities();

    Opened<C> open(ClientContext node, Supplier<Session> sessions) throws Exception;

    /** The user's own client. The system's is never opened. */
    record Own<C>(ModelWorkload.Connector<C> connector) implements ClientSource<C> {

        @Override
        public List<Class<?>> requiredCapabilities() {
            return List.of();
        }

        @Override
        public Opened<C> open(ClientContext node, Supplier<Session> sessions) throws Exception {
            UserCalls.useLoaderOf(connector);
            C client = connector.connect(node);
            return new Opened<>(client, client instanceof AutoCloseable resource ? resource : () -> {});
        }
    }

    /** One capability of the system's client. */
    record OfSystem<C>(Class<C> capability) implements ClientSource<C> {

        @Override
        public List<Class<?>> requiredCapabilities() {
            return List.of(capability);
        }

        @Override
        public Opened<C> open(ClientContext node, Supplier<Session> sessions) {
            Session session = sessions.get();
            return new Opened<>(session.require(capability), session);
        }
    }
}
