package io.schism.explore.internal.compare;

import io.schism.checkers.Anomaly;

/**
 * What violations in different episodes must share to count as the same failure.
 *
 * @param bug the id of the known bug that the evidence matches; empty if the violation is unexplained
 * @param site the method that threw a logged error; empty for other anomalies
 */
record Symptom(Anomaly anomaly, String bug, String site) {
    boolean explained() {
        return !bug.isEmpty();
    }

    /**
     * Returns whether the symptom names the code that failed. If both builds have it, they have the same defect, whichever
     * steps lead there. In contrast, any number of bugs can break one rule or cause a stale read.
     */
    boolean identifiesDefect() {
        return !site.isEmpty();
    }
}
