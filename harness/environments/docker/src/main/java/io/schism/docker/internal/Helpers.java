package io.schism.docker.internal;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.command.CreateVolumeResponse;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.Capability;
import com.github.dockerjava.api.model.HostConfig;
import io.schism.docker.internal.image.AgentImage;
import io.schism.docker.internal.image.LocalImages;
import io.schism.docker.internal.sidecar.ExecSession;
import io.schism.docker.internal.sidecar.Sidecar;
import io.schism.linux.spi.machine.MachineShell;
import io.schism.linux.spi.network.ContainerNetwork;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Starts the helper containers through which a run reaches other containers and injects faults. Thread-safe. */
final class Helpers {
    /** The only directory of a tracer in which it can create a program. */
    static final String TRACER_DIRECTORY = "/schism";

    private static final int PROBE_TIMEOUT_MILLIS = 1000;

    private final DockerClient client;
    private final String run;
    private final String image;
    private final String network;
    private final AtomicInteger attachments = new AtomicInteger();

    /** Creates the run's network, from which the engine forwards nothing. */
    Helpers(DockerClient client, String run, String image) {
        this.client = client;
        this.run = run;
        this.image = image;
        this.network = client.createNetworkCmd()
                .withName("schism-" + run)
                .withCheckDuplicate(true)
                .withInternal(true)
                .withLabels(DockerCleanup.labels(run))
                .exec()
                .getId();
    }

    /** Starts a sidecar with a new network namespace on the run's network. It never exits on its own. */
    Sidecar sidecar(Node node, Runnable onExit) {
        String id = start(create(node + DockerCleanup.SIDECAR_SUFFIX, networkAdmin(network))
                .withHostName(node.name())
                .withAliases(node.name()));
        MachineShell shell = shell(
                id, "the sidecar of " + node, onExit, ContainerNetwork.HEAL_ALL + "; " + ContainerNetwork.HEAL_NETEM);
        return new Sidecar(node, List.copyOf(addresses(id).values()), client, id, shell, "");
    }

    /** Returns the name of the container that owns the network namespace of a node. */
    static String sidecarName(String run, Node node) {
        return "schism-" + run + "-" + node + DockerCleanup.SIDECAR_SUFFIX;
    }

    /** Starts a container that owns a new network namespace on one of the user's networks, and returns its ID. */
    String holder(Node node, String userNetwork, List<String> aliases) {
        return start(create(node + DockerCleanup.SIDECAR_SUFFIX, networkAdmin(userNetwork))
                .withAliases(aliases));
    }

    /** Starts a container that occupies an address on a network, and responds to nothing. Returns its ID. */
    String placeholder(String userNetwork) {
        return start(create("retired-" + attachments.incrementAndGet(), networkAdmin(userNetwork))
                .withEntrypoint("bash", "-c", "ip -4 address flush scope global; exec sleep infinity"));
    }

    /** Disconnects a container from the networks on which it has a static address, so that another can take that. */
    void leaveStaticNetworks(String container) {
        client.inspectContainerCmd(container).exec().getNetworkSettings().getNetworks().values().stream()
                .filter(endpoint -> endpoint.getIpamConfig() != null
                        && !(Objects.toString(endpoint.getIpamConfig().getIpv4Address(), "")
                                        .isEmpty()
                                && Objects.toString(endpoint.getIpamConfig().getIpv6Address(), "")
                                        .isEmpty()))
                .forEach(endpoint -> client.disconnectFromNetworkCmd()
                        .withNetworkId(String.valueOf(endpoint.getNetworkID()))
                        .withContainerId(container)
                        .exec());
    }

    /** Uses a running holder as the sidecar of the node that will join its namespace. */
    Sidecar adopt(Node node, String holder, List<String> addresses, Runnable onExit) {
        MachineShell shell = shell(holder, "the sidecar of " + node, onExit, ContainerNetwork.HEAL_ALL);
        return new Sidecar(node, addresses, client, holder, shell, "");
    }

    /** Starts a sidecar in the network namespace of a running container. A restart leaves it in the old namespace. */
    Sidecar attach(Node node, String container, List<String> addresses) {
        String name = node + "-" + attachments.incrementAndGet() + DockerCleanup.ATTACHED_SUFFIX;
        String id = start(create(name, networkAdmin("container:" + container)));
        MachineShell shell = shell(id, "the sidecar of " + node, () -> {}, ContainerNetwork.HEAL_ALL);
        return new Sidecar(node, addresses, client, id, shell, container);
    }

    /**
     * Starts a tracer, which joins the PID namespace of a container to signal its processes and access their memory,
     * whatever their user. Sidecars stay out of that namespace, because the node would inherit their orphans.
     */
    String tracer(String name, String container) {
        return tracer(name, container, "none");
    }

