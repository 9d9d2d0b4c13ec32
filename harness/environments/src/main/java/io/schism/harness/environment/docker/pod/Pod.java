package io.schism.harness.environment.docker.pod;

import com.github.dockerjava.api.DockerClient;
import io.schism.harness.environment.machine.Machine;
import io.schism.harness.environment.machine.MachineShell;
import io.schism.harness.environment.machine.ProgramSession;
import io.schism.nemesis.target.Node;

/**
 * The sidecar of one node, together with the node's current container. The sidecar owns the address, the published port
 * and the firewall rules.
 *
 * @param address the node's address on the run's network
 * @param clientPort the port on the host's 127.0.0.1 at which the client port is published
 * @param client the engine's client
 * @param side the ID of the sidecar container
 * @param shell a shell in the sidecar
 * @param container the ID of the node's container, or an empty string if it has none
 */
public record Pod(
        Node node,
        String address,
        int clientPort,
        DockerClient client,
        String side,
        MachineShell shell,
        String container)
        implements Machine {
    /** Returns a copy with a different node container. An empty string means no container. */
    public Pod in(String other) {
        return new Pod(node, address, clientPort, client, side, shell, other);
    }

    @Override
    public ProgramSession open(String... program) {
        return new ExecSession(client, side, "the sidecar of " + node, () -> {}, program);
    }
}
