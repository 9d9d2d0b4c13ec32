package io.schism.results.cluster;

import io.schism.checkers.history.Operation;
import io.schism.checkers.replay.StoreRequest;
import io.schism.nemesis.target.Link;
import io.schism.nemesis.target.Node;
import io.schism.results.FaultWindow;
import io.schism.results.RunRecord;
import io.schism.results.cluster.Diagram.Span;
import io.schism.results.cluster.Roles.Reign;
import io.schism.results.figures.RecordedCall;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The situations in which systems fail, and how to see each of them in a run. A rule counts only what the record proves. The most telling ones come first,
 * because sentences name only the first few.
 */
final class Situations {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final Set<String> READS = Set.of("read", "get", "list", "poll");
    private static final Set<String> WRITES = Set.of(
            "write",
            "cas",
            "put",
            "delete",
            "add",
            "append",
            "transfer",
            "enqueue",
            "dequeue",
            "create",
            "update",
            "grant",
            "revoke");

    private final RunRecord run;
    private final @Nullable Long snapshots;
    /** Also those without proof: what they may have stopped is not taken for alive. */
    private final List<FaultWindow> begun;

    private final List<FaultWindow> faults;
    private final Roles roles;
    private final List<Led> led;
    private final List<RecordedCall> calls;
    private final List<RecordedCall> reads = new ArrayList<>();
    private final List<RecordedCall> writes = new ArrayList<>();

    Situations(RunRecord run, @Nullable Long snapshots) {
        this.run = run;
        this.snapshots = snapshots;
        this.begun =
                run.faults().stream().filter(fault -> fault.begun() != null).toList();
        this.faults = begun.stream().filter(FaultWindow::proven).toList();
        this.calls = RecordedCall.of(run.history());
        long end = run.history().size() == 0
                ? 0
                : run.history().get(run.history().size() - 1).time();
        this.roles = Roles.of(run, end);
        this.led = roles.reigns().stream().map(this::led).toList();
        for (RecordedCall call : calls) {
            Operation asked = call.invocation();
            boolean txn = asked.f().equals("txn");
            if (READS.contains(asked.f()) || (txn && readOnly(asked.value()))) {
                reads.add(call);
            } else if (txn || WRITES.contains(asked.f())) {
                writes.add(call);
            }
        }
    }

    /** By situation, in the plural: how often it occurred, or null when this run cannot show it. */
    Map<String, @Nullable Long> counted() {
        boolean leaders = !run.roles().isEmpty();
        boolean nodes = run.info().knowsNodes();
        Map<String, @Nullable Long> counted = new LinkedHashMap<>();
        counted.put("reads at a deposed leader", seen(leaders && nodes, this::readsAtDeposedLeader));
        counted.put("writes in flight at a change of leader", seen(leaders, this::writesAtChangeOfLeader));
        counted.put("reads at a node that lacked newer writes", seen(nodes, this::readsAtIsolatedNode));
        counted.put("writes acknowledged just before a power failure", writesBeforePowerFailure());
        counted.put("snapshots installed", snapshots);
        counted.put("leases older than the leader", seen(leaders, this::leasesOlderThanLeader));
        counted.put("resumptions of a watch after a gap", seen(nodes, this::watchesResumed));
        counted.put("changes of members", times(fault -> fault.fault().equals("membership")));
        counted.put("changes of leader", seen(leaders, () -> changes().size()));
        counted.put(
                "leaders deposed without knowing it",
                seen(leaders, () -> deposed().size()));
        counted.put(
                "answers in the second after a restart",
                seen(nodes, () -> answersAfter(fault -> !Roles.pauses(fault))));
        counted.put("answers in the second after a pause", seen(nodes, () -> answersAfter(Roles::pauses)));
        counted.put("stops of all nodes at once", times(this::stopsAll));
        counted.put("writes sent while most nodes were down", writesWithoutMajority());
        counted.put(
                "writes without a known outcome",
                writes.stream()
                        .filter(write -> write.outcome() == Operation.Type.INFO)
                        .count());
        counted.put(
                "compactions",
                calls.stream()
                        .filter(call -> call.invocation().f().equals("compact") && call.outcome() == Operation.Type.OK)
                        .count());
        counted.put("clocks set wrong", times(fault -> fault.fault().equals("clock")));
        counted.put(
                "disks that failed or were slow", times(fault -> fault.fault().equals("disk")));
        counted.put(
                "disturbances of single packets", times(fault -> fault.fault().equals("packet")));
        counted.put("nodes that lost all data", times(fault -> fault.fault().equals("wipe")));
        counted.put("changes of version", times(fault -> fault.fault().equals("upgrade")));
        counted.put("restorations from a snapshot", times(fault -> fault.fault().equals("restore")));
        return counted;
    }

