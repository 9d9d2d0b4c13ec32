package io.schism.docker.internal;

import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotModifiedException;
import io.schism.api.environment.EnvironmentException;
import io.schism.base.spi.text.Texts;
import io.schism.docker.internal.sidecar.Sidecar;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.ContainerControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl.State;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.StampedLock;
import java.util.function.Function;
import java.util.function.Supplier;

/** Stops, replaces and inspects the containers of nodes, whoever has defined them. Thread-safe. */
final class ContainerReplacement implements ContainerControl, AutoCloseable {
    /** The engine's default. */
    static final Duration DEFAULT_GRACE_PERIOD = Duration.ofSeconds(10);

    /** The time for the engine's work on one container, or for Compose and the hooks of one service. */
    static final Duration WORK_TIMEOUT = Duration.ofMinutes(1);

    private final DockerEngine engine;
    private final ContainerProcesses processes;
    private final List<Node> nodes;
    private final Function<Node, Sidecar> sidecars;
    private final Supplier<Owner> owner;

    /** Makes {@link #close} wait for replacements, so that no container is created after the run's cleanup. */
    private final StampedLock use = new StampedLock();

    private volatile boolean closed;

    /** The steps that depend on who has defined the containers. The defaults suit those that Schism defines. */
    interface Owner {
        /** See {@link ContainerControl#unsupportedReason}. */
        default Optional<String> replaceUnsupportedReason() {
            return Optional.empty();
        }

        /** Returns the time between a node's stop signal and SIGKILL. */
        default Duration gracePeriod(Node node) {
            return DEFAULT_GRACE_PERIOD;
        }

        /** Returns whether a replacement keeps all addresses of a node. */
        default boolean hasFixedAddress(Node node) {
            return true;
        }

        /** Returns the names by which a peer knows a node. */
        default List<String> names(Node node, Node peer) {
            return List.of();
        }

        /** Runs the hooks that precede a stop, which may also stop the container. Called with the node's lock. */
        default void beforeStop(Node node) {}

        /** See {@link ContainerControl#useForAddedNodes}. */
        default void useForAddedNodes(String image) {}

        /** See {@link ContainerControl#replace}. Called with the lock of the node, which is dead. */
        void replace(Node node, Optional<String> image);
    }

    ContainerReplacement(
            DockerEngine engine,
            ContainerProcesses processes,
            List<Node> nodes,
            Function<Node, Sidecar> sidecars,
            Supplier<Owner> owner) {
        this.engine = engine;
        this.processes = processes;
        this.nodes = nodes;
        this.sidecars = sidecars;
        this.owner = owner;
    }

    @Override
    public Optional<String> unsupportedReason() {
        return owner.get().replaceUnsupportedReason();
    }

    @Override
    public Optional<String> imageUnsupportedReason(String image) {
        try {
            engine.requireImage(image);
            return Optional.empty();
        } catch (EnvironmentException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public void useForAddedNodes(String image) {
        owner.get().useForAddedNodes(image);
    }

    @Override
    public Container inspect(Node node) {
        Container[] found = new Container[1];
        locked(node, "inspect", () -> {
            Sidecar sidecar = sidecars.apply(node);
            if (sidecar.container().isEmpty()) {
                found[0] = new Container("", "", "", sidecar.addresses(), false);
                return;
            }
            InspectContainerResponse own =
                    engine.client().inspectContainerCmd(sidecar.container()).exec();
            found[0] = new Container(
                    own.getId(),
                    String.valueOf(own.getConfig().getImage()),
                    own.getImageId(),
                    sidecar.addresses(),
                    owner.get().hasFixedAddress(node));
        });
        return found[0];
    }

    @Override
    public List<Lookup> lookUp(Node node) {
        return nodes.stream()
                .filter(peer ->
                        !peer.equals(node) && !owner.get().names(node, peer).isEmpty())
                .limit(1)
                .flatMap(peer -> owner.get().names(node, peer).stream().map(name -> lookUp(peer, name)))
                .toList();
    }

    /** Another fault may hide the name from the nodes, but not from the clients, which are on the same networks. */
    private Lookup lookUp(Node peer, String name) {
        Lookup ofPeer = resolve(peer, name);
        return ofPeer.addresses().isEmpty() ? resolve(Node.CLIENTS, name) : ofPeer;
    }

    private Lookup resolve(Node from, String name) {
        String output = sidecars.apply(from).shell().run("getent ahostsv4 -- " + name + " || true");
        return new Lookup(
                from,
                name,
                output.lines().map(line -> line.split("\\s", 2)[0]).distinct().toList());
    }

    @Override
    public Duration timeout(Node node) {
        return owner.get().gracePeriod(node).plus(WORK_TIMEOUT);
    }

    @Override
    public void stop(Node node) {
        locked(
                node,
                "stop",
                () -> processes.shutDown(node, () -> {
                    owner.get().beforeStop(node);
                    stopByEngine(node);
                }));
    }

    /** The engine sends the signal that the container or its image names. */
    private void stopByEngine(Node node) {
        try {
            engine.client()
                    .stopContainerCmd(sidecars.apply(node).container())
                    .withTimeout(Math.toIntExact(owner.get().gracePeriod(node).toSeconds()))
                    .exec();
        } catch (NotModifiedException stopped) {
            return;
        }
    }

    @Override
    public void replace(Node node, Optional<String> image) {
        long stamp = use.readLock();
        try {
            locked(node, "replace", () -> {
                if (closed || processes.state(node) != State.DEAD) {
                    throw new FaultException("cannot replace the container of " + node + ": "
                            + (closed ? "the run has ended" : "it runs"));
                }
                owner.get().replace(node, image);
            });
        } finally {
            use.unlockRead(stamp);
        }
    }

    private void locked(Node node, String verb, Runnable action) {
        try {
            processes.withNodeLock(node, action);
        } catch (DockerException | EnvironmentException e) {
            throw new FaultException(
                    "could not " + verb + " the container of " + node + ": "
                            + Texts.oneLine(String.valueOf(e.getMessage()).strip()),
                    e);
        }
    }

    /** Refuses further replacements, and waits a limited time for those that have begun. */
    @Override
    public void close() {
        closed = true;
        try {
            if (use.tryWriteLock(WORK_TIMEOUT.toSeconds(), TimeUnit.SECONDS) != 0) {
                var _ = use.tryUnlockWrite();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
