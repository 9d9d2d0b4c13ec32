package io.schism.lockstep;

import io.schism.api.system.DatabaseProvider;
import java.util.Optional;

/**
 * Adds lock-step to a system from a separate module, so that the system itself does not depend on lock-step.
 *
 * <p>List the class in {@code META-INF/services/io.schism.lockstep.LockStepProvider}. It must be public, have a
 * no-argument constructor, and be visible to the class loader of the system's provider.
 */
public interface LockStepProvider {
    /** Returns how the system runs in lock-step, or empty if this driver is for another system. Starts nothing. */
    Optional<LockStep> forSystem(DatabaseProvider system);
}
