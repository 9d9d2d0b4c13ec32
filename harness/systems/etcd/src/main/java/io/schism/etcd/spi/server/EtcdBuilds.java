package io.schism.etcd.spi.server;

import io.schism.api.system.SystemOptions;
import io.schism.checkers.UsageException;

/** Selects a build of etcd. The provider of {@code --system etcd} implements it. Thread-safe. */
public interface EtcdBuilds {
    /**
     * Returns the build and the settings that the options select, without starting a member.
     *
     * @throws UsageException if the options are invalid
     */
    EtcdBuild build(SystemOptions options);
}
