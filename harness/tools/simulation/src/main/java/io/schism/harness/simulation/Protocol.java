package io.schism.harness.simulation;

/**
 * The Raft implementation to simulate. Implementations differ in when a node times out and in which vote requests it
 * considers.
 */
public enum Protocol {
    /** Raft as described in the paper and in Ongaro's dissertation. */
    RAFT("textbook Raft"),
    /** etcd 3.4 and 3.5: time advances in ticks, and a node does not vote if it recently heard from a leader. */
    ETCD("etcd"),
    /** Apache Ratis 3: a follower checks for a timeout only when its sleep ends. */
    RATIS("Apache Ratis");

    private final String displayName;

    Protocol(String displayName) {
        this.displayName = displayName;
    }

    /** Returns the name for use in messages. */
    public String displayName() {
        return displayName;
    }

    SimulatedNode node(Simulation simulation, int id) {
        return switch (this) {
            case RAFT -> new PaperNode(simulation, id);
            case ETCD -> new EtcdNode(simulation, id);
            case RATIS -> new RatisNode(simulation, id);
        };
    }
}
