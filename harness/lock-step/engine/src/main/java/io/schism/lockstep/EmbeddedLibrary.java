package io.schism.lockstep;

import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.SystemOptions;
import io.schism.checkers.raft.Quorums;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A system whose nodes use a Java Raft library, and also run in lock-step. With this interface and an {@link
 * EmbeddedNode}, a {@link io.schism.api.process.StateMachineCluster} gets the rules of Raft, {@code schism explore} and
 * {@code schism replay}.
 *
 * <p>The methods are called after {@link DatabaseProvider#create} with the settings of an episode, so they may depend
 * on those settings.
 */
public interface EmbeddedLibrary extends LockStep {
    /**
     * Returns the system that the nodes belong to. By default it is this object, which must then implement {@link
     * DatabaseProvider}. Override it in a library that a {@link LockStepProvider} supplies.
     */
    default DatabaseProvider provider() {
        return (DatabaseProvider) this;
    }

    /** Returns the class of the nodes. */
    Class<? extends EmbeddedNode> nodeClass();

    /**
     * Returns the time after which an idle leader has certainly sent a heartbeat. A {@code tick} step takes this long.
     */
    Duration heartbeatInterval();

    /** Returns the time after which a follower stops trusting a silent leader; at least one heartbeat interval. */
    Duration electionTimeout();

    /** Returns whether {@link EmbeddedNode#administer} accepts such a request. By default, it accepts none. */
    default boolean supports(Request request) {
        return false;
    }

    /** Returns what the library guarantees beyond Raft, which is then checked. Nothing by default. */
    default Set<Guarantee> guarantees() {
        return Set.of();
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

    /**
     * Returns how the library forms quorums. By default, they are majorities of the latest configuration in the log.
     */
    default Quorums quorums() {
        return Quorums.majorities(Quorums.Changes.ON_APPEND);
    }

    /**
     * Returns for how long the library recognizes a {@linkplain EmbeddedNode#write(byte[], long) repeated write}.
     * Clients retry only within that time. Empty by default, so that they never do.
     */
    default Optional<Duration> retryWindow() {
        return Optional.empty();
    }

    /**
     * Returns whether the library relies on clocks that run at the same rate, as leader leases do. False by default.
     *
     * @param settings the settings of an episode, including their defaults
     */
    default boolean needsSharedClock(Map<String, String> settings) {
        return false;
    }

    @Override
    default Servers lockStep(SystemOptions options) {
        return new LibraryServers(this, options);
    }
}
