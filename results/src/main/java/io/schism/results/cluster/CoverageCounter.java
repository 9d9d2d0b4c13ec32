package io.schism.results.cluster;

import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.OperationKind;
import io.schism.nemesis.Coverage;
import io.schism.nemesis.target.Link;
import io.schism.nemesis.target.Node;
import io.schism.results.FaultWindow;
import io.schism.results.RunRecord;
import io.schism.results.cluster.Diagram.Span;
import io.schism.results.cluster.Roles.LeaderInterval;
import io.schism.results.metrics.RecordedCall;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Counts how often each {@link Coverage} condition occurred in a run. An occurrence counts only if the recorded data
 * proves that it happened.
 */
final class CoverageCounter {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    /** Faults that keep a process dead until they are healed. Other faults can take a node down without killing it. */
    private static final Set<String> KILLS = Set.of("kill", "terminate", "power", "memory", "corrupt-file");

    private final RunRecord run;
    private final @Nullable Long snapshots;
    /** All injected faults. Includes unverified faults, because those may still have stopped a node. */
    private final List<FaultWindow> begun;

    private final List<FaultWindow> faults;
    private final Roles roles;
    private final List<Leadership> leadership;
    private final List<RecordedCall> calls;
    private final List<RecordedCall> reads = new ArrayList<>();
    private final List<RecordedCall> writes = new ArrayList<>();

    CoverageCounter(RunRecord run, @Nullable Long snapshots) {
        this.run = run;
        this.snapshots = snapshots;
        this.begun =
                run.faults().stream().filter(fault -> fault.begun() != null).toList();
        this.faults = begun.stream().filter(FaultWindow::verified).toList();
        this.calls = RecordedCall.of(run.history());
        long end = run.history().size() == 0
                ? 0
                : run.history().get(run.history().size() - 1).time();
        this.roles = Roles.of(run, end);
        this.leadership = roles.leaderIntervals().stream().map(this::leadership).toList();
        for (RecordedCall call : calls) {
            OperationKind kind = OperationKind.of(call.invocation());
            // Skip local (serializable) reads: they are allowed to be stale, so they cannot reveal a bug at a stale
            // leader or an isolated node.
            if (kind == OperationKind.READ && sent(call) && !OperationKind.isLocalRead(call.invocation())) {
                reads.add(call);
            } else if (kind == OperationKind.WRITE && call.attempted()) {
                writes.add(call);
            }
        }
    }

    /** Returns whether the request may have reached a node. */
    private static boolean sent(RecordedCall call) {
        return call.attempted() && call.errorKind() != ErrorKind.NOT_SENT;
    }

    /**
     * Returns how often each condition occurred. The count is null if this run lacks the data to detect the condition.
     */
    Map<Coverage, @Nullable Long> counts() {
        boolean leaders = !run.roles().isEmpty();
        boolean nodes = run.info().hasPinnedClients();
        Map<Coverage, @Nullable Long> counts = new EnumMap<>(Coverage.class);
        counts.put(Coverage.STALE_LEADER_READ, countIfObservable(leaders && nodes, this::readsAtStaleLeader));
        counts.put(Coverage.WRITE_IN_FLIGHT, countIfObservable(leaders, this::writesAtChangeOfLeader));
        counts.put(Coverage.ISOLATED_NODE_READ, countIfObservable(nodes, this::readsAtIsolatedNode));
        counts.put(Coverage.WRITE_BEFORE_POWER_FAILURE, writesBeforePowerFailure());
        counts.put(Coverage.SNAPSHOT_INSTALLED, snapshots);
        counts.put(Coverage.LEASE_ACROSS_LEADERS, countIfObservable(leaders, this::leasesOlderThanLeader));
        counts.put(Coverage.WATCH_RESUMED, countIfObservable(nodes, this::watchesResumed));
        counts.put(
                Coverage.MEMBERSHIP_CHANGE, countFaults(fault -> fault.fault().equals("membership")));
        counts.put(
                Coverage.LEADER_CHANGE,
                countIfObservable(leaders, () -> changes().size()));
        counts.put(
                Coverage.STALE_LEADER,
                countIfObservable(leaders, () -> staleLeaders().size()));
        counts.put(
                Coverage.RESPONSE_AFTER_RESTART,
                countIfObservable(
                        nodes,
                        () -> responsesAfter(fault -> KILLS.contains(fault.fault()) || Roles.restartsAtOnce(fault))));
        counts.put(Coverage.RESPONSE_AFTER_PAUSE, countIfObservable(nodes, () -> responsesAfter(Roles::pauses)));
        counts.put(Coverage.FULL_CLUSTER_STOP, fullClusterStops());
        counts.put(Coverage.WRITE_WITHOUT_QUORUM, writesWithoutMajority());
        counts.put(
                Coverage.INDETERMINATE_WRITE,
                writes.stream()
                        .filter(write -> write.outcome() == Operation.Type.INFO)
                        .count());
        counts.put(
                Coverage.COMPACTION,
                calls.stream()
                                .filter(call ->
                                        call.invocation().f().equals("compact") && call.outcome() == Operation.Type.OK)
                                .count()
                        + countFaults(fault -> fault.fault().equals("maintenance")
                                && fault.variant().equals("compact")));
        counts.put(Coverage.CLOCK_FAULT, countFaults(fault -> fault.fault().equals("clock")));
        counts.put(Coverage.DISK_FAULT, countFaults(fault -> fault.fault().equals("disk")));
        counts.put(Coverage.PACKET_FAULT, countFaults(fault -> fault.fault().equals("packet")));
        counts.put(Coverage.NODE_WIPED, countFaults(fault -> fault.fault().equals("wipe")));
        counts.put(Coverage.VERSION_CHANGE, countFaults(fault -> fault.fault().equals("upgrade")));
        counts.put(Coverage.SNAPSHOT_RESTORE, countFaults(fault -> fault.fault().equals("restore")));
        return counts;
    }

