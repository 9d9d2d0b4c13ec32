package io.schism.etcd.internal.security;

import io.schism.checkers.UsageException;
import io.schism.etcd.spi.client.EtcdErrors;
import io.schism.etcd.spi.client.EtcdMembers;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.workloads.client.StoreException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import shaded.schism.io.grpc.ClientInterceptor;

/**
 * Connects to members that the user has configured, with the credentials in etcdctl's environment variables. Finds out
 * whether each member speaks TLS, and what the user may do. Thread-safe.
 */
public final class UserAccess {
    /** Covers a JVM's first handshake and a member's bcrypt hash on a busy machine. */
    private static final Duration FIRST_TIMEOUT = Duration.ofSeconds(5);

    private final Map<String, String> variables;
    private final Optional<String> requestedPrefix;
    private final Map<InetSocketAddress, Entrance> entrances = new ConcurrentHashMap<>();
    private volatile @Nullable Entrance latest;
    private volatile Optional<String> prefix;
    private volatile boolean showsStatus = true;
    private @Nullable ContainerTls credentials;

    /** How to reach one member. Each has its own token, because a member forgets its tokens when it restarts. */
    private record Entrance(Optional<ContainerTls> tls, EtcdLogin login) {
        PinnedChannel open(InetSocketAddress address, Duration timeout, ClientInterceptor... outer) {
            return PinnedChannel.open(
                    address,
                    timeout,
                    EtcdErrors::kindOf,
                    tls.map(ContainerTls::context),
                    Stream.concat(Stream.of(login), Arrays.stream(outer)).toArray(ClientInterceptor[]::new));
        }
    }

    /**
     * Neither reads a file nor connects.
     *
     * @param requestedPrefix the setting {@code prefix}, if it is given
     */
    public UserAccess(Map<String, String> variables, Optional<String> requestedPrefix) {
        this.variables = variables;
        this.requestedPrefix = requestedPrefix;
        this.prefix = requestedPrefix;
    }

    /**
     * Logs in to a member, unless that has succeeded before. Call it before {@link #open}.
     *
     * @throws UsageException if a credential is missing or wrong; the message continues a sentence about the member
     * @throws StoreException if the member is not ready
     */
    public void enter(InetSocketAddress address) {
        if (entrances.containsKey(address)) {
            return;
        }
        Optional<ContainerTls> tls = Optional.empty();
        if (!ClientPort.isPlain(address, FIRST_TIMEOUT)) {
            tls = Optional.of(credentials());
            ClientPort.requireHandshake(address, FIRST_TIMEOUT, tls.get());
        }
        Entrance entrance = new Entrance(tls, login());
        try (PinnedChannel channel = entrance.open(address, FIRST_TIMEOUT)) {
            logIn(entrance.login, channel);
            String user = entrance.login
                    .user()
                    .or(() -> entrance.tls.flatMap(ContainerTls::certificate).flatMap(ClientTls::commonName))
                    .orElse("");
            prefix = new UserRights(channel, user).prefix(requestedPrefix);
            showsStatus = UserRights.isPermitted(() -> {
                var _ = EtcdMembers.status(channel);
            });
        }
        entrances.put(address, entrance);
        latest = entrance;
    }

    private synchronized ContainerTls credentials() {
        try {
            if (credentials == null) {
                credentials = new ContainerTls(variables);
            }
            return credentials;
        } catch (UsageException e) {
            throw new UsageException("uses TLS, but " + e.getMessage(), e);
        }
    }

    private EtcdLogin login() {
        try {
            return new EtcdLogin(variables);
        } catch (UsageException e) {
            throw new UsageException("cannot be logged in to: " + e.getMessage(), e);
        }
    }

    private static void logIn(EtcdLogin login, PinnedChannel channel) {
        try {
            login.logIn(channel);
        } catch (StoreException e) {
            if (String.valueOf(e.getMessage()).contains("authentication failed")) {
                throw new UsageException(
                        "rejects the user name or the password; check ETCDCTL_USER and ETCDCTL_PASSWORD", e);
            }
            throw e;
        }
    }

    /**
     * Opens a channel without blocking. An address that was not entered is taken to be like the last one that was.
     *
     * @param outer see each call before the token is added
     */
    public PinnedChannel open(InetSocketAddress address, Duration timeout, ClientInterceptor... outer) {
        return entrance(address).open(address, timeout, outer);
    }

    private Entrance entrance(InetSocketAddress address) {
        Entrance entrance = entrances.getOrDefault(address, latest);
        return entrance != null ? entrance : new Entrance(Optional.empty(), new EtcdLogin(Map.of()));
    }

    /** Returns the credentials for TLS if the member at an address speaks it. */
    public Optional<ContainerTls> tls(InetSocketAddress address) {
        return entrance(address).tls;
    }

    /** Returns the user's name and password, if the member at an address has taken them. */
    public Optional<Map.Entry<String, String>> password(InetSocketAddress address) {
        return entrance(address).login.accepted();
    }

    /** Returns the variables with the credentials, which must not be stored or printed. */
    public Map<String, String> variables() {
        return variables;
    }

    /** Returns the prefix to which the run keeps. If there is one, the run sends nothing that needs the root role. */
    public Optional<String> prefix() {
        return prefix;
    }

    /** Returns whether the members answer the user's Status requests. Some releases require the root role. */
    public boolean showsStatus() {
        return showsStatus;
    }
}
