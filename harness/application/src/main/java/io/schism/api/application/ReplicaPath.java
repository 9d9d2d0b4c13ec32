package io.schism.api.application;

/** A way of reaching a log index, from the simplest to the most involved. */
enum ReplicaPath {
    LEADER("the leader"),
    TWIN("a replica with another role and clock"),
    RESTARTED("a follower"),
    LAGGING("a lagging follower");

    private final String replica;

    ReplicaPath(String replica) {
        this.replica = replica;
    }

    /** Returns how messages refer to the replica. */
    String replica() {
        return replica;
    }
}
