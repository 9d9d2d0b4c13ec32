package io.schism.api.spi.environment;

/** Where an environment runs nodes. Environments are listed in this order, and the first one is the default. */
public enum Placement {
    /** In child processes of the harness, behind proxies. Supports {@code --keep-data}. */
    PROCESSES,
    /** In containers on this machine. Supports {@code --image}. */
    CONTAINERS,
    /** On other machines, one node on each. Requires {@code --hosts}. */
    HOSTS,
    /** Nowhere: the cluster is already running. Requires {@code --endpoints}, and allows no faults. */
    ENDPOINTS;

    /** Returns whether the nodes run on this machine, so that no option has to locate them. */
    public boolean onThisMachine() {
        return this == PROCESSES || this == CONTAINERS;
    }
}
