package io.schism.nemesis.control;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Makes the names of nodes fail to resolve. Thread-safe. */
public interface NameControl {
    /** Returns why names cannot be hidden, with a hint, or empty if they can. Called before the run. */
    Optional<String> unsupportedReason();

    /**
     * Hides the names of these nodes from every node, whatever restarts or replaces it. A name that they
     * share with another container stays.
     *
     * @throws io.schism.nemesis.FaultException if that fails; any partial effect has been rolled back
     */
    HiddenNames hide(List<Node> nodes);

    /**
     * The names of a node as a peer sees them.
     *
     * @param missing those that do not exist, according to its resolver
     * @param others those that got an address, or no response
     */
    record Lookup(Node from, List<String> missing, List<String> others) {
        public Lookup {
            missing = List.copyOf(missing);
            others = List.copyOf(others);
        }
    }

    /** Names that do not resolve until this is closed. */
    interface HiddenNames extends AutoCloseable {
        /** Looks up the names of one of the nodes from a peer. */
        Lookup lookUp(Node node);

        /** Returns how many lookups of each node have failed so far, without those of {@link #lookUp}. */
        Map<Node, Long> failedLookups();

        /**
         * Lets the names resolve again, unless they are hidden twice. Idempotent.
         *
         * @throws io.schism.nemesis.FaultException if a peer still gets no address; the next call retries
         */
        @Override
        void close();
    }
}