    private static @Nullable Long countIfObservable(boolean visible, LongSupplier rule) {
        return visible ? (Long) rule.getAsLong() : null;
    }

    private long countFaults(Predicate<FaultWindow> kind) {
        return faults.stream().filter(kind).count();
    }

    private String nodeOf(RecordedCall call) {
        return run.info().nodeOf(call.invocation().process());
    }

    private static boolean open(RecordedCall call, long time) {
        return call.invocation().time() < time && end(call) > time;
    }

    private static long end(RecordedCall call) {
        return call.completion() == null ? Long.MAX_VALUE : call.completion().time();
    }

    private static long healed(FaultWindow fault) {
        return fault.healed() == null ? Long.MAX_VALUE : fault.healed();
    }

    private static boolean isActive(FaultWindow fault, long time) {
        return CauseContext.begun(fault) <= time && healed(fault) >= time;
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
                .mapToLong(Roles::injectionStart)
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
    private long readsAtStaleLeader() {
        List<StaleLeader> staleLeaders = staleLeaders();
        return reads.stream()
                .filter(read -> staleLeaders.stream()
                        .anyMatch(old -> nodeOf(read)
                                        .equals(old.leadership().reign().node())
                                && read.invocation().time() < old.leadership().until()
                                && end(read) > old.from()
                                && ((old.leadership().steppedDown()
                                                && open(read, old.leadership().until()))
                                        || !stopped(read))
                                && !partitionedFromClients(read)))
                .count();
    }

    /** Returns whether the call's node may have been down at any time while the call was open. */
    private boolean stopped(RecordedCall call) {
        String node = nodeOf(call);
        return begun.stream()
                .anyMatch(fault -> fault.down().contains(node)
                        && Roles.injectionStart(fault) < end(call)
                        && healed(fault) > call.invocation().time());
    }

    /** Returns whether the call's node was partitioned from the clients when the call was sent. */
    private boolean partitionedFromClients(RecordedCall call) {
        Link link = new Link(Node.CLIENTS, new Node(nodeOf(call)));
        return begun.stream()
                .anyMatch(fault -> fault.cut().contains(link)
                        && isActive(fault, call.invocation().time()));
    }

    /** Counts the writes that were open at the instant a leader stepped down, died or was superseded. */
    private long writesAtChangeOfLeader() {
        List<Change> changes = changes();
        return writes.stream()
                .filter(write -> sent(write) && changes.stream().anyMatch(change -> open(write, change.from())))
                .count();
    }

    /**
     * Counts reads at a node whose inbound peer links are all cut, sent after another node acknowledged a write that
     * the isolated node cannot have received.
     */
    private long readsAtIsolatedNode() {
        Set<RecordedCall> found = Collections.newSetFromMap(new IdentityHashMap<>()); // partitions can overlap
        for (FaultWindow fault : faults) {
            if (!fault.fault().equals("partition")) {
                continue; // flapping links let some traffic through
            }
            for (String node : run.info().nodes()) {
                List<Link> inwards = run.info().nodes().stream()
                        .filter(other -> !other.equals(node))
                        .map(other -> new Link(other, node))
                        .toList();
                if (inwards.isEmpty() || !fault.cut().containsAll(inwards)) {
                    continue;
                }
                long newer = writes.stream()
                        .filter(write -> write.invocation().time() > CauseContext.begun(fault)
                                && write.outcome() == Operation.Type.OK)
                        .filter(write -> !nodeOf(write).equals(node))
                        .mapToLong(CoverageCounter::end)
                        .min()
                        .orElse(Long.MAX_VALUE);
                reads.stream()
                        .filter(read -> read.invocation().time() > newer
                                && read.invocation().time() < healed(fault)
                                && nodeOf(read).equals(node)
                                && !partitionedFromClients(read)
                                && !stopped(read))
                        .forEach(found::add);
            }
        }
        return found.size();
    }

    /** Counts writes acknowledged just before a power failure or during its injection, when fsync is blocked. */
    private long writesBeforePowerFailure() {
        List<FaultWindow> failures =
                faults.stream().filter(fault -> fault.fault().equals("power")).toList();
        return writes.stream()
                .filter(write -> write.outcome() == Operation.Type.OK
                        && failures.stream()
                                .anyMatch(fault -> end(write) > Roles.injectionStart(fault) - SECOND
                                        && end(write) < CauseContext.begun(fault)))
                .count();
    }

    /** Counts leases that were renewed under a different leader from the one that granted them. */
    private long leasesOlderThanLeader() {
        List<Change> changes = changes();
        Map<Object, Long> granted = new HashMap<>();
        Set<Object> older = new HashSet<>();
        for (RecordedCall call : calls) {
            Operation completion = call.completion();
            if (completion == null || completion.type() != Operation.Type.OK) {
                continue;
            }
            if (completion.f().equals("grant")) {
                granted.put(lease(completion), completion.time());
            } else if (completion.f().equals("renew") || completion.f().equals("keep-alive")) {
                long since = granted.getOrDefault(lease(completion), Long.MAX_VALUE);
                if (changes.stream()
                        .anyMatch(change ->
                                since < change.from() && call.invocation().time() > change.to())) {
                    older.add(lease(completion));
                }
            }
        }
        return older.size();
    }

    private static Object lease(Operation completion) {
        Object named = completion.value() instanceof Map<?, ?> value ? value.get("lease") : null;
        return named != null ? named : String.valueOf(completion.key());
    }

    /**
     * Counts watches that delivered events again after their node was unavailable. A watch that restarts because its
     * revision was compacted does not count.
     */
    private long watchesResumed() {
        Set<Integer> interrupted = new HashSet<>();
        Set<Integer> established = new HashSet<>();
        long resumed = 0;
        for (RecordedCall call : calls) {
            if (!call.invocation().f().equals("changes")
                    && !call.invocation().f().equals("watch")) {
                continue;
            }
            int thread = call.invocation().process() % Math.max(1, run.info().concurrency());
            if (call.outcome() == Operation.Type.OK) {
                established.add(thread);
                resumed += deliveredEvents(call) && interrupted.remove(thread) ? 1 : 0;
            } else if (call.ending().served()) {
                established.remove(thread);
                interrupted.remove(thread);
            } else if (established.contains(thread)) {
                interrupted.add(thread);
            }
        }
        return resumed;
    }

    private static boolean deliveredEvents(RecordedCall call) {
        return call.completion() != null
                && call.completion().value() instanceof Map<?, ?> value
                && Stream.of(value.get("changes"), value.get("responses"))
                        .anyMatch(changes -> changes instanceof List<?> list && !list.isEmpty());
    }

    /**
     * Counts the reads and writes that a node served within 1 s of resuming or restarting after a fault that matches
     * {@code stop}.
     */
    private long responsesAfter(Predicate<FaultWindow> stop) {
        List<FaultWindow> stops = faults.stream().filter(stop).toList();
        return calls.stream()
                .filter(call -> call.served() && OperationKind.of(call.invocation()) != OperationKind.BOOKKEEPING)
                .filter(call -> stops.stream()
                        .anyMatch(fault -> end(call) > resumed(fault)
                                && end(call) - resumed(fault) < SECOND
                                && fault.down().contains(nodeOf(call))))
                .count();
    }

    private static long resumed(FaultWindow fault) {
        return Roles.restartsAtOnce(fault) ? CauseContext.begun(fault) : healed(fault);
    }

    /** Returns the nodes whose process is dead at the given time. */
    private Set<String> dead(long time) {
        Set<String> dead = new HashSet<>();
        faults.stream()
                .filter(fault -> KILLS.contains(fault.fault()) || Roles.restartsAtOnce(fault))
                .filter(fault -> CauseContext.begun(fault) <= time && time <= resumed(fault))
                .forEach(fault -> dead.addAll(fault.down()));
        return dead;
    }

    /** Counts how often the whole cluster went down, that is, how often the last running node died. */
    private long fullClusterStops() {
        List<String> nodes = run.info().nodes();
        return faults.stream()
                .mapToLong(CauseContext::begun)
                .distinct()
                .filter(time -> dead(time).containsAll(nodes) && !dead(time - 1).containsAll(nodes))
                .count();
    }

    private long writesWithoutMajority() {
        if (faults.stream().allMatch(fault -> fault.down().isEmpty())) {
            return 0;
        }
        return writes.stream()
                .filter(write -> 2 * dead(write.invocation().time()).size()
                        > run.info().nodes().size())
                .count();
    }
}
