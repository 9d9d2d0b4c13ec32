package io.schism.checkers.spi.txn;

import java.util.List;
import java.util.Map;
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
     * What else the checker found.
     *
     * @param tolerated the anomalies that the model allows
     * @param counts how often each anomaly occurred
     */
    public record Found(List<String> tolerated, Map<String, Long> counts) {}

    /**
     * The details of a violation among several transactions.
     *
     * @param steps the kind of each dependency, if they form a cycle
     * @param model the violated model, if no version order satisfies it
     * @param transactions the invocation indices of T1, T2, …
     * @param failing the index of the last completion
     */
    public record Conflict(
            Optional<List<String>> steps, Optional<String> model, List<Long> transactions, long failing) {
        /**
         * Returns the invocation index of the transaction that read a stale state, if the cycle shows one: its only
         * anti-dependency leaves a transaction that began after the previous one had completed.
         */
        public Optional<Long> staleReader() {
            List<String> kinds = steps.orElse(List.of());
            int reader = kinds.indexOf("rw");
            return reader >= 0
                            && reader == kinds.lastIndexOf("rw")
                            && kinds.size() == transactions.size()
                            && kinds.get(Math.floorMod(reader - 1, kinds.size()))
                                    .equals("realtime")
                    ? Optional.of(transactions.get(reader))
                    : Optional.empty();
        }
    }
}
