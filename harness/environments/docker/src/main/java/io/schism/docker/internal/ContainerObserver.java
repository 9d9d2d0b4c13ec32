package io.schism.docker.internal;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.InspectContainerResponse.ContainerState;
import io.schism.api.spi.system.ClusterIdentity;
import io.schism.base.spi.thread.Deadline;
import io.schism.checkers.UsageException;
import io.schism.docker.internal.TrialStartResult.Connection;
import io.schism.docker.internal.TrialStartResult.Identity;
import io.schism.docker.internal.TrialStartResult.Replica;
import io.schism.docker.internal.image.LocalImages;
import io.schism.docker.internal.sidecar.PortForwarder;
import io.schism.docker.internal.sidecar.Sidecar;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Node;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.BiFunction;

/** Reads the sockets of containers from sidecars, and asks those that listen who they are. Not thread-safe. */
final class ContainerObserver implements AutoCloseable {
    private static final Duration ASK_TIMEOUT = Duration.ofSeconds(2);

    private final DockerClient client;
    private final Helpers helpers;
    private final Map<Replica, String> containers;
    private final BiFunction<String, Set<Integer>, List<Integer>> clientPorts;
    private final Optional<Asker> asker;

    /** By container and start time, because a restart creates a new network namespace. */
    private final Map<String, Sidecar> sidecars = new HashMap<>();

    private final Map<Replica, Set<Connection>> connections = new HashMap<>();
    private final Map<Replica, Identity> identities = new HashMap<>();

    /** The last refusal of each port, the likeliest port first. */
    private final Map<Replica, Map<Integer, String>> refusals = new HashMap<>();

    /** The start scripts of the containers that have listened on a client port, by container and start time. */
    private final Map<String, Script> scripts = new HashMap<>();

    private final Map<Replica, Deadline> starting = new LinkedHashMap<>();
    private final Set<Replica> unfinished = new LinkedHashSet<>();

    private static final class Script {
        final StartScript progress = new StartScript(OptionalInt.empty(), System::nanoTime);
        final Deadline deadline = Deadline.after(StartScript.TIMEOUT);
        boolean awaited = true;
        OptionalInt processes = OptionalInt.empty();
    }

    private record Asker(ClusterIdentity system, Sidecar clients, PortForwarder tunnel) {}

    /**
     * Starts the helper that asks, if the system can be asked.
     *
     * @param containers the ID of each container
     * @param clientPorts see {@link NodeSelection#ports}
     */
    ContainerObserver(
            DockerClient client,
            Helpers helpers,
            Map<Replica, String> containers,
            Optional<ClusterIdentity> system,
            BiFunction<String, Set<Integer>, List<Integer>> clientPorts) {
        this.client = client;
        this.helpers = helpers;
        this.containers = containers;
        this.clientPorts = clientPorts;
        this.asker = system.map(identity -> {
            Sidecar clients = helpers.sidecar(Node.CLIENTS, () -> {});
            PortForwarder tunnel = new PortForwarder(clients, LocalImages.tunnel(), () -> {});
            tunnel.awaitStart();
            return new Asker(identity, clients, tunnel);
        });
    }

    /** Looks at every container once. Connections and identities accumulate over the calls. */
    List<TrialStartResult> observe() {
        Map<String, Replica> byAddress = new HashMap<>();
        containers.forEach((replica, id) -> helpers.addresses(id).values().forEach(at -> byAddress.put(at, replica)));
        List<TrialStartResult> seen = new ArrayList<>();
        containers.forEach((replica, id) -> {
            ContainerState state = client.inspectContainerCmd(id).exec().getState();
            String start = id + state.getStartedAt();
            starting.remove(replica);
            SocketTable sockets = "running".equals(state.getStatus())
                    ? withoutTemporaryServer(replica, id, start, sockets(replica, id, start))
                    : SocketTable.EMPTY;
            Set<Connection> opened = connections.computeIfAbsent(replica, any -> new HashSet<>());
            for (InetSocketAddress remote : sockets.outgoing()) {
                Replica to = byAddress.get(remote.getAddress().getHostAddress());
                if (to != null && !to.equals(replica)) {
                    opened.add(new Connection(to, remote.getPort()));
                }
            }
            for (int port : clientPorts.apply(replica.service(), sockets.listening())) {
                if (asker.isPresent()
                        && !identities.containsKey(replica)
                        && sockets.listening().contains(port)) {
                    ask(asker.get(), replica, id, port);
                }
            }
            seen.add(new TrialStartResult(
                    replica,
                    Boolean.TRUE.equals(state.getRunning()),
                    sockets.listening(),
                    Set.copyOf(opened),
                    Optional.ofNullable(identities.get(replica)),
                    DataFinder.NOTHING,
                    identities.containsKey(replica) ? Optional.empty() : refusal(replica, sockets.listening()),
                    Optional.ofNullable(scripts.get(start))
                            .map(script -> script.processes)
                            .orElse(OptionalInt.empty())));
        });
        return seen;
    }

