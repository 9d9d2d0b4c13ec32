package io.schism.core.internal.request;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.relay.TcpRelay;
import io.schism.api.spi.system.ClientAccess;
import io.schism.base.spi.text.Formats;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Verification;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/** A TCP proxy on the loopback interface between one instance of the user's application and each node. Thread-safe. */
public final class InstanceLinks implements AutoCloseable {
    private static final String LOOPBACK = "127.0.0.1";

    /** How many of the latest bytes from the instance are kept. */
    private static final int SENT_BYTES = 64 * 1024;

    private final Map<String, Link> links = new LinkedHashMap<>();

    private final Deque<Chunk> sent = new ArrayDeque<>();
    private int sentBytes;
    private boolean partitioned;
    private final AtomicLong responses = new AtomicLong();

    /** Data from the instance, with one byte per character. */
    private record Chunk(long nanoTime, String bytes) {}

    private final class Link {
        final TcpRelay relay = new TcpRelay("schism-instance-link", this::forwarded);
        final InetSocketAddress address;
        volatile long lastUsed = System.nanoTime();

        Link(InetSocketAddress node) {
            address = listen(node);
        }

        InetSocketAddress listen(InetSocketAddress target) {
            try {
                return relay.listen(new InetSocketAddress(LOOPBACK, 0), server -> server.connect(target));
            } catch (IOException e) {
                throw new EnvironmentException("cannot listen on " + LOOPBACK + ": " + e.getMessage(), e);
            }
        }

        private void forwarded(boolean toServer, byte[] buffer, int length) {
            lastUsed = System.nanoTime();
            if (!toServer) {
                responses.incrementAndGet();
                return;
            }
            synchronized (sent) {
                while (sentBytes > SENT_BYTES) {
                    sentBytes -= sent.removeFirst().bytes().length();
                }
                sent.add(new Chunk(lastUsed, new String(buffer, 0, length, StandardCharsets.ISO_8859_1)));
                sentBytes += length;
            }
        }
    }

    /** Returns the address that leads to a node's client address. */
    public synchronized InetSocketAddress to(String node, InetSocketAddress address) {
        Link link = links.computeIfAbsent(node, name -> new Link(address));
        if (partitioned) {
            link.relay.hold();
        }
        return link.address;
    }

    /** Returns a second address of a node, with the same faults, that leads through a port of a grant. */
    public synchronized InetSocketAddress through(ClientAccess.Grant grant, String node, InetSocketAddress address) {
        var _ = to(node, address);
        Link link = Objects.requireNonNull(links.get(node));
        return link.listen(grant.open(address, link::forwarded));
    }

    /** Returns the nodes to which a connection is open, beginning with the one that had traffic last. */
    public synchronized List<String> connectedNodes() {
        Map<String, Long> lastUsed = new HashMap<>();
        links.forEach((node, link) -> {
            if (link.relay.connected()) {
                lastUsed.put(node, link.lastUsed);
            }
        });
        return lastUsed.entrySet().stream()
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the {@link System#nanoTime} at which the instance first sent these bytes, among its latest. */
    public OptionalLong firstSent(byte[] bytes) {
        String wanted = new String(bytes, StandardCharsets.ISO_8859_1);
        synchronized (sent) {
            return sent.stream()
                    .filter(chunk -> chunk.bytes().contains(wanted))
                    .mapToLong(Chunk::nanoTime)
                    .findFirst();
        }
    }

    /** Returns a number that grows whenever a node sends data. */
    public long responses() {
        return responses.get();
    }

    /**
     * Holds data, new connections and the ends of connections, as TCP does during a partition. That is verified only if
     * the instance has used its links, because it may have others.
     */
    public ActiveFault cut() {
        setPartitioned(true);
        return ActiveFault.of(this::verifyUsed, () -> setPartitioned(false));
    }

    private synchronized void setPartitioned(boolean value) {
        partitioned = value;
        relays(node -> true).forEach(value ? TcpRelay::hold : TcpRelay::resume);
    }

    /** Resets the open and the new connections to some nodes. */
    public ActiveFault refuse(Predicate<String> nodes) {
        List<TcpRelay> relays = relays(nodes);
        relays.forEach(relay -> relay.setRefusing(true));
        relays.forEach(TcpRelay::reset);
        return ActiveFault.of(this::verifyUsed, () -> relays.forEach(relay -> relay.setRefusing(false)));
    }

    /** Resets the open connections, and returns their number. */
    public int reset() {
        return relays(node -> true).stream().mapToInt(TcpRelay::reset).sum();
    }

    private synchronized List<TcpRelay> relays(Predicate<String> nodes) {
        return links.entrySet().stream()
                .filter(link -> nodes.test(link.getKey()))
                .map(link -> link.getValue().relay)
                .toList();
    }

    private Verification verifyUsed() {
        long count =
                relays(node -> true).stream().mapToLong(TcpRelay::connections).sum();
        String message = count > 0
                ? "it has made " + Formats.count(count, "connection") + " through its own addresses"
                : "it has never connected through its own addresses; use those, and wait until it has connected";
        return new Verification(count > 0, message, Map.of());
    }

    @Override
    public void close() {
        relays(node -> true).forEach(TcpRelay::close);
    }
}
