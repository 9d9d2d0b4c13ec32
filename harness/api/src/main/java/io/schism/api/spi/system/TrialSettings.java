package io.schism.api.spi.system;

import io.schism.api.system.DatabaseProvider;
import java.util.Map;

/** A {@link DatabaseProvider} that sees the settings of a run before a Compose file is started for the first time. */
@FunctionalInterface
public interface TrialSettings {
    /**
     * Returns the provider that examines the file's servers as a run with these settings would use them.
     *
     * @throws io.schism.checkers.UsageException if a setting has no effect on servers that the user has configured
     */
    DatabaseProvider forTrial(Map<String, String> settings);
}
