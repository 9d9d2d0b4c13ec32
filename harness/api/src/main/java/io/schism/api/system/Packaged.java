package io.schism.api.system;

import io.schism.api.environment.LaunchSpec;
import io.schism.api.environment.NodeConfig;
import io.schism.nemesis.control.Node;
import java.util.Optional;

/**
 * A {@link Database} whose nodes can run in containers and on SSH hosts. Containers prefer published images.
 * Otherwise Schism builds a root file system from local files, so on Linux it needs no registry and installs nothing on
 * the hosts.
 *
 * <pre>{@code
 * public Packaging packaging() {
 *     return Packaging.ofJava(classPath);
 * }
 * }</pre>
 *
 * <p>{@link Database#launch} still runs in the harness and returns the local command line. Schism translates the
 * program and a Java class path to their packaged locations. Paths in the {@link NodeConfig} exist only where the node
 * runs; pass other files in {@link LaunchSpec#files}.
 */
@FunctionalInterface
public interface Packaged {
    /**
     * Returns the files that nodes need.
     *
     * @throws EnvironmentException if they are not on this machine
     */
    Packaging packaging();

    /**
     * Returns the files that a node needs to run the given program, which is the first word of its command line.
     * Override this method if nodes change their binary during a run, as in an upgrade.
     */
    default Packaging packaging(String program) {
        return packaging();
    }

    /** Returns a published container image to run instead of building one. Empty by default. */
    default Optional<String> image() {
        return Optional.empty();
    }

    /** Returns the image that a node runs at its next start, if an upgrade can change it. Empty by default. */
    default Optional<String> image(Node node) {
        return Optional.empty();
    }

    /** Returns the database's implementation, or empty if it runs only locally or from an {@code --image}. */
    static Optional<Packaged> of(Database database) {
        return database instanceof Packaged packaged ? Optional.of(packaged) : Optional.empty();
    }
}
