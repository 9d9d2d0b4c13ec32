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
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sets up the proxy and the disks of a run, and records why either is unavailable on this engine.
 * Thread-safe.
 */
final class Instrumentation {
    /** What a run lacks without the proxy. */
    static final String PROXY_FEATURES = "Raft rules, message faults, lag";

    /** Why a confined run has no disks. */
    static final String CONFINED =
            "disks need a root-equivalent container, which confined runs and doctor do not start;"
                    + " run a test without --confine or SCHISM_CONFINE";

    /**
     * What a run asks for.
     *
     * @param proxy whether it wants the proxy, and with that also disks that show its syncs
     * @param disks whether its faults need disks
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
                    isConfined(request) ? Optional.of(CONFINED) : noDisks,
                    DataLayout.of(request.database()),
                    request.progress());
        }

        /** Returns the least privileges that serve the run, given whether it gets the proxy. */
        Privileges privileges(boolean proxied) {
            if (noDisks.isPresent() || !(disks || proxied)) {
                return Privileges.CONFINED;
            }
            return disks ? Privileges.DISK_FAULTS : Privileges.MOUNTS;
        }
    }

    private final Wanted wanted;
    private final Privileges privileges;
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
        AgentImage image = new AgentImage(PeerProxy.lender());
        Function<HostConfig, AgentContainer> start = config -> new AgentContainer(
                clients.client(),
                helpers.agent(helpers.agentImage(image, wanted.progress), config, "0", AgentContainer.IDLE),
                image.command(),
                errors,
                onExit);
        privileges = wanted.privileges(noProxy.isEmpty());
        wanted.progress.accept(privileges.notice());
        if (privileges != Privileges.CONFINED) {
            noDisks = mount(nodes, helpers, clients, image, errors, start);
        } else if (wanted.disks || noProxy.isEmpty()) {
            noDisks = wanted.noDisks;
        }
        if (noProxy.isEmpty() && agent.isEmpty()) {
            agent = Optional.of(start.apply(AgentContainer.confined(clients.sidecarId())));
        }
    }

    /** Returns whether {@code --confine} or {@code SCHISM_CONFINE} forbids the root-equivalent mounter. */
    static boolean isConfined(EnvironmentRequest request) {
        return isConfined(request.containers().confined(), System.getenv("SCHISM_CONFINE"));
    }

    /** A misspelled value confines too, because that is the safer mistake. */
    static boolean isConfined(boolean option, @Nullable String variable) {
        return option || (variable != null && !List.of("", "0", "false").contains(variable.toLowerCase(Locale.ROOT)));
    }

    /** Starts an agent with disks. Returns why that failed, or empty if it did not. */
    private Optional<String> mount(
            List<Node> nodes,
            Helpers helpers,
            Sidecar clients,
            AgentImage image,
            Consumer<String> errors,
            Function<HostConfig, AgentContainer> start) {
        try {
            DiskMounts mounts =
                    new DiskMounts(helpers, image, helpers.agentImage(image, wanted.progress), privileges, errors);
            AgentContainer started = start.apply(AgentContainer.serving(clients.sidecarId(), mounts.agentVolumes()));
            agent = Optional.of(started);
            disks = Optional.of(new AgentDisks(started, helpers, mounts, nodes, wanted.files, this::changed));
            return Optional.empty();
        } catch (FaultException e) {
            agent.ifPresent(
                    started -> started.control.flush()); // a broken agent is an error, not a limit of the engine
            return Optional.of("a container on this engine cannot serve disks (" + e.getMessage()
                    + "); run modprobe fuse on its machine, or use an engine that runs as root and grants SYS_ADMIN"
                    + (privileges == Privileges.DISK_FAULTS ? " and --pid host" : ""));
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
        proxyMissing.ifPresent(reason -> byReason.put(reason, PROXY_FEATURES));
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
