package io.schism.core.internal.coverage;

import io.schism.checkers.history.Effect;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.checkers.spi.history.OperationKind;
import io.schism.checkers.spi.history.Restores;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.spi.Coverage;
import io.schism.results.spi.cluster.Diagram.Span;
import io.schism.results.spi.cluster.Roles;
import io.schism.results.spi.cluster.Roles.LeaderInterval;
import io.schism.results.spi.run.RecordedCall.Ending;
import io.schism.results.spi.run.RunInfo;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Counts how often each {@link Coverage} condition occurred in a run. An occurrence counts only if the recorded data
 * proves that it happened.
 */
final class CoverageCounter {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    /** The number of leases and of partitions that a {@link Tally} remembers. */
    private static final int MAX_REMEMBERED = 2_000;

    private final RunInfo info;
    private final ClusterEvents events;
    /** All injected faults. Includes unverified faults, because those may still have stopped a node. */
    private final List<FaultPeriod> begun;

    private final List<FaultPeriod> faults;
    private final List<FaultPeriod> kills;
    private final Roles roles;
    private final List<Leadership> leadership;

    /** The counts of the calls so far, and what later calls are compared with. */
    static final class Tally {
        private final Map<Coverage, Long> counts = new EnumMap<>(Coverage.class);
        /** The time at which each lease was granted, or {@link Long#MAX_VALUE} once the lease has been counted. */
        private final Map<Object, Long> granted = new LinkedHashMap<>();
        /** The end of the first write that an isolated node missed. */
        private final Map<Isolation, Long> firstMissedWrite = new LinkedHashMap<>();
        /** The threads whose watch is established, and of those the threads whose watch is interrupted. */
        private final Set<Integer> established = new HashSet<>();

        private final Set<Integer> interrupted = new HashSet<>();

        Tally copy() {
            Tally copy = new Tally();
            copy.counts.putAll(counts);
            copy.granted.putAll(granted);
            copy.firstMissedWrite.putAll(firstMissedWrite);
            copy.established.addAll(established);
            copy.interrupted.addAll(interrupted);
            return copy;
        }

        private void add(Coverage item, long count) {
            counts.merge(item, count, Long::sum);
        }

        private long get(Coverage item) {
            return counts.getOrDefault(item, 0L);
        }

        private void forgetOldest() {
            for (Map<?, Long> map : List.<Map<?, Long>>of(granted, firstMissedWrite)) {
                while (map.size() > MAX_REMEMBERED) {
                    map.remove(map.keySet().iterator().next());
                }
            }
        }
    }

    private record Isolation(long fault, String node) {}

    /**
     * Indexes the events.
     *
     * @param end the time of the latest operation, in nanoseconds
     */
    CoverageCounter(RunInfo info, ClusterEvents events, long end) {
        this.info = info;
        this.events = events;
        this.begun =
                events.faults().stream().filter(fault -> fault.begun() != null).toList();
        this.faults = begun.stream().filter(FaultPeriod::verified).toList();
        this.kills = faults.stream().filter(CoverageCounter::kills).toList();
        this.roles = Roles.of(info.nodes(), events.roles(), begun, Restores.among(begun), end);
        this.leadership = roles.leaderIntervals().stream().map(this::leadership).toList();
    }

    /** Adds calls to the tally. They must be in order of completion, and follow those that it already has. */
    void count(List<CoveredCall> calls, Tally tally) {
        // Skip local (serializable) reads: they are allowed to be stale, so they cannot reveal a bug at a stale leader
        // or an isolated node.
        List<CoveredCall> reads = calls.stream()
                .filter(call -> call.kind() == OperationKind.READ && call.sent() && !call.local())
                .toList();
        List<CoveredCall> writes = calls.stream()
                .filter(call -> call.kind() == OperationKind.WRITE && call.attempted())
                .toList();
        tally.add(Coverage.STALE_LEADER_READ, readsAtStaleLeader(reads));
        tally.add(Coverage.WRITE_IN_FLIGHT, writesAtChangeOfLeader(writes));
        tally.add(Coverage.ISOLATED_NODE_READ, readsAtIsolatedNode(reads, writes, tally));
        tally.add(Coverage.WRITE_BEFORE_POWER_FAILURE, writesBeforePowerFailure(writes));
        if (calls.stream().anyMatch(call -> call.f().equals("grant") || call.lease() != null)) {
            tally.add(Coverage.LEASE_ACROSS_LEADERS, leasesOlderThanLeader(calls, tally));
        }
        if (calls.stream().anyMatch(CoveredCall::isWatch)) {
            tally.add(Coverage.WATCH_RESUMED, watchesResumed(calls, tally));
        }
        tally.add(Coverage.RESPONSE_AFTER_RESTART, responsesAfter(calls, CoverageCounter::kills));
        tally.add(Coverage.RESPONSE_AFTER_PAUSE, responsesAfter(calls, fault -> fault.has(Effect.SUSPENDS)));
        tally.add(Coverage.WRITE_WITHOUT_QUORUM, writesWithoutMajority(writes));
        tally.add(
                Coverage.INDETERMINATE_WRITE,
                writes.stream()
                        .filter(write -> write.ending() == Ending.INDETERMINATE)
                        .count());
        tally.add(
                Coverage.COMPACTION,
                calls.stream()
                        .filter(call -> call.f().equals("compact") && call.ok())
                        .count());
        tally.forgetOldest();
    }

