package io.schism.ratis.spi.store;

/**
 * The status that a node reports about itself.
 *
 * @param node the node's name
 * @param role {@code LEADER}, {@code FOLLOWER}, {@code CANDIDATE} or {@code LISTENER}
 * @param ready whether the node is running and knows a leader and, if it is the leader, has caught up in its term
 * @param term the current term
 * @param leader the name of the known leader, or an empty string
 * @param vote the name of the node it voted for in the current term, or an empty string
 * @param commitIndex the last index known to be committed
 * @param appliedIndex the last applied index
 * @param snapshotIndex the index of the latest snapshot, or -1
 * @param digestIndex the index to which {@code digest} refers
 * @param hasDigest whether the node has applied {@code digestIndex} and still retains its digest
 * @param digest the digest of all commands applied up to {@code digestIndex} and of the resulting state
 */
public record NodeReport(
        String node,
        String role,
        boolean ready,
        long term,
        String leader,
        String vote,
        long commitIndex,
        long appliedIndex,
        long snapshotIndex,
        long digestIndex,
        boolean hasDigest,
        long digest) {}
