package io.schism.results.spi.comparison;

import io.schism.checkers.CheckResult;
import java.util.Map;
import java.util.Optional;

/**
 * What a campaign adds up over its searches. A search stores it in the part {@value #NAME} of its verdict.
 *
 * @param accepted in how many episodes the baseline accepted a failure, by its id
 * @param sufficiency its episodes as a fraction of those that it needs; empty if it has not stored that
 */
public record SearchTally(Map<String, Long> accepted, Optional<Double> sufficiency) {
    /** The name of the part. */
    public static final String NAME = "search";

    /** Returns the tally of a run; empty unless it is a search that no failure has ended. */
    public static Optional<SearchTally> in(CheckResult run) {
        return run.find(NAME).flatMap(search -> search.details(SearchTally.class));
    }
}
