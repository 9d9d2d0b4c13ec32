package io.schism.jetcd.internal;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.SessionFactory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;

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

    private static final Duration LOGIN_TIMEOUT = Duration.ofSeconds(10);

    private final List<String> endpoints;
    private final Duration timeout;
    private final boolean retries;
    private final Optional<Map.Entry<TrustManager, KeyManager>> tls;
    private final Optional<Map.Entry<String, String>> login;
    private final String prefix;

    /**
     * Creates a session factory for a cluster.
     *
     * @param endpoints the URL of every member
     * @param timeout the request timeout; jetcd has none of its own
     * @param retries true to keep jetcd's default retries; false to attempt each call once, for the control run
     * @param tls what verifies the members and identifies the client, if the members speak TLS
     * @param login the user's name and password, if there is a user
     * @param prefix the namespace of all keys, or empty
     */
    public JetcdStores(
            List<String> endpoints,
            Duration timeout,
            boolean retries,
            Optional<Map.Entry<TrustManager, KeyManager>> tls,
            Optional<Map.Entry<String, String>> login,
            String prefix) {
        this.tls = tls;
        this.login = login;
        this.prefix = prefix;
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
        login.ifPresent(user -> builder.user(bytes(user.getKey())).password(bytes(user.getValue())));
        if (tls.isPresent()) {
            try {
                builder.authority("localhost")
                        .sslContext(context -> context.trustManager(tls.get().getKey())
                                .keyManager(tls.get().getValue()));
            } catch (SSLException e) {
                throw new IllegalStateException("cannot initialize TLS for jetcd: " + e.getMessage(), e);
            }
        }
        Client client = builder.namespace(bytes(prefix)).build();
        if (login.isPresent()) {
            logIn(client);
        }
        return new JetcdSession(client, timeout);
    }

    /**
     * Makes jetcd log in, which it does in its first call. The member's bcrypt hash could otherwise time that call out,
     * and the client that replaces this one would log in again.
     */
    private static void logIn(Client client) {
        var _ = client.getKVClient()
                .get(bytes("login"))
                .orTimeout(LOGIN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .handle((response, failure) -> failure == null) // the workload records an error that persists
                .join();
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, StandardCharsets.UTF_8);
    }
}
