package io.schism.docker.internal;

import io.schism.api.spi.storage.Mounts;
import io.schism.nemesis.control.Node;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;

/** Containers that the user has defined, with Compose or Testcontainers. */
public interface UserContainers {
    /** Returns the containers that are not nodes, such as a database. Available before {@link #start}. */
    List<Node> services();

    /** Returns the port on which a node serves clients, or empty if only its client knows. */
    OptionalInt clientPort(Node node);

    /** Returns the {@link #clientPort}, or else a guess. */
    default OptionalInt likelyClientPort(Node node) {
        return clientPort(node);
    }

    /** Returns whether a node accepts connections, and not with a temporary server of its start script. */
    default boolean serves(Node node, String container, BooleanSupplier accepts) {
        return accepts.getAsBoolean();
    }

    /** Called after a container has been started again. */
    default void restarted(Node node) {}

    /** Returns how each node will be started, or nothing if some are running already. */
    Map<Node, NodeDefinition> definitions();

    /** Returns why the nodes cannot join the network namespaces of holders, with a hint, or empty if they can. */
    Optional<String> holdersUnsupportedReason();

    /** Returns whether the nodes get holders, if they can, even in a run without the proxy. */
    default boolean alwaysUsesHolders() {
        return false;
    }

    /** Returns why Schism cannot replace the containers, with a hint, or empty if it has {@link #composeServices}. */
    default Optional<String> replaceUnsupportedReason() {
        return Optional.of("Testcontainers owns these containers, and would lose track of a new one;"
                + " define them in a Compose file");
    }

    /** Returns what creates the containers again, once they have started. */
    default Optional<ComposeServices> composeServices() {
        return Optional.empty();
    }

    /** Returns whether the engine's machine has an address on the containers' networks; see {@link Egress}. */
    default boolean hasGateways() {
        return true;
    }

    /** Returns why a disk must not hide a directory of a node, with a hint, or empty if it may. */
    Optional<String> diskUnsupportedReason(Node node, String directory);

    /** Says how to name the data directory, as the end of a sentence. */
    String dataHint();

    /** Returns the files that a node has created in a trial start; none if there was no such start. */
    default List<String> createdFiles(Node node) {
        return List.of();
    }

    /** Returns the directory in which a node has most likely stored its data in a trial start. */
    default Optional<String> likeliestData(Node node) {
        return Optional.empty();
    }

    /** Returns the mounts that the user has declared for a node. They may be complete only after {@link #start}. */
    Mounts mounts(Node node);

    /** Returns whether the nodes need one of the {@link #services}, so that its exit is a crash. */
    default boolean isNeeded(Node service) {
        return true;
    }

    /** Says what was inferred about the containers, and which were left out, in one line each. */
    default List<String> notes() {
        return List.of();
    }

    /** Schism's side of the nodes, which is put in place before they start. */
    interface Preparation {
        /**
         * Returns the name with which to {@linkplain DockerCleanup#labels label} what the environment should remove.
         */
        String run();

        /** Returns the image of holders. A holder only sleeps, and owns the network namespace of one container. */
        String helperImage();

        /** Returns whether the nodes must have holders, because their traffic is proxied. */
        boolean needsHolders();

        /** Starts a holder on a network, and returns its ID. */
        String startHolder(Node node, String network, List<String> aliases);

        /** Takes over the running holders, given by their IDs. Call this before any of their containers starts. */
        void hold(Map<Node, String> holders);

        /** Returns the disk to mount in a node, if it has one. */
        Optional<DiskVolume> disk(Node node);
    }

    /** A volume that shows one of Schism's disks, and the directory at which a node needs it. */
    record DiskVolume(String name, String target) {}

    /**
     * Starts the containers, and returns the ID of each node and service.
     *
     * @throws io.schism.api.environment.EnvironmentException if a container does not start
     */
    Map<Node, String> start(Preparation preparation);

    /**
     * Waits for the containers that set the cluster up and exit. Called once the nodes can reach each other.
     *
     * @throws io.schism.api.environment.EnvironmentException if one fails
     */
    default void awaitSetUp() {}

    /** Releases what has no label. Called after the helper containers are gone, even if {@link #start} failed. */
    default void stop() {}

    /** Returns a valid name for a service that cannot be mistaken for a node or the clients. */
    static Node serviceName(String name) {
        String plain = DockerCleanup.name(name);
        String distinct = plain.matches("n\\d+|clients|[^a-z].*") ? "service-" + plain : plain;
        return new Node(
                distinct.length() <= 31
                        ? distinct
                        : distinct.substring(0, 22) + "-" + Integer.toHexString(name.hashCode()));
    }
}
