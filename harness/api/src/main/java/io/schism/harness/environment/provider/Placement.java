package io.schism.harness.environment.provider;

/** Where an environment runs nodes. Environments are listed in this order, and the first one is the default. */
public enum Placement {
    /** In child processes of the harness, behind proxies. Supports {@code --keep-data}. */
    PROCESSES,
    /** In containers on this machine. Supports {@code --image}. */
    CONTAINERS,
    /** On other machines, one node on each. Requires {@code --hosts}. */
    HOSTS
}
