package io.schism.api.spi.system;

import io.schism.api.environment.Environment;
import io.schism.api.system.Database;
import io.schism.nemesis.control.SnapshotControl;

/**
 * A {@link Database} that can be backed up and restored. Enables the {@code restore} fault.
 *
 * @see Environment#provisioning
 */
@FunctionalInterface
public interface Snapshots {
    /**
     * Returns the control for the cluster in this environment. Called before any node starts, so it must not contact
     * one. The control itself reports the operations that are unsupported in this run.
     */
    SnapshotControl snapshots(Environment environment);
}
