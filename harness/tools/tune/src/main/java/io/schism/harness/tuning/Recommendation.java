package io.schism.harness.tuning;

import io.schism.checkers.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The result of {@link Tuning}. Immutable.
 *
 * @param conditions the network and disk conditions
 * @param pause the longest leader pause that must not cause an election
 * @param disk the mean disk latency fitted to the measured recovery time
 * @param grid all simulated settings
 * @param chosen the forecast of the recommended setting; empty if no setting qualifies
 * @param measured the measurements in order; the first was used to calibrate the simulation
 * @param rules the evaluated rules of thumb
 */
public record Recommendation(
        Conditions conditions,
        Duration pause,
        Duration disk,
        Grid grid,
        Optional<Forecast> chosen,
        List<Measurement> measured,
        List<RuleOfThumb> rules) {
    public Recommendation {
        measured = List.copyOf(measured);
        rules = List.copyOf(rules);
    }

    /**
     * Returns the measurement of the recommended setting, ignoring the first measurement, which calibrated the
     * simulation.
     */
    public Optional<Measurement> confirmation() {
        return chosen.flatMap(setting -> measured.stream()
                .skip(1)
                .filter(each -> each.timeouts().equals(setting.timeouts()) && !each.isEmpty())
                .findFirst());
    }

    /** Returns the measurement of the default setting; empty if it has too few failovers. */
    public Optional<Measurement> defaultMeasurement() {
        return measured.stream()
                .filter(each -> each.timeouts().equals(conditions.defaultTimeouts())
                        && each.lost().size() >= Check.MIN_FAILOVERS)
                .reduce((first, last) -> last);
    }

    /**
     * Returns the measurement of a setting that fails over faster than the recommended one but tolerates only shorter
     * leader pauses; empty if too few failovers were measured.
     */
    public Optional<Measurement> fasterAlternative() {
        return chosen.flatMap(setting -> measured.stream()
                .skip(1)
                .filter(each -> !each.timeouts().equals(setting.timeouts())
                        && !each.timeouts().equals(conditions.defaultTimeouts())
                        && each.lost().size() >= Check.MIN_FAILOVERS)
                .reduce((first, last) -> last));
    }

    /**
     * Returns valid if measurements confirm the recommended setting; invalid if no setting tolerates the pause or the
     * recommended one violated consistency; otherwise unknown.
     */
    public Verdict verdict() {
        if (chosen.isEmpty()
                || confirmation().filter(Measurement::violatesConsistency).isPresent()) {
            return Verdict.INVALID;
        }
        return confirmation().filter(Recommendation::confirms).isPresent() ? Verdict.VALID : Verdict.UNKNOWN;
    }

    /** Returns whether a measurement finished with enough failovers, no election after a pause, and a valid history. */
    static boolean confirms(Measurement measured) {
        return measured.problem().isEmpty()
                && measured.lost().size() >= Check.MIN_FAILOVERS
                && measured.pausesWithElection() == 0
                && measured.consistency().verdict() == Verdict.VALID;
    }
}