    /** A situation that occurred once: the first noun loses its plural. */
    static String one(String situation) {
        int end = (situation + " ").indexOf(' ');
        return situation.substring(0, end - 1) + situation.substring(end);
    }

    private static @Nullable Long seen(boolean visible, LongSupplier rule) {
        return visible ? (Long) rule.getAsLong() : null;
    }

    private long times(Predicate<FaultWindow> kind) {
        return faults.stream().filter(kind).count();
    }

    private static boolean readOnly(@Nullable Object txn) {
        if (txn instanceof List<?> steps) {
            return steps.stream().allMatch(step -> step instanceof List<?> one && "r".equals(one.get(0)));
        }
        try {
            return StoreRequest.of("txn", txn).readOnly();
        } catch (IllegalArgumentException malformed) {
            return false; // the checker of the workload complains
        }
    }

    private String nodeOf(RecordedCall call) {
        return run.info().nodeOf(call.invocation().process());
    }

    private static boolean open(RecordedCall call, long moment) {
        return call.invocation().time() < moment && end(call) > moment;
    }

    private static long end(RecordedCall call) {
        return call.completion() == null ? Long.MAX_VALUE : call.completion().time();
    }

    private static long healed(FaultWindow fault) {
        return fault.healed() == null ? Long.MAX_VALUE : fault.healed();
    }

    private static boolean inForce(FaultWindow fault, long moment) {
        return Facts.begun(fault) <= moment && healed(fault) >= moment;
    }

    /** When it began to be injected: what it stops may be dead from then on, long before it is in force. */
    private static long decided(FaultWindow fault) {
        Double injection = fault.injectionMillis();
        return Facts.begun(fault) - (injection == null ? 0 : (long) (injection * 1e6));
    }

    /**
     * A time in which a node led.
     *
     * @param until when it noticed that it led no more, or may have died
     * @param noticed whether it noticed: then it was awake at that moment
     */
    private record Led(Reign reign, long until, boolean noticed) {}

    private Led led(Reign reign) {
        Span span = reign.span();
        long death = begun.stream()
                .filter(fault -> !Roles.pauses(fault) && fault.down().contains(reign.node()))
                .filter(fault -> Facts.begun(fault) > span.from())
                .mapToLong(Situations::decided)
                .min()
                .orElse(Long.MAX_VALUE);
        return new Led(
                reign,
                Math.min(span.to(), death),
                death > span.to() && roles.of(reign.node()).stream().anyMatch(next -> next.since() == span.to()));
    }

    /** From the end of one leader to the beginning of the next. */
    private record Change(long from, long to) {}

    private List<Change> changes() {
        List<Change> changes = new ArrayList<>();
        for (int i = 1; i < led.size(); i++) {
            long next = led.get(i).reign().span().from();
            changes.add(new Change(Math.min(led.get(i - 1).until(), next), next));
        }
        return changes;
    }

    /** A leader from when another one led a later term. */
    private record Deposed(Led led, long from) {}

    private List<Deposed> deposed() {
        List<Deposed> deposed = new ArrayList<>();
        for (Led old : led) {
            roles.firstAfter(old.reign().span())
                    .map(next -> next.span().from())
                    .filter(from -> from < old.until())
                    .ifPresent(from -> deposed.add(new Deposed(old, from)));
        }
        return deposed;
    }

    /** A paused leader reads no request until it wakes up, and only then notices that it was deposed. */
    private long readsAtDeposedLeader() {
        List<Deposed> deposed = deposed();
        return reads.stream()
                .filter(read -> deposed.stream()
                        .anyMatch(old -> nodeOf(read).equals(old.led().reign().node())
                                && read.invocation().time() < old.led().until()
                                && end(read) > old.from()
                                && ((old.led().noticed() && open(read, old.led().until())) || !stopped(read))
                                && !cutOff(read)))
                .count();
    }

