package io.schism.workloads.spi.client;

import io.schism.checkers.spi.replica.Observation;
import io.schism.workloads.client.StoreException;
import java.util.Optional;
import java.util.Set;

/**
 * Inspects the local state of the node that a session is pinned to. Only {@link #appliedState} and a linearizable
 * {@link #membership} go through consensus. All methods throw {@link StoreException} on failure.
 */
public interface Replica {
    /** Returns the node's current status. */
    NodeStatus status();

    /** Returns the hash of the node's state at the revision, or empty if the revision is in the future or compacted. */
    Optional<Digest> digest(long revision);

    /**
     * Returns the node's applied index and the revision that resulted from applying that entry. Empty if the two could
     * not be read consistently, or if the system's revision is the log index itself. Call this only after all clients
     * have stopped writing.
     */
    default Optional<AppliedState> appliedState() {
        return Optional.empty();
    }

    /**
     * Returns the members of the cluster according to this node. Empty if the system does not report them, or if it can
     * demote a voter or reuse the ID of a removed member.
     *
     * @param linearizable whether the result must include every change that was committed before the call
     */
    default Optional<Membership> membership(boolean linearizable) {
        return Optional.empty();
    }

    /**
     * The members of a cluster.
     *
     * @param voters the IDs of the voting members
     * @param learners the IDs of the other members
     */
    record Membership(Set<String> voters, Set<String> learners) {
        public Membership {
            voters = Set.copyOf(voters);
            learners = Set.copyOf(learners);
        }
    }

    /**
     * A log index and the revision that results from applying it.
     *
     * @param appliedIndex the index of the last applied log entry
     * @param revision the revision after that entry, as {@link Replica#digest} expects it
     */
    record AppliedState(long appliedIndex, long revision) {}

    /**
     * The status of a node.
     *
     * @param node the node's name
     * @param coherent whether term, vote and leadership were read atomically, with the term being Raft's persistent
     *     {@code currentTerm}; otherwise these three are only hints
     * @param isLeader whether the node is the leader in this term
     * @param term the current term
     * @param vote the node it voted for in this term; empty if it has not voted or the system does not report votes
     * @param leader the leader, if the node knows one
     * @param commitIndex the last log index known to be committed, or -1 if the system does not report it
     * @param appliedIndex the last applied log index; may have been read after {@code commitIndex}
     * @param revision the node's revision, as {@link Replica#digest} expects it: the applied index for Ratis, the store
     *     revision for etcd
     */
    record NodeStatus(
            String node,
            boolean coherent,
            boolean isLeader,
            long term,
            Optional<String> vote,
            Optional<String> leader,
            long commitIndex,
            long appliedIndex,
            long revision) {
        /** Returns the status of a node that reports only its revision. */
        public static NodeStatus ofRevision(String node, long revision) {
            return new NodeStatus(
                    node,
                    false,
                    false,
                    0,
                    Optional.empty(),
                    Optional.empty(),
                    Observation.Status.NOT_REPORTED,
                    revision,
                    revision);
        }
    }

    /**
     * A hash of a node's state. Two nodes with different hashes for the same revision and base have diverged.
     *
     * @param revision the revision that was hashed
     * @param base the compaction revision at which the hash starts; only hashes with the same base are comparable
     * @param value the hash
     */
    record Digest(long revision, long base, long value) {}
}
