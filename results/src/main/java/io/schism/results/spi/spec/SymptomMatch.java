package io.schism.results.spi.spec;

import io.schism.base.spi.input.InputValue;
import io.schism.checkers.Anomaly;
import java.util.List;
import java.util.Map;

/**
 * A symptom of a {@link KnownBug} that is too weak for a {@link BugMatch}. It names the old failures of a release, and
 * never decides a verdict. Immutable.
 *
 * @param anomaly the id of the anomaly
 * @param needs the faults that the shrunk reproducer must need
 * @param settings the settings that it must run with, and its number of voters as {@value Needs#NODES}
 */
public record SymptomMatch(ValuePattern anomaly, List<Need> needs, ValuePattern settings) {
    public SymptomMatch {
        needs = List.copyOf(needs);
    }

    static SymptomMatch read(InputValue input) {
        input.requireKeysAmong(List.of("anomaly", "needs", "settings"));
        return new SymptomMatch(
                new ValuePattern(input.get("anomaly")),
                input.find("needs").stream()
                        .flatMap(list -> list.oneOrMore().stream())
                        .map(need -> BugMatch.constant(need, Need.values()))
                        .toList(),
                ValuePattern.ofObject(input, "settings"));
    }

    /**
     * Returns whether a failure matches. A crash or a stall matches only by its anomaly, so that no catalog holds its
     * trigger. Any other failure must have been shrunk.
     *
     * @param used all settings of its reproducer, including the user's
     */
    public boolean matches(Anomaly found, Needs needed, Map<String, String> used) {
        boolean conditionsHold = found.systemFailure().isPresent()
                ? needs.isEmpty() && settings.isEmpty()
                : needed.shrunk() && needed.faults().containsAll(needs) && settings.matches(used);
        return conditionsHold && anomaly.matches(found.id());
    }
}
