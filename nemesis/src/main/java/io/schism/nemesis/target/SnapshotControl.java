package io.schism.nemesis.target;

import java.util.Optional;

/** Saves snapshots of the system and restores nodes from them. Thread-safe. */
public interface SnapshotControl {
    /** Returns why restoring is unsupported, with a hint, or empty if it is supported. Called before the run. */
    Optional<String> refusal();

    /** Returns why a restore cannot bump the revision, with a hint, or empty if it can. Called before the run. */
    default Optional<String> aheadRefusal() {
        return Optional.of("this system cannot bump the revision on restore");
    }

    /**
     * Returns the current revision according to a majority. The revision increases with every write.
     *
     * @throws io.schism.nemesis.FaultException if no majority responds
     */
    long position();

    /**
     * Saves a snapshot from a node that can reach a majority.
     *
     * @throws io.schism.nemesis.FaultException if there is no such node
     */
    Saved save();

    /**
     * Stages the snapshot next to the data of a node, which may be running. All error-prone work happens here, before
     * any data is destroyed.
     *
     * @param ahead the amount to bump the revision by, so that clients notice that their revisions are gone; 0 for none
     * @throws io.schism.nemesis.FaultException on failure, leaving the node's data unchanged
     */
    void stage(Saved saved, Node node, long ahead);

    /**
     * Replaces a dead node's data with the staged snapshot. Restore all nodes before starting any of them.
     *
     * @param ahead the revision bump that was passed to {@link #stage}
     * @throws io.schism.nemesis.FaultException if the data could not be replaced
     */
    void putBack(Saved saved, Node dead, long ahead);

    /** A snapshot that is kept until closed. */
    interface Saved extends AutoCloseable {
        /** Returns a revision up to which the snapshot contains all writes. */
        long position();

        /** Deletes the snapshot. */
        @Override
        void close();
    }
}
