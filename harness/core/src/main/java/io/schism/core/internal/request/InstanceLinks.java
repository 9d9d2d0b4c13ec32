package io.schism.core.internal.request;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.relay.TcpRelay;
import io.schism.checkers.spi.Formats;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Verification;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;

/**
 * A TCP proxy on the loopback interface between one instance of the user's application and the nodes. While it is cut,
 * it holds data, new connections and the ends of connections, as TCP does during a partition. Thread-safe.
 */
public final class InstanceLinks implements AutoCloseable {
    private static final String LOOPBACK = "127.0.0.1";

    private final Map<InetSocketAddress, InetSocketAddress> addresses = new HashMap<>();
    private final TcpRelay relay = new TcpRelay("schism-instance-link");

    /** Returns the address that leads to a node's client address. */
    public synchronized InetSocketAddress to(InetSocketAddress node) {
        return addresses.computeIfAbsent(node, this::listen);
    }

    /** Cuts all links. That is verified only if the instance has used them, because it may have others. */
    public ActiveFault cut() {
        relay.hold();
        return ActiveFault.of(this::verify, relay::resume);
    }

    private Verification verify() {
        long count = relay.connections();
        String message = count > 0
                ? "it has made " + Formats.count(count, "connection") + " through its own addresses"
                : "it has never connected through its own addresses; use those, and wait until it has connected";
        return new Verification(count > 0, message, Map.of());
    }

    private InetSocketAddress listen(InetSocketAddress node) {
        try {
            return relay.listen(new InetSocketAddress(LOOPBACK, 0), server -> server.connect(node));
        } catch (IOException e) {
            throw new EnvironmentException("cannot listen on " + LOOPBACK + ": " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        relay.close();
    }
}