    /**
     * Returns how often each condition occurred, given the tally of all calls. The count is null if this run lacks the
     * data to detect the condition, or has only one node and the condition takes several. Conditions that need leases
     * or watches are omitted if the workload used none.
     */
    Map<Coverage, @Nullable Long> counts(Tally tally) {
        boolean peers = info.nodes().size() != 1;
        boolean leaders = peers && !events.roles().isEmpty();
        boolean nodes = info.hasPinnedClients();
        Map<Coverage, @Nullable Long> counts = new EnumMap<>(Coverage.class);
        BiConsumer<Coverage, Boolean> fromTally =
                (item, observable) -> counts.put(item, countIfObservable(observable, () -> tally.get(item)));
        fromTally.accept(Coverage.STALE_LEADER_READ, leaders && nodes);
        fromTally.accept(Coverage.WRITE_IN_FLIGHT, leaders);
        fromTally.accept(Coverage.ISOLATED_NODE_READ, peers && nodes);
        fromTally.accept(Coverage.WRITE_BEFORE_POWER_FAILURE, true);
        if (tally.counts.containsKey(Coverage.LEASE_ACROSS_LEADERS)) {
            fromTally.accept(Coverage.LEASE_ACROSS_LEADERS, leaders);
        }
        if (tally.counts.containsKey(Coverage.WATCH_RESUMED)) {
            fromTally.accept(Coverage.WATCH_RESUMED, nodes);
        }
        fromTally.accept(Coverage.RESPONSE_AFTER_RESTART, nodes);
        fromTally.accept(Coverage.RESPONSE_AFTER_PAUSE, nodes);
        fromTally.accept(Coverage.WRITE_WITHOUT_QUORUM, true);
        fromTally.accept(Coverage.INDETERMINATE_WRITE, true);
        counts.put(Coverage.SNAPSHOT_INSTALLED, events.snapshots());
        counts.put(Coverage.MEMBERSHIP_CHANGE, countFaults(Effect.CHANGES_MEMBERS));
        counts.put(
                Coverage.LEADER_CHANGE,
                countIfObservable(leaders, () -> changes().size()));
        counts.put(
                Coverage.STALE_LEADER,
                countIfObservable(leaders, () -> staleLeaders().size()));
        counts.put(Coverage.CLOSE_ELECTION, countIfObservable(leaders, this::closeElections));
        counts.put(Coverage.FULL_CLUSTER_STOP, fullClusterStops());
        counts.put(Coverage.COMPACTION, tally.get(Coverage.COMPACTION) + countFaults(Effect.COMPACTS));
        counts.put(Coverage.CLOCK_FAULT, countFaults(Effect.SKEWS_CLOCK));
        counts.put(Coverage.DISK_FAULT, countFaults(Effect.FAILS_IO, Effect.STALLS_DISK));
        counts.put(Coverage.PACKET_FAULT, countFaults(Effect.IMPAIRS_PACKETS));
        counts.put(Coverage.NODE_WIPED, countFaults(Effect.WIPES));
        counts.put(
                Coverage.VERSION_CHANGE,
                faults.stream()
                        .filter(fault -> fault.family().equals(FaultPeriod.UPGRADE))
                        .count());
        counts.put(Coverage.SNAPSHOT_RESTORE, countFaults(Effect.RESTORES_SNAPSHOT));
        return counts;
    }

    private static @Nullable Long countIfObservable(boolean visible, LongSupplier rule) {
        return visible ? (Long) rule.getAsLong() : null;
    }

    private long countFaults(Effect... effects) {
        return faults.stream().filter(fault -> fault.has(effects)).count();
    }

    private String nodeOf(CoveredCall call) {
        return info.nodeOf(call.process());
    }

    private static boolean kills(FaultPeriod fault) {
        return fault.has(Effect.KILLS, Effect.RESTARTS);
    }

    private static long healed(FaultPeriod fault) {
        return fault.endOr(Long.MAX_VALUE);
    }

