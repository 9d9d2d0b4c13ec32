package io.schism.lockstep.spi.engine.embedded;

import io.schism.lockstep.EmbeddedServers;

/** Where the embedded nodes of an episode get their classes. Native processes are not affected. */
public enum ClassLoading {
    /** From the loader of earlier episodes, which is fast, but keeps their static fields. */
    WARM,

    /** From new loaders, as many as the system's {@link io.schism.lockstep.NodeIsolation} requires. */
    FRESH;

    /** Returns whether each start of a node gets a loader of its own. */
    public boolean isolates(EmbeddedServers servers) {
        return switch (servers.isolation()) {
            case ALWAYS -> true;
            case ON_FAILURE -> this == FRESH;
            case NEVER -> false;
        };
    }
}
