package io.schism.results;

import io.schism.checkers.history.FaultPeriod.Family;
import io.schism.nemesis.Verification;
import io.schism.nemesis.control.Link;
import io.schism.results.internal.cluster.FaultStep;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One fault of a run, from planning to healing. Times are in nanoseconds since the start of the run. Immutable.
 *
 * @param id the fault's number within its run
 * @param fault the family: {@code partition}, {@code kill}, {@code pause}, {@code clock}, …
 * @param variant the variant, such as {@code halves}; empty if the family has only one
 * @param name the fault and its targets: {@code partition n1,n2 | n3,n4,n5}
 * @param targets the affected nodes
 * @param planned the planned start time, or null if unknown
 * @param begun the time it took effect, or null if it was never injected
 * @param healed the time it was healed, or null if it never was
 * @param happened whether a measurement verified the effect; null if nothing was measured
 * @param evidence a description of that measurement; empty if nothing was measured
 * @param problem any error from injecting, verifying or healing the fault; otherwise empty
 * @param injectionMillis the duration of the injection in milliseconds, or null if unknown
 * @param down the nodes that were down while the fault was active
 * @param cut the links that were blocked while the fault was active
 * @param measures the verification measurements, keyed by ids that the fault defines
 */
public record FaultWindow(
        long id,
        String fault,
        String variant,
        String name,
        List<String> targets,
        @Nullable Long planned,
        @Nullable Long begun,
        @Nullable Long healed,
        @Nullable Boolean happened,
        String evidence,
        String problem,
        @Nullable Double injectionMillis,
        List<String> down,
        List<Link> cut,
        Map<String, Object> measures) {
    public FaultWindow {
        targets = List.copyOf(targets);
        down = List.copyOf(down);
        cut = List.copyOf(cut);
        measures = Collections.unmodifiableMap(new LinkedHashMap<>(measures));
    }

    /** Creates a fault without measurements. */
    public FaultWindow(
            long id,
            String fault,
            String variant,
            String name,
            List<String> targets,
            @Nullable Long planned,
            @Nullable Long begun,
            @Nullable Long healed,
            @Nullable Boolean happened,
            String evidence,
            String problem,
            @Nullable Double injectionMillis,
            List<String> down,
            List<Link> cut) {
        this(
                id,
                fault,
                variant,
                name,
                targets,
                planned,
                begun,
                healed,
                happened,
                evidence,
                problem,
                injectionMillis,
                down,
                cut,
                Map.of());
    }

    /**
     * Returns whether a measurement verified the fault's effect. An unverified fault is treated as not having happened.
     */
    public boolean verified() {
        return Boolean.TRUE.equals(happened);
    }

    /** Returns the time at which the fault took effect, or {@link Long#MAX_VALUE} if it never did. */
    public long start() {
        return begun == null ? Long.MAX_VALUE : begun;
    }

    /** Returns the time at which the fault was healed, or the given time if it never was. */
    public long endOr(long otherwise) {
        return healed == null ? otherwise : healed;
    }

    /** Returns whether the fault was active at some time of a closed interval. */
    public boolean overlaps(long from, long to) {
        return begun != null && begun <= to && (healed == null || healed >= from);
    }

    /** Returns whether the fault belongs to one of these families. */
    public boolean is(Family... families) {
        for (Family family : families) {
            if (family.id().equals(fault)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the files of a node that lost data in this power failure, relative to its data directory. */
    public List<String> lostFiles(String node) {
        return measuredOn(node, Verification.LOST_FILES);
    }

    /** Returns the directory changes of a node that this power failure undid, such as {@code rename of a.tmp to a}. */
    public List<String> undone(String node) {
        return measuredOn(node, Verification.UNDONE);
    }

    private List<String> measuredOn(String node, String key) {
        return measures.get(key) instanceof Map<?, ?> byNode && byNode.get(node) instanceof List<?> items
                ? items.stream().map(String::valueOf).toList()
                : List.of();
    }

    /** Returns whether the fault suspends its nodes, so that they resume with their state intact. */
    public boolean pauses() {
        return is(Family.PAUSE, Family.FREEZE);
    }

    /**
     * Describes the fault as a step that a person can repeat, such as {@code isolate follower n2}.
     *
     * @param nodes the nodes of the cluster
     * @param roles the role changes of the run in chronological order
     */
    public String asStep(List<String> nodes, List<RoleChange> roles) {
        return FaultStep.describe(this, nodes, roles);
    }
}
