package io.schism.api.application;

import io.schism.api.system.DatabaseProvider;
import java.io.Serializable;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Connects an {@link Application} to a Raft library. An implementation is immutable, and travels to the nodes with its
 * application.
 *
 * @param <S> the class of the state machine
 */
public interface RaftLibrary<S> extends Serializable {
    /** Returns the name of the library's own system, such as {@code ratis}. */
    String name();

    /** Returns whether a class belongs to the library's machinery, so that its fields are not replicated state. */
    boolean owns(Class<?> type);

    /**
     * Returns whether a class is one of the library's identifiers, such as that of a peer. These are compared by their
     * text, because their fields hold caches.
     */
    default boolean isIdentifier(Class<?> type) {
        return false;
    }

    /** Returns the bytes of one of the library's own message types, or empty for any other value. */
    default Optional<byte[]> encode(Object message) {
        return Optional.empty();
    }

    /**
     * Creates the state machine and starts it without a server. It recovers whatever the directory holds.
     *
     * @param node the number of the node, from 1; see {@link Application#nodeId}
     * @param directory the node's data directory, which exists
     */
    StandaloneReplica<S> open(Application<S> application, int node, Path directory) throws Exception;

    /** Returns an application without commands, whose state machine is minimal and correct, and accepts any bytes. */
    Application<?> control();

    /** Returns the system whose nodes run the application. */
    DatabaseProvider system(Application<S> application);
}
