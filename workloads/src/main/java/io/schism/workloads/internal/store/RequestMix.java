package io.schism.workloads.internal.store;

/** The requests that a {@link StoreGenerator} sends. All mixes have the same checker. */
enum RequestMix {
    /** Every request that the store supports. */
    EVERYTHING(""),
    /** Puts, deletes and long-lived watches. */
    WATCH(""),
    /** The requests of Kubernetes API servers, on service accounts, which are the smallest objects. */
    KUBERNETES("/registry/serviceaccounts/default/"),
    /** Hundreds of leases that are kept alive through every node, and then revoked or left to expire. */
    LEASE("leased/"),
    /** A few short-lived leases, whose keys are listed and watched. */
    SERVICE_DISCOVERY("service/");

    /** The prefix of all keys. */
    final String prefix;

    RequestMix(String prefix) {
        this.prefix = prefix;
    }

    /** Returns whether the clients maintain {@link SharedLeases}, whose keep-alives set the pace. */
    boolean sharesLeases() {
        return this == LEASE || this == SERVICE_DISCOVERY;
    }
}
