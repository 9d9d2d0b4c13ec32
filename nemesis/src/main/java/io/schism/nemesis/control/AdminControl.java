package io.schism.nemesis.control;

import java.util.Locale;
import java.util.Optional;

/** Runs administrative operations on running nodes. Thread-safe. */
public interface AdminControl {
    /** A maintenance operation. */
    enum Action {
        /** Discards old revisions. */
        COMPACT,
        /** Rewrites the database file. The node does not respond until it is done. */
        DEFRAGMENT,
        /** Takes a snapshot. */
        SNAPSHOT,
        /** Appends entries that change no data until every node has started a new log segment. */
        ROLL_LOG,
        /** Commits a membership change that leaves the members as they are. */
        RECONFIGURE;

        /** Returns the name of the fault variant that runs this action, such as {@code compact}. */
        public String id() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** Returns why the action is unsupported, with a hint, or empty if it is supported. Called before the run. */
    Optional<String> unsupportedReason(Action action);

    /**
     * Runs the action on a node.
     *
     * @return a description of the result, such as {@code "compacted up to revision 1204"}
     * @throws io.schism.nemesis.IndeterminateException if the node may have run the action, or may still be running it
     * @throws io.schism.nemesis.FaultException if the action failed
     */
    String perform(Action action, Node node);

    /**
     * Returns why leadership transfer is unsupported, with a hint, or empty if it is supported. Called before the run.
     */
    default Optional<String> transferUnsupportedReason() {
        return Optional.empty();
    }

    /**
     * Requests a leadership transfer to the given node. Does not wait for the node to become leader.
     *
     * @throws io.schism.nemesis.FaultException if the request failed
     */
    void transferLeadership(Node to);
}
