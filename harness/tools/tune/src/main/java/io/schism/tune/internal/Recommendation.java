package io.schism.tune.internal;

import java.util.List;
import java.util.Optional;

/**
 * The result of {@code tune}: the evaluation of one setting, and how it was reached. Immutable.
 *
 * @param advice the search that chose the setting; empty if the user chose it
 * @param measured the trials with real servers, in order
 */
public record Recommendation(Evaluation evaluation, Optional<Advice> advice, List<Measurement> measured) {
    public Recommendation {
        measured = List.copyOf(measured);
    }

    /** Returns advice from the simulator alone. */
    public static Recommendation simulated(Advisor advisor) {
        Advice advice = advisor.advise();
        return new Recommendation(advice.result(), Optional.of(advice), List.of());
    }

    /** Returns the measurement of the evaluated setting, if it has any failover. */
    public Optional<Measurement> confirmation() {
        return measured.stream()
                .filter(each -> each.timeouts().equals(evaluation.setting()) && !each.isEmpty())
                .findFirst();
    }
}
