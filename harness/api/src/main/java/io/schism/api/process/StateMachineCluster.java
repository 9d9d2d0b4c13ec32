package io.schism.api.process;

import io.schism.api.cluster.ClusterClient;
import io.schism.api.cluster.NotAppliedException;
import io.schism.api.spi.process.LibraryBuild;
import io.schism.api.spi.system.OwnSessions;
import io.schism.api.system.Binaries;
import io.schism.api.system.ClientContext;
import io.schism.api.system.Packaged;
import io.schism.api.system.Packaging;
import io.schism.statemachine.KeyValueStateMachine;
import io.schism.statemachine.Transport;
import io.schism.statemachine.spi.StateMachineClient;
import io.schism.statemachine.spi.TcpTransport;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.spi.client.Replica;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * A base class for testing a Raft library. Each node is a Java process that replicates a {@link KeyValueStateMachine},
 * so a subclass implements only {@link #command} and, for faults that target the leader, {@link #roles}. The system
 * runs {@code store} and every other workload that {@link StateMachineClient} supports, in every environment.
 *
 * <p>By default, clients connect to an {@link io.schism.statemachine.TcpServer} on the node's client port. Override
 * {@link #transport} for another protocol.
 */
public abstract class StateMachineCluster extends ProcessCluster implements Packaged, Binaries {
    private static final Duration READY_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration ADMIN_TIMEOUT = Duration.ofSeconds(30);

    /**
     * Returns a new transport to the client port of a node, without connecting.
     *
     * @param timeout the time limit of each call
     */
    protected Transport transport(InetSocketAddress address, Duration timeout) {
        return new TcpTransport(address, timeout);
    }

    /**
     * Runs a command that the node registered with {@link io.schism.statemachine.TcpServer#admin}, and returns its
     * result. Use it to implement {@link Reconfigurable} and similar interfaces.
     *
     * @throws StoreException if the command fails, or takes longer than 30 s
     */
    protected final String runAdminCommand(String node, String name, String argument) {
        try (TcpTransport transport = new TcpTransport(socketAddress(node), ADMIN_TIMEOUT)) {
            return transport.admin(name, argument);
        }
    }

    /** Checks that the node's state machine responds, and throws the client's error if it does not. */
    @Override
    public boolean ready(String node) {
        try (Session session = new StateMachineClient(node, transport(socketAddress(node), READY_TIMEOUT))) {
            var _ = session.require(Replica.class).status();
            return true;
        }
    }

    @Override
    public final Session connect(ClientContext context) {
        Transport transport = transport(context.address(), context.timeout());
        return this instanceof OwnSessions own
                ? own.session(transport)
                : new StateMachineClient(context.node().name(), transport);
    }

    @Override
    public final Set<Class<?>> capabilities() {
        return this instanceof OwnSessions own ? own.sessionCapabilities() : StateMachineClient.CAPABILITIES;
    }

    /** Returns a client without operations. Workloads use the typed capabilities of {@link #connect} instead. */
    @Override
    public final ClusterClient client() {
        return (operation, arguments) -> {
            throw new NotAppliedException("the state machine has no operation " + operation);
        };
    }

    /** Accepts another build of the library, which then comes first in {@link #classPath}. */
    @Override
    public Optional<String> unsupportedReason(String program) {
        return LibraryBuild.isNamedBy(program)
                ? Optional.empty()
                : Optional.of(program
                        + " is not a build of a library; name its jar, or a directory with its jars or classes");
    }

    /** Packages {@link #classPath} for containers and SSH hosts. */
    @Override
    public Packaging packaging() {
        return Packaging.ofJava(classPath());
    }

    private InetSocketAddress socketAddress(String node) {
        String address = address(node);
        int colon = address.lastIndexOf(':');
        return new InetSocketAddress(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
    }
}
