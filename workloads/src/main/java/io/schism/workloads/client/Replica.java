package io.schism.workloads.client;

import io.schism.checkers.replica.Observation;
import java.util.Optional;

/** A look inside the one node a session is pinned to. Only {@link #place} goes through consensus. All throw {@link StoreException}. */
public interface Replica {
    /** How the node stands now. */
    Standing standing();

    /** The digest of the node's copy as it was at this position, or empty when the node is not there yet or no longer remembers. */
    Optional<Digest> digest(long position);

    /**
     * Where the node's copy is after exactly which log entry; empty when the two cannot be shown to belong together, and for systems whose
     * position is the log index itself. To be asked when no client writes any more.
     */
    default Optional<Place> place() {
        return Optional.empty();
    }

    /**
     * Where a copy is after a log entry.
     *
     * @param appliedIndex log index of the last entry applied
     * @param position where the copy is then, in the unit of {@link Replica#digest}
     */
    record Place(long appliedIndex, long position) {}

    /**
     * How a node stands.
     *
     * @param node its name
     * @param coherent whether term, vote and leads are of one moment, and the term is the one that a restart must not lose; otherwise they are hints
     * @param leads whether it leads in this term
     * @param term its current term
     * @param vote whom it voted for in that term; empty when nobody or when the system does not say
     * @param leader the leader it knows of
     * @param commitIndex last log index it knows to be committed; -1 when it does not say
     * @param appliedIndex last log index it has applied; may have been read after {@code commitIndex}
     * @param position where its copy is, in the unit that {@link Replica#digest} takes: the applied log index for Raft, the revision for etcd
     */
    record Standing(
            String node,
            boolean coherent,
            boolean leads,
            long term,
            Optional<String> vote,
            Optional<String> leader,
            long commitIndex,
            long appliedIndex,
            long position) {
        /** Of a node that tells nothing but how far its copy is. */
        public static Standing ofCopy(String node, long position) {
            return new Standing(
                    node,
                    false,
                    false,
                    0,
                    Optional.empty(),
                    Optional.empty(),
                    Observation.Standing.UNTOLD,
                    position,
                    position);
        }
    }

    /**
     * A digest. Two nodes whose digests of one position and one base differ hold different copies.
     *
     * @param position what it is the digest of
     * @param base what the digest begins at: etcd leaves out what was compacted away; only digests with equal bases can be compared
     * @param value the digest
     */
    record Digest(long position, long base, long value) {}
}
