package io.schism.roles;

import java.io.Serializable;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** What instances do with etcd, and the rules for it. A role is immutable, and travels to the instances' JVMs. */
interface Role extends Serializable {
    /** Returns the name of the role, such as {@code lock}. */
    String name();

    /** Runs the user's code in the JVM of an instance. */
    void play(InstanceAgent self) throws Exception;

    /** Returns whether a valid run must have expired a lease. Otherwise, it must have interrupted a watch. */
    default boolean usesLeases() {
        return true;
    }

    /** Returns whether one instance at a time has the lock or leads. */
    default boolean hasOwner() {
        return false;
    }

    /** Returns the instance that has the lock or leads, which is the most interesting target. */
    default Optional<String> owner(RoleHistory history) {
        return Optional.empty();
    }

    /** Prepares etcd before the instances start. */
    default void setUp(RoleRun run) {}

    /** Makes a change that the target of an active fault must not miss. Called about twice per second. */
    default void disturb(RoleRun run, String target, boolean first) {}

    /** Waits, with {@link RoleRun#await}, until the instances work as they should without faults. */
    void awaitRecovery(RoleRun run);

    /** Returns a sentence about what followed a violation, which may take a few seconds to observe. */
    default Optional<String> aftermath(RoleRun run, RoleViolation violation) {
        return Optional.empty();
    }

    /** Checks the rules that must hold at all times. A pure function. */
    default Findings check(RoleHistory history, Duration grace) {
        return new Findings(Optional.empty(), List.of());
    }

    /**
     * The result of a check.
     *
     * @param limits one sentence for each case that no implementation of this design could have prevented
     */
    record Findings(Optional<RoleViolation> first, List<String> limits) {}
}
