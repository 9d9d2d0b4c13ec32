package io.schism.api.spi.system;

import io.schism.api.environment.Environment;
import io.schism.api.system.Database;
import io.schism.nemesis.family.Controls;

/**
 * A {@link Database} that contributes its own controls, the interfaces through which faults act on a cluster. Use it
 * for a component that only this system has, together with a {@link io.schism.nemesis.catalog.FaultProvider} whose
 * faults require the control.
 */
@FunctionalInterface
public interface FaultControls {
    /**
     * Adds controls to those of the environment. A control replaces the environment's control of the same type; for
     * example, a system with a simulated network adds its own {@link io.schism.nemesis.control.NetworkControl}. Called
     * before any node starts.
     */
    void addControls(Environment environment, Controls.Builder controls);
}
