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
 * @param proposed the setting that the cluster has if the advice is followed; its evaluation is the verdict
 * @param stall the longest stall that the decision provides for
 * @param evaluations the evaluation of each setting in the grid
 * @param openComparison the row that says which measured settings could not be compared
 */
public record Advice(
        Reason reason,
        Forecast current,
        Forecast proposed,
        Duration stall,
        Grid grid,
        Map<Timeouts, Evaluation> evaluations,
        Optional<Requirement> openComparison) {
    /** What the user should do, unless the evaluation of the proposed setting is unknown. */
    public enum Decision {
        KEEP,
        CHANGE,
        /** No setting meets the requirements, so the deployment must change. */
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
        /** A safe setting was faster in the simulation, and too few real failovers leave the result unknown. */
        NOT_COMPARED(Decision.KEEP),
        /** The proposed setting tolerates stalls that now trigger elections. */
        FEWER_ELECTIONS(Decision.CHANGE),
        /** The proposed setting fails over much faster, or within the limit. */
        FASTER_FAILOVER(Decision.CHANGE),
        /** No setting tolerates the stalls, or none that does fails over within the limit. */
        STALLS_TOO_LONG(Decision.FIX),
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

    /** Returns the evaluation of the proposed setting, which is unknown while a comparison is open. */
    public Evaluation result() {
        return openComparison.map(evaluation(proposed)::with).orElse(evaluation(proposed));
    }

    Advice withOpenComparison(Requirement row) {
        return new Advice(reason, current, proposed, stall, grid, evaluations, Optional.of(row));
    }

    /** Returns the evaluation of a setting in the grid. */
    public Evaluation evaluation(Forecast setting) {
        return Objects.requireNonNull(evaluations.get(setting.timeouts()));
    }
}
