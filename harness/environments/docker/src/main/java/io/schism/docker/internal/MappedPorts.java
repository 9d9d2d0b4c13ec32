package io.schism.docker.internal;

import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.model.ExposedPort;
import com.github.dockerjava.api.model.InternetProtocol;
import com.github.dockerjava.api.model.Ports.Binding;
import io.schism.api.spi.relay.TcpRelay;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.nemesis.Polling;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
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
    private static final String THREAD = "schism-mapped-port";
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** The former mapped ports on which this process listens. */
    private static final Set<Integer> FORWARDED = ConcurrentHashMap.newKeySet();

    private MappedPorts() {}

    /**
     * Forwards the first mapped ports to the current ones, until the container is stopped through Testcontainers. If
     * the ports were on another machine, makes {@code getMappedPort} return the current ones instead.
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
                TcpRelay relay = new TcpRelay(THREAD);
                relay.listen(
                        new InetSocketAddress(host, hostPort),
                        server -> server.connect(new InetSocketAddress(host, currentPort(container, port))));
                FORWARDED.add(hostPort);
                var _ = DaemonThread.start(THREAD, () -> closeWhenStopped(container, relay, hostPort));
            }
            return true;
        } catch (IOException taken) {
            return false;
        }
    }

    private static int currentPort(GenericContainer<?> container, ExposedPort port) throws IOException {
        try {
            return hostPort(bindings(container.getCurrentContainerInfo()).get(port))
                    .orElseThrow();
        } catch (RuntimeException down) {
            throw new IOException("the container does not publish " + port, down);
        }
    }

    private static void closeWhenStopped(GenericContainer<?> container, TcpRelay relay, int hostPort) {
        String id = container.getContainerId();
        try (relay) {
            while (id != null && id.equals(container.getContainerId())) {
                if (!Polling.sleep(POLL_INTERVAL)) {
                    return;
                }
            }
        } finally {
            FORWARDED.remove(hostPort);
        }
    }
}
