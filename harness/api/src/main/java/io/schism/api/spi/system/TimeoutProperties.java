package io.schism.api.spi.system;

import java.util.List;
import java.util.Map;

/**
 * A {@link io.schism.api.system.DatabaseProvider} whose timeouts {@code tune} measures without a model, and states as
 * the system's operators write them. Its databases implement {@link io.schism.api.system.ElectionTimeout}.
 * Implementations must be thread-safe.
 */
public interface TimeoutProperties {
    /** Returns what the system calls its election timeout, such as {@code session timeout}. */
    String timeoutName();

    /** Returns the lines of a server's configuration file that give it the timeouts of these {@code --set} values. */
    List<String> timeoutProperties(Map<String, String> settings);
}
