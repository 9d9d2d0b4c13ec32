package io.schism.api.spi.system;

import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.SettingSpace;
import java.util.Map;

/**
 * A {@link DatabaseProvider} whose settings vary with the seed. List only values that the system documents as safe,
 * because a failure under them counts against it. The user's {@code --set} overrides whatever is drawn.
 */
public interface VariedSettings {

    /**
     * Returns the settings that each local run with {@code --faults targeted} or {@code crash-point} draws from. None
     * by default.
     *
     * @param explicit the user's {@code --set} values, with which every draw must be compatible
     */
    default SettingSpace realTimeSettings(Map<String, String> explicit) {
        return SettingSpace.EMPTY;
    }

    /**
     * Returns the defaults of the software itself, for the settings whose default in Schism works around a known bug.
     * A failure that needs one of these values can hurt a cluster that has changed nothing. None by default.
     */
    default Map<String, String> upstreamDefaults() {
        return Map.of();
    }

    /** Returns the provider's implementation, or one that varies nothing. */
    static VariedSettings of(DatabaseProvider provider) {
        return provider instanceof VariedSettings varied ? varied : new VariedSettings() {};
    }
}
