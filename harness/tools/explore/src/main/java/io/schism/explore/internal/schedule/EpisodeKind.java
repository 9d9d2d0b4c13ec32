package io.schism.explore.internal.schedule;

/**
 * What the clients of an episode send, and how its clocks relate. Immutable.
 *
 * @param store whether it runs the {@code store} workload instead of {@code list-append}
 * @param sharedClock whether all nodes follow one clock, instead of clocks that drift without bound
 */
public record EpisodeKind(boolean store, boolean sharedClock) {
    /** The name of the workload that appends to one list. */
    public static final String LIST_APPEND = "list-append";

    /** The name of the workload with transactions, watches and leases. */
    public static final String STORE = "store";

    /** The kind of a schedule that names none. */
    public static final EpisodeKind DEFAULT = new EpisodeKind(false, false);

    /** Returns the name of the workload. */
    public String workload() {
        return store ? STORE : LIST_APPEND;
    }
}
