package io.schism.docker.internal;

import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.model.ExposedPort;
import com.github.dockerjava.api.model.InternetProtocol;
import com.github.dockerjava.api.model.Ports.Binding;
import io.schism.nemesis.spi.thread.DaemonThread;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.testcontainers.containers.GenericContainer;

/**
 * Keeps the mapped ports of a Testcontainers container working after a restart. The engine then maps other ports, but
 * Testcontainers remembers the first ones, as do the clients of other tests. Thread-safe.
 */
public final class MappedPorts {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** The former mapped ports on which this process listens. */
    private static final Set<Integer> FORWARDED = ConcurrentHashMap.newKeySet();

    private MappedPorts() {}

    /**
     * Forwards the first mapped ports to the current ones, until the container is stopped through Testcontainers. If the
     * ports were on another machine, makes {@code getMappedPort} return the current ones instead.
     */
    public static void restore(GenericContainer<?> container) {
        Map<ExposedPort, Binding[]> remembered = bindings(container.getContainerInfo());
        bindings(container.getCurrentContainerInfo()).forEach((port, current) -> {
            OptionalInt first = hostPort(remembered.get(port));
            if (first.isPresent() && !first.equals(hostPort(current)) && !forward(container, port, first.getAsInt())) {
                remembered.put(port, current);
            }
        });
    }

    private static Map<ExposedPort, Binding[]> bindings(InspectContainerResponse info) {
        return info.getNetworkSettings().getPorts().getBindings();
    }

    private static OptionalInt hostPort(Binding @Nullable [] bindings) {
        return bindings == null || bindings.length == 0
                ? OptionalInt.empty()
                : OptionalInt.of(Integer.parseInt(bindings[0].getHostPortSpec()));
    }

    private static synchronized boolean forward(GenericContainer<?> container, ExposedPort port, int hostPort) {
        try {
            InetAddress host = InetAddress.getByName(container.getHost());
            if (!host.isLoopbackAddress() || port.getProtocol() != InternetProtocol.TCP) {
                return false;
            }
            if (!FORWARDED.contains(hostPort)) {
                ServerSocket listener = new ServerSocket(hostPort, 0, host);
                FORWARDED.add(hostPort);
                var unused = DaemonThread.start("schism-mapped-port", () -> serve(listener, container, port));
            }
            return true;
        } catch (IOException taken) {
            return false;
        }
    }

    private static void serve(ServerSocket listener, GenericContainer<?> container, ExposedPort port) {
        String id = container.getContainerId();
        try (listener) {
            listener.setSoTimeout((int) POLL_INTERVAL.toMillis());
            while (id != null && id.equals(container.getContainerId())) {
                accept(listener)
                        .ifPresent(client ->
                                DaemonThread.start("schism-mapped-port", () -> relay(client, container, port)));
            }
        } catch (IOException e) {
            // Clients are refused from now on, as they would have been all along.
        } finally {
            FORWARDED.remove(listener.getLocalPort());
        }
    }

    private static Optional<Socket> accept(ServerSocket listener) throws IOException {
        try {
            return Optional.of(listener.accept());
        } catch (SocketTimeoutException idle) {
            return Optional.empty();
        }
    }

    private static void relay(Socket client, GenericContainer<?> container, ExposedPort port) {
        try (client;
                Socket server = new Socket(
                        container.getHost(),
                        hostPort(bindings(container.getCurrentContainerInfo()).get(port))
                                .orElseThrow())) {
            client.setTcpNoDelay(true);
            server.setTcpNoDelay(true);
            var unused = DaemonThread.start("schism-mapped-port", () -> copy(client, server));
            copy(server, client);
        } catch (IOException | RuntimeException down) {
            // The client sees its connection close.
        }
    }

    private static void copy(Socket from, Socket to) {
        try {
            try {
                from.getInputStream().transferTo(to.getOutputStream());
            } finally {
                to.shutdownOutput();
            }
        } catch (IOException closed) {
            // The other direction ends too.
        }
    }
}
