package io.schism.api.spi.system;

import io.schism.api.environment.Endpoint;
import io.schism.api.system.Database;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.Lifecycle;
import io.schism.api.system.SystemOptions;
import io.schism.checkers.UsageException;
import java.util.List;

/**
 * A {@link DatabaseProvider} that can test a running cluster, given with {@code --endpoints}. Such a cluster has other
 * users, so the database must confine its clients to data of their own, remove that data in {@link Lifecycle#finish}
 * or say that it remains, and send no administrative requests.
 */
@FunctionalInterface
public interface Attachable {
    /**
     * Creates the database of one run. May query the cluster, but does not change it.
     *
     * @param endpoints one for each node, in order
     * @param rate the operations per second that the workload sends; positive
     * @throws UsageException if the workload or a setting is unsafe or cannot be checked on a shared cluster
     * @throws io.schism.api.environment.EnvironmentException if the cluster is unreachable or denies access
     */
    Database attach(SystemOptions options, List<Endpoint> endpoints, double rate);
}
