package io.schism.tune.internal;

import io.schism.checkers.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Simulated {@link Advice} and the measurements, if any, that test it on a real cluster. Immutable.
 *
 * @param advisor the source of the advice, for further forecasts under the same conditions
 * @param measured the measurements in order; the first calibrated the simulation. Empty if nothing was measured.
 * @param rollout the change to the recommended setting, with one failover half-way; empty if it was not tested
 */
public record Recommendation(
        Conditions conditions,
        Advisor advisor,
        Advice advice,
        List<Measurement> measured,
        Optional<Measurement> rollout) {
    public Recommendation {
        measured = List.copyOf(measured);
    }

    /** Returns advice from the simulator alone. */
    public static Recommendation simulated(Conditions conditions, Advisor advisor) {
        return new Recommendation(conditions, advisor, advisor.advise(), List.of(), Optional.empty());
    }

    /** Returns the latest measurement of the recommended setting that has any failover. */
    public Optional<Measurement> confirmation() {
        return measured.stream()
                .filter(each -> each.timeouts().equals(advice.proposed().timeouts()) && !each.isEmpty())
                .reduce((first, last) -> last);
    }

    /** Returns the measurement of the recommended setting or of its rollout that violated consistency, if any. */
    public Optional<Measurement> violation() {
        return measured.stream()
                .filter(each -> each.timeouts().equals(advice.proposed().timeouts()))
                .filter(Measurement::violatesConsistency)
                .findFirst()
                .or(() -> rollout.filter(Measurement::violatesConsistency));
    }

    /**
     * Returns invalid if no timeout helps, or if the recommended setting violated consistency. Otherwise returns valid,
     * unless measurements were made and do not confirm the recommended setting or its rollout.
     */
    public Verdict verdict() {
        if (advice.decision() == Advice.Decision.FIX_STALLS || violation().isPresent()) {
            return Verdict.INVALID;
        }
        if (rollout.flatMap(Measurement::problem).isPresent()
                || rollout.filter(run -> run.consistency().verdict() != Verdict.VALID)
                        .isPresent()) {
            return Verdict.UNKNOWN;
        }
        return measured.isEmpty()
                        || confirmation().filter(Recommendation::confirms).isPresent()
                ? Verdict.VALID
                : Verdict.UNKNOWN;
    }

    /** Returns whether a measurement finished with enough failovers, no election after a pause, and a valid history. */
    static boolean confirms(Measurement measured) {
        return measured.toleratedPauses()
                && Check.verdictOf(measured, List.of()).verdict() == Verdict.VALID;
    }

    /**
     * Returns whether the confidence intervals of the median failover times are disjoint, with the candidate's below,
     * and the candidate is no slower at p90.
     */
    static boolean isSignificantlyFaster(Measurement candidate, Measurement baseline) {
        if (candidate.isEmpty() || baseline.isEmpty()) {
            return false;
        }
        Optional<Duration> atMost = candidate.outages().interval(50).high();
        Optional<Duration> atLeast = baseline.outages().interval(50).low();
        return atMost.isPresent()
                && atLeast.isPresent()
                && atMost.get().compareTo(atLeast.get()) < 0
                && candidate
                                .outages()
                                .percentile(90)
                                .compareTo(baseline.outages().percentile(90))
                        <= 0;
    }
}
