package io.schism.checkers.spi.history;

import io.schism.checkers.history.Exemption;
import io.schism.checkers.history.ExemptionRule;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.format.StoredEffects;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The faults of a history, built one operation at a time. Times are in nanoseconds, and intervals include both ends.
 * Retains one {@link FaultPeriod} per fault; a query visits only the faults near its interval. Not thread-safe.
 *
 * <p>A fault is recorded as nemesis operations whose {@code f} is its family and whose value is
 * {@code {id, phase, name, variant, effects, targets, since, down, cut}}. Other nemesis operations are ignored.
 * {@code since} is the start of the injection, and defaults to the time of the operation. An injection can take seconds
 * and is recorded when it is done, so an incremental check must wait before it concludes that no fault was active at
 * some time.
 */
public final class FaultTimeline {
    private final Map<Long, FaultPeriod> active = new LinkedHashMap<>();
    private final NavigableMap<Long, List<FaultPeriod>> healedByEnd = new TreeMap<>();
    private long longestHealed;
    private long end;

    /** What a nemesis operation records. */
    public enum Phase {
        /** The fault has taken effect. */
        BEGUN("begun"),
        /** The fault has been healed. */
        HEALED("healed"),
        /** A destructive fault was only partially injected, so the state of the cluster is undefined. */
        PARTIALLY_INJECTED("half-done"),
        /** The harness failed, and may have damaged the cluster. */
        HARNESS_FAILED("harness-failed"),
        /** No fault: the node {@code leader} has reported that it leads the Raft term {@code term}. */
        LEADER_OBSERVED("leader-observed"),
        /** No fault: a node has lost a data directory that its deployment does not keep. */
        DATA_LOST("data-lost");

        private final String id;

        Phase(String id) {
            this.id = id;
        }

        /** Returns the value of {@code phase} in a history. */
        public String id() {
            return id;
        }

        /** Returns the phase that an operation records; empty for clients and for the nemeses of other tools. */
        public static Optional<Phase> of(Operation operation) {
            if (!operation.ofClient() && operation.value() instanceof Map<?, ?> value) {
                for (Phase phase : values()) {
                    if (phase.id.equals(value.get("phase"))) {
                        return Optional.of(phase);
                    }
                }
            }
            return Optional.empty();
        }
    }

    /** Returns the timeline of a whole history. */
    public static FaultTimeline of(History history) {
        return of(history.operations());
    }

    /** Returns the timeline of some operations, in recorded order. */
    public static FaultTimeline of(Iterable<Operation> operations) {
        FaultTimeline timeline = new FaultTimeline();
        operations.forEach(timeline::accept);
        return timeline;
    }

    /** Returns the fault whose beginning an operation records, as it is known at that time. */
    public static Optional<FaultPeriod> begunBy(Operation operation) {
        if (Phase.of(operation).orElse(null) != Phase.BEGUN
                || !(operation.value() instanceof Map<?, ?> value)
                || !(value.get("id") instanceof Number id)) {
            return Optional.empty();
        }
        List<String> targets = names(value.get("targets"));
        String variant = value.get("variant") instanceof String text ? text : "";
        long from = since(operation);
        return Optional.of(new FaultPeriod(
                id.longValue(),
                operation.f(),
                variant,
                StoredEffects.read(names(value.get("effects")), operation.f(), variant),
                value.get("name") instanceof String name ? name : operation.f(),
                new FaultPeriod.Reach(
                        targets,
                        value.containsKey("down") ? names(value.get("down")) : targets,
                        value.get("cut") instanceof List<?> links
                                ? links.stream().map(FaultTimeline::names).toList()
                                : List.of()),
                new FaultPeriod.Timing(null, from, null, null, Math.max(from, operation.time())),
                new FaultPeriod.MeasuredEffect(null, "", Map.of()),
                ""));
    }

    /**
     * Returns the time from which nothing counts against the system, if the operation records a harness failure or a
     * partially injected fault.
     */
    public static OptionalLong cutoff(Operation operation) {
        Phase phase = Phase.of(operation).orElse(null);
        return phase == Phase.PARTIALLY_INJECTED || phase == Phase.HARNESS_FAILED
                ? OptionalLong.of(since(operation))
                : OptionalLong.empty();
    }