    private static boolean isActive(FaultPeriod fault, long time) {
        return fault.overlaps(time, time);
    }

    /**
     * A period of leadership.
     *
     * @param until the time at which the leader stepped down or may have died
     * @param steppedDown whether it stepped down, which shows that it was running at that time
     */
    private record Leadership(LeaderInterval reign, long until, boolean steppedDown) {}

    private Leadership leadership(LeaderInterval reign) {
        Span span = reign.span();
        long death = begun.stream()
                .filter(fault -> fault.down().contains(reign.node()) && Roles.mayEnd(fault, span.from()))
                .mapToLong(FaultPeriod::from)
                .min()
                .orElse(Long.MAX_VALUE);
        return new Leadership(
                reign,
                Math.min(span.to(), death),
                death > span.to() && roles.of(reign.node()).stream().anyMatch(next -> next.since() == span.to()));
    }

    /** The time from the end of one node's leadership to the election of another node. */
    private record Change(long from, long to) {}

    private List<Change> changes() {
        List<Change> changes = new ArrayList<>();
        for (int i = 1; i < leadership.size(); i++) {
            long next = leadership.get(i).reign().span().from();
            if (!leadership
                    .get(i)
                    .reign()
                    .node()
                    .equals(leadership.get(i - 1).reign().node())) {
                changes.add(new Change(Math.min(leadership.get(i - 1).until(), next), next));
            }
        }
        return changes;
    }

    /** Counts the elections that were won within 3 s of the previous one. The first election precedes the workload. */
    private long closeElections() {
        long[] elected = leadership.stream()
                .mapToLong(leader -> leader.reign().span().from())
                .skip(1)
                .toArray();
        return IntStream.range(1, elected.length)
                .filter(i -> elected[i] - elected[i - 1] <= 3 * SECOND)
                .count();
    }

    /**
     * A leader that was superseded while it still considered itself leader. {@code from} is the time at which another
     * node became leader of a later term.
     */
    private record StaleLeader(Leadership leadership, long from) {}

    private List<StaleLeader> staleLeaders() {
        List<StaleLeader> staleLeaders = new ArrayList<>();
        for (Leadership old : leadership) {
            roles.successorOf(old.reign().span())
                    .map(next -> next.span().from())
                    .filter(from -> from < old.until())
                    .ifPresent(from -> staleLeaders.add(new StaleLeader(old, from)));
        }
        return staleLeaders;
    }

    /**
     * Counts reads at a stale leader. This includes reads pending at a paused leader, which receives them when it
     * resumes, before it steps down.
     */
    private long readsAtStaleLeader(List<CoveredCall> reads) {
        List<StaleLeader> staleLeaders = staleLeaders();
        return reads.stream()
                .filter(read -> staleLeaders.stream()
                        .anyMatch(old -> nodeOf(read)
                                        .equals(old.leadership().reign().node())
                                && read.start() < old.leadership().until()
                                && read.end() > old.from()
                                && ((old.leadership().steppedDown()
                                                && read.openAt(old.leadership().until()))
                                        || !stopped(read))
                                && !partitionedFromClients(read)))
                .count();
    }

    /** Returns whether the call's node may have been down at any time while the call was open. */
    private boolean stopped(CoveredCall call) {
        String node = nodeOf(call);
        return begun.stream()
                .anyMatch(fault ->
                        fault.down().contains(node) && fault.from() < call.end() && healed(fault) > call.start());
    }

    /** Returns whether the call's node was partitioned from the clients when the call was sent. */
    private boolean partitionedFromClients(CoveredCall call) {
        String node = nodeOf(call);
        return begun.stream().anyMatch(fault -> fault.cuts(Node.CLIENTS.name(), node) && isActive(fault, call.start()));
    }

    /** Counts the writes that were open at the instant a leader stepped down, died or was superseded. */
    private long writesAtChangeOfLeader(List<CoveredCall> writes) {
        List<Change> changes = changes();
        return writes.stream()
                .filter(write -> write.ending() != Ending.UNAVAILABLE) // no node accepted it
                .filter(write -> changes.stream().anyMatch(change -> write.openAt(change.from())))
                .count();
    }

