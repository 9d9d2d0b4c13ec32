package io.schism.etcd.spi.server;

import io.schism.api.system.SystemOptions;
import io.schism.checkers.UsageException;
import java.util.List;
import java.util.Map;

/** Selects a build of etcd. The provider of {@code --system etcd} implements it. Thread-safe. */
public interface EtcdBuilds {
    /**
     * Returns the build and the settings that the options select, without starting a member.
     *
     * @throws UsageException if the options are invalid
     */
    EtcdBuild build(SystemOptions options);

    /**
     * Returns values to try for the flags and feature gates in a build's help, by name. It leaves out those for
     * addresses, files, TLS, discovery, tracing, log outputs and syncs. The build may reject some values.
     */
    Map<String, List<String>> flagValues(EtcdBuild build);
}
