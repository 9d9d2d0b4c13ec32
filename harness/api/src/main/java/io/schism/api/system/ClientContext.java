package io.schism.api.system;

import io.schism.api.environment.Environment;
import io.schism.nemesis.control.Node;
import io.schism.workloads.client.SessionFactory;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Tells a client which node to talk to, for which workload, and how long a call may take.
 *
 * @param environment the environment of the run, which locates the other nodes
 * @param node the node that receives every request
 * @param address the address of the node's client port, as seen from the harness; unresolved if the environment does
 *     not know it
 * @param workload the name of the workload that will use the session; empty if the harness itself probes the node
 * @param timeout the time limit of each call, as set by {@code --call-timeout} for a workload's clients
 */
public record ClientContext(
        Environment environment, Node node, InetSocketAddress address, Optional<String> workload, Duration timeout) {
    /** Returns the context in which the harness probes a node. */
    public static ClientContext of(Environment environment, Node node, Duration timeout) {
        return new ClientContext(environment, node, environment.clientAddress(node), Optional.empty(), timeout);
    }

    /** Returns the address as it appears in a URL, such as {@code 127.0.0.1:2379}. */
    public String hostAndPort() {
        String host = address.getHostString();
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
    }

    /** Returns a copy for a client of the given workload. */
    public ClientContext forWorkload(String name) {
        return new ClientContext(environment, node, address, Optional.of(name), timeout);
    }

    /** Returns a copy that reaches the node at another address, for example to bypass a proxy. */
    public ClientContext at(InetSocketAddress other) {
        return new ClientContext(environment, node, other, workload, timeout);
    }

    /**
     * Returns a thread-safe factory of sessions for a workload. Each session is pinned to one node, and each of its
     * calls is limited to {@code callTimeout}.
     */
    public static SessionFactory sessions(
            Database database, Environment environment, String workload, Duration callTimeout) {
        List<Node> nodes = List.copyOf(environment.nodes());
        return new PinnedSessionFactory(
                database,
                nodes.size(),
                node -> of(environment, nodes.get(node), callTimeout).forWorkload(workload));
    }
}
