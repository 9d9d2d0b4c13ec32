package io.schism.tune.internal;

import io.schism.api.system.timeouts.Timeouts;
import io.schism.simulation.StallForecast;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * A decision on the timeouts, with the simulated evidence for it. Immutable.
 *
 * @param current the setting in use
 * @param proposed the setting to change to, or that was rejected for {@link Reason#WAITING_COSTS_MORE} or
 *     {@link Reason#SHARED_STALLS}; otherwise {@code current}
 * @param stall the longest stall that the decision provides for
 * @param evaluations the evaluation of each setting in the grid
 */
public record Advice(
        Reason reason,
        Forecast current,
        Forecast proposed,
        Duration stall,

        Grid grid,
        Map<Timeouts, Evaluation> evaluations) {
    /** What the user should do, unless the evaluation of the {@link Advice#subject} is unknown. */
    public enum Decision {
        KEEP,
        CHANGE,
        /** No acceptable setting meets the requirements, so the deployment must change. */
        FIX
    }

    /** Why the decision was made. */
    public enum Reason {
        /** The current setting tolerates the stalls, and no safe setting is much faster. */
        TOLERATES_STALLS(Decision.KEEP),
        /** The stalls can trigger an election, but no more often than the limit allows. */
        RARE_ELECTIONS(Decision.KEEP),
        /** A shorter timeout looks safe, but the longest stall or the round trip is not known. */
        TOO_LITTLE_TO_SHORTEN(Decision.KEEP),
        /** A safe setting was faster in the simulation, but not significantly so on a real cluster. */
        GAIN_NOT_CONFIRMED(Decision.KEEP),
        /** The proposed setting tolerates stalls that now trigger elections. */
        FEWER_ELECTIONS(Decision.CHANGE),
        /** As {@link #FEWER_ELECTIONS}, except for a few stalls that no acceptable setting tolerates. */
        FEWER_ELECTIONS_BUT_OUTLIERS(Decision.CHANGE),
        /** The proposed setting tolerates the stalls too, and fails over much faster or within the limit. */
        FASTER_FAILOVER(Decision.CHANGE),
        /** A setting that tolerates the stalls blocks writes for longer than the elections do. */
        WAITING_COSTS_MORE(Decision.FIX),
        /** The members stall together, so writes are blocked for most of the time with any setting. */
        SHARED_STALLS(Decision.FIX),
        /** Every setting that tolerates the stalls fails over too slowly. */
        STALLS_TOO_LONG(Decision.FIX),
        /** Only a shorter timeout meets the limits, and the longest stall or the round trip is not known. */
        UNSAFE_TO_SHORTEN(Decision.FIX),
        /** No setting meets the limits on failover, write latency and the loss of a zone together with the others. */
        LIMITS_UNMET(Decision.FIX);

        private final Decision decision;

        Reason(Decision decision) {
            this.decision = decision;
        }
    }

    /**
     * One setting and its consequences.
     *
     * @param outlook the elections and the unavailability within the {@linkplain StallProfile#horizon horizon}; empty
     *     if the frequency of stalls is unknown
     * @param ifCoinciding the other bound, if the data {@linkplain StallProfile#mayCoincide cannot show} whether the
     *     members stall together; {@code outlook} then assumes that they do not
     */
    public record Option(Forecast forecast, Optional<StallForecast> outlook, Optional<StallForecast> ifCoinciding) {}

    public Advice {

        evaluations = Map.copyOf(evaluations);
    }

    public Decision decision() {
        return reason.decision;
    }

    /** Returns the setting that the cluster has if the advice is followed. Its evaluation is the verdict. */
    public Forecast subject() {
        return decision() == Decision.CHANGE ? proposed : current;
    }

    /** Returns the evaluation of a setting in the grid. */
    public Evaluation evaluation(Forecast setting) {
        return Objects.requireNonNull(evaluations.get(setting.timeouts()));
    }
}
