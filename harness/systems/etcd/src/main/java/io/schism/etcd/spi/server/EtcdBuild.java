package io.schism.etcd.spi.server;

import io.schism.workloads.client.RevisionedStore.Feature;
import java.util.Map;
import java.util.Set;

/**
 * One etcd binary with one combination of settings.
 *
 * @param program the path of the binary, or its name on the PATH
 * @param description see {@link io.schism.api.system.Database#description}
 * @param storeFeatures see {@link io.schism.api.spi.system.StoreFeatures}
 */
public record EtcdBuild(
        String program, EtcdVersion version, Map<String, String> description, Set<Feature> storeFeatures) {}
