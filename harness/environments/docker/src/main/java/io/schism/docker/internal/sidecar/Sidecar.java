package io.schism.docker.internal.sidecar;

import com.github.dockerjava.api.DockerClient;
import io.schism.linux.spi.machine.Machine;
import io.schism.linux.spi.machine.MachineShell;
import io.schism.linux.spi.machine.ProgramSession;
import io.schism.nemesis.control.Node;
import java.util.List;

/**
 * The sidecar of one node, together with the node's current container. The sidecar shares the node's network
 * namespace, and manages its firewall rules.
 *
 * @param addresses the node's address on each of its networks, the most widely shared network first
 * @param client the engine's client
 * @param sidecarId the ID of the sidecar container
 * @param shell a shell in the sidecar
 * @param container the ID of the node's container, or an empty string if it has none
 */
public record Sidecar(
        Node node, List<String> addresses, DockerClient client, String sidecarId, MachineShell shell, String container)
        implements Machine {
    /** Returns a copy with a different node container. An empty string means no container. */
    public Sidecar withContainer(String containerId) {
        return new Sidecar(node, addresses, client, sidecarId, shell, containerId);
    }

    /** Returns a copy with different addresses. */
    public Sidecar withAddresses(List<String> others) {
        return new Sidecar(node, others, client, sidecarId, shell, container);
    }

    @Override
    public String address() {
        return addresses.get(0);
    }

    @Override
    public ProgramSession open(String... program) {
        return new ExecSession(client, sidecarId, "the sidecar of " + node, () -> {}, program);
    }
}
