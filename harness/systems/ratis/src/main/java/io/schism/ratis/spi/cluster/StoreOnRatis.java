package io.schism.ratis.spi.cluster;

import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.SystemOptions;
import io.schism.checkers.UsageException;
import java.util.Map;

/** The system whose Ratis nodes run the built-in key-value store. Thread-safe. */
public interface StoreOnRatis extends DatabaseProvider {
    /**
     * Selects the build and the settings. Starts no process, so an incompatible build fails only in its nodes.
     *
     * @throws UsageException if an option is invalid
     */
    RatisCluster cluster(SystemOptions options);

    /** Returns the default of each server property that the Ratis on the class path declares, sorted by name. */
    Map<String, Object> declaredProperties();
}
