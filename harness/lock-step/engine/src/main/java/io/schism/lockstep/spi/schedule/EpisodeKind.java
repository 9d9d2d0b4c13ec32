package io.schism.lockstep.spi.schedule;

/**
 * What the clients of an episode send, and how its clocks relate. Immutable.
 *
 * @param sharedClock whether all nodes follow one clock, instead of clocks that drift without bound
 */
public record EpisodeKind(EpisodeWorkload workload, boolean sharedClock) {
    /** The kind of a schedule that names none. */
    public static final EpisodeKind DEFAULT = new EpisodeKind(EpisodeWorkload.APPEND, false);

    /** Returns whether the workload is {@code store}. */
    public boolean store() {
        return workload == EpisodeWorkload.STORE;
    }

    /** Returns whether the nodes run a user's state machine. */
    public boolean application() {
        return workload == EpisodeWorkload.APPLICATION;
    }
}
