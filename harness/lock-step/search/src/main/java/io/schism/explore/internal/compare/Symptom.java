package io.schism.explore.internal.compare;

import io.schism.checkers.Anomaly;
import io.schism.checkers.SystemFailure;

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
     *
     * @param againstControl whether the reference is an application's control. The error of a failed restart then
     *     counts too: the two write different files, so the same power failure destroys different data.
     */
    boolean identifiesDefect(boolean againstControl) {
        return anomaly.systemFailure()
                .filter(failure -> failure == SystemFailure.INTERNAL_ERROR
                        || (againstControl && failure == SystemFailure.FAILED_RESTART))
                .isPresent();
    }
}
