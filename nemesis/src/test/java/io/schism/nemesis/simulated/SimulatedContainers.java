package io.schism.nemesis.simulated;

import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.ContainerControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl.State;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Simulates containers. Each replacement has a new ID and, unless the addresses are fixed, a new address. */
public final class SimulatedContainers implements ContainerControl {
    /** The image with which the nodes start. */
    public static final String IMAGE = "store:1";

    private final List<Node> nodes;
    private final SimulatedProcesses processes;
    private final Map<Node, Container> containers = new HashMap<>();
    private final Map<Node, List<String>> names = new HashMap<>();
    private Optional<String> addedImage = Optional.empty();
    private int created;
    private boolean fixed;
    private boolean stale;
    private boolean ignoring;
    private boolean failing;

    SimulatedContainers(List<Node> nodes, SimulatedProcesses processes) {
        this.nodes = nodes;
        this.processes = processes;
        nodes.forEach(node -> create(node, IMAGE));
    }

    /** Makes replacements keep their addresses. */
    public synchronized void fixAddresses() {
        fixed = true;
    }

    /** Makes the names keep their current addresses. */
    public synchronized void freezeNames() {
        stale = true;
    }

    /** Makes replacements fail. */
    public synchronized void failReplacements() {
        failing = true;
    }

    synchronized SimulatedContainers ignoringCalls() {
        ignoring = true;
        return this;
    }

    private void create(Node node, String image) {
        created++;
        List<String> addresses = fixed ? inspect(node).addresses() : List.of("192.0.2." + created);
        containers.put(node, new Container("c" + created, image, "sha256:" + image, addresses, false));
        if (!stale) {
            names.put(node, addresses);
        }
    }

    @Override
    public Optional<String> unsupportedReason() {
        return Optional.empty();
    }

    @Override
    public Optional<String> imageUnsupportedReason(String image) {
        return Optional.empty();
    }

    @Override
    public synchronized void useForAddedNodes(String image) {
        addedImage = Optional.of(image);
    }

    /** Returns the image that has been selected for added nodes. */
    public synchronized Optional<String> addedImage() {
        return addedImage;
    }

    @Override
    public synchronized Container inspect(Node node) {
        Container now = Objects.requireNonNull(containers.get(node));
        return new Container(now.id(), now.image(), now.imageId(), now.addresses(), fixed);
    }

    @Override
    public synchronized List<Lookup> lookUp(Node node) {
        return nodes.stream()
                .filter(peer -> !peer.equals(node))
                .limit(1)
                .map(peer -> new Lookup(peer, "store-" + node, names.getOrDefault(node, List.of())))
                .toList();
    }

    @Override
    public Duration timeout(Node node) {
        return Duration.ofSeconds(10);
    }

    @Override
    public synchronized void stop(Node node) {
        if (!ignoring) {
            processes.terminate(node);
        }
    }

    @Override
    public synchronized void replace(Node node, Optional<String> image) {
        if (ignoring) {
            return;
        }
        if (processes.state(node) != State.DEAD) {
            throw new IllegalStateException("cannot replace the running container of " + node);
        }
        if (failing) {
            throw new FaultException("the engine has no room for " + node);
        }
        create(node, image.orElse(inspect(node).image()));
    }
}