    /**
     * Counts reads at a node whose inbound peer links are all cut, sent after another node acknowledged a write that
     * the isolated node cannot have received.
     */
    private long readsAtIsolatedNode(List<CoveredCall> reads, List<CoveredCall> writes, Tally tally) {
        Set<CoveredCall> found = Collections.newSetFromMap(new IdentityHashMap<>()); // partitions can overlap
        for (FaultPeriod fault : faults) {
            if (!fault.has(Effect.CUTS_LINKS)) {
                continue; // flapping links let some traffic through
            }
            for (String node : info.nodes()) {
                List<String> others = info.nodes().stream()
                        .filter(other -> !other.equals(node))
                        .toList();
                if (others.isEmpty() || !others.stream().allMatch(other -> fault.cuts(other, node))) {
                    continue;
                }
                long first = writes.stream()
                        .filter(write -> write.start() > fault.start() && write.ok())
                        .filter(write -> !nodeOf(write).equals(node))
                        .mapToLong(CoveredCall::end)
                        .min()
                        .orElse(Long.MAX_VALUE);
                long newer = tally.firstMissedWrite.merge(new Isolation(fault.id(), node), first, Math::min);
                reads.stream()
                        .filter(read -> read.start() > newer
                                && read.start() < healed(fault)
                                && nodeOf(read).equals(node)
                                && !partitionedFromClients(read)
                                && !stopped(read))
                        .forEach(found::add);
            }
        }
        return found.size();
    }

    /** Counts writes acknowledged just before a power failure or during its injection, when fsync is blocked. */
    private long writesBeforePowerFailure(List<CoveredCall> writes) {
        List<FaultPeriod> failures = faults.stream()
                .filter(fault -> fault.has(Effect.LOSES_UNSYNCED))
                .toList();
        return writes.stream()
                .filter(write -> write.ok()
                        && failures.stream()
                                .anyMatch(fault -> write.end() > fault.from() - SECOND && write.end() < fault.start()))
                .count();
    }

    /** Counts leases that were renewed under a different leader from the one that granted them. */
    private long leasesOlderThanLeader(List<CoveredCall> calls, Tally tally) {
        List<Change> changes = changes();
        long older = 0;
        for (CoveredCall call : calls) {
            Object lease = call.lease();
            if (lease == null) {
                continue;
            }
            Long since = tally.granted.get(lease);
            if (since != null && since == Long.MAX_VALUE) {
                continue;
            }
            if (call.f().equals("grant")) {
                tally.granted.put(lease, call.end());
            } else if (since != null
                    && changes.stream().anyMatch(change -> since < change.from() && call.start() > change.to())) {
                tally.granted.put(lease, Long.MAX_VALUE);
                older++;
            }
        }
        return older;
    }

    /**
     * Counts watches that delivered events again after their node was unavailable. A watch that restarts because its
     * revision was compacted does not count.
     */
    private long watchesResumed(List<CoveredCall> calls, Tally tally) {
        long resumed = 0;
        for (CoveredCall call : calls) {
            if (!call.isWatch()) {
                continue;
            }
            int thread = call.process() % Math.max(1, info.concurrency());
            if (call.ok()) {
                tally.established.add(thread);
                resumed += call.deliveredEvents() && tally.interrupted.remove(thread) ? 1 : 0;
            } else if (call.ending().served()) {
                tally.established.remove(thread);
                tally.interrupted.remove(thread);
            } else if (tally.established.contains(thread)) {
                tally.interrupted.add(thread);
            }
        }
        return resumed;
    }

    /**
     * Counts the reads and writes that a node served within 1 s of resuming or restarting after a fault that matches
     * {@code stop}.
     */
    private long responsesAfter(List<CoveredCall> calls, Predicate<FaultPeriod> stop) {
        List<FaultPeriod> stops = faults.stream().filter(stop).toList();
        return calls.stream()
                .filter(call -> call.served() && call.kind() != OperationKind.BOOKKEEPING)
                .filter(call -> stops.stream()
                        .anyMatch(fault -> call.end() > resumed(fault)
                                && call.end() - resumed(fault) < SECOND
                                && fault.down().contains(nodeOf(call))))
                .count();
    }

    private static long resumed(FaultPeriod fault) {
        return fault.has(Effect.RESTARTS) ? fault.start() : healed(fault);
    }

    /** Returns the nodes whose process is dead at the given time. */
    private Set<String> dead(long time) {
        Set<String> dead = new HashSet<>();
        for (FaultPeriod fault : kills) {
            if (fault.start() <= time && time <= resumed(fault)) {
                dead.addAll(fault.down());
            }
        }
        return dead;
    }

    /** Counts how often the whole cluster went down, that is, how often the last running node died. */
    private long fullClusterStops() {
        return kills.stream()
                .mapToLong(FaultPeriod::start)
                .distinct()
                .filter(time ->
                        dead(time).containsAll(info.nodes()) && !dead(time - 1).containsAll(info.nodes()))
                .count();
    }

    private long writesWithoutMajority(List<CoveredCall> writes) {
        return writes.stream()
                .filter(write -> 2 * dead(write.start()).size() > info.nodes().size())
                .count();
    }
}
