package io.schism.results.spi.run;

import java.util.List;
import java.util.Locale;

/**
 * The likely cause of a violation. Immutable.
 *
 * @param rule the rule that identified the cause
 * @param description the observed events in chronological order; contains no speculation
 * @param from the time of the first event, in nanoseconds since the start of the run
 * @param nodes the nodes that misbehaved, if they differ from the one that responded
 */
public record Cause(Rule rule, String description, long from, List<String> nodes) {
    /** The rules that identify a cause. Each recognizes one pattern of events. */
    public enum Rule {
        /** A majority of nodes lost unsynced writes in a power failure. */
        POWER_LOSS,
        /** Nodes lost a data directory that their deployment does not keep; see {@link DataLoss}. */
        DATA_NOT_KEPT,
        /** A node served a read from local state, as it was configured to. */
        LOCAL_READ,
        /** A stale leader served a read from its own state. */
        STALE_LEADER,
        /** A client kept using a lock after another client had acquired it. */
        LOST_LOCK,
        /** A former leader revoked leases that had expired by its clock while it was partitioned. */
        LEASES_AFTER_PARTITION,
        /** A former leader revoked leases that had expired by its clock while it was paused or starved. */
        LEASES_AFTER_PAUSE,
        /** A former leader revoked leases that had expired by its clock while it waited for its disk. */
        LEASES_AFTER_DISK_STALL;

        /** Returns the id, such as {@code power-loss}. */
        public String id() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        /** Returns whether this rule explains only stale reads. */
        public boolean impliesStaleRead() {
            return this == LOCAL_READ || this == STALE_LEADER;
        }
    }

    public Cause {
        nodes = List.copyOf(nodes);
    }

    /** Creates a cause in which only the node that responded misbehaved. */
    public Cause(Rule rule, String description, long from) {
        this(rule, description, from, List.of());
    }
}
