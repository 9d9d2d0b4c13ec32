package io.schism.checkers.txn;

import java.util.List;
import java.util.Optional;

/**
 * What a transactional checker concluded, in Elle's terms.
 *
 * @param anomalies the anomalies that are forbidden, or that left the check undecided
 * @param not the weakest consistency models that the history violates
 * @param alsoNot the stronger models that it violates as a consequence
 */
public record IsolationDetails(List<String> anomalies, List<String> not, List<String> alsoNot) {
    /**
     * The details of a violation among several transactions.
     *
     * @param steps the kind of each dependency, if they form a cycle
     * @param model the violated model, if no version order satisfies it
     * @param transactions the invocation indices of T1, T2, …
     * @param failing the index of the last completion
     */
    public record Conflict(
            Optional<List<String>> steps, Optional<String> model, List<Long> transactions, long failing) {}
}
