package io.schism.nemesis.control;

import java.util.Optional;

/** The two builds between which the nodes of a run can change. Thread-safe. */
public interface UpgradeControl {
    /** One of the two builds. */
    enum Build {
        /** The build with which the run starts. */
        INITIAL,
        /** The build that the user has named as the target. */
        TARGET;

        public Build other() {
            return this == INITIAL ? TARGET : INITIAL;
        }
    }

    /** Returns why the nodes cannot change to the target, with a hint, or empty if they can. Called before the run. */
    Optional<String> unsupportedReason();

    /** Returns what messages call a build: its version, or else its image. */
    String name(Build build);

    /** Returns the image of the target if a change replaces containers, or empty if it installs a binary. */
    Optional<String> targetImage();

    /** Returns what the system adds to a change. */
    Steps steps();

    /**
     * What is particular to one system in a change of builds. Containers need none of it. A change calls {@link
     * #prepare}, {@link #install} for each node, and {@link #conclude}, and only one is in progress at a time.
     */
    interface Steps {
        /** The steps of a system that adds nothing. */
        Steps NONE = new Steps() {};

        /** Returns why the system cannot change to the target, with a hint, or empty if it can. */
        default Optional<String> unsupportedReason() {
            return Optional.empty();
        }

        /** Returns why the running cluster cannot change to a build now, or empty if it can. */
        default Optional<String> obstacle(Build build) {
            return Optional.empty();
        }

        /** Returns the version of a build, or empty if it is unknown. */
        default Optional<String> version(Build build) {
            return Optional.empty();
        }

        /** Returns the version that a running node reports, or empty if it reports none. */
        default Optional<String> reportedVersion(Node node) {
            return Optional.empty();
        }

        /**
         * Prepares a healthy cluster for nodes of another build.
         *
         * @throws io.schism.nemesis.FaultException if that fails, after undoing it; the call can be retried
         */
        default void prepare(Build build) {}

        /** Selects the build with which a node starts next. The node keeps its data. */
        default void install(Node node, Build build) {}

        /** Selects the build of the nodes that other faults add from now on. */
        default void installOnAddedNodes(Build build) {}

        /**
         * Undoes {@link #prepare}, after the last node has changed or before the first one changes back. In the first
         * case, also waits for what the cluster then does by itself, such as migrating its data. Idempotent.
         *
         * @throws io.schism.nemesis.FaultException if that fails; the call can be retried
         */
        default void conclude() {}
    }
}
