package io.schism.nemesis;

/** An effect of a fault to which stopping is a correct response. A node must survive every other fault. */
public enum Hazard {
    /** Disk operations fail. */
    IO_ERROR,
    /** Disk operations block, but none fails. */
    IO_STALL,
    /** The node's files are corrupt, and it is then replaced. */
    CORRUPTION,
    /** The node's memory is limited to less than it uses. */
    MEMORY_LIMIT,
    /** The node is removed from the cluster, or is joining it. */
    MEMBERSHIP_CHANGE,
    /** A name does not resolve. A node that starts then or just before may stop, if a restart policy brings it back. */
    UNRESOLVED_NAME
}
