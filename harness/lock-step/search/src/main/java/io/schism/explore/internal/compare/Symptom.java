package io.schism.explore.internal.compare;

import io.schism.checkers.Anomaly;
import io.schism.checkers.SystemFailure;
import java.util.Optional;

/**
 * What violations in different episodes must share to count as the same failure.
 *
 * @param bug the id of the known bug that the evidence matches; empty if the violation is unexplained
 */
record Symptom(Anomaly anomaly, String bug) {
    boolean explained() {
        return !bug.isEmpty();
    }

    /**
     * Returns whether the symptom is a logged error, which names the method that threw it. If both builds have it, they
     * have the same defect, whichever steps lead there. In contrast, any number of bugs can break one rule or cause a
     * stale read.
     */
    boolean identifiesDefect() {
        return anomaly.systemFailure().equals(Optional.of(SystemFailure.INTERNAL_ERROR));
    }
}
