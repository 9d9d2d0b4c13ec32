package io.schism.docker.internal;

import com.github.dockerjava.api.DockerClient;
import io.schism.api.environment.EnvironmentException;
import io.schism.docker.internal.owned.OwnedResources;
import io.schism.docker.internal.sidecar.Sidecar;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Node;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Replaces the containers of a Compose project. A node whose address is not fixed also gets a new holder, and with it a
 * new network namespace and host name. That holder starts while the old one still has its address, so the engine must
 * choose another. Thread-safe, provided that each node has one operation at a time.
 */
final class ComposeReplacement implements ContainerReplacement.Owner {
    private final DockerClient client;
    private final Helpers helpers;
    private final UserContainers containers;
    private final Host host;

    /** Also the lock for moves, because the address that one frees must not go to another. */
    private final RetiredAddresses retired;

    /** What the environment does with its view of a node. */
    interface Host {
        Sidecar sidecar(Node node);

        /** Saves the log of a node's stopped container, and removes it. */
        void removeContainer(Node node);

        /** Takes over a container that has been created, but not started. */
        void adoptContainer(Node node, String container);

        /** Moves the proxy, the clients and the active faults to a node's new holder, and abandons the old one. */
        void moveTo(Node node, String holder);

        void note(String line);

        /** Ends the run, because the harness has left a node in a state that says nothing about the system. */
        void lose(String reason);
    }

    ComposeReplacement(DockerClient client, Helpers helpers, UserContainers containers, Host host) {
        this.client = client;
        this.helpers = helpers;
        this.containers = containers;
        this.host = host;
        this.retired = new RetiredAddresses(client, helpers);
    }

    private ComposeServices services() {
        return containers.composeServices().orElseThrow(() -> new FaultException("the containers have not started"));
    }

    @Override
    public Optional<String> replaceUnsupportedReason() {
        return containers.replaceUnsupportedReason();
    }

    @Override
    public Duration gracePeriod(Node node) {
        return services().gracePeriod(node);
    }

    @Override
    public boolean hasFixedAddress(Node node) {
        return services().hasFixedAddress(node);
    }

    @Override
    public List<String> names(Node node, Node peer) {
        return services().names(node, peer);
    }

    /** A hook may fail because of another fault. Like Kubernetes, the engine then stops the container anyway. */
    @Override
    public void beforeStop(Node node) {
        services().stopIfHooked(node).ifPresent(error -> host.note("a pre_stop hook of " + node + " failed: " + error));
    }

    @Override
    public void replace(Node node, Optional<String> image) {
        image.ifPresent(name -> services().useImage(node, name));
        if (hasFixedAddress(node)) {
            host.removeContainer(node);
        } else {
            synchronized (retired) {
                move(node);
            }
        }
        create(node);
    }

    private void move(Node node) {
        String old = host.sidecar(node).sidecarId();
        try {
            helpers.leaveStaticNetworks(old);
            Map<String, String> abandoned = helpers.addresses(old);
            String holder = startHolder(node);
            host.removeContainer(node);
            host.moveTo(node, holder);
            new OwnedResources(client).removeOwnContainer(old);
            abandoned.forEach(retired::retire);
        } catch (RuntimeException e) {
            host.lose("cannot give " + node + " a new address: " + e.getMessage());
            throw e;
        }
    }

    private String startHolder(Node node) {
        while (true) {
            try {
                return services().startHolder(node);
            } catch (EnvironmentException perhapsNoAddressLeft) {
                if (!retired.freeOldest()) {
                    throw perhapsNoAddressLeft;
                }
            }
        }
    }

    private void create(Node node) {
        host.adoptContainer(node, services().create(node, host.sidecar(node).sidecarId()));
    }

    /** Starts a node that is down. The first start of a new container runs the hooks of its service. */
    void start(Node node) {
        if (host.sidecar(node).container().isEmpty()) {
            create(node); // its replacement has failed
        }
        String container = host.sidecar(node).container();
        if (containers.composeServices().isPresent() && isNew(container)) {
            Optional<String> error = services().startIfComposeMust(node);
            if (!isNew(container)) {
                error.ifPresent(line -> startedPartly(node, container, line));
                return;
            }
            if (error.isPresent()) {
                throw new FaultException("Compose could not start the new container of " + node + ": " + error.get());
            }
        }
        client.startContainerCmd(container).exec();
    }

    /**
     * Another fault may have broken a hook, which never runs again, so a node that runs may be half set up. One that has
     * exited is assessed by its exit.
     */
    private void startedPartly(Node node, String container, String error) {
        String problem = "Compose did not complete the start of the new container of " + node + ": " + error;
        if (Boolean.TRUE.equals(
                client.inspectContainerCmd(container).exec().getState().getRunning())) {
            host.lose(problem);
        } else {
            host.note(problem);
        }
    }

    private boolean isNew(String container) {
        return "created"
                .equals(client.inspectContainerCmd(container).exec().getState().getStatus());
    }
}
