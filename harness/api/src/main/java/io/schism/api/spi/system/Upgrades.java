package io.schism.api.spi.system;

import io.schism.api.environment.Environment;
import io.schism.api.spi.environment.Placement;
import io.schism.api.system.Database;
import io.schism.nemesis.control.UpgradeControl;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A {@link Database} that adds steps of its own to the fault {@code upgrade}. Nodes that run an image can be upgraded
 * without this interface; all others need it to install another binary.
 */
@FunctionalInterface
public interface Upgrades {
    /**
     * The setting that names the other build: an image if the nodes run one, and otherwise a value of {@code --binary}.
     * Every system accepts it, but only one that declares a parameter of this name gets to see it.
     */
    String TO = "upgrade-to";

    /**
     * Returns the steps for the cluster in this environment. Called before any node starts, so it must not contact one.
     */
    UpgradeControl.Steps upgrades(Environment environment, Placement placement);

    /** Returns the settings other than {@link #TO}, in their order. Nodes start alike, whatever they change to. */
    static Map<String, String> withoutTarget(Map<String, String> settings) {
        Map<String, String> others = new LinkedHashMap<>(settings);
        others.remove(TO);
        return others;
    }
}
