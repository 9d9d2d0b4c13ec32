package io.schism.docker.internal;

import com.github.dockerjava.api.model.HostConfig;
import io.schism.api.environment.provider.EnvironmentRequest;
import io.schism.api.spi.tap.Tappable;
import io.schism.api.system.DataFiles;
import io.schism.api.system.DataLayout;
import io.schism.docker.internal.image.AgentImage;
import io.schism.docker.internal.sidecar.Sidecar;
import io.schism.linux.spi.disk.NodeDisks;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.DiskControl;
import io.schism.nemesis.control.Node;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Sets up the proxy and the disks of a run, and records why either is unavailable on this engine.
 * Thread-safe.
 */
final class Instrumentation {
    /**
     * What a run asks for.
     *
     * @param proxy whether it wants the proxy, and with that also disks
     * @param disks whether it wants disks even without the proxy
     * @param noProxy why its nodes cannot use the proxy on any engine, with a hint
     * @param noDisks why they cannot have disks on any engine, with a hint
     * @param progress receives one-line progress messages
     */
    record Wanted(
            boolean proxy,
            boolean disks,
            Optional<String> noProxy,
            Optional<String> noDisks,
            DataFiles files,
            Consumer<String> progress) {
        static final Wanted NOTHING =
                new Wanted(false, false, Optional.empty(), Optional.empty(), DataFiles.UNKNOWN, line -> {});

        static Wanted by(EnvironmentRequest request, Optional<String> noProxy, Optional<String> noDisks) {
            return new Wanted(
                    request.proxied(),
                    request.disks(),
                    noProxy,
                    noDisks,
                    DataLayout.of(request.database()),
                    request.progress());
        }
    }

    private final Wanted wanted;
    private final Optional<String> noProxy;
    private volatile Optional<String> noDisks = Optional.empty();
    private volatile Optional<AgentContainer> agent = Optional.empty();
    private volatile Optional<AgentDisks> disks = Optional.empty();
    private volatile Tappable.Tap tap = Tappable.Tap.NONE;

    /**
     * Starts the agent if the run has a use for it, in the network namespace of the clients' sidecar.
     *
     * @param errors receives its standard error
     * @param onExit called when the agent exits for any reason
     */
    Instrumentation(
            Wanted wanted,
            List<Node> nodes,
            Helpers helpers,
            Sidecar clients,
            Consumer<String> errors,
            Runnable onExit) {
        this.wanted = wanted;
        noProxy = wanted.proxy
                ? wanted.noProxy.or(() -> PeerProxy.unsupportedReason(clients))
                : Optional.of("peer traffic bypasses the proxy if packets are lost, duplicated, reordered or corrupted,"
                        + " or if memory is limited; omit those faults");
        Function<HostConfig, AgentContainer> start = config -> {
            AgentImage image = new AgentImage(PeerProxy.lender());
            return new AgentContainer(
                    clients.client(), helpers.agent(image, config, wanted.progress), image.command(), errors, onExit);
        };
        if (wanted.disks || noProxy.isEmpty()) {
            noDisks = wanted.noDisks.or(() -> mount(nodes, helpers, clients, start));
        }
        if (noProxy.isEmpty() && agent.isEmpty()) {
            agent = Optional.of(start.apply(AgentContainer.confined(clients)));
        }
    }

    /** Starts an agent with disks. Returns why that failed, or empty if it did not. */
    private Optional<String> mount(
            List<Node> nodes, Helpers helpers, Sidecar clients, Function<HostConfig, AgentContainer> start) {
        try {
            AgentDisks.Mounts mounts = AgentDisks.createMounts(helpers);
            AgentContainer started = start.apply(AgentContainer.mounting(clients, mounts));
            agent = Optional.of(started);
            disks = Optional.of(new AgentDisks(started, helpers, mounts, nodes, wanted.files, this::changed));
            return Optional.empty();
        } catch (FaultException e) {
            agent.ifPresent(
                    started -> started.control.flush()); // a broken agent is an error, not a limit of the engine
            return Optional.of(
                    "a container on this engine cannot serve disks (" + e.getMessage()
                            + "); run modprobe fuse on its machine, or use an engine that runs as root and grants SYS_ADMIN and --pid host");
        }
    }

    /** Returns why the run has no proxy, or empty if the {@link #agent} has one. */
    Optional<String> noProxy() {
        return noProxy;
    }

    Optional<AgentContainer> agent() {
        return agent;
    }

    Optional<AgentDisks> disks() {
        return disks;
    }

    /** Returns the disks, or a control that says why there are none. Empty if the run has no use for them. */
    Optional<DiskControl> diskControl() {
        return noDisks.<DiskControl>map(NodeDisks::unsupported).or(() -> disks);
    }

    /** Says what the run has asked for but cannot have, with one line for each reason. */
    List<String> missing() {
        Map<String, String> byReason = new LinkedHashMap<>();
        Optional<String> proxyMissing = noProxy.filter(reason -> wanted.proxy);
        proxyMissing.ifPresent(reason -> byReason.put(reason, "Raft rules, message faults, lag"));
        noDisks.ifPresent(reason -> byReason.merge(
                reason, "disk faults, power failures, observed syncs", (first, second) -> first + ", " + second));
        return byReason.entrySet().stream()
                .map(entry -> "not available: " + entry.getValue() + " (" + entry.getKey() + ")")
                .toList();
    }

    /** See {@link Tappable#tap}. */
    void tap(Tappable.Tap newTap) {
        tap = newTap;
        agent.orElseThrow().tap(newTap);
    }

    /** Reports a change of a node that is not running to the tap, after all that the node did before. */
    void changed(Node node, Tappable.NodeChange change) {
        agent.ifPresent(AgentContainer::catchUp);
        tap.changed(node, change);
    }
}
