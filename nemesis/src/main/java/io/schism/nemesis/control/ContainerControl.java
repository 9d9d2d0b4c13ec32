package io.schism.nemesis.control;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Replaces the containers of nodes, as an orchestrator does. Faults call {@link #stop} and {@link #replace} through
 * {@code SharedProcesses.replaceContainer}, which also starts the new container. Thread-safe.
 */
public interface ContainerControl {
    /**
     * What the engine says of a node's container.
     *
     * @param id empty while the node has no container
     * @param image the name by which the container was created
     * @param imageId the digest of that image's content
     * @param addresses the node's address on each of its networks
     * @param fixedAddress whether a replacement keeps all those addresses
     */
    record Container(String id, String image, String imageId, List<String> addresses, boolean fixedAddress) {
        public Container {
            addresses = List.copyOf(addresses);
        }
    }

    /** The addresses that another node gets for one of a node's names. */
    record Lookup(Node from, String name, List<String> addresses) {
        public Lookup {
            addresses = List.copyOf(addresses);
        }
    }

    /** Returns why containers cannot be replaced, with a hint, or empty if they can. Called before the run. */
    Optional<String> unsupportedReason();

    /** Pulls an image that the engine lacks. Returns why nodes cannot run it, with a hint, or empty if they can. */
    Optional<String> imageUnsupportedReason(String image);

    /** Selects the image with which nodes that are added during the run start next, if any can be added. */
    void useForAddedNodes(String image);

    /** Asks the engine about a node's current container, whether or not that is running. */
    Container inspect(Node node);

    /** Resolves each name of a node from a peer. Returns nothing if the node has no peer, or is known by address. */
    List<Lookup> lookUp(Node node);

    /** Returns how long it may take to stop and replace a node's container, or to start the new one. */
    Duration timeout(Node node);

    /**
     * Stops a node as its definition says: with its pre-stop hooks, its stop signal, and SIGKILL after its grace
     * period. Waits for the exit. Does nothing if the node is dead.
     */
    void stop(Node node);

    /**
     * Removes the container of a dead node, with its writable layer and its anonymous volumes, and creates another,
     * which {@link ProcessControl#start} starts. Unless the address is fixed, the node gets a new one, its names follow,
     * and the old one no longer responds.
     *
     * @param image the image of this container and of later ones; if empty, the node keeps the one that it has
     * @throws io.schism.nemesis.FaultException if that fails; the next start creates any container that is missing
     */
    void replace(Node node, Optional<String> image);
}