    /** Whether its node may have done nothing at some time while the call was open. */
    private boolean stopped(RecordedCall call) {
        String node = nodeOf(call);
        return begun.stream()
                .anyMatch(fault -> fault.down().contains(node)
                        && decided(fault) < end(call)
                        && healed(fault) > call.invocation().time());
    }

    /** Whether clients could not reach its node when the call was sent. */
    private boolean cutOff(RecordedCall call) {
        Link link = new Link(Node.CLIENTS, new Node(nodeOf(call)));
        return begun.stream()
                .anyMatch(fault -> fault.cut().contains(link)
                        && inForce(fault, call.invocation().time()));
    }

    private long writesAtChangeOfLeader() {
        List<Change> changes = changes();
        return writes.stream()
                .filter(write -> changes.stream()
                        .anyMatch(change -> write.invocation().time() < change.to() && end(write) > change.from()))
                .count();
    }

    /** Nothing reached the node from any other, and a write was sent and acknowledged since: it cannot know that write. */
    private long readsAtIsolatedNode() {
        long count = 0;
        for (FaultWindow fault : faults) {
            if (!fault.fault().equals("partition")) {
                continue; // flapping links carry something now and then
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
                        .filter(write ->
                                write.invocation().time() > Facts.begun(fault) && write.outcome() == Operation.Type.OK)
                        .mapToLong(Situations::end)
                        .min()
                        .orElse(Long.MAX_VALUE);
                count += reads.stream()
                        .filter(read -> read.invocation().time() > newer
                                && read.invocation().time() < healed(fault)
                                && nodeOf(read).equals(node)
                                && !cutOff(read)
                                && !stopped(read))
                        .count();
            }
        }
        return count;
    }

    /** Nothing is synced while the power fails, which takes some time. */
    private long writesBeforePowerFailure() {
        return faults.stream()
                .filter(fault -> fault.fault().equals("power"))
                .mapToLong(fault -> writes.stream()
                        .filter(write -> write.outcome() == Operation.Type.OK
                                && end(write) > decided(fault) - SECOND
                                && end(write) < Facts.begun(fault))
                        .count())
                .sum();
    }

    /** Leases that were renewed under another leader than the one that granted them. */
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

    /** After a call for changes that no node served, the next one on the same node was told some. */
    private long watchesResumed() {
        Set<Integer> interrupted = new HashSet<>();
        long resumed = 0;
        for (RecordedCall call : calls) {
            if (!call.invocation().f().equals("changes")
                    && !call.invocation().f().equals("watch")) {
                continue;
            }
            int thread = call.invocation().process() % Math.max(1, run.info().concurrency());
            if (call.outcome() != Operation.Type.OK) {
                interrupted.add(thread);
            } else if (told(call) && interrupted.remove(thread)) {
                resumed++;
            }
        }
        return resumed;
    }

    private static boolean told(RecordedCall call) {
        return call.completion() != null
                && call.completion().value() instanceof Map<?, ?> value
                && Stream.of(value.get("changes"), value.get("responses"))
                        .anyMatch(changes -> changes instanceof List<?> list && !list.isEmpty());
    }

    /** In the second after the node went on. */
    private long answersAfter(Predicate<FaultWindow> stop) {
        List<FaultWindow> stops = faults.stream()
                .filter(fault -> !fault.down().isEmpty() && fault.healed() != null && stop.test(fault))
                .toList();
        return calls.stream()
                .filter(call -> call.answered()
                        && stops.stream()
                                .anyMatch(fault -> end(call) > healed(fault)
                                        && end(call) < healed(fault) + SECOND
                                        && fault.down().contains(nodeOf(call))))
                .count();
    }

    /** Those that are dead at this moment. */
    private Set<String> down(long moment) {
        Set<String> down = new HashSet<>();
        faults.stream()
                .filter(fault -> !Roles.pauses(fault) && inForce(fault, moment))
                .forEach(fault -> down.addAll(fault.down()));
        return down;
    }

    private boolean stopsAll(FaultWindow fault) {
        return !fault.down().isEmpty()
                && !Roles.pauses(fault)
                && down(Facts.begun(fault)).containsAll(run.info().nodes());
    }

    private long writesWithoutMajority() {
        if (faults.stream().allMatch(fault -> fault.down().isEmpty())) {
            return 0;
        }
        return writes.stream()
                .filter(write -> 2 * down(write.invocation().time()).size()
                        > run.info().nodes().size())
                .count();
    }
}