    /**
     * Consumes the next operation. One of a client only advances the time.
     *
     * @return the fault that the operation begins or {@linkplain FaultPeriod#healed heals}, if any
     */
    public Optional<FaultPeriod> accept(Operation operation) {
        advanceTo(operation.time());
        if (operation.ofClient()) {
            return Optional.empty();
        }
        if (Phase.of(operation).orElse(null) == Phase.HEALED
                && operation.value() instanceof Map<?, ?> value
                && value.get("id") instanceof Number id) {
            Optional<FaultPeriod> healed = Optional.ofNullable(active.remove(id.longValue()))
                    .map(fault -> fault.until(operation.time(), true));
            healed.ifPresent(this::addHealed);
            return healed;
        }
        // Lag is shorter than the election timeout, and a system must keep all its guarantees under it.
        Optional<FaultPeriod> begun =
                begunBy(operation).filter(fault -> !fault.family().equals(FaultPeriod.LAG));
        begun.ifPresent(fault -> active.put(fault.id(), fault));
        return begun;
    }

    private void addHealed(FaultPeriod fault) {
        healedByEnd.computeIfAbsent(fault.to(), time -> new ArrayList<>(1)).add(fault);
        longestHealed = Math.max(longestHealed, fault.to() - fault.from());
    }

    /** Extends the active faults to a time, for callers that pass only the nemesis' operations to {@link #accept}. */
    public void advanceTo(long time) {
        end = Math.max(end, time);
    }

    /** Returns all faults, ordered by start. */
    public List<FaultPeriod> periods() {
        return overlapping(Long.MIN_VALUE, Long.MAX_VALUE);
    }

    /** Returns the faults that have not been healed, in recorded order. */
    public List<FaultPeriod> active() {
        return active.values().stream().map(fault -> fault.until(end, false)).toList();
    }

    /** Returns the faults that {@linkplain FaultPeriod#overlaps overlap} an interval, ordered by start. */
    public List<FaultPeriod> overlapping(long from, long to) {
        List<FaultPeriod> faults = new ArrayList<>();
        for (Map.Entry<Long, List<FaultPeriod>> healed :
                healedByEnd.tailMap(from, true).entrySet()) {
            if (healed.getKey() - longestHealed > to) {
                break;
            }
            faults.addAll(healed.getValue());
        }
        faults.addAll(active());
        faults.removeIf(fault -> !fault.overlaps(from, to));
        faults.sort(Comparator.comparingLong(FaultPeriod::from).thenComparingLong(FaultPeriod::id));
        return faults;
    }

    /** Returns an exemption for the nodes and the period of the first matching fault that overlaps an interval. */
    public Optional<Exemption> exemption(ExemptionRule rule, Predicate<FaultPeriod> matching, long from, long to) {
        return exemption(rule, matching, from, to, Duration.ZERO);
    }

    /**
     * Returns an exemption for the first matching fault that overlaps an interval, or was healed shortly before.
     *
     * @param recovery for how long the rule still applies after a fault is healed
     */
    public Optional<Exemption> exemption(
            ExemptionRule rule, Predicate<FaultPeriod> matching, long from, long to, Duration recovery) {
        long earliest = Math.max(from, Long.MIN_VALUE + recovery.toNanos()) - recovery.toNanos();
        return overlapping(earliest, to).stream()
                .filter(matching)
                .findFirst()
                .map(fault -> fault.exemption(rule, recovery));
    }

    /** Returns for how long at least one matching fault was active between two times. */
    public long nanosDuring(Predicate<FaultPeriod> matching, long from, long to) {
        long total = 0;
        long countedUntil = from;
        for (FaultPeriod fault : overlapping(from, to)) {
            long until = Math.min(to, fault.endOr(to));
            if (matching.test(fault) && until > countedUntil) {
                total += until - Math.max(countedUntil, fault.from());
                countedUntil = until;
            }
        }
        return total;
    }

    private static long since(Operation operation) {
        return operation.value() instanceof Map<?, ?> value && value.get("since") instanceof Number since
                ? since.longValue()
                : operation.time();
    }

    private static List<String> names(@Nullable Object value) {
        return value instanceof List<?> list
                ? list.stream().map(String::valueOf).toList()
                : List.of();
    }
}
