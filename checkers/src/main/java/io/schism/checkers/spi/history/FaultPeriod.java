package io.schism.checkers.spi.history;

import io.schism.checkers.history.Effect;
import io.schism.checkers.history.Exemption;
import io.schism.checkers.history.ExemptionRule;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.fasterxml.jackson.annotation.JsonUnwrapped;

/**
 * One fault of a run, from planning to healing. Times are in nanoseconds since the start of the run. Immutable.
 *
 * <p>Checkers get it from the nemesis operations of a history, which has neither plans nor measurements. There it
 * begins with its injection, because it may have had an effect from then on. A run's record has it from the events of
 * the nemesis, where it begins once it has taken effect. {@link #from} is the start of the injection in both.
 *
 * @param id the fault's number within its run
 * @param family the kind of fault: {@code partition}, {@code kill}, {@code pause}, {@code clock}, …
 * @param variant the variant, such as {@code halves}; empty if the family has only one, or if it is not recorded
 * @param effects what it does to its targets; empty if it declares nothing
 * @param name the fault and its targets: {@code partition n1,n2 | n3,n4,n5}
 * @param reach the nodes and links that it affects
 * @param timing when it was planned, injected and healed
 * @param effect the measurement of its effect
 * @param problem any error from injecting, verifying or healing the fault; otherwise empty
 * @see FaultTimeline
 */
public record FaultPeriod(
        long id,
        String family,
        String variant,
        List<Effect> effects,
        String name,
        @JsonUnwrapped Reach reach,
        @JsonUnwrapped Timing timing,
        @JsonUnwrapped MeasuredEffect effect,
        String problem) {
    /** The family of a {@linkplain #stallsHarness harness stall}. */
    public static final String STALL = "stall";

    /** The family of replication lag, which runs have in the background, and which excuses nothing. */
    public static final String LAG = "lag";

    /** The family that changes the version of the nodes. */
    public static final String UPGRADE = "upgrade";

    /**
     * What a fault affects.
     *
     * @param targets the affected nodes
     * @param down the nodes taken out of service; all targets if a history does not record them
     * @param cut the links that were cut, each as {@code [sender, receiver]}
     */
    public record Reach(List<String> targets, List<String> down, List<List<String>> cut) {
        public Reach {
            targets = List.copyOf(targets);
            down = List.copyOf(down);
            cut = List.copyOf(cut);
        }
    }

    /**
     * The times of a fault.
     *
     * @param planned the planned start time, or null if unknown
     * @param begun the time it began, or null if it was never injected
     * @param healed the time it was healed, or null if it never was
     * @param injectionMillis the duration of the injection before {@code begun} in milliseconds, or null if unknown
     * @param lastSeen the latest time at which the state of the fault is known, such as the end of the history
     */
    public record Timing(
            @Nullable Long planned,
            @Nullable Long begun,
            @Nullable Long healed,
            @Nullable Double injectionMillis,
            long lastSeen) {}

    /**
     * The measurement that verifies a fault.
     *
     * @param happened whether it verified the effect; null if none is recorded
     * @param evidence its description; empty if none is recorded
     * @param measures its values, keyed by ids that the fault defines
     */
    public record MeasuredEffect(@Nullable Boolean happened, String evidence, Map<String, Object> measures) {
        public MeasuredEffect {
            measures = Collections.unmodifiableMap(new LinkedHashMap<>(measures));
        }
    }

    /** Returns {@link Reach#targets}. */
    public List<String> targets() {
        return reach.targets;
    }

    /** Returns {@link Reach#down}. */
    public List<String> down() {
        return reach.down;
    }

    /** Returns {@link Reach#cut}. */
    public List<List<String>> cut() {
        return reach.cut;
    }

    /** Returns {@link Timing#begun}. */
    public @Nullable Long begun() {
        return timing.begun;
    }

    /** Returns {@link Timing#healed}. */
    public @Nullable Long healed() {
        return timing.healed;
    }

    /**
     * Returns whether a measurement verified the fault's effect. An unverified fault is treated as not having happened.
     */
    public boolean verified() {
        return Boolean.TRUE.equals(effect.happened);
    }

    /** Returns the time at which the fault began, or {@link Long#MAX_VALUE} if it never did. */
    public long start() {
        return timing.begun == null ? Long.MAX_VALUE : timing.begun;
    }

    /** Returns when the injection began. The targets may be dead from then on, well before the fault is active. */
    public long from() {
        return start() - (timing.injectionMillis == null ? 0 : (long) (timing.injectionMillis * 1e6));
    }

    /** Returns the time at which the fault was healed, or {@link Timing#lastSeen} if it never was. */
    public long to() {
        return endOr(timing.lastSeen);
    }

    /** Returns the time at which the fault was healed, or the given time if it never was. */
    public long endOr(long otherwise) {
        return timing.healed == null ? otherwise : timing.healed;
    }

    /** Returns whether the fault was active at some time of a closed interval. One that was not healed never ends. */
    public boolean overlaps(long start, long end) {
        return timing.begun != null && timing.begun <= end && (timing.healed == null || timing.healed >= start);
    }

    /** Returns whether the fault has at least one of these effects. */
    public boolean has(Effect... any) {
        return !Collections.disjoint(effects, List.of(any));
    }

    /** Returns whether the fault blocks the traffic from one node to another. */
    public boolean cuts(String sender, String receiver) {
        return reach.cut.contains(List.of(sender, receiver));
    }

    /** Returns whether the fault cuts a link from or to a node. */
    public boolean cutsLinkOf(String node) {
        return reach.cut.stream().anyMatch(link -> link.contains(node));
    }

    /** Returns whether the fault targets a node or takes it out of service. */
    public boolean affects(String node) {
        return reach.targets.contains(node) || reach.down.contains(node);
    }

    /**
     * Returns whether the harness itself did not run, for example after Ctrl-Z or in a long garbage collection. Clients
     * and proxies stop with it, so to the nodes a stall is a partition of every link. It excuses missed deadlines,
     * never safety violations.
     */
    public boolean stallsHarness() {
        return family.equals(STALL);
    }

    /** Applies a rule to the targets, from the start of this fault until {@code recovery} after it was healed. */
    public Exemption exemption(ExemptionRule rule, Duration recovery) {
        return rule.on(
                reach.targets, from(), timing.healed == null ? Exemption.OPEN : timing.healed + recovery.toNanos());
    }

    FaultPeriod until(long time, boolean wasHealed) {
        long to = Math.max(start(), time);
        return new FaultPeriod(
                id,
                family,
                variant,
                effects,
                name,
                reach,
                new Timing(timing.planned, timing.begun, wasHealed ? to : null, timing.injectionMillis, to),
                effect,
                problem);
    }
}
