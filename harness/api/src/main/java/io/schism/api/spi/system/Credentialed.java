package io.schism.api.spi.system;

import io.schism.api.system.DatabaseProvider;
import java.util.Map;

/** A {@link DatabaseProvider} that reads the credentials of the user's own cluster from environment variables. */
@FunctionalInterface
public interface Credentialed {
    /**
     * Returns a provider that reads these variables instead of those of the process.
     *
     * @throws io.schism.checkers.UsageException if a name is not one of the system's variables
     */
    DatabaseProvider withCredentials(Map<String, String> variables);
}
