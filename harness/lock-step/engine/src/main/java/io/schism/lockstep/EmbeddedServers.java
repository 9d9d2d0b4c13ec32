package io.schism.lockstep;

import io.schism.lockstep.LockStep.Request;
import io.schism.nemesis.control.Node;
import io.schism.statemachine.spi.StateMachineClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Servers that run as {@link EmbeddedNode}s, on any operating system. Most libraries need only {@link EmbeddedLibrary}.
 * Thread-safe.
 */
public interface EmbeddedServers extends LockStep.Servers {
    /** The approximate size of the command of a large {@link Request.Append}, in bytes. */
    int LARGE_COMMAND_BYTES = 4_000;

    /** Returns the class of the nodes. It is loaded anew, with all that it uses. */
    Class<? extends EmbeddedNode> nodeClass();

    /** Returns jars and directories that take precedence over the class path of {@link #nodeClass}. */
    default List<Path> classPath() {
        return List.of();
    }

    /** Returns the values of {@link EmbeddedNode.Context#setting}. */
    default Map<String, String> nodeSettings() {
        return description();
    }

    /** Returns when nodes get class loaders of their own. The default is {@link NodeIsolation#ON_FAILURE}. */
    default NodeIsolation isolation() {
        return NodeIsolation.ON_FAILURE;
    }

    /**
     * Returns whether the nodes write their files only through {@code java.io} and {@code java.nio}, without native
     * code or memory mapping. Their disks then run inside the JVM, which is faster than FUSE and supports crash points.
     * False by default.
     */
    default boolean pureJavaStorage() {
        return false;
    }

    /**
     * Returns the prefixes of the names of the classes in which threads can be preempted, such as
     * {@code org.example.raft.}. Whatever calls these classes must be thread-safe. Leave out those that lock static
     * fields, which nodes may share. By default there are none, so a thread runs until it blocks.
     */
    default List<String> preemptedClasses() {
        return List.of();
    }

    /** Returns whether {@link EmbeddedNode#administer} accepts such a request. */
    boolean supports(Request request);

    /** See {@link EmbeddedLibrary#retryWindow}. */
    default Optional<Duration> retryWindow() {
        return Optional.empty();
    }

    @Override
    default Optional<SteppedStore.Support> storeSupport() {
        return Optional.of(new SteppedStore.Support(StateMachineClient.CAPABILITIES, Set.of(), retryWindow()));
    }

    @Override
    default LockStep.Driver drive(List<Node> voters, LockStep.Host host) {
        return host.embed(this, voters);
    }
}
