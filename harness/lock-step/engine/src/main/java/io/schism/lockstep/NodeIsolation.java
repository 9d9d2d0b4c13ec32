package io.schism.lockstep;

/**
 * When each start of an {@link EmbeddedNode} gets a class loader of its own, and thus its own static fields, as a real
 * process does. Loading a library takes far longer than running an episode.
 */
public enum NodeIsolation {
    /** In every episode. For a library that cannot run several nodes in one JVM. */
    ALWAYS,

    /** To confirm a failure, and in a replay. A search shares one class loader between nodes and episodes. */
    ON_FAILURE,

    /**
     * Never. The nodes that confirm a failure share one fresh class loader. For a library whose nodes are known not to
     * affect each other through static fields. Its messages need not be serializable.
     */
    NEVER
}
