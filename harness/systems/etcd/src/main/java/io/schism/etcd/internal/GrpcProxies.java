package io.schism.etcd.internal;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.file.ScratchFiles;
import io.schism.api.system.ClientContext;
import io.schism.etcd.spi.client.EtcdErrors;
import io.schism.etcd.spi.client.EtcdMembers;
import io.schism.grpc.spi.PinnedChannel;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessExit;
import io.schism.workloads.client.StoreException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Runs {@code etcd grpc-proxy} on loopback in front of each member. A proxy connects to its member's client address, so
 * its clients stay pinned to that member, and faults between clients and members affect the proxy. Thread-safe.
 */
final class GrpcProxies implements AutoCloseable {
    private static final String HOST = "127.0.0.1";
    private static final String NAME = "gRPC proxy";
    private static final String LOG = "grpc-proxy.log";

    private final String program;
    private final Map<Node, Running> proxies = new HashMap<>();
    private final Set<Node> wasReady = new HashSet<>();
    private boolean closed;

    private record Running(RestartingProcess process, InetSocketAddress address, Path log) {}

    GrpcProxies(String program) {
        this.program = program;
    }

    /**
     * Returns whether the proxy of a member serves a linearizable read. Starts it on the first call, which must follow
     * a response of the member, because a proxy exits if it cannot connect. Members that join later get no proxy.
     *
     * @param logs the parent of the per-node log directories
     */
    boolean ready(ClientContext context, Path logs) {
        if (!context.environment().nodes().contains(context.node())) {
            return true;
        }
        start(context.node(), context.address(), logs);
        try (PinnedChannel channel = PinnedChannel.open(address(context), context.timeout(), EtcdErrors::kindOf)) {
            var _ = EtcdMembers.revision(channel);
            markReady(context.node());
            return true;
        } catch (StoreException e) {
            return false;
        }
    }

    private synchronized void markReady(Node node) {
        Running proxy = proxies.get(node);
        if (wasReady.add(node) && proxy != null) {
            var unusedBeforeReady = proxy.process().takeExits(node, NAME);
        }
    }

    /** Returns the exits since the previous call, except those before a proxy was first ready. */
    synchronized List<ProcessExit> takeExits() {
        return proxies.entrySet().stream()
                .filter(proxy -> wasReady.contains(proxy.getKey()))
                .flatMap(proxy -> proxy.getValue().process().takeExits(proxy.getKey(), NAME).stream())
                .toList();
    }

    private synchronized void start(Node node, InetSocketAddress member, Path logs) {
        if (closed || proxies.containsKey(node)) {
            return;
        }
        try {
            int port = RestartingProcess.freePort();
            Path directory = ScratchFiles.directory("proxy");
            Path log = logs.resolve(node.name()).resolve(LOG).toAbsolutePath();
            List<String> command = List.of(
                    program,
                    "grpc-proxy",
                    "start",
                    "--endpoints=" + member.getHostString() + ":" + member.getPort(),
                    "--listen-addr=" + HOST + ":" + port,
                    "--advertise-client-url=",
                    "--data-dir=" + directory);
            RestartingProcess process = new RestartingProcess("schism-grpc-proxy", command, directory, log);
            proxies.put(node, new Running(process, new InetSocketAddress(HOST, port), log));
        } catch (IOException e) {
            throw new EnvironmentException("cannot start " + program + " grpc-proxy (" + e.getMessage() + ")", e);
        }
    }

    /** Returns the address of the node's proxy, or the node's own if it has none. */
    synchronized InetSocketAddress address(ClientContext context) {
        Running proxy = proxies.get(context.node());
        return proxy == null ? context.address() : proxy.address();
    }

    /** Returns a one-line reason if the node's proxy will never become ready. */
    synchronized Optional<String> fatalError(Node node) {
        return Optional.ofNullable(proxies.get(node))
                .filter(proxy -> !wasReady.contains(node) && proxy.process().keepsExiting())
                .map(proxy -> "the gRPC proxy of " + node + " keeps exiting; see " + proxy.log());
    }

    @Override
    public synchronized void close() {
        closed = true;
        proxies.values().forEach(proxy -> proxy.process().close());
    }
}
