package io.schism.harness.custom;

import java.util.Optional;

/**
 * A system of your own, as a test needs it. Only {@link #start} and {@link #client} must be written; each of the others makes more tests possible.
 * Nodes are called {@code n1}, {@code n2}, … Several threads may call the methods at once. What they throw ends the run, or is reported with the fault.
 */
public interface Cluster {
    /** Starts all nodes. Returns when they run; {@link #ready} says when they serve. */
    void start() throws Exception;

    /** A new client, not open yet. Each process of a run gets one of its own. */
    ClusterClient client();

    /** What this machine lacks to run it, such as a container engine; then tests are skipped with this reason. Empty by default. */
    default Optional<String> missing() {
        return Optional.empty();
    }

    /** How many nodes there are; 1 by default. */
    default int nodes() {
        return 1;
    }

    /** Ends all nodes and removes what they left; nothing by default. */
    default void stop() throws Exception {}

    /**
     * Whether this node serves, asked of the node itself; true by default. It proves faults too: a node that is ready after {@link #kill} was not killed.
     * So write it whenever you write {@code kill} or {@code pause}. An answer that takes longer than a second counts as no.
     */
    default boolean ready(String node) throws Exception {
        return true;
    }

    /** The node that leads, for faults that aim at it; empty by default. */
    default Optional<String> leader() throws Exception {
        return Optional.empty();
    }

    /** Ends a node at once, as a crash does; needed for the fault {@code kill}. */
    default void kill(String node) throws Exception {
        throw new UnsupportedOperationException("kill");
    }

    /** Starts a node that was killed, with what its disk has kept. */
    default void restart(String node) throws Exception {
        throw new UnsupportedOperationException("restart");
    }

    /** Stops a node without its noticing; needed for the fault {@code pause}. */
    default void pause(String node) throws Exception {
        throw new UnsupportedOperationException("pause");
    }

    /** Lets a paused node go on. */
    default void resume(String node) throws Exception {
        throw new UnsupportedOperationException("resume");
    }

    /** From now on, loses all that one node sends to another; needed for the fault {@code partition}. */
    default void cut(String from, String to) throws Exception {
        throw new UnsupportedOperationException("cut");
    }

    /** Lets messages from one node to another pass again. If it throws, it is retried for up to a minute. */
    default void mend(String from, String to) throws Exception {
        throw new UnsupportedOperationException("mend");
    }

    /** How many messages from one node to another were lost by {@link #cut} since the start. It proves the fault: a cut that loses nothing tests nothing. */
    default long lost(String from, String to) {
        throw new UnsupportedOperationException("lost");
    }
}
