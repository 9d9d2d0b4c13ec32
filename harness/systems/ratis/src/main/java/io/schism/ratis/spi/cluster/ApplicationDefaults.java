package io.schism.ratis.spi.cluster;

import java.util.Map;
import java.util.OptionalInt;

/**
 * What Schism chooses for the servers of a user's application.
 *
 * @param settings values of {@link RatisSettings} by name, for those that the application's properties leave open
 * @param maxEntryMebibytes caps the application's limit on the size of an entry; empty to keep that limit
 */
public record ApplicationDefaults(Map<String, String> settings, OptionalInt maxEntryMebibytes) {
    public ApplicationDefaults {
        settings = Map.copyOf(settings);
    }
}
