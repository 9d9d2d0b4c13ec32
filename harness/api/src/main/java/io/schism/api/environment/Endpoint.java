package io.schism.api.environment;

import io.schism.base.InputException;
import io.schism.checkers.UsageException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Optional;

/**
 * The client address of a member of a running cluster. It cannot hold credentials, because runs record it.
 *
 * @param scheme {@code http} or {@code https}; empty leaves the choice to the system
 * @param host a host name or an IP address; an IPv6 address is in brackets
 */
public record Endpoint(Optional<String> scheme, String host, int port) {
    private static final int MAX_PORT = 65_535;

    /**
     * Parses {@code HOST:PORT}, optionally preceded by {@code http://} or {@code https://}.
     *
     * @throws UsageException if the text has another form; the message does not quote it, because it may
     *     contain a password
     */
    public static Endpoint parse(String text) {
        if (text.contains("@")) {
            throw new UsageException("--endpoints must not contain credentials, because runs record their"
                    + " command line; pass them in environment variables (docs/how-to/test-a-running-cluster.md)");
        }
        try {
            URI uri = new URI(text.contains("://") ? text : "//" + text);
            Optional<String> scheme = Optional.ofNullable(uri.getScheme());
            if (uri.getHost() != null
                    && uri.getPort() > 0
                    && uri.getPort() <= MAX_PORT
                    && uri.getRawPath().matches("/?")
                    && uri.getRawQuery() == null
                    && uri.getRawFragment() == null
                    && scheme.orElse("http").matches("https?")) {
                return new Endpoint(scheme, uri.getHost(), uri.getPort());
            }
        } catch (URISyntaxException e) {
            throw malformed();
        }
        throw malformed();
    }

    private static InputException malformed() {
        return new UsageException(
                "--endpoints takes HOST:PORT or URLs without a path, such as 10.0.0.1:2379,https://db-2:2379");
    }

    /** Returns the address unresolved, so that clients follow a member whose IP address changes. */
    public InetSocketAddress address() {
        return InetSocketAddress.createUnresolved(host.replaceAll("[\\[\\]]", ""), port);
    }

    /** Returns the form that {@link #parse} accepts. */
    @Override
    public String toString() {
        return scheme.map(name -> name + "://").orElse("") + host + ":" + port;
    }
}
