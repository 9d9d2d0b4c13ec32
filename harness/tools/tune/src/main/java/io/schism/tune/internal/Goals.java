package io.schism.tune.internal;

import io.schism.api.system.timeouts.DeploymentProfile;
import io.schism.api.system.timeouts.Timeouts;
import io.schism.checkers.UsageException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What the user wants from the timeouts. Immutable.
 *
 * @param current the setting in use
 * @param stalls the stalls that must not trigger elections
 * @param complete whether the user states that no longer stall occurs. Otherwise the timeouts are never shortened
 *     below what a stall of {@link #ASSUMED_STALL} needs.
 * @param margin the factor by which a new setting must exceed the longest stall; at least 1
 * @param maxOutage the highest p90 failover time that a new setting may have
 * @param choices the only settings to consider besides the current one; empty for any
 * @param deployment the deployment whose configuration must be able to express a new setting
 */
public record Goals(
        Timeouts current,
        StallProfile stalls,
        boolean complete,
        double margin,
        Duration maxOutage,
        Objective objective,
        List<Timeouts> choices,
        Optional<DeploymentProfile> deployment) {
    /** What a change must reduce. */
    public enum Objective {
        /** The time in which writes are blocked. Elections are avoided only if that costs no time. */
        DOWNTIME,
        ELECTIONS
    }

    /** The stall to expect on any machine, such as a garbage collection or a live migration. */
    public static final Duration ASSUMED_STALL = Duration.ofMillis(500);

    public static final double DEFAULT_MARGIN = 2;

    /** The default lease duration of Kubernetes controllers, and more than most clients wait. */
    public static final Duration DEFAULT_MAX_OUTAGE = Duration.ofSeconds(15);

    public Goals {
        if (!(margin >= 1 && margin <= 100)) {
            throw new UsageException("--margin must be a factor from 1x to 100x, such as 2x");
        }
    }

    /** Creates goals that allow any setting. */
    public Goals(
            Timeouts current,
            StallProfile stalls,
            boolean complete,
            double margin,
            Duration maxOutage,
            Objective objective) {
        this(current, stalls, complete, margin, maxOutage, objective, List.of(), Optional.empty());
    }

    /** Returns the current setting, and those that the user can choose in place of the candidates. */
    List<Timeouts> allowed(List<Timeouts> candidates) {
        Stream<Timeouts> others = choices.isEmpty()
                ? candidates.stream()
                        .map(each -> deployment.map(own -> own.nearest(each)).orElse(each))
                : choices.stream();
        return Stream.concat(others, Stream.of(current)).distinct().toList();
    }

    /** Returns the leader stall that a new setting must tolerate, given the longest that occurs. */
    Duration required(Duration stall) {
        // A leader does not report stalls that are shorter than its heartbeat interval.
        Duration unseen = stalls.observed().isEmpty() ? ASSUMED_STALL : Grid.max(ASSUMED_STALL, current.heartbeat());
        return Duration.ofNanos(Math.round((complete ? stall : Grid.max(stall, unseen)).toNanos() * margin));
    }
}
