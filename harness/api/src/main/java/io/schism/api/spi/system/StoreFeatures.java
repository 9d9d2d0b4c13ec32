package io.schism.api.spi.system;

import io.schism.api.system.Database;
import io.schism.workloads.client.RevisionedStore;
import java.util.Set;

/** A {@link Database} whose {@link RevisionedStore} supports optional requests. */
@FunctionalInterface
public interface StoreFeatures {
    /** Returns the features that workloads may use with this version and these settings. */
    Set<RevisionedStore.Feature> storeFeatures();

    /** Returns the database's features, or an empty set. */
    static Set<RevisionedStore.Feature> of(Database database) {
        return database instanceof StoreFeatures features ? features.storeFeatures() : Set.of();
    }
}
