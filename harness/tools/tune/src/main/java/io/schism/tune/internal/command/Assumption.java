package io.schism.tune.internal.command;

import io.schism.checkers.Verdict;
import io.schism.tune.internal.Advice;
import io.schism.tune.internal.Advisor;
import io.schism.tune.internal.Evaluator;
import io.schism.tune.internal.SearchPreferences;
import java.util.List;
import java.util.Optional;

/**
 * A value that neither the user nor the data states. A change is advised only if it holds for the other plausible
 * values too.
 *
 * @param subject names the value, such as {@code the size of the cluster}
 * @param option the option that states it
 * @param alternatives the same deployment with each other plausible value; empty if those cannot be simulated
 */
record Assumption(String subject, String option, List<Evaluator> alternatives) {
    /** Returns an objection if the advice is a change that depends on this value. */
    Optional<Objection> objectTo(Advice advice, SearchPreferences preferences) {
        if (advice.decision() != Advice.Decision.CHANGE
                || advice.evaluation(advice.proposed()).verdict() != Verdict.VALID
                || (!alternatives.isEmpty()
                        && alternatives.parallelStream().allMatch(other -> holds(advice, other, preferences)))) {
            return Optional.empty();
        }
        return Optional.of(new Objection(
                Objection.Reach.SETTING,
                "the advice depends on " + subject + ", which was assumed. State it with " + option + "."));
    }

    /** Returns whether the new setting still passes, and the current one still fails or is still worth changing. */
    private static boolean holds(Advice advice, Evaluator other, SearchPreferences preferences) {
        return other.evaluate(advice.proposed().timeouts()).verdict() == Verdict.VALID
                && (other.evaluate(advice.current().timeouts()).verdict() == Verdict.INVALID
                        || new Advisor(other, preferences).advise().decision() == Advice.Decision.CHANGE);
    }
}
