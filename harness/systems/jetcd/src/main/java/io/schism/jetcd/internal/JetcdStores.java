package io.schism.jetcd.internal;

import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.SessionFactory;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * Opens sessions on jetcd clients with default options. Each client balances round-robin across all members. It
 * retries a call that failed with {@code UNAVAILABLE} up to twice (after 500 ms, then 1 s), even though the first
 * attempt may have been applied; 0.8.7 no longer does that for writes to keys. Loaded by reflection. Thread-safe.
 */
public final class JetcdStores implements SessionFactory {
    /**
     * The gRPC logger that prints harmless stack traces for calls on a closing channel. Held in a field because an
     * unreferenced logger is garbage collected and loses its level.
     */
    private static final Logger CHANNEL_LOGGER = Logger.getLogger("io.grpc.internal.ManagedChannelImpl");

    static {
        CHANNEL_LOGGER.setLevel(Level.OFF);
    }

    private final List<String> endpoints;
    private final Duration timeout;
    private final boolean retries;

    /**
     * Creates a session factory for a cluster.
     *
     * @param endpoints {@code http://host:port} of every member
     * @param timeout the request timeout; jetcd has none of its own
     * @param retries true to keep jetcd's default retries; false to attempt each call once, for the control run
     */
    public JetcdStores(List<String> endpoints, Duration timeout, boolean retries) {
        this.endpoints = List.copyOf(endpoints);
        this.timeout = Objects.requireNonNull(timeout, "timeout");
        this.retries = retries;
    }

    @Override
    public int nodes() {
        return endpoints.size();
    }

    /** Opens a session. Every client connects to all members, so {@code node} is ignored. */
    @Override
    public Session open(int node) {
        ClientBuilder builder = Client.builder().endpoints(endpoints.toArray(new String[0]));
        if (!retries) {
            builder.retryMaxAttempts(0);
        }
        return new JetcdSession(builder.build(), timeout);
    }
}
