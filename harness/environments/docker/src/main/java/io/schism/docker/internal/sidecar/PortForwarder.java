package io.schism.docker.internal.sidecar;

import com.github.dockerjava.api.DockerClient;
import io.schism.api.environment.EnvironmentException;
import io.schism.base.spi.text.Texts;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.docker.internal.tunnel.Tunnel;
import io.schism.nemesis.Polling;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Forwards ports on this machine's loopback interface to containers, through the Docker API and a {@link Tunnel} that
 * ends in the clients' sidecar. No port is published, so the engine can run anywhere. Thread-safe.
 */
public final class PortForwarder implements AutoCloseable {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(1);
    private static final int BACKLOG = 1024;

    private record Destination(Node node, int port) {}

    private final ExecStreams streams;
    private final Tunnel tunnel;
    private final Map<Node, String> routes = new HashMap<>();
    private final Map<Destination, ServerSocket> listeners = new HashMap<>();
    private volatile String lastError = "no output";

    /**
     * Starts the far end of the tunnel without waiting for it.
     *
     * @param command the shell command that runs the far end
     * @param onExit called when the tunnel ends for any reason
     */
    public PortForwarder(Sidecar clients, String command, Runnable onExit) {
        this(clients.client(), clients.sidecarId(), command, Set.of(), onExit);
    }

    /**
     * Starts a tunnel to a helper container. Like {@code ssh -R}, the helper listens on each {@code offered} port, and
     * forwards its connections to the same port on this machine's loopback interface. A tunnel with such ports carries
     * no connections in the other direction.
     */
    public PortForwarder(DockerClient client, String helper, String command, Set<Integer> offered, Runnable onExit) {
        String ports = offered.stream().map(port -> " " + port).collect(Collectors.joining());
        streams = new ExecStreams(client, helper, command + ports, text -> lastError = Texts.oneLine(text.strip()));
        tunnel = new Tunnel(streams.stdout(), streams.stdin());
        var _ = DaemonThread.start("schism-tunnel", () -> {
            try {
                tunnel.run(address -> offered.stream().anyMatch(port -> address.equals("127.0.0.1:" + port)));
            } finally {
                onExit.run();
            }
        });
    }

    /** Waits for the far end, and throws an {@link EnvironmentException} if it does not start. */
    public void awaitStart() {
        if (!streams.awaitOutput(START_TIMEOUT)) {
            throw new EnvironmentException("cannot reach containers through the engine (" + lastError
                    + "); the engine must allow docker exec, and the helper image needs Java 25 or later");
        }
    }

    /** Sends a node's new connections to an address on the containers' network. */
    public synchronized void route(Node node, String host) {
        routes.put(node, host);
    }

    /** Ends and refuses a node's connections, because another container may get its address. */
    public synchronized void removeRoute(Node node) {
        Optional.ofNullable(routes.remove(node)).ifPresent(tunnel::disconnect);
    }

    /** Returns the local address of a node's port, which stays the same when the node restarts. */
    public synchronized InetSocketAddress address(Node node, int port) {
        return new InetSocketAddress(
                "127.0.0.1",
                listeners
                        .computeIfAbsent(new Destination(node, port), this::listen)
                        .getLocalPort());
    }

    private ServerSocket listen(Destination destination) {
        try {
            ServerSocket listener = new ServerSocket();
            listener.bind(new InetSocketAddress("127.0.0.1", 0), BACKLOG);
            var _ = DaemonThread.start("schism-forward-" + destination.node, () -> {
                while (!listener.isClosed()) {
                    try {
                        forward(listener.accept(), destination);
                    } catch (IOException e) {
                        Polling.sleep(Duration.ofMillis(10)); // closed, or out of file descriptors
                    }
                }
            });
            return listener;
        } catch (IOException e) {
            throw new EnvironmentException("no free port on 127.0.0.1: " + e.getMessage(), e);
        }
    }

    private synchronized void forward(Socket socket, Destination destination) throws IOException {
        String host = routes.get(destination.node);
        if (host == null) {
            socket.close();
        } else {
            tunnel.forward(socket, host, destination.port);
        }
    }

    @Override
    public synchronized void close() {
        try (streams) {
            for (ServerSocket listener : listeners.values()) {
                listener.close();
            }
        } catch (IOException e) {
            return; // cleanup must continue regardless
        }
    }
}
