package io.schism.docker.internal;

import io.schism.nemesis.control.Node;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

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

    /** Called after a container has been started again. */
    default void restarted(Node node) {}

    /**
     * Starts the containers, and returns the ID of each node and service.
     *
     * @param run the name with which to {@linkplain DockerCleanup#labels label} what the environment should remove
     * @throws io.schism.api.environment.EnvironmentException if a container does not start
     */
    Map<Node, String> start(String run);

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