    /** Hides the ports of a server until a look after the one that finds its {@link StartScript} done. */
    private SocketTable withoutTemporaryServer(Replica replica, String container, String start, SocketTable sockets) {
        if (clientPorts.apply(replica.service(), sockets.listening()).stream()
                .anyMatch(sockets.listening()::contains)) {
            scripts.computeIfAbsent(start, any -> new Script());
        }
        Script script = scripts.get(start);
        if (script == null || !script.awaited) {
            return sockets;
        }
        boolean done = script.progress.isDone(ProcessTree.of(client, container));
        if (done || script.deadline.passed()) {
            script.awaited = false;
            forgetAnswers();
            if (done) {
                script.processes = OptionalInt.of(script.progress.processes());
            } else {
                unfinished.add(replica);
            }
        }
        starting.put(replica, script.deadline);
        return new SocketTable(Set.of(), sockets.outgoing());
    }

    /** Returns the containers whose servers the last look has hidden, and when it will stop waiting for each. */
    Map<Replica, Deadline> startingScripts() {
        return starting;
    }

    /** Returns the containers whose start scripts were not done in time. */
    Set<Replica> unfinishedScripts() {
        return unfinished;
    }

    /** Ignores other ports if an expected one is open: that may only lack a quorum, while the peer port refuses. */
    private Optional<String> refusal(Replica replica, Set<Integer> listening) {
        List<Integer> expected = clientPorts.apply(replica.service(), Set.of()).stream()
                .filter(listening::contains)
                .limit(1)
                .toList();
        return refusals.getOrDefault(replica, Map.of()).entrySet().stream()
                .filter(refusal -> expected.isEmpty() || expected.contains(refusal.getKey()))
                .map(Map.Entry::getValue)
                .findFirst();
    }

    /** Makes the next look ask every server again, as its users may have changed. */
    void forgetAnswers() {
        identities.clear();
        refusals.clear();
    }

    private SocketTable sockets(Replica replica, String container, String start) {
        try {
            Sidecar sidecar =
                    sidecars.computeIfAbsent(start, any -> helpers.attach(node(replica), container, List.of()));
            return SocketTable.parse(sidecar.shell().run(SocketTable.COMMAND));
        } catch (FaultException exitedMeanwhile) {
            return SocketTable.EMPTY;
        }
    }

    private void ask(Asker through, Replica replica, String container, int port) {
        helpers.addresses(container).entrySet().stream().findFirst().ifPresent(network -> {
            helpers.join(through.clients.sidecarId(), Set.of(network.getKey()));
            through.tunnel.route(node(replica), network.getValue());
            try {
                through.system
                        .identify(through.tunnel.address(node(replica), port), ASK_TIMEOUT)
                        // A server may also respond on its peer port.
                        .filter(member -> !member.peerPorts().contains(port))
                        .ifPresent(member -> identities.put(replica, new Identity(port, member)));
            } catch (UsageException e) {
                // A service may have yet to create the user, and another port may admit it.
                refusals.computeIfAbsent(replica, any -> new LinkedHashMap<>())
                        .put(port, String.valueOf(e.getMessage()));
            }
        });
    }

    private static Node node(Replica replica) {
        return UserContainers.serviceName(replica.service() + "-" + replica.number());
    }

    @Override
    public void close() {
        asker.ifPresent(helper -> {
            helper.tunnel.close();
            helper.clients.shell().close();
        });
        sidecars.values().forEach(sidecar -> sidecar.shell().close());
    }
}
