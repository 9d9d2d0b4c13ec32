package io.schism.ratis.spi.cluster;

import io.schism.api.spi.application.ApplicationProvider;
import io.schism.api.system.SystemOptions;
import io.schism.checkers.UsageException;
import java.util.List;
import java.util.Map;

/** A system whose Ratis nodes run a user's application. Thread-safe. */
public interface ApplicationOnRatis extends ApplicationProvider {
    /**
     * Selects the build and the settings. The options override the application's properties, and those the defaults.
     *
     * @throws UsageException if an option or a property is invalid
     */
    RatisCluster cluster(SystemOptions options, ApplicationDefaults defaults);

    /** Describes how such a cluster differs from the application's own servers, under these {@code --set} values. */
    List<String> deviations(Map<String, String> settings, ApplicationDefaults defaults);
}
