package io.schism.tune.internal;

import io.schism.api.system.timeouts.DeploymentProfile;
import io.schism.api.system.timeouts.Timeouts;
import io.schism.checkers.UsageException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How the {@link Advisor} chooses among the settings that meet the requirements. Immutable.
 *
 * @param margin the factor by which a new setting should exceed the longest stall, if the limits allow it; at least 1
 * @param choices the only settings to consider besides the current one; empty for any
 * @param profile the product whose configuration must be able to express a new setting
 */
public record SearchPreferences(double margin, Objective objective, List<Timeouts> choices, DeploymentProfile profile) {
    /** What to reduce beyond the requirements. */
    public enum Objective {
        /** The failover time. Stalls may cause as many elections as the limit allows. */
        DOWNTIME,
        /** The elections, even those that the limit allows. */
        ELECTIONS
    }

    public static final double DEFAULT_MARGIN = 2;

    /** A new setting allows for this stall unless the user states the longest. It is never a reason for a change. */
    static final Duration UNSEEN_STALL = Duration.ofMillis(500);

    public SearchPreferences {
        choices = List.copyOf(choices);
    }

    /**
     * Parses a factor such as {@code 1.5x}. Returns the default for null.
     *
     * @throws UsageException if it is malformed or out of range
     */
    public static double parseMargin(@Nullable String text) {
        if (text == null) {
            return DEFAULT_MARGIN;
        }
        if (!text.matches("\\d{1,3}(\\.\\d+)?x?")) {
            throw new UsageException("--margin (" + text + ") must be a factor, such as 1.5x");
        }
        double margin = Double.parseDouble(text.replace("x", ""));
        if (margin < 1 || margin > 100) {
            throw new UsageException("--margin must be a factor from 1x to 100x, such as 2x");
        }
        return margin;
    }

    /** Returns the settings to evaluate, including the current one. */
    List<Timeouts> candidates(TunedDeployment deployment) {
        Duration pause = required(deployment, deployment.stalls().longest());
        Stream<Timeouts> others = choices.isEmpty()
                ? Grid.candidates(
                                deployment.conditions(),
                                pause,
                                deployment.current(),
                                deployment.limits().failover())
                        .stream()
                        .map(profile::nearest)
                : choices.stream();
        return Stream.concat(others, Stream.of(deployment.current())).distinct().toList();
    }

    /** Returns the leader stall that a new setting should tolerate, given the longest that it provides for. */
    public Duration required(TunedDeployment deployment, Duration stall) {
        return Duration.ofNanos(Math.round(basis(deployment, stall).toNanos() * margin));
    }

    /** Returns the stall that the margin multiplies. */
    Duration basis(TunedDeployment deployment, Duration stall) {
        // A leader does not report stalls that are shorter than its heartbeat interval.
        Duration unseen = deployment.stalls().observed().isEmpty()
                ? UNSEEN_STALL
                : Grid.max(UNSEEN_STALL, deployment.current().heartbeat());
        return Grid.max(stall, deployment.pause().orElse(unseen));
    }
}
