package io.schism.api.spi.system;

import io.schism.api.environment.Environment;
import io.schism.api.system.Database;
import io.schism.nemesis.control.UpgradeControl;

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
