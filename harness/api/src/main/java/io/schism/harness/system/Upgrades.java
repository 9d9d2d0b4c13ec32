package io.schism.harness.system;

import io.schism.harness.environment.Environment;
import io.schism.nemesis.target.UpgradeControl;

/**
 * A {@link Database} whose nodes can restart with another version. Enables the {@code upgrade} fault.
 *
 * @see Environment#provisioning
 */
@FunctionalInterface
public interface Upgrades {
    /**
     * Returns the control for the cluster in this environment. Called before any node starts, so it must not contact
     * one. The control itself reports the operations that are unsupported in this run.
     */
    UpgradeControl upgrades(Environment environment);
}