    /** Starts a tracer with the given network mode. */
    String tracer(String name, String container, String networkMode) {
        return start(create(
                name + "-" + attachments.incrementAndGet() + DockerCleanup.TRACER_SUFFIX,
                HostConfig.newHostConfig()
                        .withPidMode("container:" + container)
                        .withNetworkMode(networkMode)
                        .withReadonlyRootfs(true)
                        .withTmpFs(Map.of(TRACER_DIRECTORY, "exec,size=128k,mode=700"))
                        .withSecurityOpts(List.of("no-new-privileges"))
                        .withCapDrop(Capability.ALL)
                        .withCapAdd(Capability.SYS_PTRACE, Capability.KILL, Capability.DAC_OVERRIDE)));
    }

    /** Builds the image of the agent if the engine lacks it, and returns its name. */
    String agentImage(AgentImage layer, Consumer<String> progress) {
        return new LocalImages(client, progress).buildIfMissing(layer.on(image));
    }

    /** Starts a container of the agent's image with a shell command, and returns its ID. It is removed after the nodes. */
    String agent(String agentImage, HostConfig config, String user, String command) {
        return start(create(attachments.incrementAndGet() + DockerCleanup.AGENT_SUFFIX, config)
                .withImage(agentImage)
                .withUser(user)
                .withEntrypoint("bash", "-c", command));
    }

    /** Runs a shell command to completion in a temporary container; see {@link OneShotContainers#run}. */
    void runOnce(String label, String onceImage, HostConfig config, String command) {
        var _ = new OneShotContainers(client, run)
                .run(label, onceImage, List.of("bash", "-c", command), () -> config, List.of());
    }

    /** Creates a volume of the run, with the given options of the local driver. */
    CreateVolumeResponse volume(String name, Map<String, String> options) {
        try {
            return client.createVolumeCmd()
                    .withName("schism-" + run + "-" + name)
                    .withLabels(DockerCleanup.labels(run))
                    .withDriverOpts(options)
                    .exec();
        } catch (DockerException e) {
            throw new FaultException(
                    "cannot create volume " + name + ": "
                            + String.valueOf(e.getMessage()).strip(),
                    e);
        }
    }

    /** Returns {@code /proc/mounts} of a container that has the given mount. */
    String mountTable(Bind mount) {
        return new OneShotContainers(client, run)
                .run(
                        "probe",
                        image,
                        List.of("cat", "/proc/mounts"),
                        () -> HostConfig.newHostConfig()
                                .withCapDrop(Capability.ALL)
                                .withBinds(mount),
                        List.of());
    }

    /** Connects a container to those of the networks, given by their IDs, that it is not on yet. */
    void join(String container, Set<String> networks) {
        Set<String> joined = addresses(container).keySet();
        networks.stream()
                .filter(id -> !joined.contains(id))
                .forEach(id -> client.connectToNetworkCmd()
                        .withNetworkId(id)
                        .withContainerId(container)
                        .exec());
    }

    /**
     * Returns whether the engine's bridges are devices of this machine, and a sidecar on the run's network responds.
     */
    boolean isRoutable(Sidecar sidecar) {
        try {
            return NetworkInterface.getByName("br-" + network.substring(0, 12)) != null
                    && InetAddress.getByName(sidecar.address()).isReachable(PROBE_TIMEOUT_MILLIS);
        } catch (IOException e) {
            return false;
        }
    }

    /** Opens a shell that runs {@code heal} when its input ends, which also happens if the harness is killed. */
    MachineShell shell(String helper, String location, Runnable onExit, String heal) {
        try {
            ExecSession session = new ExecSession(client, helper, location, onExit, MachineShell.program());
            session.send("trap '{ " + heal + "; } >/dev/null 2>&1' EXIT\n");
            return new MachineShell(session);
        } catch (DockerException e) {
            throw new FaultException(
                    "cannot open a shell in " + location + ": "
                            + String.valueOf(e.getMessage()).strip(),
                    e);
        }
    }

    /** Returns a container's IPv4 addresses by network ID. A stopped container has none. */
    Map<String, String> addresses(String container) {
        Map<String, String> addresses = new TreeMap<>();
        for (var endpoint : client.inspectContainerCmd(container)
                .exec()
                .getNetworkSettings()
                .getNetworks()
                .values()) {
            String address = endpoint.getIpAddress();
            if (address != null && !address.isEmpty()) {
                addresses.put(String.valueOf(endpoint.getNetworkID()), address);
            }
        }
        return addresses;
    }

    private static HostConfig networkAdmin(String mode) {
        return HostConfig.newHostConfig().withNetworkMode(mode).withCapAdd(Capability.NET_ADMIN, Capability.NET_RAW);
    }

    private CreateContainerCmd create(String name, HostConfig config) {
        return client.createContainerCmd(image)
                .withName("schism-" + run + "-" + name)
                .withLabels(DockerCleanup.labels(run))
                .withEntrypoint("sleep", "infinity")
                .withHostConfig(config);
    }

    private String start(CreateContainerCmd command) {
        try {
            String id = command.exec().getId();
            client.startContainerCmd(id).exec();
            return id;
        } catch (DockerException e) {
            throw new FaultException(
                    "cannot start helper container " + command.getName() + ": "
                            + String.valueOf(e.getMessage()).strip(),
                    e);
        }
    }
}
