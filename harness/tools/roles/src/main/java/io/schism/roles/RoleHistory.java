package io.schism.roles;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What the instances have reported, and what etcd has shown. Times are nanoseconds since the start of the run.
 * Immutable.
 *
 * @param reports in chronological order, without heartbeats
 * @param keys the keys with leases, in the order of their creation
 * @param faults the injected faults; one that is active ends at {@link #OPEN}
 * @param stalls when an instance or the harness did not run, because of a pause or an overloaded machine
 * @param until the time up to which the history is complete; checks must not conclude anything about later times
 */
record RoleHistory(List<Report> reports, List<LeasedKey> keys, List<Period> faults, List<Period> stalls, long until) {
    /** The end of something that has not ended. */
    static final long OPEN = Long.MAX_VALUE / 2;

    /** How much later than an instance the harness may learn of a change in etcd. */
    static final long LAG = Duration.ofSeconds(1).toNanos();

    /** The subject of a period that concerns every instance. */
    static final String ALL = "";

    enum Kind {
        /** A JVM has started. The text is its ID. */
        STARTED,
        /** The user's code has returned from its set-up. */
        READY,
        /** A JVM was killed, or has exited. */
        ENDED,
        HEARTBEAT,
        ACQUIRED,
        RELEASING,
        /** The library has notified the holder of a loss. */
        LOST,
        WORKED,
        /** The result of a lookup, whenever it changes. */
        LISTED,
        RECEIVED,
        /** The harness has written a value. */
        WRITTEN,
        /** The harness has compacted etcd while the instance could not connect. */
        COMPACTED
    }

    record Report(Kind kind, String instance, long time, String text) {}

    /**
     * One life of a key with a lease.
     *
     * @param owner the instance that uses the lease, if that is known
     * @param leaseEnded whether the lease had ended when the key was deleted
     */
    record LeasedKey(
            String key, Optional<String> owner, Duration ttl, long created, long deleted, boolean leaseEnded) {}

    record Period(String instance, long from, long to) {
        boolean concerns(String other) {
            return instance.equals(ALL) || instance.equals(other);
        }
    }

    RoleHistory {
        reports =
                reports.stream().sorted(Comparator.comparingLong(Report::time)).toList();
        keys = List.copyOf(keys);
        faults = List.copyOf(faults);
        stalls = stalls.stream().sorted(Comparator.comparingLong(Period::from)).toList();
    }

    Stream<Report> reports(Kind kind) {
        return reports.stream().filter(report -> report.kind() == kind);
    }

    /** Returns the last report of a kind from the current JVM of an instance. */
    Optional<Report> latest(String instance, Kind kind) {
        return reports.stream()
                .filter(report -> report.instance().equals(instance))
                .filter(report -> report.kind() == kind || report.kind() == Kind.ENDED)
                .reduce((earlier, later) -> later)
                .filter(report -> report.kind() == kind);
    }

    List<LeasedKey> keysOf(String instance) {
        return keys.stream()
                .filter(key -> key.owner().equals(Optional.of(instance)))
                .toList();
    }

    /** Returns a clause about the key that heads a queue of waiting instances; empty if there is no key. */
    String describeOldestKey() {
        return keys.stream()
                .filter(key -> key.deleted() == OPEN)
                .findFirst()
                .map(key -> ", and the oldest key in etcd was " + key.key()
                        + key.owner().map(owner -> " of " + owner).orElse(""))
                .orElse("");
    }

    /** Returns when a grace period ends that does not run while the harness or one of the instances is stalled. */
    long deadline(long start, Duration grace, String... instances) {
        long deadline = start + grace.toNanos();
        long counted = start;
        for (Period stall : stalls) {
            if (stall.from() < deadline
                    && stall.to() > counted
                    && Stream.of(instances).anyMatch(stall::concerns)) {
                deadline += stall.to() - Math.max(stall.from(), counted);
                counted = stall.to();
            }
        }
        return deadline;
    }

    /** Returns by when the harness must have seen a change in etcd that an instance saw at a time. */
    long seenBy(long time) {
        return deadline(time, Duration.ofNanos(LAG), ALL);
    }

    /**
     * Returns whether a fault, or a stall of a third of the TTL, can have made a key's lease expire. A client may
     * reconnect well after a fault.
     */
    boolean explainsExpiry(LeasedKey key) {
        long from = key.deleted() - 2 * key.ttl().toNanos() - LAG;
        return key.leaseEnded()
                && Stream.concat(
                                faults.stream(),
                                stalls.stream()
                                        .filter(stall -> 3 * (stall.to() - stall.from())
                                                >= key.ttl().toNanos()))
                        .anyMatch(period -> period.concerns(key.owner().orElse(ALL))
                                && period.from() < key.deleted()
                                && period.to() > from);
    }
}
